"""W2Meet with real third-party software: calendar and mail servers, login providers, and proxies."""
