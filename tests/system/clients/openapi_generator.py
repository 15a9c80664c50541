"""The core flow with clients made by OpenAPI Generator."""

import sys
from datetime import date

import availability_client
import suggestion_client
import user_client
from user_client import AnswerInterval, NewAnswer, NewAvailability, NewEvent, NewUser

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
print(suggestions.suggest_without_preload_content(attendees=group, format="ics", **window).data[:15].decode())

lunch = NewEvent(title="Lunch", timezone="Europe/Berlin", dates=[date(2030, 1, 8)], start="11:00", end="15:00")
event = events.create_event(lunch)
noon = AnswerInterval(var_date=date(2030, 1, 8), start="12:00", end="14:00")
events.save_answer(event.id, "Ben", NewAnswer(intervals=[noon]))
result = availability.common(event=event.id)
print(*result.attendees, result.common[0].start.isoformat())

try:
    availability.common(attendees=["nobody@generator.example"])
except availability_client.ApiException as refused:
    print(refused.data.type, *refused.data.unknown_attendees)
