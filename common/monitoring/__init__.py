"""What an operator watches: logs, the audit log, metrics and health checks."""
