"""Syncs a calendar with its source, and schedules the next sync.

Untrusted content is fetched and parsed in the sandbox. Nothing here writes to the store: `tasks` saves the result.
"""

import logging
import math
import os
import secrets
import time
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from itertools import islice

from django.conf import settings

from common.clock import current_minute
from common.domain.intervals import clip
from common.domain.timezones import DAY_MINUTES, RULES_VERSION
from user_service.contrib.calendars import alerts
from user_service.contrib.calendars.accounts import SyncedTimes, get_stored_times, hash_id, merge_account
from user_service.contrib.calendars.appointments import list_times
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
    DAYS_AHEAD,
    JITTER,
    MIN_DAYS_AHEAD,
    MIN_WINDOW_MINUTES,
    Calendar,
    CalendarCredentials,
    CalendarKind,
    CalendarState,
    MissingCalendar,
    SyncState,
    compute_sync_window,
)
from user_service.contrib.calendars.sandbox import files
from user_service.contrib.calendars.sandbox.clients import caldav, feed, http, oauth, oauth_busy_times
from user_service.contrib.calendars.sandbox.exceptions import (
    NOT_LISTED,
    OUT_OF_MEMORY,
    READING_FORBIDDEN,
    SELECTION_GONE,
    SIZE_REMEDY,
    TIMED_OUT,
    UNREACHABLE,
    CalendarParseError,
    OperatorActionRequired,
    RetryableSyncError,
    SerializedError,
    SyncError,
    TransientSyncError,
    UserActionRequired,
    has_reason,
)
from user_service.contrib.calendars.sandbox.recurrence import TOO_MANY_BUSY_TIMES
from user_service.contrib.calendars.sandbox.runner import (
    CPU_SECONDS,
    SandboxTask,
    format_time_limit_error,
    run_in_sandbox,
)
from user_service.models import User

MAX_BACKOFF_MINUTES = 6 * 60
# The longest backoff from this long before a calendar expires. Its user should not stay blocked after an outage.
EXPIRY_BACKOFF_MINUTES = 60
DECRYPTION_RETRY_MINUTES = 50  # with the jitter, a calendar recovers within an hour after its key is back
MAX_COUNTED_FAILURES = 10  # caps `Calendar.failures`, the exponent of the backoff
MAX_STORED_FILE_BYTES = 1 << 20  # of an upload, reduced and compressed
OVERSIZED_MINUTES = 7 * DAY_MINUTES  # after this time, the whole window is tried again

# The errors of those limits that a shorter window can keep.
_WINDOW_LIMITS = (TOO_MANY_BUSY_TIMES, format_time_limit_error(CPU_SECONDS), OUT_OF_MEMORY, caldav.TOO_LARGE)
# The same for a CalDAV query that is too slow, breaks off, or is forbidden by the server's `max-date-time`. These can
# also have passing causes, so the whole window is tried again sooner.
_SANDBOX_TIMEOUT = format_time_limit_error(caldav.CALDAV_TIMEOUT_SECONDS)
_QUERY_FAILURES = (TIMED_OUT, UNREACHABLE, READING_FORBIDDEN, _SANDBOX_TIMEOUT)

SERVER_BUSY = "W2Meet was too busy to read it, and will try again soon."

logger = logging.getLogger(__name__)


def sync(calendar: Calendar, user: User) -> Calendar:
    """Return the calendar with new busy times, or with the error and its old busy times, and its next sync time.

    If the whole window exceeds a limit, return the calendar as it was, due at once for a shorter one. Reading both in
    one sync could outlast its lease.
    """
    calendar = reencrypt(calendar)  # or saving the result could undo a concurrent `reencrypt_calendars`
    started_at = current_minute()
    can_shorten = calendar.oversized_until <= started_at
    days_ahead = DAYS_AHEAD if can_shorten else MIN_DAYS_AHEAD
    try:
        synced = SYNC_FUNCTIONS[calendar.kind](calendar, user, *compute_sync_window(started_at, days_ahead))
    except SyncError as exc:
        failed = exc.calendar or calendar
        # Any other error without a calendar comes from a request that does not depend on the window.
        has_queried = exc.calendar is not None or has_reason(exc.reason, _SANDBOX_TIMEOUT)
        if can_shorten and (shortened := _shorten_window(failed, exc.reason, has_queried=has_queried)):
            return shortened
        return _schedule_retry(failed, exc)
    reasons = " ".join(missing.reason for missing in synced.missing)
    if can_shorten and (shortened := _shorten_window(calendar, reasons, has_queried=True)):
        return replace(shortened, secret=synced.secret)

    now = current_minute()
    missing_as_of = synced.missing_as_of if calendar.kind in ACCOUNT_KINDS else ()
    if missing_as_of:  # these calendars have only been read as far as before
        days_ahead = min(days_ahead, calendar.days_ahead)
    synced = replace(
        synced, state=CalendarState.OK, reason="", as_of=now, missing_as_of=missing_as_of, days_ahead=days_ahead
    )

    delay = DAY_MINUTES if calendar.kind == CalendarKind.UPLOAD else settings.CALENDAR_SECONDS / 60
    failures = 0
    # `sync_caldav` counts a failure if it ran out of time or bytes before it had synced all calendars of the account.
    # An account also still blocks if one of its `missing` calendars does.
    if synced.failures > calendar.failures or is_blocking(synced, now):
        delay = min(2**calendar.failures, delay)
        failures = min(calendar.failures + 1, MAX_COUNTED_FAILURES)
    not_before = synced.next_sync or 0  # `merge_account` sets it from a server's Retry-After
    return replace(synced, failures=failures, next_sync=max(not_before, now + _add_jitter(delay)))


