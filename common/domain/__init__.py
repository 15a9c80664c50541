"""Pure functions on weekly availability, intervals, time zones and attendees. Only the standard library is used.

Unless stated otherwise, a point in time is an *epoch minute*: the number of minutes since 1970-01-01T00:00Z.
"""
