"""The browsable API: the page of each endpoint, with its forms, its curl command and its outcome."""
