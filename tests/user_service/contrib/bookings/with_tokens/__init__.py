"""Who may see and change bookings."""
