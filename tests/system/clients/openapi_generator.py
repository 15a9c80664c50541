"""The core flow with clients made by OpenAPI Generator."""

import sys
from contextlib import suppress
from datetime import UTC, date, datetime

import availability_client
import suggestion_client
import user_client
from user_client import AnswerInterval, NewAnswer, NewAvailability, NewEvent, NewUser
from user_client.exceptions import BadRequestException

user_url, availability_url, suggestion_url = sys.argv[1:]
user_api = user_client.ApiClient(user_client.Configuration(user_url))
users, events = user_client.UsersApi(user_api), user_client.EventsApi(user_api)
availability = availability_client.AvailabilityApi(
    availability_client.ApiClient(availability_client.Configuration(availability_url))
)
suggestions = suggestion_client.SuggestionsApi(
    suggestion_client.ApiClient(suggestion_client.Configuration(suggestion_url))
)

group = ["ann@generator.example", "bob@generator.example"]
grid = [[int(day == 0 and hour in (9, 10)) for hour in range(24)] for day in range(7)]
for email in group:
    users.create_user(NewUser(email=email, name="Someone", timezone="Europe/Berlin"))
    users.replace_availability(email, NewAvailability(grid=grid))
window = {"start": "2030-01-07", "timezone": "Europe/Berlin"}
print(availability.common(attendees=group, **window).common[0].end.isoformat())
print(suggestions.suggest(attendees=group, **window).suggestions[0].start.isoformat())
print(suggestions.suggest(attendees=group, prefer="random", seed=2**53 - 1, **window).seed)

lunch = NewEvent(title="Lunch", timezone="Europe/Berlin", dates=[date(2030, 1, 8)], start="11:00", end="15:00")
event = events.create_event(lunch)
noon = AnswerInterval(var_date=date(2030, 1, 8), start="12:00", end="14:00")
events.save_answer(event.id, "Ben", NewAnswer(intervals=[noon]))
result = availability.common(event=event.id)
print(*result.attendees, result.common[0].start.isoformat())

organizer = user_client.EventsApi(user_client.ApiClient(user_client.Configuration(user_url, access_token=event.key)))
organizer.update_event(event.id, event_changes=user_client.EventChanges(place="Canteen"))
with suppress(BadRequestException):  # `from_dict` sends null for the place
    organizer.update_event(event.id, event_changes=user_client.EventChanges.from_dict({"title": "Brunch"}))
assert organizer.read_event(event.id).place == "Canteen"
slot = user_client.NewSlot(
    start=result.common[0].start, end=result.common[0].end, if_free=user_client.NewSlotIfFree(actual_instance=True)
)
scheduled = organizer.agree_on_slot(event.id, slot)
changes = user_client.EventChanges.from_dict(scheduled.to_dict() | {"title": "Dinner"})
print(scheduled.state.value, organizer.update_event(event.id, event_changes=changes).title)

ann = group[0]
users.update_user(ann, user_changes=user_client.UserChanges.from_dict({"name": "Anna"}))
print(users.read_user(ann).name)
calendar = users.replace_calendar(ann, "work", user_client.NewCalendar.from_dict({"kind": "busy", "intervals": []}))
edited = user_client.NewCalendar.from_dict(calendar.to_dict() | {"tentative": "free"})
print(users.replace_calendar(ann, "work", edited).tentative.value)
sync = availability.common(attendees=group, **window).calendars
print(len(sync.stale.actual_instance), *sync.not_connected.actual_instance)

bookings = user_client.BookingsApi(user_api)
start, end = (datetime(2030, 1, 7, hour, tzinfo=UTC) for hour in (8, 9))
interview = user_client.NewBooking(title="Interview", attendees=group, start=start, end=end)
print(bookings.book("generator", interview).title)
print(bookings.cancel_booking_with_http_info("generator").status_code)
users.delete_user(ann)

try:
    availability.common(attendees=group)
except availability_client.ApiException as refused:
    print(refused.data.type, *refused.data.unknown_attendees)
