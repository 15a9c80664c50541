"""Certificates for servers on this machine, made for one test run."""

import ssl
import subprocess
from datetime import UTC, datetime, timedelta
from ipaddress import ip_address
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID

from tests.support.system.servers import HOST

# Its CA lacks the key usage extension, which Python requires since 3.13.
PLAIN_CA_COMMAND = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=Plain -keyout ca.key -out ca.pem"
NO_KEY_USAGE = "CA cert does not include key usage extension"


def create_server_context(folder: Path, *names: str) -> tuple[ssl.SSLContext, Path]:
    """Return the TLS context of a server on this machine, and the certificate file that clients need to trust it."""
    all_names = [x509.IPAddress(ip_address(HOST)), *map(x509.DNSName, names)]
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, HOST)])
    now = datetime.now(UTC)
    certificate = (
        x509.CertificateBuilder()
        .subject_name(name)
        .issuer_name(name)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - timedelta(hours=1))
        .not_valid_after(now + timedelta(days=1))
        .add_extension(x509.SubjectAlternativeName(all_names), critical=False)
        .add_extension(x509.BasicConstraints(ca=True, path_length=0), critical=True)
        .sign(key, hashes.SHA256())
    )
    authority, secret = folder / "authority.pem", folder / "key.pem"
    authority.write_bytes(certificate.public_bytes(Encoding.PEM))
    secret.write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(authority, secret)
    return context, authority


def create_private_ca(folder: Path, command: str = PLAIN_CA_COMMAND) -> tuple[ssl.SSLContext, Path]:
    """Like `create_server_context`, with a certificate from the CA that a shell command writes to ca.pem and ca.key."""
    issue = (
        f"openssl req -x509 -CA ca.pem -CAkey ca.key -newkey ed25519 -nodes -subj /CN={HOST} -keyout server.key "
        f"-addext subjectAltName=IP:{HOST} -addext basicConstraints=CA:FALSE -out server.pem"
    )
    subprocess.run(["sh", "-ec", f"{command}\n{issue}"], cwd=folder, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "server.pem", folder / "server.key")
    return context, folder / "ca.pem"
