"""System checks of the settings that all services share."""

import re
from contextlib import suppress
from ipaddress import ip_address
from typing import Any
from urllib.parse import urlsplit

from django.conf import settings
from django.core.checks import ERROR, WARNING, CheckMessage, Error
from django.http.request import split_domain_port


def check_production(**kwargs: Any) -> list[CheckMessage]:
    """In production, reject unsafe settings, and warn if links would not lead to the public address."""
    errors: list[CheckMessage] = []
    if not settings.PRODUCTION:
        return errors
    if settings.DEBUG:
        hint = "Set DEBUG=false."
        errors.append(Error("DEBUG exposes tracebacks and settings to clients.", hint=hint, id="common.E001"))
    if "*" in settings.ALLOWED_HOSTS:
        hint = "Set ALLOWED_HOSTS to the names under which the system is reached, separated by commas."
        errors.append(Error("ALLOWED_HOSTS allows any host name.", hint=hint, id="common.E002"))
    if settings.IS_OPEN:
        hint = "Set ACCESS=token, for all three services. See common/manual/guide/access.md."
        errors.append(Error("Without a token, every caller can read and change all data.", hint=hint, id="common.E003"))
    if urlsplit(settings.PUBLIC_URLS["user-service"]).hostname in (None, "localhost"):
        hint = "Set USER_SERVICE_PUBLIC_URL to the address that browsers use, such as https://meet.example.org."
        errors.append(CheckMessage(WARNING, "Links on pages and in emails need a public URL.", hint, id="common.W003"))
    return errors


def check_allowed_hosts(**kwargs: Any) -> list[CheckMessage]:
    """Warn of each entry in ALLOWED_HOSTS that no request can match. If no entry is valid, report errors."""
    valid_hosts = {entry.lower() for entry in settings.ALLOWED_HOSTS if _is_host_pattern(entry)}
    level, check_id = (WARNING, "common.W001") if valid_hosts else (ERROR, "common.E004")
    messages = []
    for entry in settings.ALLOWED_HOSTS:
        intended_hosts = _guess_hosts(entry)
        # On Kubernetes, the pod's address is listed with and without brackets, because it can be IPv4 or IPv6.
        is_also_listed_correctly = intended_hosts and valid_hosts.issuperset(intended_hosts)
        if not _is_host_pattern(entry) and not is_also_listed_correctly:
            example = ",".join(intended_hosts) or "meet.example.org"
            hint = f"Write host names without a scheme, port or path, and separate them by commas: {example}"
            messages.append(CheckMessage(level, f"No request can match {entry!r} in ALLOWED_HOSTS.", hint, id=check_id))
    return messages


def check_public_urls(**kwargs: Any) -> list[CheckMessage]:
    """Warn of public URLs with a path. They are no error, because the API works behind a proxy that strips it."""
    services = [service for service, url in settings.PUBLIC_URLS.items() if urlsplit(url).path]
    if not services:
        return []
    variables = ", ".join(f"{service.replace('-', '_').upper()}_PUBLIC_URL" for service in services)
    hint = f"Remove the path from {variables}, and give W2Meet its own host name, such as https://meet.example.org."
    return [CheckMessage(WARNING, "Styles and links break if a public URL has a path.", hint, id="common.W002")]


def _is_host_pattern(entry: str) -> bool:
    domain, _port = split_domain_port(entry)
    return entry == "*" or (bool(domain) and domain == entry.lower())


def _guess_hosts(entry: str) -> list[str]:
    """Return the valid entries that a malformed one stands for, or none if that is not clear."""
    hosts = [_guess_host(word) for word in re.findall(r"[^\s;'\"]+", entry)]
    return hosts if all(map(_is_host_pattern, hosts)) else []


def _guess_host(word: str) -> str:
    with suppress(ValueError):
        address = ip_address(word.strip("[]"))
        return f"[{address}]" if ":" in word else str(address)
    try:
        host = urlsplit(word if "//" in word else f"//{word}").hostname or ""
        host = host.rstrip(".").encode("idna").decode()
    except ValueError:
        return ""
    # Django's wildcard for subdomains is a leading dot.
    return f"[{host}]" if ":" in host else host.replace("*.", ".", 1)
