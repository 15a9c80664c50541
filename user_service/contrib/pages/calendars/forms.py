"""The forms that add or replace a calendar, one for each kind, and the form for a new password."""

from collections.abc import Mapping
from itertools import count
from typing import Any, ClassVar, Self, cast

from django import forms
from django.conf import settings
from django.core.validators import MaxLengthValidator
from django.utils.translation import gettext, gettext_lazy
from rest_framework.exceptions import APIException

from common.api.limits import MAX_CALENDAR_BYTES
from common.contrib.pages.forms import SerializerForm
from common.exceptions import BodyTooLarge
from common.web.views import format_exception
from user_service.contrib.calendars.connect.providers import get_configured_kinds
from user_service.contrib.calendars.connect.selection import get_selection_to_keep
from user_service.contrib.calendars.connect.services import save_connection
from user_service.contrib.calendars.exceptions import CalendarExists
from user_service.contrib.calendars.models import (
    OAUTH_KINDS,
    Calendar,
    CalendarCredentials,
    CalendarKind,
    TentativePolicy,
    TransparentPolicy,
)
from user_service.contrib.calendars.parsers import read_calendar_file
from user_service.contrib.calendars.sandbox.clients.oauth import PROVIDER_NAMES
from user_service.contrib.calendars.serializers import (
    INVALID_NAME,
    MAX_CREDENTIAL_LENGTH,
    NAME_PATTERN,
    NewCalendarSerializer,
)
from user_service.contrib.calendars.services import (
    Precondition,
    allow_overwrite,
    change_caldav_account,
    forbid_overwrite,
    save_source,
    save_upload,
)

_VERBATIM_ATTRS = {"autocomplete": "off", "autocapitalize": "none", "spellcheck": "false"}


class PasswordField(forms.CharField):
    """The password of a CalDAV account. Browsers must not fill in one that they have saved for this site."""

    widget = forms.PasswordInput({"autocomplete": "new-password"})

    def __init__(self, **kwargs: Any) -> None:
        help_text = gettext_lazy("Use an app password. You can create and revoke it at your calendar provider.")
        super().__init__(help_text=help_text, strip=False, **kwargs)


class CalendarForm(SerializerForm):
    """A new calendar. It only replaces a calendar of the same name if the user confirms that."""

    kind: ClassVar[str]
    title: ClassVar[Any]
    add_label: ClassVar[Any] = gettext_lazy("Add")
    conflict_fields = {CalendarExists: "name"}

    name = forms.CharField(label=gettext_lazy("Name"), initial=gettext_lazy("Calendar"))
    is_free = forms.BooleanField(label=gettext_lazy("I’m free during tentative events"), required=False)
    is_transparent_busy = forms.BooleanField(
        label=gettext_lazy("I’m busy during events marked as free, such as public holidays"), required=False
    )
    may_replace = forms.BooleanField(label=gettext_lazy("Replace the calendar that has this name"), required=False)

    field_order = [
        "name",
        "url",
        "username",
        "password",
        "owner",
        "file",
        "is_free",
        "is_transparent_busy",
        "may_replace",
    ]

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, auto_id=f"{self.kind}_%s", **kwargs)

    def suggest_name(self, calendars: Mapping[str, Calendar]) -> None:
        """Number the suggested name, if one of the user's calendars has it."""
        name = stem = str(self.fields["name"].initial)
        numbers = count(2)
        while name in calendars and not self.is_likely_update_of(calendars[name]):
            name = f"{stem} {next(numbers)}"
        self.fields["name"].initial = name

    def is_likely_update_of(self, calendar: Calendar) -> bool:
        """Return whether to suggest this calendar's name anyway, so that the user is asked whether to replace it."""
        return False

    def fill_from(self, calendar: Calendar) -> None:
        """Make the form replace this calendar, and keep its settings."""
        self.initial = {
            "name": calendar.name,
            "owner": calendar.owner,
            "is_free": calendar.tentative == TentativePolicy.FREE,
            "is_transparent_busy": calendar.transparent_is_busy,
            "may_replace": True,
        }

    @property
    def offers_replacing(self) -> bool:
        return self.has_conflict or bool(self["may_replace"].value())

    @property
    def heading(self) -> str:
        if self.has_conflict:  # the visitor either confirms, or enters another name
            return gettext("Add or replace a calendar")
        return gettext("Replace a calendar") if self.offers_replacing else gettext("Add a calendar")

    @property
    def submit_label(self) -> str:
        if self.has_conflict:
            return gettext("Add or replace")
        return gettext("Replace") if self.offers_replacing else str(self.add_label)

    def clean_name(self) -> str:
        name: str = self.cleaned_data["name"]
        if not NAME_PATTERN.fullmatch(name):
            raise forms.ValidationError(INVALID_NAME)
        return name

    def add_calendar(self, email: str) -> None:
        """Add the calendar to this user."""
        raise NotImplementedError

    @property
    def calendar(self) -> Calendar:
        """The calendar, without its content and credentials."""
        is_transparent_busy = self.cleaned_data.get("is_transparent_busy")
        return Calendar(
            name=self.cleaned_data["name"],
            kind=self.kind,
            tentative=TentativePolicy.FREE if self.cleaned_data.get("is_free") else TentativePolicy.BUSY,
            transparent=TransparentPolicy.BUSY if is_transparent_busy else TransparentPolicy.FREE,
            owner=self.cleaned_data.get("owner", ""),
        )

    @property
    def precondition(self) -> Precondition:
        return allow_overwrite if self.cleaned_data["may_replace"] else forbid_overwrite


