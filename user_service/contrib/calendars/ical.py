"""Busy times as iCalendar."""

from icalendar import Calendar, FreeBusy, vCalAddress, vPeriod

from common.domain.timezones import from_epoch_minutes
from common.ical import files as ical
from user_service.contrib.calendars.services import BusyTimes


def build_free_busy(busy_times: BusyTimes) -> Calendar:
    """Return a calendar with one VFREEBUSY (RFC 5545, section 3.6.4)."""
    window_start, window_end = busy_times.window
    component = FreeBusy.new(
        uid=ical.build_uid(busy_times.email, "busy"),
        start=from_epoch_minutes(window_start),
        end=from_epoch_minutes(window_end),
        organizer=vCalAddress(ical.mailto(busy_times.email)),
    )
    for start, end in busy_times.busy:
        period = vPeriod((from_epoch_minutes(start), from_epoch_minutes(end)))
        # BUSY is the default type, but Thunderbird requires it.
        component.add("FREEBUSY", period, parameters={"FBTYPE": "BUSY"})
    return ical.build_calendar(component)
