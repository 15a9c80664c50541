"""Recognize the columns of a CSV file by the headers that other products and spreadsheets use."""

import re
import unicodedata
from collections.abc import Sequence

from user_service.contrib.bulk.exceptions import FileFormatError
from user_service.serializers.users import PROFILE_FIELDS

# In Microsoft's exports, user names are email addresses.
_USERNAME_HEADERS = ["username", "benutzername", "nomdutilisateur", "nombredeusuario"]

# The normalized headers of each column, best match first.
COLUMN_HEADERS = {field: [field.replace("_", "")] for field in PROFILE_FIELDS} | {
    "email": [
        *("email", "emailaddress", "mail", "emailadresse", "mailadresse", "emailvalue", "courriel", "messagerie"),
        *("electronique", "correo", "correoelectronico", "smtpaddress", "userprincipalname", "benutzerprinzipalname"),
        *("nomprincipaldelutilisateur", "nombreprincipaldeusuario", "upn", *_USERNAME_HEADERS),
    ],
    "name": [
        *("name", "fullname", "realname", "cn", "nombre", "nomcomplet", "nombrecompleto", "nombreyapellidos"),
        "vorundnachname",
    ],
    "inverted_name": [
        *("lastnamefirstname", "surnamefirstname", "nachnamevorname", "namevorname", "nomprenom", "apellidosnombre"),
        "apellidosynombre",
    ],
    "first_name": ["firstname", "givenname", "forename", "vorname", "prenom", "nombres"],
    "last_name": [
        *("lastname", "surname", "familyname", "nachname", "familienname", "nom", "nomdefamille", "apellidos"),
        *("apellido", "sn"),
    ],
    "display_name": [
        *("displayname", "anzeigename", "nomdaffichage", "nomaafficher", "nombreparamostrar", "nombreamostrar"),
        *(*_USERNAME_HEADERS, "nickname"),
    ],
    "timezone": ["timezone", "zeitzone", "fuseauhoraire", "zonahoraria"],
    "intervals": ["intervals"],
}
REAL_NAME_COLUMNS = ("name", "inverted_name", "first_name", "last_name")
NAME_COLUMNS = (*REAL_NAME_COLUMNS, "display_name")
NAME_HEADERS = {header for column in NAME_COLUMNS for header in COLUMN_HEADERS[column]}
_KNOWN_HEADERS = {header for headers in COLUMN_HEADERS.values() for header in headers}

# A header with one of these words describes someone other than the user.
_THIRD_PARTY = re.compile(
    "parent|guardian|mother|father|eltern|mutter|vater|erziehung|mère|père|madre|padre|tutor|manager"
)
# These words may precede or follow a known header: "Student name", "Work email".
_ROLES = "student|pupil|member|participant|schuler(?:in)?|mitglied|teilnehmer(?:in)?|eleve|etudiant|alumno|estudiante"
_EMAIL_KINDS = (
    "primar(?:[ey]|i[ao])|main|work|business|private|personal|home|school|user|premiere|principale?|perso(?:nnelle)?|"
    "pro(?:fessionnelle)?|(?:privat|geschaftlich|dienstlich|schulisch|schul)e?|institucional|adresse(?:de)?|"
    "direcciondel?|indirizzo|del?"
)
_NAME_QUALIFIERS = re.compile(f"^(?:{_ROLES})|(?:{_ROLES})$")
_EMAIL_QUALIFIERS = re.compile(f"^(?:{_ROLES}|{_EMAIL_KINDS})+|(?:{_ROLES}|{_EMAIL_KINDS})+$")
_BRACKETED = re.compile(r"\[.*?\]|\(.*?\)")
_ENTRA_PROPERTY = re.compile(r"\[(\w+)\]")  # the same in every language: Nom [displayName] Obligatoire


def normalize_headers(headers: Sequence[str]) -> list[str]:
    """Return the headers without case, accents, spaces, punctuation and bracketed remarks.

    An unknown header is replaced by a known one that it contains in brackets or next to a role, such as "Student".
    """
    keys = [_fold(header if _THIRD_PARTY.search(header.lower()) else _BRACKETED.sub("", header)) for header in headers]
    for index, key in enumerate(keys):
        if key in _KNOWN_HEADERS:
            continue
        entra_property = _ENTRA_PROPERTY.search(headers[index])
        alternatives = (_fold(entra_property[1]) if entra_property else "", _NAME_QUALIFIERS.sub("", key))
        keys[index] = next((other for other in alternatives if other in _KNOWN_HEADERS and other not in keys), key)
    return keys


def _fold(header: str) -> str:
    return "".join(filter(str.isalnum, unicodedata.normalize("NFKD", header.lower())))


def find_email_columns(keys: Sequence[str], *, include_usernames: bool) -> list[int]:
    """Return the indexes of the email columns, best match first. `keys` are normalized headers."""
    email_headers = COLUMN_HEADERS["email"]
    ranks: dict[int, tuple[bool, int]] = {}
    for index, key in enumerate(keys):
        unqualified = _EMAIL_QUALIFIERS.sub("", re.sub(r"\d", "", key))
        for candidate in (unqualified, key):
            if candidate in email_headers and (include_usernames or candidate not in _USERNAME_HEADERS):
                ranks[index] = (candidate != key, email_headers.index(candidate))
    return sorted(ranks, key=ranks.__getitem__)


def find_columns(headers: Sequence[str], keys: list[str]) -> dict[str, int]:
    """Return the index of each known column other than the email.

    Raises:
        FileFormatError: Two headers are the same after normalization.
    """
    columns: dict[str, int] = {}
    for column, known_headers in COLUMN_HEADERS.items():
        for known_header in known_headers:
            indexes = [index for index, key in enumerate(keys) if key == known_header]
            if len(indexes) > 1:
                duplicates = " and ".join(repr(headers[index]) for index in indexes)
                raise FileFormatError(f"The columns {duplicates} mean the same. Remove or rename one of them.")
            if indexes:
                columns.setdefault(column, indexes[0])
    columns.pop("email", None)
    if "joinhour" in keys:  # in a Google Groups export, the time zone belongs to the join time, not to the member
        columns.pop("timezone", None)
    return columns
