"""The security headers of pages."""

from django.http import HttpResponseBase

from common.web import staticfiles

CSP_SELF = "'self'"
_SECURITY_HEADERS = {
    "X-Content-Type-Options": "nosniff",
    "X-Frame-Options": "DENY",
    # Paths contain emails, which other sites must not see. Our own forms still need an Origin header.
    "Referrer-Policy": "same-origin",
}
_CONTENT_SECURITY_POLICY = (
    "default-src 'none'; script-src {scripts}; style-src {styles}; img-src 'self' data:{images}; font-src 'self'; "
    "connect-src 'self'{connections}; form-action {forms}; base-uri 'none'; frame-ancestors 'none'"
)


def set_security_headers(
    response: HttpResponseBase, *, forms: str = CSP_SELF, images: str = "", connections: str = ""
) -> None:
    """Allow a page to run only our scripts and to load nothing from other hosts, and forbid framing it.

    Each argument is a space-separated list of origins. `forms` replaces the allowed form targets. `images` and
    `connections` are allowed in addition to this host.
    """
    for name, value in _SECURITY_HEADERS.items():
        response.headers[name] = value
    response.headers["Content-Security-Policy"] = _CONTENT_SECURITY_POLICY.format(
        scripts=" ".join([CSP_SELF, *staticfiles.inline_hashes["script"]]),
        styles=" ".join([CSP_SELF, *staticfiles.inline_hashes["style"]]),
        images=f" {images}" if images else "",
        connections=f" {connections}" if connections else "",
        forms=forms,
    )
