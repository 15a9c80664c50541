"""Tests of the readers of CSV files and workbooks."""
