"""The WSGI application of suggestion-service."""

from common.server.wsgi import load_application

application = load_application("suggestion_service.settings")
