"""English messages that pages translate at display time.

The API always responds in English, sync errors are stored in English, and errors from another service arrive as
English text without a code. So the code that builds these messages cannot call `gettext`. Instead, a page splits the
finished message into sentences and looks each one up in the catalog, where a placeholder matches any text.

This module only exists so that `make texts` extracts those sentences. List one sentence per entry, and name its
placeholders {a}, {b} and so on, in order of appearance. If you reword a sentence in the code, reword it here too: a
test fails if a listed sentence does not occur in the source.
"""

from django.utils.translation import gettext_noop

AUTHENTICATION = (
    gettext_noop("Send one {a} header: {b}, a space, and a token of at most {c} characters."),
    gettext_noop("Cross-origin request refused: changes under a session cookie must come from this site."),
    gettext_noop("These people do not share their availability with you: {a}."),
    gettext_noop("This needs a token with the scope {a}."),
    gettext_noop("You cannot grant scopes you do not have: {a}."),
    gettext_noop("There is no token {a} of {b}."),
)

USERS = (
    gettext_noop("Too many changes of this user at once."),
    gettext_noop("There is already a user with the email {a}."),
)

EMAIL_ADDRESSES = (
    gettext_noop("Use only ASCII letters, digits and signs before the @."),
    gettext_noop("Use at most {a} characters before the @."),
    gettext_noop("An email has at most {a} characters."),
    gettext_noop("In a URL, write a + as %2B."),
    gettext_noop("Invalid domain after the @ (IDNA 2008): {a}."),
    gettext_noop("That is too much text."),
    gettext_noop("Name fewer people."),
    gettext_noop("“{a}” is not an email address."),
    gettext_noop("1 more is not either."),
    gettext_noop("{a} more are not either."),
)

DATES_AND_TIME_ZONES = (
    gettext_noop("Write the IANA name of a place, such as Europe/Berlin, not an abbreviation or offset."),
    gettext_noop("'{a}' is not an IANA time zone."),
    gettext_noop("'{a}' has no summer time."),
    gettext_noop("Write a date (2026-11-23) or an RFC 3339 time with an offset (2026-11-23T09:00:00+01:00)."),
    gettext_noop("In a URL, write the + of an offset as %2B."),
    gettext_noop("A window lies between the years {a} and {b}."),
    gettext_noop("There must be at least one full minute between start and end."),
    gettext_noop("To include that whole day, use end={a}."),
    gettext_noop("A window is at most {a} days long."),
    gettext_noop("There is no such date or time: {a}."),
)

DOWNSTREAM_SERVICES = (
    gettext_noop("{a} answered its health check with status {b} and another kind of document."),
    gettext_noop("{a} answered with something that is not HTTP."),
    gettext_noop("{a} answered with status {b}."),
    gettext_noop("{a} says that it is unhealthy."),
    gettext_noop("{a} did not answer within {b} s."),
    gettext_noop("{a} cannot be reached."),
    gettext_noop("{a} answered with status {b} and a body that is not a JSON object."),
    gettext_noop("{a} answered with more than {b} bytes."),
    gettext_noop("{a} is unavailable."),
)

AVAILABILITY_AND_OVERRIDES = (
    gettext_noop("For a night, send two intervals: until {a}, and from 00:00 on the next day."),
    gettext_noop("{a} rows, Monday first, of {b} hours: 1 if the whole hour is available, else 0."),
    gettext_noop("Cannot read {a}."),
    gettext_noop("Write a range such as 09:00 to 12:00."),
    gettext_noop("{a} has no times."),
    gettext_noop("These times are for the dates above, so leave out the days of the week."),
    gettext_noop("{a} is no day."),
    gettext_noop("{a} could be before or after noon."),
    gettext_noop("Write 13:00-17:00 or 1pm-5pm for the afternoon, and 01:00-05:00 for the night."),
    gettext_noop("{a} ends before it starts."),
    gettext_noop("Write 17:00 or 5pm, and a night as two ranges."),
    gettext_noop("The week applies again."),
    gettext_noop("A user can have at most {a} overrides."),
    gettext_noop("Delete some first."),
    gettext_noop("At most {a} dates."),
    gettext_noop("There is no override for {a}."),
    gettext_noop("At most {a} days at once."),
    gettext_noop("The last date must not be before the first."),
    gettext_noop("A day is 6 or 24 hexadecimal digits."),
)

ICALENDAR_SYNTAX = (
    gettext_noop("Write this as NAME:value or NAME;PARAMETER=value:value."),
    gettext_noop("BEGIN:{a} has no END."),
    gettext_noop("It has no line BEGIN:VCALENDAR."),
    gettext_noop("A parameter is named twice."),
    gettext_noop("Components are nested deeper than {a} levels."),
    gettext_noop("{a} does not match a BEGIN."),
)

CALENDAR_VALIDATION = (
    gettext_noop("A name has up to 64 Latin letters, digits, spaces and -_.+, and begins with a letter or digit."),
    gettext_noop("Calendars of the kind {a} have no such field."),
    gettext_noop("Google does not say which events are tentative."),
    gettext_noop("Leave this out."),
    gettext_noop("Write two minutes since 1970 in UTC, the later one second, such as [30000000, 30000060]."),
    gettext_noop("This is not a calendar file: it does not begin with BEGIN:VCALENDAR."),
    gettext_noop("Times before 1970 are not supported."),
    gettext_noop("At most {a} addresses."),
    gettext_noop("At most {a} intervals."),
    gettext_noop("This field is required."),
    gettext_noop("At most {a} calendars."),
    gettext_noop("Its address can no longer be decrypted."),
    gettext_noop("Add this calendar again."),
    gettext_noop("This server cannot store addresses and passwords of calendars yet."),
    gettext_noop("There is already a calendar {a}."),
    gettext_noop("An end is not after its start."),
    gettext_noop("A user has at most {a} calendars."),
    gettext_noop("There is no calendar {a}."),
    gettext_noop("The calendar {a} follows the agreed times of events."),
    gettext_noop("Use another name, or change the event."),
)

