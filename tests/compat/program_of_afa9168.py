"""A program that was written for release afa9168: it knows users and their weeks, in whole hours."""

from tests.compat.calls import ANY, AVAILABILITY, SUGGESTIONS, USERS, Call, Command

ANN = {"email": "ann@example.org", "name": "Ann", "timezone": "Europe/Berlin", "created_at": ANY, "updated_at": ANY}
BOB = {"email": "bob@example.org", "name": "Bob", "timezone": "Asia/Kathmandu", "created_at": ANY, "updated_at": ANY}
MORNING = {"day": "monday", "start": "09:00", "end": "12:00"}
AFTERNOON = {"day": "monday", "start": "12:00", "end": "15:00"}
MONDAYS = [[int(9 <= hour < 12) for hour in range(24)], *[[0] * 24] * 6]
WEEK = "start=2030-01-07&end=2030-01-14&timezone=Europe/Berlin"
BOTH = "attendees=ann@example.org&attendees=bob@example.org"
SHARED = {"start": "2030-01-07T09:00:00+01:00", "end": "2030-01-07T10:15:00+01:00", "day": "monday", "minutes": 75}
SLOT = {"start": "2030-01-07T09:00:00+01:00", "end": "2030-01-07T10:00:00+01:00", "available": ["ann@example.org"]}
QUESTION = {"attendees": ["ann@example.org"], "start": "2030-01-07", "timezone": "Europe/Berlin"}
JSON, SVG, ICS = ({"Accept": kind} for kind in ("application/json", "image/svg+xml", "text/calendar"))

CALLS = [
    Call(
        USERS,
        "POST /users",
        201,
        ANN,
        {"email": " Ann@Example.org", "name": "Ann", "timezone": "Europe/Berlin", "availability": {"grid": MONDAYS}},
    ),
    Call(
        USERS,
        "POST /users",
        201,
        BOB,
        {"email": "bob@example.org", "name": "Bob", "timezone": "Asia/Kathmandu"},
    ),
    Call(USERS, "POST /users", 201, {"timezone": "UTC"}, {"email": "o'neil+x/y%z@example.org", "name": "Öz 🗓"}),
    Call(
        USERS,
        "POST /users",
        409,
        {"type": "urn:w2meet:problem:email-taken", "status": 409},
        {"email": "ann@example.org", "name": "Another Ann"},
    ),
    Call(USERS, "POST /users", 400, {"errors": [{"field": "name", "code": "required"}]}, {"email": "eve@example.org"}),
    Call(USERS, "GET /users/ANN@example.org", 200, ANN),
    Call(USERS, "GET /users/o'neil+x%2Fy%25z@example.org", 200, {"name": "Öz 🗓"}),
    Call(USERS, "GET /users/eve@example.org", 404, {"type": "urn:w2meet:problem:unknown-user"}),
    Call(USERS, "GET /users?limit=2", 200, {"results": [ANN, BOB], "next": ANY}),
    Call(USERS, "PATCH /users/bob@example.org", 200, BOB | {"name": "Bobby"}, {"name": "Bobby"}),
    Call(USERS, "PATCH /users/bob@example.org", 412, body={"name": "B"}, headers={"If-Match": '"0"'}),
    Call(
        USERS,
        "PUT /users/bob@example.org/availability",
        200,
        {"timezone": "Asia/Kathmandu", "intervals": [AFTERNOON]},
        {"intervals": [AFTERNOON]},
    ),
    Call(USERS, "GET /users/ann@example.org/availability", 200, {"grid": MONDAYS, "intervals": [MORNING]}),
    Call(USERS, "GET /users/ann@example.org/availability?format=ics", 200, "BEGIN:VAVAILABILITY", headers=JSON),
    Call(
        USERS,
        "GET /users/availability?email=ann@example.org&email=eve@example.org",
        200,
        {"results": [{"email": "ann@example.org", "grid": MONDAYS}], "unknown": ["eve@example.org"]},
    ),
    Call(
        USERS,
        "POST /users/availability/query",
        200,
        {"results": [{"email": "ann@example.org", "grid": MONDAYS}], "unknown": []},
        {"emails": ["ann@example.org"]},
    ),
    Call(
        USERS,
        "POST /users/availability/query",
        200,
        {"timezones": {"Europe/Berlin": {"ann@example.org": f"{0b111 << 156:042x}"}}, "unknown": []},
        {"emails": ["ann@example.org"], "encoding": "compact"},
    ),
    Call(AVAILABILITY, f"GET /availability/common?{BOTH}&{WEEK}", 200, {"common": [SHARED], "empty_reason": None}),
    Call(AVAILABILITY, f"GET /availability/common?{BOTH}&{WEEK}&encoding=plain", 200, {"common": [SHARED]}),
    Call(
        AVAILABILITY,
        "POST /availability/common",
        200,
        {"common": [], "empty_reason": "no_availability", "blockers": ["o'neil+x/y%z@example.org"]},
        QUESTION | {"attendees": ["ann@example.org", "o'neil+x/y%z@example.org"]},
    ),
    Call(
        AVAILABILITY,
        "GET /availability/common?attendees=eve@example.org",
        404,
        {"type": "urn:w2meet:problem:unknown-attendees", "unknown_attendees": ["eve@example.org"]},
    ),
    Call(AVAILABILITY, f"GET /availability/heatmap?{BOTH}&{WEEK}&format=svg", 200, headers=JSON),
    Call(AVAILABILITY, f"GET /availability/heatmap?{BOTH}&{WEEK}", 200, headers=SVG),
    Call(
        SUGGESTIONS,
        "POST /suggestions",
        200,
        {"duration": 60, "prefer": "first", "suggestions": [SLOT | {"available_count": 1, "missing": []}]},
        QUESTION,
    ),
    Call(
        SUGGESTIONS,
        f"GET /suggestions?{BOTH.replace('&', '&optional_')}&{WEEK}&duration=180&names=false",
        200,
        {"suggestions": [{"end": "2030-01-07T12:00:00+01:00", "available_count": 1}]},
    ),
    Call(
        SUGGESTIONS,
        f"GET /suggestions?{BOTH}&{WEEK}&format=ics",
        200,
        "DTSTART:20300107T080000Z\nDTEND:20300107T090000Z",
        headers=JSON,
    ),
    Call(SUGGESTIONS, f"GET /suggestions?{BOTH}&{WEEK}", 200, "BEGIN:VEVENT", headers=ICS),
    *(
        Call(service, f"GET {path}", 200)
        for service in (USERS, AVAILABILITY, SUGGESTIONS)
        for path in ("/", "/health", "/health/live", "/metrics", "/schema", "/docs")
    ),
    Call(USERS, "DELETE /users/bob@example.org", 204),
    Call(USERS, "DELETE /users/bob@example.org", 404),
]

