"""The core flow with clients made by openapi-python-client."""

import sys
from datetime import UTC, date, datetime

import availability_client
import suggestion_client
import user_client
from availability_client.api.availability import common
from suggestion_client.api.suggestions import suggest
from suggestion_client.models import SuggestPrefer
from user_client import models
from user_client.api.bookings import book, cancel_booking
from user_client.api.events import agree_on_slot, create_event, save_answer, update_event
from user_client.api.users import (
    create_user,
    delete_user,
    read_user,
    replace_availability,
    replace_calendar,
    update_user,
)
from user_client.models import AnswerInterval, NewAnswer, NewAvailability, NewEvent, NewUser

user_url, availability_url, suggestion_url = sys.argv[1:]
users = user_client.AuthenticatedClient(user_url, token="any")
availability = availability_client.AuthenticatedClient(availability_url, token="any")
suggestions = suggestion_client.AuthenticatedClient(suggestion_url, token="any")

group = ["ann@python.example", "bob@python.example"]
grid = [[int(day == 0 and hour in (9, 10)) for hour in range(24)] for day in range(7)]
for email in group:
    create_user.sync(client=users, body=NewUser(email=email, name="Someone", timezone="Europe/Berlin"))
    replace_availability.sync(email, client=users, body=NewAvailability(grid=grid))
window = {"start": "2030-01-07", "timezone": "Europe/Berlin"}
print(common.sync(client=availability, attendees=group, **window).common[0].end.isoformat())
print(suggest.sync(client=suggestions, attendees=group, **window).suggestions[0].start.isoformat())
print(suggest.sync(client=suggestions, attendees=group, prefer=SuggestPrefer.RANDOM, seed=2**53 - 1, **window).seed)

lunch = NewEvent(title="Lunch", timezone="Europe/Berlin", dates=[date(2030, 1, 8)], start="11:00", end="15:00")
event = create_event.sync(client=users, body=lunch)
noon = AnswerInterval(date=date(2030, 1, 8), start="12:00", end="14:00")
save_answer.sync(event.id, "Ben", client=users, body=NewAnswer(intervals=[noon]))
result = common.sync(client=availability, event=event.id)
print(*result.attendees, result.common[0].start.isoformat())

organizer = user_client.AuthenticatedClient(user_url, token=event.key)
slot = models.NewSlot(start=result.common[0].start, end=result.common[0].end, if_free=True)
scheduled = agree_on_slot.sync(event.id, client=organizer, body=slot)
changes = models.EventChanges.from_dict(scheduled.to_dict() | {"title": "Dinner"})
print(scheduled.state, update_event.sync(event.id, client=organizer, body=changes).title)

ann = group[0]
renamed = models.UserChanges.from_dict(read_user.sync(ann, client=users).to_dict() | {"name": "Anna"})
print(update_user.sync(ann, client=users, body=renamed).name)
pushed = models.NewCalendar(kind=models.NewCalendarKindEnum.BUSY, intervals=[])
calendar = replace_calendar.sync(ann, "work", client=users, body=pushed)
edited = models.NewCalendar.from_dict(calendar.to_dict() | {"tentative": "free"})
print(replace_calendar.sync(ann, "work", client=users, body=edited).tentative)
sync = common.sync(client=availability, attendees=group, **window).calendars
print(len(sync.stale), *sync.not_connected)

start, end = (datetime(2030, 1, 7, hour, tzinfo=UTC) for hour in (8, 9))
interview = models.NewBooking(title="Interview", attendees=group, start=start, end=end)
print(book.sync("python", client=users, body=interview).title)
print(cancel_booking.sync_detailed("python", client=users).status_code.value)
delete_user.sync(ann, client=users)

problem = common.sync(client=availability, attendees=group)
print(problem.type_, *problem.unknown_attendees)
