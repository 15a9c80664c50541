"""Use cases: compute pending notifications, and manage subscriptions."""
