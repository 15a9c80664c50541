"""Syncs a calendar with its source, and schedules the next sync.

Untrusted content is fetched and parsed in the sandbox. Nothing here writes to the store: `tasks` saves the result.
"""

import hashlib
import logging
import math
import os
import secrets
import time
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import islice, starmap
from typing import Any

from django.conf import settings

from common.clock import current_minute
from common.domain.intervals import FOREVER, Intervals, clip, merge
from common.domain.timezones import DAY_MINUTES, RULES_VERSION
from user_service.contrib.calendars import alerts
from user_service.contrib.calendars.appointments import Appointment, list_times, pack_with_uids, unpack_with_uids
from user_service.contrib.calendars.connect.providers import get_oauth_app
from user_service.contrib.calendars.coverage import compute_coverage, is_blocking
from user_service.contrib.calendars.crypto import (
    DecryptionError,
    decrypt,
    decrypt_credentials,
    encrypt,
    encrypt_credentials,
    reencrypt,
)
from user_service.contrib.calendars.exceptions import ProviderNotConfigured
from user_service.contrib.calendars.models import (
    ACCOUNT_KINDS,
    JITTER,
    Calendar,
    CalendarCredentials,
    CalendarKind,
    CalendarState,
    MissingCalendar,
    RemoteBusyTimes,
    SyncState,
)
from user_service.contrib.calendars.sandbox import files
from user_service.contrib.calendars.sandbox.clients import caldav, feed, http, oauth, oauth_busy_times
from user_service.contrib.calendars.sandbox.exceptions import (
    NOT_LISTED,
    SELECTION_GONE,
    SIZE_REMEDY,
    CalendarParseError,
    OperatorActionRequired,
    RetryableSyncError,
    SerializedError,
    SyncError,
    TransientSyncError,
    UserActionRequired,
)
from user_service.contrib.calendars.sandbox.recurrence import MAX_BUSY_TIMES
from user_service.contrib.calendars.sandbox.runner import SandboxTask, run_in_sandbox
from user_service.contrib.calendars.services import get_sync_window
from user_service.models import User

MAX_BACKOFF_MINUTES = 6 * 60
# The longest backoff from this long before a calendar expires. Its user should not stay blocked after an outage.
EXPIRY_BACKOFF_MINUTES = 60
DECRYPTION_RETRY_MINUTES = 50  # with the jitter, a calendar recovers within an hour after its key is back
MAX_COUNTED_FAILURES = 10  # caps `Calendar.failures`, the exponent of the backoff
MAX_STORED_FILE_BYTES = 1 << 20  # of an upload, reduced and compressed

SERVER_BUSY = "W2Meet was too busy to read it, and will try again soon."

logger = logging.getLogger(__name__)


def sync(calendar: Calendar, user: User) -> Calendar:
    """Return the calendar with new busy times, or with the error and its old busy times, and its next sync time."""
    calendar = reencrypt(calendar)  # or saving the result could undo a concurrent `reencrypt_calendars`
    start, end = get_sync_window()
    try:
        synced = SYNC_FUNCTIONS[calendar.kind](calendar, user, start, end)
    except SyncError as exc:
        return _schedule_retry(exc.calendar or calendar, exc)

    now = current_minute()
    missing_as_of = synced.missing_as_of if calendar.kind in ACCOUNT_KINDS else ()
    synced = replace(synced, state=CalendarState.OK, reason="", as_of=now, missing_as_of=missing_as_of)

    delay = DAY_MINUTES if calendar.kind == CalendarKind.UPLOAD else settings.CALENDAR_SECONDS / 60
    failures = 0
    # `sync_caldav` counts a failure if it ran out of time or bytes before it had synced all calendars of the account.
    # An account also still blocks if one of its `missing` calendars does.
    if synced.failures > calendar.failures or is_blocking(synced, now):
        delay = min(2**calendar.failures, delay)
        failures = min(calendar.failures + 1, MAX_COUNTED_FAILURES)
    not_before = synced.next_sync or 0  # `_merge_account` sets it from a server's Retry-After
    return replace(synced, failures=failures, next_sync=max(not_before, now + _add_jitter(delay)))


