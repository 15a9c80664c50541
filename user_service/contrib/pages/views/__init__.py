"""Views of the pages: each validates a form, calls a service and renders a template."""
