"""Book, move, list and cancel with the scope `bookings`, and a client made by openapi-python-client."""

import sys
from datetime import UTC, date, datetime, timedelta

from user_client import AuthenticatedClient
from user_client.api.bookings import book, cancel_booking, list_bookings
from user_client.api.tokens import create_token
from user_client.api.users import list_meetings
from user_client.models import NewBooking, NewToken, RepeatEnum, ScopesEnum

url, first_token, email = sys.argv[1:]
new_token = NewToken(scopes=[ScopesEnum.BOOKINGS, ScopesEnum.FREEBUSYREADALL])
created = create_token.sync(client=AuthenticatedClient(url, token=first_token), body=new_token)
print(*created.scopes)

client = AuthenticatedClient(url, token=created.token)
for name, hour, series in (("talk", 9, {}), ("weekly", 10, {"repeat": RepeatEnum.WEEKLY, "until": date(2030, 1, 14)})):
    start, end = (datetime(2030, 1, 7, hour + offset, tzinfo=UTC) for offset in (0, 1))
    booking = NewBooking(title="Talk", attendees=[email], start=start, end=end, if_free=False, **series)
    book.sync(name, client=client, body=booking)
talk, _ = list_bookings.sync(client=client, attendees=[email], start="2030-01-07").results
start, end = (time - timedelta(hours=1) for time in (talk.start, talk.end))
book.sync(talk.id, client=client, body=NewBooking(title="Talk", attendees=[email], start=start, end=end, if_free=False))
for meeting in list_meetings.sync(email, client=client, start="2030-01-07").results:
    print(meeting.booking, meeting.start.isoformat(), len(meeting.meetings), meeting.url)

start, end = (datetime(2030, 1, 15, hour, tzinfo=UTC) for hour in (9, 10))
replaced = {"booking": "weekly", "replaces": date(2030, 1, 14), "if_free": False}
book.sync("moved", client=client, body=NewBooking(title="Talk", attendees=[email], start=start, end=end, **replaced))
for _ in range(2):
    print(*(item.id for item in list_bookings.sync(client=client, attendees=[email], start="2030-01-07").results))
    cancel_booking.sync("weekly", client=client)
