"""Readers for the file formats that `import_users` accepts."""