def _schedule_retry(calendar: Calendar, error: SyncError) -> Calendar:
    """Return a calendar whose sync failed, with the error message and the time of the next attempt."""
    if calendar.kind == CalendarKind.UPLOAD and not isinstance(error, TransientSyncError):
        # The file cannot change, so a retry would fail again.
        return replace(calendar, state=CalendarState.REFUSED, reason=error.reason, next_sync=None, cached_content=b"")
    if isinstance(error, OperatorActionRequired):
        logger.error("Calendars of the kind %s need action by the operator: %s", calendar.kind, error.reason)

    # In the state OK, `failures` counts incomplete syncs, which must not lengthen the wait after an error.
    failures = 0 if calendar.state == CalendarState.OK else calendar.failures
    now, expires_at = current_minute(), compute_coverage(calendar).expires_at
    # The delay with which, even after the jitter, the next attempt comes before the calendar expires.
    last_chance = (expires_at - EXPIRY_BACKOFF_MINUTES - now) / (1 + JITTER) if expires_at else math.inf
    is_urgent = last_chance < 0 or is_blocking(calendar, now)
    delay: float
    if isinstance(error, DecryptionError):
        state, delay = CalendarState.REFUSED, DECRYPTION_RETRY_MINUTES
    elif isinstance(error, UserActionRequired):
        # One rejection can be the server's mistake. But many attempts with a wrong password could lock the account.
        is_confirmed = failures > 0 and calendar.reason == error.reason
        second_attempt = EXPIRY_BACKOFF_MINUTES if is_urgent else min(last_chance, DAY_MINUTES)
        state, delay = CalendarState.REFUSED, DAY_MINUTES if is_confirmed else second_attempt
    else:
        base_delay = 1 if is_urgent or isinstance(error, TransientSyncError) else settings.CALENDAR_SECONDS / 60
        state = CalendarState.FAILING
        delay = min(base_delay * 2**failures, MAX_BACKOFF_MINUTES, max(last_chance, EXPIRY_BACKOFF_MINUTES))
    failed = replace(calendar, state=state, reason=error.reason, failures=min(failures + 1, MAX_COUNTED_FAILURES))
    if confirmation_time := alerts.get_confirmation_time(calendar, failed, now):
        delay = min(delay, confirmation_time - now)
    return replace(failed, next_sync=now + _add_jitter(max(delay, error.retry_after / 60)))


def _add_jitter(minutes: float) -> int:
    return max(1, math.ceil(minutes * (1 + JITTER * secrets.randbelow(100) / 100)))


