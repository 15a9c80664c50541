"""A program that was written for release e898f72: it also knows overrides, calendars and sharing."""

from tests.compat.calls import ANY, AVAILABILITY, SUGGESTIONS, USERS, Call, Command

CYD = {"email": "cyd@example.org", "name": "Cyd", "timezone": "Europe/Berlin"}
DEE = {"email": "dee@example.org", "name": "Dee", "timezone": "UTC"}
FREE = [{"day": "monday", "start": "08:30", "end": "12:00"}, {"day": "tuesday", "start": "08:30", "end": "12:00"}]
MORNING = {"start": "08:30", "end": "10:15"}
MEETING = {"start": "2030-01-07T09:30:00+01:00", "end": "2030-01-07T10:50:00+01:00"}
PUSHED = {"kind": "busy", "intervals": [MEETING]}
FILE = "\r\n".join(
    [
        "BEGIN:VCALENDAR",
        "VERSION:2.0",
        "PRODID:-//example.org//EN",
        "BEGIN:VEVENT",
        "UID:1@example.org",
        "DTSTAMP:20300101T000000Z",
        "DTSTART:20300108T073000Z",
        "DTEND:20300108T080000Z",
        "END:VEVENT",
        "END:VCALENDAR",
        "",
    ]
)
MONDAY = "start=2030-01-07&end=2030-01-08&timezone=Europe/Berlin"
CALENDARS = {"as_of": ANY, "stale": [], "unread": [], "beyond": []}
QUESTION = {"attendees": ["cyd@example.org"], "start": "2030-01-07", "end": "2030-01-08", "timezone": "Europe/Berlin"}

CALLS = [
    Call(USERS, "DELETE /users/cyd@example.org", ANY),
    Call(USERS, "DELETE /users/dee@example.org", ANY),
    Call(USERS, "POST /users", 201, CYD, CYD | {"availability": {"intervals": FREE}}),
    Call(USERS, "POST /users", 201, DEE, DEE),
    Call(USERS, "GET /users/cyd@example.org/availability", 200, {"timezone": "Europe/Berlin", "intervals": FREE}),
    # Overrides.
    Call(
        USERS,
        "PUT /users/cyd@example.org/overrides/2030-01-08",
        201,
        {"overrides": [{"date": "2030-01-08", "intervals": [MORNING]}]},
        {"intervals": [MORNING]},
    ),
    Call(
        USERS,
        "POST /users/cyd@example.org/overrides",
        200,
        {"overrides": [{"date": "2030-02-01"}, {"date": "2030-02-02"}]},
        {"from": "2030-02-01", "to": "2030-02-02", "intervals": []},
    ),
    Call(USERS, "DELETE /users/cyd@example.org/overrides/2030-02-02", 204),
    Call(
        USERS,
        "GET /users/cyd@example.org/overrides?from=2030-02-01&to=2030-03-01",
        200,
        {"email": "cyd@example.org", "overrides": [{"date": "2030-02-01", "row": [0] * 24, "intervals": []}]},
    ),
    # Calendars and busy time.
    Call(USERS, "PUT /users/cyd@example.org/calendars/work", 201, {"name": "work", "state": "ok"}, PUSHED),
    Call(
        USERS,
        "PUT /users/cyd@example.org/calendars/home",
        202,
        {"name": "home", "kind": "upload", "state": "waiting"},
        FILE,
        {"Content-Type": "text/calendar"},
    ),
    Call(USERS, "GET /users/cyd@example.org/calendars", 200, {"calendars": [{"name": "home"}, {"name": "work"}]}),
    Call(
        USERS,
        "GET /users/cyd@example.org/busy?start=2030-01-07T00:00:00Z&end=2030-01-08T00:00:00Z",
        200,
        {"busy": [{"start": "2030-01-07T08:30:00Z", "end": "2030-01-07T09:50:00Z"}]},
    ),
    # Sharing and callers.
    Call(
        USERS,
        "PUT /users/cyd@example.org/sharing",
        200,
        {"rule": "list", "people": ["dee@example.org"]},
        {"rule": "list", "people": ["dee@example.org"]},
    ),
    Call(USERS, "GET /me", 200, {"email": None}),
    # The weeks of many, as services exchange them.
    Call(
        USERS,
        "POST /users/availability/query",
        200,
        {
            "timezones": {"Europe/Berlin": {"cyd@example.org": ANY}, "UTC": {"dee@example.org": ANY}},
            "overrides": {"cyd@example.org": {"2030-01-08": ANY}},
            "busy": {"cyd@example.org": [[31566750, 31566830]]},
            "calendars": {"cyd@example.org": [ANY, False, ANY, ANY]},
            "unset": ["dee@example.org"],
            "unknown": [],
        },
        {"emails": ["cyd@example.org", "dee@example.org"], "start": 31566180, "end": 31567620},
    ),
    # Queries about a group.
    Call(
        AVAILABILITY,
        f"GET /availability/common?attendees=cyd@example.org&{MONDAY}",
        200,
        {
            "common": [
                {"start": "2030-01-07T08:30:00+01:00", "end": "2030-01-07T09:30:00+01:00", "minutes": 60},
                {"start": "2030-01-07T10:50:00+01:00", "end": "2030-01-07T12:00:00+01:00", "minutes": 70},
            ],
            "calendars": CALENDARS | {"unread": ANY},
        },
    ),
    Call(
        AVAILABILITY,
        "POST /availability/common",
        200,
        {"common": [], "blockers": ["dee@example.org"], "because": {"dee@example.org": "unset"}},
        QUESTION | {"attendees": ["cyd@example.org", "dee@example.org"]},
    ),
    Call(AVAILABILITY, f"GET /availability/heatmap?attendees=cyd@example.org&{MONDAY}", 200, {"timezone": ANY}),
    Call(
        SUGGESTIONS,
        "POST /suggestions",
        200,
        {"suggestions": [{"start": "2030-01-07T11:00:00+01:00"}], "empty_reason": None},
        QUESTION | {"align": 60, "start": "2030-01-07T09:00:00+01:00"},
    ),
    Call(
        SUGGESTIONS,
        f"GET /suggestions?attendees=cyd@example.org&{MONDAY}&format=ics&title=Lunch&organizer=cyd@example.org&index=0",
        200,
        "SUMMARY:Lunch\nORGANIZER:mailto:cyd@example.org\nDTSTART:20300107T073000Z",
    ),
]

COMMANDS = [
    Command("user_service", "show_user cyd@example.org --json", 0, ({"email": "cyd@example.org"},)),
    Command(
        "user_service",
        "export_users",
        0,
        (
            {
                "email": "cyd@example.org",
                "overrides": {"2030-01-08": ANY, "2030-02-01": ANY},
                "sharing": {"rule": "list"},
            },
        ),
    ),
    Command("user_service", "create_token dee@example.org --scope self --scope users:read --days 30 --name mine", 0),
    Command("user_service", "list_tokens dee@example.org --json", 0, ({"results": [{"name": "mine"}]},)),
    Command("user_service", "migrate_store --json", 0, ({"moved": ANY},)),
    Command("user_service", "check_health --json", 0, ({"dependencies": {"redis": {"layout": "buckets"}}},)),
    Command("suggestion_service", "suggest cyd@example.org --start 2030-01-08 --align 30", 0),
]
