"""The settings of all three services in one module, for pytest and mypy. Those of user-service take precedence."""

from availability_service.settings import *
from suggestion_service.settings import *
from user_service.settings import *
