"""Events: scheduling polls, to which participants respond through a link, without an account."""
