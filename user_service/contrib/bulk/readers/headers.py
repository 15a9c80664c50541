"""Interpret one CSV header: what the column contains, and whose data it is."""

import re
import unicodedata
from dataclasses import dataclass
from enum import Enum, auto
from itertools import accumulate

from user_service.serializers.users import PROFILE_FIELDS

# In Microsoft's exports, user names are email addresses.
USERNAME_HEADERS = ["username", "benutzername", "nomdutilisateur", "nombredeusuario"]

# The normalized headers of each kind of column, best match first.
COLUMN_HEADERS = {field: [field.replace("_", "")] for field in PROFILE_FIELDS} | {
    "email": [
        *("email", "emailaddress", "mail", "emailadresse", "mailadresse", "emailvalue", "courriel", "messagerie"),
        *("electronique", "correo", "correoelectronico", "smtpaddress", "userprincipalname", "benutzerprinzipalname"),
        *("nomprincipaldelutilisateur", "nombreprincipaldeusuario", "upn", *USERNAME_HEADERS),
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
        *(*USERNAME_HEADERS, "nickname"),
    ],
    "timezone": ["timezone", "zeitzone", "fuseauhoraire", "zonahoraria"],
    "intervals": ["intervals"],
    "availability": ["availability", "verfugbarkeit", "disponibilite", "disponibilites", "disponibilidad"],
}


class Party(Enum):
    """Whose data a column holds, according to its header."""

    SUBJECT = auto()  # the person of the row: "Email", "Student name"
    GUEST = auto()  # "Invitee email"
    STAFF = auto()  # "User email": the person of the row, unless the file also has a subject or a guest
    HOST = auto()  # "Organizer email"
    THIRD_PARTY = auto()  # "Parent email", "Manager"


# In order of precedence: "Student's parent" is a parent.
_ROLES = {
    Party.THIRD_PARTY: re.compile(
        "parent|guardian|mother|father|spouse|emergency|manager|supervisor|reportsto|approver|assistant|mentor|"
        "referee|referrer|recruiter|createdby|modifiedby|invitedby|addedby|submittedby|eltern|mutter|vater|erziehung|"
        "vorgesetzt|notfall|mere|pere|responsable|urgence|madre|padre|tutor|emergencia|teacher|instructor|advis[eo]r|"
        "counsell?or|coach|boss|sponsor|lehrer|enseignant"
    ),
    Party.HOST: re.compile("host|organi[sz](?:er|ator|ateur|ador)|owner|interviewer|gastgeber|veranstalter|anfitrion"),
    Party.GUEST: re.compile(
        "guest|invitee|attendee|participante?|registrant|customer|cliente?|booker|candidate|teilnehmer(?:in)?|gast|"
        "kunde|invitado|invite|visitor|patient"
    ),
    Party.SUBJECT: re.compile(
        "student|pupil|member|employee|schuler(?:in)?|mitglied|mitarbeiter(?:in)?|eleve|etudiant|alumno|estudiante"
    ),
    Party.STAFF: re.compile("user|staff"),
}
_WORD_BOUNDARY = re.compile(r"[\W_]+|(?<=[a-z])(?=[A-Z])")
# "Neighbor's email" is someone else's, even if the role is unknown.
_POSSESSIVE = re.compile(r"\b(?!(?:what|where|that|it|let)['’])\w+['’]s\b", re.IGNORECASE)
_PRIVATE_WORDS = "private|personal|home|perso(?:nnelle)?|private?"
# Words beside "email" that do not change whose address it is, and do not make it private.
_NEUTRAL_EMAIL_WORDS = (
    "primar(?:[ey]|i[ao])|main|work|business|school|premiere|principale?|pro(?:fessionnelle)?|"
    "(?:geschaftlich|dienstlich|schulisch|schul)e?|institucional|adresse(?:de)?|direcciondel?|indirizzo|"
    "company|corporate|office|official|university|college|campus|institutional|firm(?:a|en)|buro|arbeit|travail|"
    "corporativo|laboral|trabajo|del?"
)
_PRIVATE = re.compile(_PRIVATE_WORDS)
_BACKUP = re.compile("recovery|alternat|second|backup|other|additional")
_EMAIL_QUALIFIERS = re.compile(
    f"^(?:{_PRIVATE_WORDS}|{_NEUTRAL_EMAIL_WORDS})+|(?:{_PRIVATE_WORDS}|{_NEUTRAL_EMAIL_WORDS})+$"
)
_FORM_PROMPT = re.compile("^(?:please)?(?:enter|whatis|whats)?(?:your|ihre?|deine?|votre|ton|tu|su)")
_EMAIL_WORD = re.compile("mail|courriel|correo")
_BRACKETED = re.compile(r"\[.*?\]|\(.*?\)")
_ENTRA_PROPERTY = re.compile(r"\[(\w+)\]")  # the same in every language: Nom [displayName] Obligatoire


