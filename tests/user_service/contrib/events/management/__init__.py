"""Tests of the commands for polls."""
