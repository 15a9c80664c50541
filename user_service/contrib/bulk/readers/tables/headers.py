"""Split a CSV header into what the column contains and the other words, which say whose data it is.

"Buyer first name" is a `first_name` with the qualifier "buyer". A qualifier need not be known to be useful: "Buyer
email" has the same one. The word lists are only hints, which `people.py` checks against the values.
"""

import functools
import re
import unicodedata
from dataclasses import dataclass
from enum import IntEnum, auto

from user_service.serializers.users import PROFILE_FIELDS


class Role(IntEnum):
    """Whose data a column holds, according to its qualifiers. Of two people in a row, the lower one is imported."""

    PLAIN = auto()  # "Email", "Work email"
    SUBJECT = auto()  # "Student email"
    GUEST = auto()  # "Invitee email"
    STAFF = auto()  # "User email"
    UNKNOWN = auto()
    HOST = auto()  # "Organizer email"
    THIRD_PARTY = auto()  # "Parent email"
    THING = auto()  # "Company name"


def _compile(pattern: str) -> re.Pattern[str]:
    """Make the spaces in a pattern optional, so that "first name" also finds "firstname"."""
    return re.compile(_remove_accents(pattern).replace(" ", " ?"))


def _remove_accents(text: str) -> str:
    return "".join(char for char in unicodedata.normalize("NFKD", text) if not unicodedata.combining(char))


_NAME = (
    r"names?|\b(?:nom|nombres?|nome|naam|namn|navn)(?:\b|(?=complet))|"
    r"姓名|名字|氏名|お?名前|이름|성명|성함|\b(?:(?:полное )?имя|ф и о)\b"  # noqa: RUF001
)
_FIRST = (
    r"(?:first|given|fore|christian) names?|\b(?:first(?! name)|fname|imie)\b|vornamen?|prenoms?|"
    "primer nombre|primeiro nome|nome proprio|voornaam|fornamn|fornavn|etunimi"
)
_LAST = (
    r"(?:last|sur|family|long|nach|familien) name|\b(?:last(?! name)|lname|sn)\b|zuname|nom de famille|apellidos?|"
    "apelidos?|cognom[es]?|sobrenome|achternaam|efternamn|e[ft]ternavn|sukunimi|nazwisko|фамилия"
)
_AND = r" (?:(?:and|und|et|y|e|en|i|och|og) )?"
# The first pattern that is found in a header gives its kind.
KIND_PATTERNS = {
    "email": _compile(
        r"(?:\be |e)?mails?|smtp|courriel|correi?o|messagerie|electronique|\b(?:e post(?:adress)?|mel)\b|"
        r"(?:电子)?邮[箱件](?:地址)?|(?:電子)?(?:郵[箱件]|信箱)|(?:e|電子)?メール(?:アドレス)?|이?메일(?: 주소)?|"
        r"(?:адрес )?(?:эл(?:ектронн..)? )?почт[аы]\b"
    ),
    "login": _compile(
        r"user (?:principal )?name|\b(?:upn|login)\b(?: name)?|benutzer(?:prinzipal)?name|anmeldename|"
        "nom (?:principal )?(?:de l|d) utilisateur(?: principal)?|nombre (?:principal )?de usuario"
    ),
    **{field: _compile(field.replace("_", " ")) for field in PROFILE_FIELDS if field != "name"},
    "timezone": _compile(r"time zone|\btz\b|zeitzone|fuseau horaire|zona horaria"),
    "availability": _compile("intervals|availability|verfugbarkeit|disponibilites?|disponibilidad"),
    "unused_name_part": _compile(
        r"middle|prefix|suffix|initial|title|phonetic|yomi|segundo nombre|\bzweit|\bweitere|^отчество"
    ),
    "name_part": _compile(
        r"(?:primer|segundo|1 er|2 [do]*) apellido|apellido (?:[pm]aterno|\d)|tussenvoegsels?|voorvoegsels?|"
        "^(?:姓氏?|名|성)$"
    ),
    "name": _compile(f"(?:{_FIRST}|vor und){_AND}(?:{_LAST}|{_NAME})|(?:{_NAME}){_AND}(?:apellido|cognom|sobrenom)."),
    "inverted_name": _compile(
        f"(?:{_LAST}){_AND}(?:{_FIRST})|(?:{_NAME}){_AND}(?!first)(?:{_FIRST})|(?:apellidos?|cognome){_AND}(?:{_NAME})"
    ),
    "display_name": _compile(
        "(?:display|anzeige|nick|spitz|ruf|preferred(?: first)?) name|roepnaam|nom (?:d affichage|a afficher)|"
        "nombre (?:para|a) mostrar"
    ),
    "first_name": _compile(_FIRST),
    "last_name": _compile(_LAST),
    # Alone this is the full name. Beside a first or a last name, it may be the other half.
    "any_name": _compile(rf"{_NAME}|\bcn\b"),
}
NAME_KINDS = ("name", "any_name", "inverted_name", "first_name", "last_name", "name_part", "display_name")