class OAuthCalendarForm(CalendarForm):
    """An account at a provider. The user gives their consent there in the next step."""

    add_label = gettext_lazy("Connect")

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.fields["name"].initial = PROVIDER_NAMES[self.kind]

    def add_calendar(self, email: str) -> None:
        save_connection(email, self.calendar, check=self.precondition)


class GoogleForm(OAuthCalendarForm):
    """A Google account. Google does not report which events are tentative or free."""

    kind = CalendarKind.GOOGLE
    title = PROVIDER_NAMES[CalendarKind.GOOGLE]
    is_free = None  # type: ignore[assignment]  # removes the inherited field
    is_transparent_busy = None  # type: ignore[assignment]


class MicrosoftForm(OAuthCalendarForm):
    """A work or personal Microsoft account."""

    kind = CalendarKind.MICROSOFT
    title = f"{PROVIDER_NAMES[CalendarKind.MICROSOFT]} or Outlook.com"


class RemoteCalendarForm(CalendarForm):
    """A calendar that is synced from a URL. Its `credential_fields` are stored encrypted."""

    credential_fields: ClassVar[tuple[str, ...]] = ("url",)

    owner = forms.CharField(
        label=gettext_lazy("Your email address there"),
        required=False,
        help_text=gettext_lazy(
            "Only if it’s a different one. Meetings that you declined with it don’t count. Separate several by commas."
        ),
        widget=forms.EmailInput({**_VERBATIM_ATTRS, "multiple": True}),
    )

    def clean(self) -> None:
        if self.errors:
            return
        values = {name: self.cleaned_data[name] for name in self.credential_fields}
        self.credentials = cast("CalendarCredentials", values)
        data = {"kind": self.kind, **values}
        if self.cleaned_data["owner"]:
            data["owner"] = self.cleaned_data["owner"]
        self.cleaned_data["owner"] = self.validate_with(NewCalendarSerializer, data).get("owner", "")

    def add_calendar(self, email: str) -> None:
        save_source(email, self.calendar, self.credentials, check=self.precondition)


class FeedForm(RemoteCalendarForm):
    """An iCalendar feed."""

    kind = CalendarKind.FEED
    title = gettext_lazy("Google, Outlook and others, by link")

    url = forms.CharField(
        label=gettext_lazy("Link"),
        help_text=gettext_lazy(
            "It usually starts with https: or webcal:. In Google Calendar it is the “secret address in iCal format”, "
            "in Outlook the ICS link of a published calendar. If it needs a password, write it as "
            "https://name:password@example.org/… In the password, first write % as %25, then @ as %40, # as %23, "
            "/ as %2F, \\ as %5C and ? as %3F."
        ),
        widget=forms.URLInput(_VERBATIM_ATTRS),
    )


