"""The time that an event reserves in a user's calendar."""

from collections.abc import Collection, Mapping, Sequence
from enum import StrEnum
from typing import NamedTuple

from user_service.contrib.meetings.identifiers import ID_LENGTH
from user_service.contrib.meetings.models.times import Slot


class ReservationState(StrEnum):
    """The state of a reservation. The value is its marker in the stored key."""

    CONFIRMED = ""  # the event is scheduled at this time
    HELD = "?"  # the event is about to be scheduled at this time
    PRIOR_CONFLICT = "!"  # accompanies a confirmed reservation if the user was already busy then


class Reservation(NamedTuple):
    """A slot that an event occupies in a user's calendar.

    Reservations are stored as a JSON object of slots. Each key is the event id, the marker of the state, and a
    `suffix` that makes it unique.
    """

    event_id: str
    slot: Slot
    state: ReservationState
    suffix: str = ""

    @property
    def start(self) -> int:
        return self.slot[0]

    @property
    def end(self) -> int:
        return self.slot[1]


_STATES_BY_MARKER = {state.value: state for state in ReservationState}


def encode_reservations(reservations: Sequence[Reservation]) -> dict[str, Slot]:
    """Return the slots by their stored key."""
    return {f"{event_id}{state}{suffix}": slot for event_id, slot, state, suffix in reservations}


def decode_reservations(slots: Mapping[str, Slot]) -> list[Reservation]:
    reservations = []
    for key, slot in slots.items():
        event_id, rest = key[:ID_LENGTH], key[ID_LENGTH:]
        suffix = rest.lstrip("?!")
        state = _STATES_BY_MARKER[rest.removesuffix(suffix)]
        reservations.append(Reservation(event_id, slot, state, suffix))
    return reservations


def select_overlapping(slots: Mapping[str, Slot], start: int, end: int) -> dict[str, Slot]:
    """Return the stored slots that end after `start` and begin before `end`."""
    return {key: slot for key, slot in slots.items() if slot[0] < end and slot[1] > start}


def split_reservations(
    slots: Mapping[str, Slot], event_ids: Collection[str]
) -> tuple[list[Reservation], dict[str, Slot]]:
    """Return the reservations of these events, and the other slots by their stored key. A user can have thousands."""
    own = {key: slots[key] for key in slots if key[:ID_LENGTH] in event_ids}
    others = dict(slots)
    for key in own:
        del others[key]
    return decode_reservations(own), others
