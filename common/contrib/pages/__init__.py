"""Shared parts of the guest pages: forms, the availability grid, cookies and calendar links."""
