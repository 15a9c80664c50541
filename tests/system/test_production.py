"""With PRODUCTION=true, a service refuses to start with unsafe settings, and names the remedy for each."""

from contextlib import closing

import pytest

from tests.support.system.servers import TIMEOUT_SECONDS, Service

SAFE = {
    "PRODUCTION": "true",
    "DEBUG": "false",
    "ALLOWED_HOSTS": "127.0.0.1",
    "REDIS_URL": "redis://redis:6379/0",
    "REDIS_PASSWORD": "a secret of its own",
    "ACCESS": "token",
    "USER_SERVICE_PUBLIC_URL": "https://meet.example.org",
}
UNSAFE = {
    "DEBUG": ("true", "Set DEBUG=false."),
    "ALLOWED_HOSTS": ("meet.example.org,*", "Set ALLOWED_HOSTS to the names"),
    "ACCESS": ("open", "Set ACCESS=token"),
    "REDIS_PASSWORD": ("development", "Set REDIS_PASSWORD to a secret"),
    "OIDC_ISSUER": ("http://login.example.org", "Set OIDC_ISSUER to a URL"),
    "CALENDAR_PRIVATE_NETWORKS": ("127.0.0.0/8", "Unset CALENDAR_PRIVATE_NETWORKS."),
}


def capture_startup_error(**settings: str) -> list[str]:
    """Return the lines that user-service prints instead of starting."""
    with closing(Service("user-service", None, **SAFE | settings).start()) as service:
        assert service.process
        assert service.process.wait(TIMEOUT_SECONDS) == 1
        return service.log.splitlines()


@pytest.mark.long
def test_safe_settings_start() -> None:
    with Service("user-service", None, **SAFE) as service:
        assert service.running


@pytest.mark.long
def test_every_unsafe_setting_is_named_at_once() -> None:
    first, *lines = capture_startup_error(
        OIDC_AUDIENCE="w2meet", **{name: value for name, (value, _) in UNSAFE.items()}
    )

    assert first == "This service does not start:"
    assert len(lines) == len(UNSAFE)
    for _, remedy in UNSAFE.values():
        assert [remedy in line for line in lines].count(True) == 1, remedy


@pytest.mark.long
@pytest.mark.parametrize("url", ["redis://redis:6379/0", "redis://:development@redis:6379/0"])
def test_unset_access_and_password_are_unsafe(url: str) -> None:
    """A public URL would make tokens the default."""
    lines = capture_startup_error(ACCESS="", USER_SERVICE_PUBLIC_URL="", REDIS_PASSWORD="", REDIS_URL=url)

    access, password = lines[lines.index("This service does not start:") + 1 :]
    assert "Set ACCESS=token" in access
    assert "Set REDIS_PASSWORD to a secret" in password


@pytest.mark.long
def test_client_without_a_provider_is_rejected_outside_production_too() -> None:
    assert "Set OIDC_ISSUER" in "\n".join(capture_startup_error(PRODUCTION="false", OIDC_CLIENT_ID="w2meet"))
