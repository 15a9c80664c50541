"""The core flow with clients made by openapi-python-client."""

import sys
from datetime import date

import availability_client
import suggestion_client
import user_client
from availability_client.api.availability import common
from suggestion_client.api.suggestions import suggest
from user_client.api.events import create_event, save_answer
from user_client.api.users import create_user, replace_availability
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
calendar = {"attendees": group, "format": "ics", **window}  # this generator only reads JSON
print(suggestions.get_httpx_client().get("/suggestions", params=calendar).text[:15])

lunch = NewEvent(title="Lunch", timezone="Europe/Berlin", dates=[date(2030, 1, 8)], start="11:00", end="15:00")
event = create_event.sync(client=users, body=lunch)
noon = AnswerInterval(date=date(2030, 1, 8), start="12:00", end="14:00")
save_answer.sync(event.id, "Ben", client=users, body=NewAnswer(intervals=[noon]))
result = common.sync(client=availability, event=event.id)
print(*result.attendees, result.common[0].start.isoformat())

problem = common.sync(client=availability, attendees=["nobody@python.example"])
print(problem.type_, *problem.unknown_attendees)
