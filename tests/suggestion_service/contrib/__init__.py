"""Tests of the optional apps. If you delete an app, delete its folder here too."""