def sync_upload(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Parse the stored file, and store its reduced form for the next sync."""
    synced = sync_file(calendar, user, start, end)
    if len(synced.cached_content) > MAX_STORED_FILE_BYTES:
        raise CalendarParseError(f"It has too many times and rules to be stored. {SIZE_REMEDY}")
    return replace(synced, digest=RULES_VERSION)


def sync_file(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Parse the compressed file in `cached_content`, and replace it with its reduced form."""
    options = _build_parse_options(calendar, user, start, end)
    [result], [reduced_file] = _parse_in_sandbox(files.parse_compressed_file, calendar.cached_content, options)
    if result["error"]:
        raise CalendarParseError(result["error"])
    return replace(
        calendar.with_busy(_to_intervals(result["busy"]), list_times(starmap(Appointment, result["appointments"]))),
        covers=(start, result["covers_until"]),
        cached_content=reduced_file,
        unread_events=result["unread_events"],
    )


def sync_feed(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Fetch a feed, and parse it unless neither its content nor the parameters have changed.

    The window moves once a day. Each feed is then parsed again, so improvements of the parser reach all of them.
    """
    options = f"{calendar.owner} {calendar.tentative} {calendar.transparent}"
    parameters = f"{RULES_VERSION} {user.timezone} {options} {start} {end} "
    # If an earlier release synced the feed last, as after a rollback, its appointments are missing. The earliest
    # releases also cache its content, and do not update the digest.
    is_legacy = calendar.packed_appointments is None or bool(calendar.cached_content)
    previous_digest = "" if is_legacy else calendar.digest
    etag, last_modified = calendar.validators if previous_digest.startswith(parameters) else ("", "")
    url = decrypt_credentials(calendar, user)["url"]
    (etag, last_modified, content_hash), contents = run_in_sandbox(
        feed.FEED_TIMEOUT_SECONDS, RetryableSyncError, feed.fetch_feed, get_network_policy(), url, etag, last_modified
    )
    if not contents:  # 304 Not Modified
        return calendar

    digest = parameters + content_hash
    calendar = replace(calendar, validators=(etag, last_modified), digest=digest)
    if digest == previous_digest:
        return calendar
    synced = sync_file(replace(calendar, cached_content=contents[0]), user, start, end)
    return replace(synced, cached_content=b"")


def sync_caldav(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Fetch and parse those calendars of a CalDAV account that have changed.

    A selected calendar that the server does not list is `missing`, like one that fails.
    """
    previous_state = calendar.sync_state
    credentials = decrypt_credentials(calendar, user)
    account, event_files = _fetch_caldav_account(calendar, credentials, previous_state, user, start, end)
    last_known_names = _get_last_known_names(calendar, previous_state, user)
    unlisted = caldav.find_unlisted(credentials.get("calendars", []), account["names"], last_known_names)
    names = {url: name for url, (name, is_selected) in (account["names"] | unlisted).items() if is_selected}
    errors = _deserialize_errors(account["errors"])
    not_listed = RetryableSyncError(NOT_LISTED.format(server=calendar.host))
    failed_urls = errors.keys() - account["event_counts"].keys()  # the others have arrived in part
    caldav_state = caldav.AccountState.from_json(account["state"])
    busy_times = _get_stored_busy_times(calendar, previous_state, names)

    if event_counts := account["event_counts"]:
        remaining_files = iter(event_files)
        files_by_calendar = [list(islice(remaining_files, count)) for count in event_counts.values()]
        options = _build_parse_options(calendar, user, start, end, caldav_state.location.emails)
        results, _ = _parse_in_sandbox(files.parse_calendars, files_by_calendar, options)
        for url, result in zip(event_counts, results, strict=True):
            if result["error"]:
                errors[url] = CalendarParseError(result["error"])
                failed_urls.add(url)
                del caldav_state.versions[url]  # so that it is fetched again
            else:
                fetched = _to_remote_busy_times(result["busy"], result["unread_events"], result["appointments"])
                # A calendar that has arrived only in part may lack a series that is already known.
                busy_times[url] = _add_busy_times(fetched, busy_times[url]) if url in errors else fetched

    caldav_json = dict(previous_state.caldav_state or {})  # it may have keys of a later release
    caldav_json.update(caldav_state.to_json())
    sync_state = replace(
        previous_state,
        caldav_state=caldav_json,
        timezone=user.timezone,
        encrypted_names=encrypt(account["names"] | unlisted, calendar, user),
    )
    if failed_urls | unlisted.keys() == names.keys():
        # Store the state anyway, so that the next sync starts with another calendar, and the user can select others.
        error = next(iter(errors.values()), RetryableSyncError(SELECTION_GONE.format(server=calendar.host)))
        missing = tuple(MissingCalendar(names[url], not_listed.reason) for url in unlisted)
        error.calendar = replace(calendar.with_sync_state(sync_state), missing=missing)
        raise error

    # A sync that ran out of time or bytes counts as a failure, so that `sync` schedules the next one before the regular
    # interval ends. If it fetched no calendar at all, an earlier attempt would not help.
    was_cut_short, made_progress = bool(caldav_state.resume_url), bool(event_counts)
    is_incomplete = was_cut_short and made_progress
    failures = min(calendar.failures + 1, MAX_COUNTED_FAILURES) if is_incomplete else 0
    calendar = replace(calendar, covers=(start, end), cached_content=b"", failures=failures, digest=RULES_VERSION)
    return _merge_account(calendar, busy_times, errors | dict.fromkeys(unlisted, not_listed), names, sync_state)


def _get_last_known_names(calendar: Calendar, sync_state: SyncState, user: User) -> caldav.CalendarNames:
    try:
        names: caldav.CalendarNames = decrypt(sync_state.encrypted_names or "", calendar, user)
    except DecryptionError:  # also before the first sync
        return {}
    return names


def _fetch_caldav_account(
    calendar: Calendar, credentials: CalendarCredentials, sync_state: SyncState, user: User, start: int, end: int
) -> tuple[caldav.AccountResult, list[bytes]]:
    caldav_state = sync_state.caldav_state or {}
    # Fetch unchanged calendars too after a sync by an earlier release, with other time zone rules, or in another time
    # zone of the user, on which all-day events depend.
    if calendar.packed_appointments is None or calendar.digest != RULES_VERSION or sync_state.timezone != user.timezone:
        caldav_state = caldav.without_versions(caldav_state)
    return run_in_sandbox(
        caldav.CALDAV_TIMEOUT_SECONDS,
        RetryableSyncError,
        caldav.fetch_account,
        get_network_policy(),
        credentials["url"],
        http.Credentials(credentials["username"], credentials["password"]),
        caldav_state,
        range(start // DAY_MINUTES, math.ceil(end / DAY_MINUTES)),
        credentials.get("calendars", []),
    )


def sync_oauth_account(calendar: Calendar, user: User, start: int, end: int) -> Calendar:
    """Fetch the busy times of a Google or Microsoft account. The result also holds any refreshed tokens.

    Google limits the number of requests, so only the next weeks are fetched each time, and the rest once a day.
    """
    credentials = decrypt_credentials(calendar, user)
    if "refresh_token" not in credentials:
        raise UserActionRequired("It is not connected yet.")
    try:
        app = get_oauth_app(calendar.kind)
    except ProviderNotConfigured as exc:
        raise OperatorActionRequired(str(exc.detail)) from None

    now = int(time.time())
    sync_state = calendar.sync_state
    calendar_ids = credentials.get("calendars", [oauth.PRIMARY_CALENDAR])
    busy_times = _get_stored_busy_times(calendar, sync_state, calendar_ids)
    # A partial sync fetches only the next weeks. It needs a recent full sync of every selected calendar.
    is_partial_sync = (
        calendar.kind == CalendarKind.GOOGLE
        and all(_hash_id(calendar_id) in sync_state.remote_calendars for calendar_id in calendar_ids)
        and now < (sync_state.full_sync_due or 0)
    )
    fetch_until = start + oauth_busy_times.GOOGLE_QUERY_MINUTES if is_partial_sync else end
    options = oauth_busy_times.FetchOptions(
        start, fetch_until, user.timezone, calendar.tentative_is_busy, calendar.transparent_is_busy
    )
    previous_busy = {calendar_id: stored.busy for calendar_id, stored in busy_times.items()}
    account: oauth_busy_times.AccountResult
    account, _ = run_in_sandbox(
        oauth_busy_times.ACCOUNT_TIMEOUT_SECONDS,
        RetryableSyncError,
        oauth_busy_times.fetch_account,
        app,
        credentials,
        now,
        previous_busy,
        options,
    )

    calendar = replace(calendar, secret=encrypt_credentials(account["credentials"], calendar, user))
    errors = _deserialize_errors(account["errors"])
    if not account["busy_times"]:
        # The error of a holiday calendar must not hide that of another one.
        error = errors[min(errors, key=oauth_busy_times.is_google_holiday_calendar)]
        error.calendar = calendar
        raise error

    covers_until = account["covers_until"]
    if is_partial_sync:
        if calendar.covers:  # the later busy times of the last full sync still apply
            covers_until = max(covers_until, calendar.covers[1])
    else:
        # An incomplete full sync is repeated. A partial one would clear its errors without fetching what it has missed.
        is_complete = covers_until == end and not errors
        sync_state = replace(sync_state, full_sync_due=now + DAY_MINUTES * 60 if is_complete else None)
    for calendar_id, (pairs, unread_events) in account["busy_times"].items():
        appointments = account["appointments"].get(calendar_id, ())
        busy_times[calendar_id] = _to_remote_busy_times(pairs, unread_events, appointments)
    synced = replace(calendar, covers=(start, covers_until))
    try:
        return _merge_account(synced, busy_times, errors, credentials.get("names", {}), sync_state)
    except SyncError as exc:
        exc.calendar = calendar  # keeps the refreshed tokens
        raise


# The sync function of each kind. It receives the window in minutes since the epoch, and may raise SyncError.
# Two fields of the returned calendar influence when `sync` schedules the next sync:
# - `failures` is higher than before if the sync is incomplete. It is then continued before the regular interval ends.
# - `next_sync` is the earliest allowed time.
SYNC_FUNCTIONS: dict[str, Callable[[Calendar, User, int, int], Calendar]] = {
    CalendarKind.UPLOAD: sync_upload,
    CalendarKind.FEED: sync_feed,
    CalendarKind.CALDAV: sync_caldav,
    CalendarKind.GOOGLE: sync_oauth_account,
    CalendarKind.MICROSOFT: sync_oauth_account,
}


def get_network_policy() -> http.NetworkPolicy:
    return http.NetworkPolicy(tuple(settings.CALENDAR_PRIVATE_NETWORKS), os.environ.get("REQUESTS_CA_BUNDLE"))


def _build_parse_options(
    calendar: Calendar, user: User, start: int, end: int, server_emails: Sequence[str] = ()
) -> files.ParseOptions:
    """Return the options for the parser. `server_emails` are the user's addresses at a CalDAV server."""
    emails = [user.email, *filter(None, calendar.owner.split(",")), *server_emails]
    return files.ParseOptions(
        emails, user.timezone, start, end, calendar.tentative_is_busy, calendar.transparent_is_busy
    )


def _parse_in_sandbox(
    task: SandboxTask, content: object, options: files.ParseOptions
) -> tuple[list[files.ParseResult], list[bytes]]:
    """Run a parser in the sandbox. It waits for nothing but the CPU, so a timeout means that the machine is busy."""
    interruption = TransientSyncError(SERVER_BUSY)
    return run_in_sandbox(
        files.PARSE_TIMEOUT_SECONDS, CalendarParseError, task, content, options, interruption=interruption
    )


def _to_intervals(pairs: Sequence[Sequence[int]]) -> Intervals:
    """Restore the tuples that JSON has turned into lists."""
    return tuple((start, end) for start, end in pairs)


def _to_remote_busy_times(
    pairs: Sequence[Sequence[int]], unread_events: int, appointments: Iterable[Sequence[Any]]
) -> RemoteBusyTimes:
    busy = _to_intervals(pairs)
    return RemoteBusyTimes(busy, unread_events, pack_with_uids(starmap(Appointment, appointments), busy))


def _add_busy_times(fetched: RemoteBusyTimes, known: RemoteBusyTimes) -> RemoteBusyTimes:
    appointments = [each for part in (fetched, known) for each in unpack_with_uids(part.packed_appointments, part.busy)]
    return _to_remote_busy_times(merge([*fetched.busy, *known.busy]), fetched.unread_events, appointments)


def _deserialize_errors(errors: Mapping[str, SerializedError]) -> dict[str, SyncError]:
    return {calendar_id: SyncError.deserialize(*error) for calendar_id, error in errors.items()}


def _get_stored_busy_times(
    calendar: Calendar, sync_state: SyncState, calendar_ids: Collection[str]
) -> dict[str, RemoteBusyTimes]:
    """Return the last synced busy times of these calendars of an account, by id or URL."""
    stored = sync_state.remote_calendars
    if calendar.packed_appointments is None:
        stored = {key: remote._replace(packed_appointments="") for key, remote in stored.items()}
    # Earlier releases stored only the merged busy times of the account. Use them until each calendar has its own.
    is_legacy = not stored and calendar.state != CalendarState.WAITING
    default = RemoteBusyTimes(calendar.busy if is_legacy else (), 0)
    return {calendar_id: stored.get(_hash_id(calendar_id), default) for calendar_id in calendar_ids}


def _merge_account(
    calendar: Calendar,
    busy_times: Mapping[str, RemoteBusyTimes],
    errors: Mapping[str, SyncError],
    display_names: Mapping[str, str],
    sync_state: SyncState,
) -> Calendar:
    """Return an account with the merged busy times of its calendars. All mappings are by id or URL.

    A calendar in `errors` contributes its last synced busy times, and its `retry_after` delays the next sync.

    Raises:
        CalendarParseError: There are too many busy times.
    """
    start = calendar.covers[0] if calendar.covers else 0
    remote_calendars = {}
    all_appointments = []
    for calendar_id, remote in busy_times.items():
        busy = tuple(clip(remote.busy, start, FOREVER))
        appointments = [
            appointment._replace(start=max(appointment.start, start))
            for appointment in unpack_with_uids(remote.packed_appointments, remote.busy)
            if appointment.end > start
        ]
        packed_appointments = pack_with_uids(appointments, busy)
        remote_calendars[_hash_id(calendar_id)] = RemoteBusyTimes(busy, remote.unread_events, packed_appointments)
        all_appointments += appointments
    merged = merge(interval for remote in remote_calendars.values() for interval in remote.busy)
    if len(merged) > MAX_BUSY_TIMES:
        raise CalendarParseError(f"It has more than {MAX_BUSY_TIMES:,} separate busy times.")

    missing = tuple(
        MissingCalendar(display_names.get(calendar_id, calendar_id), error.reason)
        for calendar_id, error in errors.items()
    )
    retry_after = max((error.retry_after for error in errors.values()), default=0)
    missing_as_of = {
        _hash_id(calendar_id): _get_last_success(calendar, sync_state, _hash_id(calendar_id))
        for calendar_id in errors
        if not oauth_busy_times.is_google_holiday_calendar(calendar_id)
    }
    calendar = calendar.with_busy(merged, list_times(all_appointments))
    return replace(
        calendar.with_sync_state(replace(sync_state, remote_calendars=remote_calendars, missing_as_of=missing_as_of)),
        missing_as_of=tuple(missing_as_of.values()),
        unread_events=sum(remote.unread_events for remote in remote_calendars.values()),
        missing=missing,
        next_sync=math.ceil((time.time() + retry_after) / 60),
    )


def _get_last_success(account: Calendar, sync_state: SyncState, key: str) -> int | None:
    """Return when one calendar of an account was last synced without an error, given the state before this sync."""
    if key not in sync_state.remote_calendars:
        return None
    return sync_state.missing_as_of.get(key, account.as_of)


def _hash_id(calendar_id: str) -> str:
    """Return the key of a calendar in `SyncState.remote_calendars`. The id itself may be another person's email."""
    return hashlib.sha256(calendar_id.encode()).hexdigest()[:16]
