"""Send requests, check responses against the OpenAPI documents, and stub a server."""
