"""Code that several optional apps share. This is a library, not a Django app."""
