"""What a request passes before it reaches a view: the WSGI application, the body reader and the middleware."""
