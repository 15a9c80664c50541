"""Code that the optional apps of several services share. The core never imports it."""
