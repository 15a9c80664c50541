"""Errors of bookings."""

from http import HTTPStatus

from common.exceptions import APIProblem


class UnknownBooking(APIProblem):
    """There is no booking with this id."""

    status_code = HTTPStatus.NOT_FOUND
    default_code = "unknown-booking"
    default_detail = "There is no such booking. It may have been canceled."
