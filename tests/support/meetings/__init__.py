"""Sample polls and bookings, the people who meet, and a simple model of the rules of a meeting."""
