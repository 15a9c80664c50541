"""Whose response it is. `Participant.is_user` only says where its hours come from.

A response that follows a week belongs to that week's user. One with hours can belong to a user too, but a guest may be
at the keyboard of a logged-in user. The form starts with the user's name and saves at a tap, so the guest may even save
under that name first. An owner who is known only by the name is therefore *presumed*.
"""

from dataclasses import dataclass

from user_service.contrib.events.identifiers import normalize_name, to_participant_name
from user_service.contrib.events.models.participant import Owner, Participant
from user_service.models import User


@dataclass(frozen=True, slots=True, kw_only=True)
class HoursEdit:
    """A request that saves hours, or renames a response that has hours.

    Attributes:
        name: The response's name afterwards.
        login: The user whose login or token the request has.
        is_marked: The hours were marked on a page. A program's `intervals` can be anyone's, whichever token it uses.
        has_key: The request has the response's key.
        is_organizers_own: The organizer edits her own response. Her login stands in for its key.
        week_user_name: If the hours replace a week, the name of its user.
    """

    name: str
    login: User | None = None
    is_marked: bool = False
    has_key: bool = False
    is_organizers_own: bool = False
    week_user_name: str = ""


def decide_owner(participant: Participant, edit: HoursEdit) -> Owner | None:
    """Return who owns the participant's response after the edit, or None if it is a guest's."""
    owner, login = participant.owner, edit.login
    # A guest who began under the user's name has the key. Ending the tie would lock out a visitor without it.
    is_key_holder = edit.has_key or edit.is_organizers_own
    is_renamed = normalize_name(edit.name) != normalize_name(participant.name)

    if owner and participant.is_user:  # hours replace a week
        has_owned_earlier_hours = participant.owner_id == owner.id
        if has_owned_earlier_hours or not edit.has_key:
            return owner
        owner = owner._replace(is_presumed=True) if is_user_name(edit.name, edit.week_user_name) else None
    elif owner and owner.is_presumed and is_key_holder and is_renamed:
        owner = None

    if login is None:
        return owner
    if owner and owner.id == login.id:
        return owner._replace(email=login.email)  # release 1.19 neither stores nor updates it
    is_claimed = is_key_holder and edit.is_marked and is_user_name(edit.name, login.name)
    if is_claimed and (owner is None or owner.is_presumed):
        return Owner(login.id, login.email, is_presumed=True)
    return owner


def is_user_name(name: str, user_name: str) -> bool:
    """Return whether a participant's name is the one with which a user's form starts."""
    return normalize_name(name) == normalize_name(to_participant_name(user_name))
