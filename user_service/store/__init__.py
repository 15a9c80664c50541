"""Storage in Redis. No other package imports the Redis client."""
