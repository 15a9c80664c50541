"""Templates, static files, translations and base views for the HTML pages of all services."""