# In order of precedence: "Student's parent" is a parent.
_ROLE_WORDS = {
    Role.THIRD_PARTY: "parent|guardian|mother|father|spouse|emergency|manager|supervisor|reports to|approver|assistant|"
    "buddy|"
    "mentor|referee|referrer|recruiter|(?:created|modified|invited|added|submitted) by|teacher|instructor|advis[eo]r|"
    "counsell?or|coach|boss|lead(?:er)?|sponsor|buyer|purchaser|eltern|mutter|vater|erziehung|vorgesetzt|notfall|"
    "lehrer|mere|pere|responsable|urgence|enseignant|madre|padre|tutor|emergencia",
    Role.HOST: "host|organi[sz](?:er|ator|ateur|ador)|owner|interviewer|gastgeber|veranstalter|anfitrion",
    Role.GUEST: "guest|invite|attendee|participant|registrant|customer|client|booker|candidate|visitor|patient|"
    "teilnehmer|gast|kunde|invitado",
    Role.SUBJECT: "student|pupil|member|employee|[ck]onta[ck]t|schuler|mitglied|mitarbeiter|eleve|etudiant|alumno|"
    "estudiante",
    Role.STAFF: "user|staff",
    Role.THING: "company|organi[sz]ation|business|school|group|team|department|meeting|event|course|firm|empresa",
}
_ROLES = {role: _compile(rf"\b(?:{words})|(?:{words})\b") for role, words in _ROLE_WORDS.items()}
# Words that do not change whose data a column holds: in any header, and in that of an email column.
_FILLER = re.compile(
    "[adelos]|and|please|enter|what|is|the|of|your|my|ihre?|deine?|de[lrs]?|d[aiou]|l[ae]|votre|ton|[st]u|full|legal|"
    "real|original|complet[eo]?|voll(?:er|standiger|edige)|usage|required|erforderlich|obligatoire|obligatorio"
)
_PRIVATE = "privat[aeo]?|prive[e]?|personal[e]?|perso(?:nnel(?:le)?)?|pessoal|home"
_EMAIL_FILLER = re.compile(
    f"{_FILLER.pattern}|{_PRIVATE}|add?r(?:ess?e?)?|direccion|indirizzo|endereco|ele[ck]?troni(?:co|que)|value|id|main|"
    "primar(?:[ey]|i[ao])|preferred|premiere|principale?|work|business|company|corporat(?:e|ivo)|office|official|"
    "school|uni(?:versity)?|college|campus|institu[ct]ional|pro(?:fessionnel(?:le)?)?|"
    "(?:geschaftlich|dienstlich|schulisch|schul)e?|firm(?:a|en)|buro|arbeit|travail|laboral|trabajo|"
    "best|where|which|can|should|we|to|use|reach|you|at"
)
# Qualifiers that describe an address, such as the "G" of "Gmail". A name with the same qualifier still comes first.
_ADDRESS_WORD = re.compile("g|google|zoom|slack|account|login|current|valid|registered|for|(?:notific|invit)ations?")
_SECONDARY = re.compile(rf"\b(?:{_PRIVATE})\b|recovery|alternat|se[ck][ou]nd|backup|\bother|additional")
_REMARK = re.compile(r"\[.*?\]|\(.*?\)")
_NEGATION = re.compile(r"\b(?:not?|nicht|pas)\b")
_WORD_BOUNDARY = re.compile(r"(?<=[a-z]{2})(?=[A-Z])|(?<=\d)(?=\D)|(?<=\D)(?=\d)")
_ENTRA_PROPERTY = re.compile(r".*\[([a-z]+[A-Z]\w+|surname)\].*")  # in every language: Nom [displayName] Obligatoire
_INFLECTION = re.compile(r"(?<=\w{3})(?:e?[ns]|e)$")  # "Kundenname" and "E-Mail Kunde"
_MAX_HEADER_LENGTH = 300


