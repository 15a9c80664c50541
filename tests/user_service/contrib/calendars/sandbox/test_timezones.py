"""Time zone names in the calendars of other programs."""

import pytest
from icalendar.timezone.windows_to_olson import WINDOWS_TO_OLSON

from common.domain import timezones
from user_service.ical.components import Component, parse, serialize
from user_service.ical.tzid import has_unknown_city, normalize_timezones, resolve_timezone


@pytest.mark.parametrize(
    ("name", "zone"),
    [
        ("Europe/Berlin", "Europe/Berlin"),
        ("Etc/GMT+5", "Etc/GMT+5"),
        ("W. Europe Standard Time", "Europe/Berlin"),
        ("FLE Standard Time", "Europe/Kiev"),
        ("Eastern Standard Time 1", "America/New_York"),
        ("British Columbia Standard Time", "America/Vancouver"),
        ("Alberta Standard Time", "America/Edmonton"),
        ("Manitoba Standard Time", "America/Winnipeg"),
        ("Pacific Time (British Columbia)", "America/Vancouver"),
        ("(UTC-08:00) Pacific Time (British Columbia)", "America/Vancouver"),
        ("(UTC-07:00) Pacific Time (British Columbia)", "America/Vancouver"),
        ("(UTC-07:00) British Columbia", "America/Vancouver"),
        ("Mountain Time (Alberta)", "America/Edmonton"),
        ("Central Time (Manitoba)", "America/Winnipeg"),
        ("Central Time (Saskatchewan)", "Canada/Saskatchewan"),
        ("Mountain Time (Arizona)", "US/Arizona"),
        ("MST (Arizona)", "US/Arizona"),
        ("(UTC-06:00) Mountain Time (Arizona)", "US/Arizona"),
        ("Mountain Time - Phoenix, AZ", "America/Phoenix"),
        ("Eastern Time (Canada)", "US/Eastern"),
        ("Pacific Time (North America)", "US/Pacific"),
        ("Pacific Time - Vancouver", "America/Vancouver"),
        ("(GMT-08:00) Pacific Time - Whitehorse", "America/Whitehorse"),
        ("Mountain Time - Phoenix", "America/Phoenix"),
        ("Mountain Time \N{EN DASH} Arizona", "US/Arizona"),
        ("Mountain Standard Time - Phoenix", "America/Phoenix"),
        ("Mountain Time - Chihuahua, Mazatlan", "America/Mazatlan"),
        ("Central Time - Mexico City", "America/Mexico_City"),
        ("Central Time (Adelaide)", "Australia/Adelaide"),
        ("Eastern Time - Cancún", "America/Cancun"),
        ("Eastern Time - Melbourne, Sydney", "Australia/Melbourne"),
        ("(GMT+11:00) Eastern Time - Melbourne, Sydney", "Australia/Sydney"),
        ("Eastern Time - New York City", "US/Eastern"),
        ("Eastern Time - Toronto", "US/Eastern"),
        ("Eastern Time (ET)", "US/Eastern"),
        ("(UTC-04:00) Atlantic Time (Canada)", "Canada/Atlantic"),
        ("(GMT-08:00) Pacific Time (US & Canada); Tijuana", "US/Pacific"),
        ("(UTC-07:00) Chihuahua, La Paz, Mazatlan", "America/Mazatlan"),
        ("(UTC+00:00) Casablanca", "Africa/Casablanca"),
        ("(UTC+01:00) Casablanca", "Africa/Casablanca"),
        ("(GMT) Casablanca, Monrovia", "Africa/Monrovia"),
        ("Asia/Beijing", "Asia/Shanghai"),
        ("W. Europe", "Europe/Berlin"),
        ("Romance", "Europe/Paris"),
        ("Eastern", "America/New_York"),
        ("India", "Asia/Calcutta"),
        ("(UTC+00:00) Dublin, Edinburgh, Lisbon, London", "Europe/Dublin"),
        ("(UTC) Dublin, Edinburgh, Lisbon, London", "Europe/Dublin"),
        ("(GMT+01:00) Amsterdam, Berlin, Bern, Rome, Stockholm, Vienna", "Europe/Amsterdam"),
        ("(UTC+05:30) Chennai, Kolkata, Mumbai, New Delhi", "Asia/Kolkata"),
        ("(UTC-05:00) Eastern Time (US & Canada)", "US/Eastern"),
        ("(UTC-03:30) Newfoundland", "Canada/Newfoundland"),
        ("Amsterdam, Belgrade, Berlin, Brussels, Budapest, Madrid, Paris, Prague, Stockholm", "Europe/Amsterdam"),
        ("Eastern Time (US & Canada)", "US/Eastern"),
        ("Eastern Time (US & Canada), Bogota, Lima", "US/Eastern"),
        ("(GMT-05:00) Eastern Time (US and Canada); Bogota", "US/Eastern"),
        ("Eastern Standard Time (US & Canada), Bogota", "America/New_York"),
        ("Central Time (US & Canada), Mexico City", "US/Central"),
        ("Atlantic Time (Canada), Caracas, La Paz", "Canada/Atlantic"),
        ("Mountain Time (US & Canada) - Phoenix", "America/Phoenix"),
        ("(GMT -5:00) Eastern Time (US & Canada), Bogota, Lima", "US/Eastern"),
        ("(UTC-5) Eastern Time (US & Canada), New York", "America/New_York"),
        ("Eastern Time (U.S. & Canada), Bogota, Lima", "US/Eastern"),
        ("Mountain Time (US & Canada), Phoenix", "America/Phoenix"),
        ("Central Time (US & Canada), Saskatchewan", "Canada/Saskatchewan"),
        ("Mountain Time, Phoenix", "America/Phoenix"),
        ("(GMT-7:00) Pacific Time (US and Canada)", "US/Pacific"),
        ("(GMT+5:30) Mumbai, Kolkata, New Delhi", "Asia/Kolkata"),
        ("(GMT+05:30) India Standard Time", "Asia/Calcutta"),
        ("(GMT-04:00) Eastern Daylight Time", "America/New_York"),
        ("(GMT-06:00) Central Standard Time (Mexico)", "America/Mexico_City"),
        ("(UTC) Coordinated Universal Time", "UTC"),
        ("tzone://Microsoft/Utc", "UTC"),
        ("europe/berlin", "Europe/Berlin"),
        ("Berlin", "Europe/Berlin"),
        ("W. Europe Daylight Time", "Europe/Berlin"),
        ("Western/Central Europe", "Europe/Budapest"),
        ("UTC+01:00", "Etc/GMT-1"),
        ("UTC-08", "Etc/GMT+8"),
        ("GMT+0900", "Etc/GMT-9"),
        ("GMT+8", "Etc/GMT-8"),
        ("Etc/GMT+8", "Etc/GMT+8"),
        ("/freeassociation.sourceforge.net/Europe/Berlin", "Europe/Berlin"),
        ("/mozilla.org/20050126_1/Europe/Berlin", "Europe/Berlin"),
        ("/mozilla.org/20050126_1/America/Argentina/Salta", "America/Argentina/Salta"),
    ],
)
def test_name_of_another_program_gives_its_iana_zone(name, zone):
    assert resolve_timezone(name) == zone
    assert not has_unknown_city(name)


