"""Tests: one package for each service, and `system` for all services together."""

from tests.support.config.environment import remove_shell_settings

remove_shell_settings()  # here, so that it precedes every module of this package, however that is started
