"""The WSGI application of availability-service."""

from common.server.wsgi import load_application

application = load_application("availability_service.settings")
