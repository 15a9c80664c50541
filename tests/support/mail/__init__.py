"""Mail servers, and programs that open invitations."""
