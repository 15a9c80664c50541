"""*My week*: a user's weekly availability."""
