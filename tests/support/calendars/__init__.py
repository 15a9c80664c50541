"""Calendar files, servers and providers."""