CALENDAR_AUTHORIZATION = (
    gettext_noop("Allow W2Meet to see when you are busy."),
    gettext_noop("Only the owner of an account can choose among its calendars."),
    gettext_noop("If you could not, an administrator of your organization has to allow it first."),
    gettext_noop("This took too long, or began in another browser."),
    gettext_noop("Connect the calendar again."),
    gettext_noop("{a} is not available here."),
    gettext_noop("The operator has to register W2Meet there, and set {a}_CLIENT_ID and {a}_CLIENT_SECRET."),
    gettext_noop("You did not allow W2Meet to see when you are busy."),
    gettext_noop("{a} gave access for an hour only."),
    gettext_noop("Choose 1 to {a} calendars."),
    gettext_noop("To leave out the whole account, remove it."),
    gettext_noop("This account has not been read yet."),
    gettext_noop("Choose “Read now”, and try again soon."),
    gettext_noop("{a} stays as it was."),
)

CALENDAR_PROVIDER_ERRORS = (
    gettext_noop("Connect it again."),
    gettext_noop("{a} has a problem at the moment ({b})."),
    gettext_noop("{a} does not accept W2Meet ({b})."),
    gettext_noop("The operator has to look at it."),
    gettext_noop("{a} does not accept W2Meet for this organization ({b})."),
    gettext_noop("Its administrator has to allow W2Meet, or the operator has to look at it."),
    gettext_noop("{a} no longer gives access: it has been revoked or has expired."),
    gettext_noop("{a} asks you to log in and agree again."),
    gettext_noop("{a} does not let W2Meet read busy times."),
    gettext_noop("{a} gets too many requests from W2Meet."),
    gettext_noop("{a} cannot read this calendar at the moment."),
    gettext_noop("The API of {a} is not enabled."),
    gettext_noop("The operator has to enable it."),
    gettext_noop("{a} does not find this calendar, or does not show it to this account."),
    gettext_noop("This account has no calendar at {a}."),
    gettext_noop("This calendar is a group with too many members."),
    gettext_noop("Choose other calendars."),
    gettext_noop("These are too many calendars for {a}."),
    gettext_noop("Choose fewer."),
    gettext_noop("{a} cannot read this calendar."),
    gettext_noop("{a} does not let W2Meet read this calendar."),
    gettext_noop("{a} does not find this calendar."),
    gettext_noop("{a} no longer has this calendar."),
    gettext_noop("{a} does not accept this username and password."),
    gettext_noop("{a} denies access to this address."),
    gettext_noop("{a} has nothing at this address."),
    gettext_noop("You are not logged in at {a}."),
    gettext_noop("{a} asks for another step."),
    gettext_noop("The administrator of this account does not allow W2Meet to read {a}."),
    gettext_noop("You did not allow W2Meet to read {a}."),
    gettext_noop("{a} does not answer."),
    gettext_noop("{a} lists more than {b} pages."),
    gettext_noop("{a} does not answer in time."),
    gettext_noop("{a} sent an invalid answer."),
)

CALENDAR_DOWNLOAD_ERRORS = (
    gettext_noop("Its address must begin with https:// and the name of a host."),
    gettext_noop("Its address leads to a network that is not public."),
    gettext_noop("Passwords are sent over https only."),
    gettext_noop("Its address redirects more than {a} times."),
    gettext_noop("{a} asks for a password."),
    gettext_noop("{a} redirects to {b}, which asks for a password."),
    gettext_noop("Yours is sent to {a} only: enter the address at {b} instead."),
    gettext_noop("Its address redirects from https to http."),
    gettext_noop("{a} has no valid certificate."),
    gettext_noop("{a} cannot be reached, or its answer is invalid."),
    gettext_noop("It is larger than {a} MiB."),
    gettext_noop("{a} is not found."),
    gettext_noop("{a} shows none of the chosen calendars."),
    gettext_noop("{a} shows no calendars of this user."),
    gettext_noop("It has more than {a} calendars."),
    gettext_noop("{a} returned only a part of a calendar."),
    gettext_noop("{a} did not answer as a CalDAV server does."),
)

CALENDAR_PROCESSING_ERRORS = (
    gettext_noop("It takes too much memory to read."),
    gettext_noop("It cannot be read ({a})."),
    gettext_noop("It took longer than {a} s."),
    gettext_noop("It cannot be read."),
    gettext_noop("W2Meet was too busy to read it, and will try again soon."),
    gettext_noop("Add it by CalDAV or as a Google or Microsoft account, or export a shorter period."),
    gettext_noop("It is not connected yet."),
    gettext_noop("It has more than {a} separate busy times."),
    gettext_noop("It has too many times and rules to be stored."),
    gettext_noop("The ZIP file contains no .ics file."),
    gettext_noop("The ZIP file is damaged."),
    gettext_noop("It has more than {a} events that are not over."),
    gettext_noop("The ZIP file contains more than {a} calendars."),
    gettext_noop("The ZIP file is protected by a password."),
    gettext_noop("Upload it without one."),
    gettext_noop("The calendars in the ZIP file are larger than {a} MiB."),
)
