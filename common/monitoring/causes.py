"""The causes of failed connections, which libraries wrap in exceptions of their own."""

from ssl import SSLCertVerificationError


def find_cause[E: BaseException](exc: BaseException | None, *error_classes: type[E]) -> E | None:
    """Return the first exception of these classes in the chain, including one that `from None` has hidden."""
    while exc is not None:
        if isinstance(exc, error_classes):
            return exc
        exc = exc.__cause__ or exc.__context__
    return None


def find_certificate_problem(exc: BaseException) -> str | None:
    """Return OpenSSL's reason for rejecting a server's certificate, or None if the exception has another cause."""
    error = find_cause(exc, SSLCertVerificationError)
    return error.verify_message.removesuffix(".") if error else None
