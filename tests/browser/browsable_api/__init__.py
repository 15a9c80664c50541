"""REST framework's browsable API."""