class CaldavForm(RemoteCalendarForm):
    """All calendars of a CalDAV account."""

    kind = CalendarKind.CALDAV
    title = gettext_lazy("iPhone, Nextcloud and others, by CalDAV")
    credential_fields = ("url", "username", "password")

    url = forms.CharField(
        label=gettext_lazy("Server"),
        help_text=gettext_lazy(
            "Such as https://caldav.icloud.com, or your Nextcloud. All your calendars there count, unless you choose "
            "some."
        ),
        widget=forms.URLInput(_VERBATIM_ATTRS),
    )
    username = forms.CharField(label=gettext_lazy("User name"), widget=forms.TextInput(_VERBATIM_ATTRS))
    password = PasswordField(label=gettext_lazy("Password"))

    def add_calendar(self, email: str) -> None:
        self.credentials["calendars"] = get_selection_to_keep(email, self.cleaned_data["name"], self.credentials)
        super().add_calendar(email)


class UploadForm(CalendarForm):
    """An uploaded iCalendar file."""

    kind = CalendarKind.UPLOAD
    title = gettext_lazy("From a file")

    file = forms.FileField(
        label=gettext_lazy("File"),
        help_text=gettext_lazy(
            "An .ics file, or a ZIP file if it is large. After changes, upload it again. "
            "We store the whole file until we have read its times. A copy can remain on the server and in its backups."
        ),
        widget=forms.FileInput({"accept": ".ics,.zip,text/calendar"}),
    )

    def is_likely_update_of(self, calendar: Calendar) -> bool:
        return calendar.kind == self.kind  # beside a newer file, the old one would keep its outdated times busy

    def clean_file(self) -> bytes:
        try:
            return read_calendar_file(self.cleaned_data["file"])
        except BodyTooLarge:
            raise forms.ValidationError(_format_too_large()) from None
        except APIException as exc:
            raise forms.ValidationError(format_exception(exc)) from None

    @classmethod
    def for_oversized_request(cls) -> Self:
        """Return an empty form with an error. None of the fields of such a request have been read."""
        form = cls()
        form.cleaned_data = {}
        form.add_error("file", _format_too_large())
        form.status = BodyTooLarge.status_code
        return form

    def add_calendar(self, email: str) -> None:
        save_upload(email, self.calendar, self.cleaned_data["file"], check=self.precondition)


def _format_too_large() -> str:
    text = gettext(
        "This file is too large. The limit is %(size)s MB. Compress it as a ZIP file, or export fewer years."
    )
    return text % {"size": MAX_CALENDAR_BYTES // 1024**2}


class PasswordForm(SerializerForm):
    """A new password for a stored CalDAV account."""

    password = PasswordField(label=gettext_lazy("New password"), validators=[MaxLengthValidator(MAX_CREDENTIAL_LENGTH)])

    def __init__(self, calendar_name: str, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, auto_id=f"%s_{calendar_name.encode().hex()}", **kwargs)  # an id cannot have spaces
        self.calendar_name = calendar_name

    def change_password(self, email: str, host: str) -> None:
        change_caldav_account(email, self.calendar_name, {"password": self.cleaned_data["password"]}, host=host)


FORM_CLASSES: dict[str, type[CalendarForm]] = {
    form_class.kind: form_class for form_class in (GoogleForm, MicrosoftForm, FeedForm, CaldavForm, UploadForm)
}


def get_available_form_classes() -> list[type[CalendarForm]]:
    """Return the forms for the kinds of calendars that this installation is configured for."""
    if not settings.CALENDAR_KEYS:  # needed to encrypt URLs, passwords and tokens
        return [UploadForm]
    configured_providers = get_configured_kinds()
    return [form for kind, form in FORM_CLASSES.items() if kind not in OAUTH_KINDS or kind in configured_providers]
