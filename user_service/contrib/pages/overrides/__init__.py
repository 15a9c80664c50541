"""*Holidays and exceptions*: a user's date overrides."""
