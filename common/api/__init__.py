"""Extensions of REST framework: strict validation, problem documents (RFC 9457) and OpenAPI."""
