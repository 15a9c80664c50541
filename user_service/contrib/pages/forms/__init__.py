"""Forms of the pages. They delegate validation to the serializers of the API."""