def _shorten_window(calendar: Calendar, message: str, *, has_queried: bool) -> Calendar | None:
    """Return the calendar, due at once for the shorter window, or None if that would avoid no error in this message."""
    if has_reason(message, *_WINDOW_LIMITS):
        minutes = OVERSIZED_MINUTES
    elif calendar.kind == CalendarKind.CALDAV and has_queried and has_reason(message, *_QUERY_FAILURES):
        minutes = MAX_BACKOFF_MINUTES
    else:
        return None
    now = current_minute()
    return replace(calendar, oversized_until=now + minutes, next_sync=now)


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
    # A reduced upload can be stored without a digest too, but then its state is OK.
    is_new_upload = calendar.kind == CalendarKind.UPLOAD and not calendar.digest and calendar.state != CalendarState.OK
    options = _build_parse_options(calendar, user, start, end)._replace(is_new_upload=is_new_upload)
    [result], [reduced_file] = _parse_in_sandbox(files.parse_compressed_file, calendar.cached_content, options)
    if result["error"]:
        raise CalendarParseError(result["error"])
    times = SyncedTimes.from_json(result["busy"], result["unread_events"], result["appointments"])
    return replace(
        calendar.with_busy(times.busy, list_times(times.appointments)),
        covers=(start, result["covers_until"]),
        cached_content=reduced_file,
        has_no_copies=result.get("has_no_copies", calendar.has_no_copies),
        unread_events=times.unread_events,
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
    caldav_json = dict(previous_state.caldav_state or {})  # it may have keys of a later release
    event_counts = account["event_counts"]
    is_unchanged = (
        not (event_counts or errors or unlisted or calendar.missing or calendar.failures)
        and calendar.state == CalendarState.OK
        and account["state"].items() <= caldav_json.items()
        and account["names"] == last_known_names
    )
    if is_unchanged:  # the versions in the state also depend on the window
        return calendar

    busy_times = get_stored_times(calendar, previous_state, names)
    if event_counts:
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
                fetched = SyncedTimes.from_json(result["busy"], result["unread_events"], result["appointments"])
                # A calendar that has arrived only in part may lack a series that is already known.
                busy_times[url] = fetched.add(busy_times[url]) if url in errors else fetched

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
    return merge_account(calendar, busy_times, errors | dict.fromkeys(unlisted, not_listed), names, sync_state)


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

    Neither provider tells whether anything has changed, and Google limits the number of requests. So the whole window
    is fetched once a day. In between, a partial sync fetches only the next weeks from Google, and MIN_DAYS_AHEAD from
    Microsoft.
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
    busy_times = get_stored_times(calendar, sync_state, calendar_ids)
    is_google = calendar.kind == CalendarKind.GOOGLE
    digest = "" if is_google else f"{RULES_VERSION} {user.timezone} {calendar.tentative} {calendar.transparent}"
    # A partial sync needs a recent full sync of every selected calendar, with the same parameters.
    is_partial_sync = (
        calendar.digest == digest
        and all(hash_id(calendar_id) in sync_state.remote_calendars for calendar_id in calendar_ids)
        and now < (sync_state.full_sync_due or 0)
    )
    if is_partial_sync:
        fetch_until = start + (oauth_busy_times.GOOGLE_QUERY_MINUTES if is_google else MIN_WINDOW_MINUTES)
    else:  # while a calendar is missing, every sync may be a full one, so it must be no larger than necessary
        fetch_until = start + MIN_WINDOW_MINUTES if calendar.missing else end
    options = oauth_busy_times.FetchOptions(
        start, fetch_until, user.timezone, calendar.tentative_is_busy, calendar.transparent_is_busy
    )
    previous_busy = {
        calendar_id: tuple(clip(stored.busy, start, fetch_until)) if is_google else ()
        for calendar_id, stored in busy_times.items()
    }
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
    if not is_partial_sync:
        # An incomplete full sync is repeated. A partial one would clear its errors without fetching what it has missed.
        is_complete = fetch_until == end and not errors
        full_sync_due = _schedule_full_sync(now, start, end, covers_until) if is_complete else None
        sync_state = replace(sync_state, full_sync_due=full_sync_due)
    elif calendar.covers:  # the later busy times of the last full sync still apply
        covers_until = min(max(covers_until, calendar.covers[1]), end)
    for calendar_id, (pairs, unread_events) in account["busy_times"].items():
        fetched = SyncedTimes.from_json(pairs, unread_events, account["appointments"].get(calendar_id, ()))
        if is_partial_sync:
            fetched = fetched.add(busy_times[calendar_id].within(fetch_until, end))
        busy_times[calendar_id] = fetched
    synced = replace(calendar, covers=(start, covers_until), digest=digest)
    try:
        return merge_account(synced, busy_times, errors, credentials.get("names", {}), sync_state)
    except SyncError as exc:
        exc.calendar = calendar  # keeps the refreshed tokens
        raise


def _schedule_full_sync(now: int, start: int, end: int, covers_until: int) -> int | None:
    """Return when to repeat a full sync that has got as far as `covers_until`, in seconds. None means next time."""
    if covers_until == end:
        return now + DAY_MINUTES * 60
    # An account that is too slow for the second year must not use up the provider's quota.
    return now + MAX_BACKOFF_MINUTES * 60 if covers_until >= start + MIN_WINDOW_MINUTES else None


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


def _deserialize_errors(errors: Mapping[str, SerializedError]) -> dict[str, SyncError]:
    return {calendar_id: SyncError.deserialize(*error) for calendar_id, error in errors.items()}