@pytest.mark.parametrize(
    "name",
    [
        "",
        "Custom",
        "Customized Time Zone",
        "Mars/Utopia",
        "UTC+05:30",
        "UTC+99",
        "(UTC+03:00) Berlin",
        "(UTC+99:00) Berlin",
        "(GMT+10:00) Eastern Standard Time",
        "(UTC-03:00) Brasilia",
        "CEST",
        " Standard Time",
    ],
)
def test_unknown_name_raises_an_error(name):
    with pytest.raises(ValueError, match="is not an IANA time zone"):
        resolve_timezone(name)


def test_every_windows_name_gives_an_iana_zone():
    assert {resolve_timezone(name) for name in WINDOWS_TO_OLSON} <= timezones.get_timezone_names()


def zones(*lines: str) -> Component:
    """Return a calendar with these lines, after its time zones were given IANA names."""
    [calendar] = parse("\n".join(["BEGIN:VCALENDAR", *lines, "END:VCALENDAR"]).encode()).components
    normalize_timezones(calendar)
    return calendar


def definition(name: str, *lines: str) -> list[str]:
    return ["BEGIN:VTIMEZONE", f"TZID:{name}", *lines, "END:VTIMEZONE"]


def always(offset: str) -> list[str]:
    return [
        "BEGIN:STANDARD",
        "DTSTART:16010101T000000",
        f"TZOFFSETFROM:{offset}",
        f"TZOFFSETTO:{offset}",
        "END:STANDARD",
    ]