WINDOW = "--start 2030-01-07 --end 2030-01-14 --timezone Europe/Berlin"
COMMANDS = [
    Command(
        "user_service",
        "import_users - --json",
        0,
        ({"created": 1, "updated": 0, "unchanged": 0, "bad": 0},),
        '{"email": "bob@example.org", "name": "Bob", "week": "' + "f" * 42 + '"}\n',
    ),
    Command(
        "user_service",
        "import_users -",
        0,
        ("created 1, updated 0, unchanged 0, bad 0",),
        'email,name,timezone,intervals\nfay@example.org,Fay,UTC,"monday 08:00-11:00; tuesday 09:00-12:00"\n',
    ),
    Command("user_service", "import_users -", 0),
    Command("user_service", "import_users - --dry-run", 0, stdin='{"email": "dee@example.org", "name": "Dee"}\n'),
    Command(
        "user_service",
        "export_users",
        0,
        (
            {"email": "ann@example.org", "name": "Ann", "week": f"{0b111 << 156:042x}"},
            {"email": "o'neil+x/y%z@example.org", "week": "0" * 42},
        ),
    ),
    Command("user_service", "show_user ann@example.org --json", 0, ({"email": "ann@example.org"},)),
    Command("user_service", "list_users --limit 1 --json", 0, ({"results": [ANN], "next": ANY},)),
    Command("user_service", "check_health --json", 0, ({"service": "user-service", "status": "healthy"},)),
    Command(
        "availability_service",
        f"common ann@example.org fay@example.org {WINDOW}",
        0,
        ("monday\t2030-01-07T09:00+01:00\t2030-01-07T12:00+01:00\t180",),
    ),
    Command(
        "suggestion_service",
        f"suggest ann@example.org --optional-attendees bob@example.org fay@example.org --names {WINDOW} --json",
        0,
        ({"suggestions": [SLOT | {"available": ["ann@example.org", "bob@example.org", "fay@example.org"]}]},),
    ),
]
