"""Email notifications about events and bookings."""
