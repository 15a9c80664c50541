"""Tests of optional apps. If an app is removed, its folder here can be removed too."""
