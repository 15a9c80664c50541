"""Tests with ACCESS=token that span all optional apps."""