def event(name: str) -> list[str]:
    return ["BEGIN:VEVENT", f'DTSTART;TZID="{name}":20261123T090000', "END:VEVENT"]


@pytest.mark.parametrize(
    ("lines", "zone", "is_defined"),
    [
        ([*definition("Europe/Berlin"), *event("Europe/Berlin")], "Europe/Berlin", False),
        ([*definition("Romance Standard Time"), *event("Romance Standard Time")], "Europe/Paris", False),
        ([*definition("GMT Standard Time", *always("+0100")), *event("GMT Standard Time")], "GMT Standard Time", True),
        (
            [
                *definition("Mountain Standard Time (Mexico)", *always("-0700")),
                *event("Mountain Standard Time (Mexico)"),
            ],
            resolve_timezone("Mountain Standard Time (Mexico)"),
            False,
        ),
        (event("Alberta Standard Time"), "America/Edmonton", False),
        (event("Romance"), "Europe/Paris", False),
        ([*definition("Romance"), *event("Romance")], "Romance", True),
        ([*event("Mine/GMT"), *definition("Mine/GMT")], "Mine/GMT", True),
        ([*event("Mine"), *definition("Mine", "X-LIC-LOCATION:Asia/Tokyo")], "Asia/Tokyo", False),
        ([*event("Mine"), *definition("Mine", "X-LIC-LOCATION:Nowhere")], "Mine", True),
        ([*event("(UTC+99:00) A, B"), *definition("(UTC+99:00) A\\, B")], "(UTC+99:00) A, B", True),
        (event("Mine"), "Mine", False),
        ([*event("GMT"), *definition("GMT")], "GMT", True),
        ([*event("EST"), *definition("EST", "X-LIC-LOCATION:America/Toronto")], "America/Toronto", False),
        (event("EST"), "EST", False),
        ([*event(" "), *definition("")], "Blank", True),
    ],
)
def test_definition_stays_if_the_name_alone_is_ambiguous(lines, zone, is_defined):
    calendar = zones(*lines)

    *definitions, read = calendar.components
    assert read.properties["DTSTART"][0].params == {"TZID": zone}
    assert [result.properties["TZID"][0].value for result in definitions] == [zone] * is_defined


def test_zones_are_renamed_in_the_calendar_and_in_its_components():
    part = ["BEGIN:VAVAILABILITY", *event("Romance"), "END:VAVAILABILITY"]

    calendar = zones("X-WR-TIMEZONE:Tokyo Standard Time", *part)

    assert serialize(calendar).decode().splitlines() == [
        "BEGIN:VCALENDAR",
        "X-WR-TIMEZONE:Asia/Tokyo",
        "BEGIN:VAVAILABILITY",
        "BEGIN:VEVENT",
        'DTSTART;TZID="Europe/Paris":20261123T090000',
        "END:VEVENT",
        "END:VAVAILABILITY",
        "END:VCALENDAR",
    ]
