"""The use cases of user-service. Views, commands and optional apps call them."""
