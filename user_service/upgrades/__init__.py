"""Upgrade the data of earlier releases."""
