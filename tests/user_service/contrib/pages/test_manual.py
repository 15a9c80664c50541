"""The page of this optional app in the manual."""

from django.test import Client


def test_released_url_of_a_moved_folder_shows_its_page() -> None:
    released = Client().get("/manual/common/contrib/people")
    current = Client().get("/manual/common/contrib/pages")

    assert (released.status_code, current.status_code) == (200, 200)
    assert released.context["readme_html"] == current.context["readme_html"]
