"""The settings and the environment of the test process."""