@dataclass(frozen=True, slots=True)
class Header:
    """A header and its meaning.

    Attributes:
        text: The header as written in the file.
        key: The matching entry of COLUMN_HEADERS. If there is none, the normalized header without its role.
        is_exact: Whether the header matches `key` without removing words such as "Student" or "Work".
        role: The word that names the party, such as "invitee", or "".
    """

    text: str
    key: str
    is_exact: bool
    party: Party
    role: str

    @property
    def is_private(self) -> bool:
        return is_private_label(self.text)

    @property
    def is_backup(self) -> bool:
        """Whether the header names a backup address, such as "Recovery email"."""
        return bool(_BACKUP.search(self.key))

    @property
    def mentions_email(self) -> bool:
        return bool(_EMAIL_WORD.search(self.key))


def parse_header(text: str) -> Header:
    key = normalize_header(_BRACKETED.sub("", text))
    if not _is_known(key) and (entra_property := _ENTRA_PROPERTY.search(text)):
        entra_key = normalize_header(entra_property[1])
        if _is_known(entra_key):
            return Header(text, entra_key, is_exact=False, party=Party.SUBJECT, role="")
    if _is_known(key):  # only a remark in brackets can name a party: "Email (mother)"
        party, role = _find_role_in_remark("".join(_BRACKETED.findall(text)))
        return Header(text, key, is_exact=not role, party=party, role=role)

    party, role = _find_role(text)
    key = normalize_header(_BRACKETED.sub("", re.sub(r"['’]s\b", "", text))).replace(role, "", 1)
    return Header(text, _match_known_key(key) or key, is_exact=False, party=party, role=role)


def normalize_header(text: str) -> str:
    """Remove case, accents, spaces and punctuation."""
    return "".join(filter(str.isalnum, unicodedata.normalize("NFKD", text.lower())))


def is_private_label(text: str) -> bool:
    return bool(_PRIVATE.search(normalize_header(text)))


def _is_known(key: str) -> bool:
    return any(key in headers for headers in COLUMN_HEADERS.values())


def _match_known_key(key: str) -> str | None:
    """Find `key` in COLUMN_HEADERS, if necessary without a form's prompt ("Your") or a qualifier ("Work", "2")."""
    for candidate in (key, _FORM_PROMPT.sub("", key)):
        if _is_known(candidate):
            return candidate
        email_key = _EMAIL_QUALIFIERS.sub("", re.sub(r"\d", "", candidate))
        if email_key in COLUMN_HEADERS["email"]:
            return email_key
    return None


def _find_role(text: str) -> tuple[Party, str]:
    """Return the party that a header names, and its role. A role counts at the start of a word or the header's end."""
    words = [normalize_header(word) for word in _WORD_BOUNDARY.split(text)]
    word_starts = set(accumulate(map(len, words), initial=0))
    normalized = "".join(words)
    for party, pattern in _ROLES.items():
        for match in pattern.finditer(normalized):
            if match.start() in word_starts or match.end() == len(normalized):
                return party, match[0]
    return (Party.THIRD_PARTY if _POSSESSIVE.search(text) else Party.SUBJECT), ""


def _find_role_in_remark(remark: str) -> tuple[Party, str]:
    """Like `_find_role`, for the text in the brackets of a header.

    A role only counts in a short label such as "(guest)", not in an instruction such as "(we will send the invite
    here)". A third party counts in both.
    """
    party, role = _find_role(remark)
    is_label = len(remark.split()) <= 2 and normalize_header(remark).removesuffix("s").endswith(role)
    return (party, role) if is_label or party == Party.THIRD_PARTY else (Party.SUBJECT, "")