@dataclass(frozen=True, slots=True)
class Header:
    """A header and its meaning.

    Attributes:
        kind: A key of KIND_PATTERNS, or "".
        qualifiers: The stems of the words that say whose data it is, and any numbers.
        is_bare: Whether its qualifiers may be just a remark: each is in brackets, or describes an address.
    """

    text: str
    kind: str
    qualifiers: frozenset[str]
    role: Role
    is_bare: bool


@functools.lru_cache(maxsize=1024)  # the cells of each row without an email are tried as headers
def parse_header(text: str, *, holds_emails: bool = False) -> Header:
    shortened = _ENTRA_PROPERTY.sub(r"\1", text[:_MAX_HEADER_LENGTH])
    outside = normalize_words(_REMARK.sub(" ", shortened))
    remarks = [remark for remark in map(normalize_words, _REMARK.findall(shortened)) if not _NEGATION.match(remark)]
    # "(First)" and "(guest)" are labels. "(we will send the invite here)" is an instruction.
    labels = [remark for remark in remarks if len(remark.split()) <= 2 or KIND_PATTERNS["name"].fullmatch(remark)]
    kind = _find_kind(outside)
    for label in labels:  # it can give a kind to an unknown header, or name a part: "Name (First)"
        label_kind = _find_kind(label)
        if not kind or (kind == "any_name" and "name" in label_kind and KIND_PATTERNS[label_kind].fullmatch(label)):
            kind = label_kind
    words = " ".join([outside, *(label for label in labels if "name" not in _find_kind(label))])
    is_email = holds_emails or kind == "email"
    qualifiers = _find_qualifiers(words, kind, is_email=is_email)
    role = next((role for role, pattern in _ROLES.items() if pattern.search(" ".join(qualifiers))), None)
    if not qualifiers and any(map(_ROLES[Role.THIRD_PARTY].search, remarks)) and kind == "email":
        qualifiers = remarks  # "Email (in case of emergency)" may or may not be someone else's
    role = role or (Role.PLAIN if all(map(str.isdigit, qualifiers)) else Role.UNKNOWN)
    stems = frozenset(_INFLECTION.sub("", word) for word in qualifiers)
    outer_qualifiers = _find_qualifiers(outside, kind, is_email=is_email)
    is_bare = all(is_email and _ADDRESS_WORD.fullmatch(word) for word in outer_qualifiers)
    return Header(text, kind, stems, role, is_bare)


def _find_kind(words: str) -> str:
    return next((kind for kind, pattern in KIND_PATTERNS.items() if pattern.search(words)), "")


def _find_qualifiers(words: str, kind: str, *, is_email: bool) -> list[str]:
    rest = KIND_PATTERNS[kind].sub(" ", words) if kind else words
    if kind in (*NAME_KINDS, "login"):
        rest = KIND_PATTERNS["any_name"].sub(" ", rest)
    return [word for word in rest.split() if not (_EMAIL_FILLER if is_email else _FILLER).fullmatch(word)]


def normalize_words(text: str) -> str:
    """Return the words of a text in lower case and without accents, separated by spaces. Split "firstName2" too."""
    return " ".join(re.findall(r"[^\W_]+", _WORD_BOUNDARY.sub(" ", _remove_accents(text)).casefold()))


def normalize_header(text: str) -> str:
    """Remove case, accents, spaces and punctuation."""
    return normalize_words(text).replace(" ", "")


@functools.lru_cache(maxsize=256)  # an address book has a few labels, in every row
def is_secondary(label: str) -> bool:
    """Return whether a header or a label marks an address as private or as a backup."""
    words = _NEGATION.split(normalize_words(label[:_MAX_HEADER_LENGTH]))[0]
    return bool(_SECONDARY.search(words))
