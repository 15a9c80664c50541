"""Code for the events that earlier releases have stored."""
