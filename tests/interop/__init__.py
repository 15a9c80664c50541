"""W2Meet beside the real programs of others: calendar and mail servers, login providers, and proxies."""
