"""The endpoints under /users."""
