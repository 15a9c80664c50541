"""Sessions, and the pages that need one."""
