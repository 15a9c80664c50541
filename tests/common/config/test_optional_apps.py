"""The values of ADDITIONS."""

import pytest
from django.core.exceptions import ImproperlyConfigured

from common.config import optional_apps
from common.config.optional_apps import OPTIONAL_APPS, parse_app_names


@pytest.fixture
def create_folders(tmp_path, monkeypatch):
    """Use an empty project root, and return a function that creates the folders of apps in it."""
    monkeypatch.setattr(optional_apps, "_PROJECT_ROOT", tmp_path)

    def create_folders(*names, packages=("common", "user_service", "availability_service", "suggestion_service")):
        for package in packages:
            (tmp_path / package).mkdir()
        for folder in (folder for name in names for folder in OPTIONAL_APPS[name].folders):
            if folder.startswith(packages):
                (tmp_path / folder).mkdir(parents=True)
                (tmp_path / folder / "__init__.py").touch()

    return create_folders


@pytest.mark.parametrize(
    ("names", "enabled"),
    [(["all"], set(OPTIONAL_APPS)), (["none"], set()), (["bulk", "calendars"], {"bulk", "calendars"})],
)
def test_names_select_apps(create_folders, names, enabled):
    create_folders(*OPTIONAL_APPS)

    assert parse_app_names(names) == enabled


@pytest.mark.parametrize(
    ("names", "message"),
    [
        (["calendar"], "list of openid, calendars, bulk, events, bookings, notifications, pages, not 'calendar'"),
        (["all", "bulk"], "not 'all'"),
        (["bulk"], "bulk requires calendars"),
        (["bookings"], "bookings requires calendars, events"),
        (["pages", "calendars", "events", "bookings"], "pages requires notifications, openid"),
    ],
)
def test_invalid_list_names_the_remedy(create_folders, names, message):
    create_folders(*OPTIONAL_APPS)

    with pytest.raises(ImproperlyConfigured, match=message):
        parse_app_names(names)


def test_all_means_the_apps_whose_folders_are_present(create_folders):
    create_folders("calendars", "bulk")

    assert parse_app_names(["all"]) == {"calendars", "bulk"}
    with pytest.raises(ImproperlyConfigured, match="lists openid, but its folder is missing"):
        parse_app_names(["openid"])


def test_deleting_a_required_folder_is_an_error(create_folders):
    create_folders("bulk")

    with pytest.raises(ImproperlyConfigured, match="bulk requires calendars"):
        parse_app_names(["all"])


def test_image_of_one_service_ignores_the_folders_of_the_others(create_folders):
    create_folders(*OPTIONAL_APPS, packages=("common", "availability_service"))

    assert "pages" in parse_app_names(["all"])
    assert parse_app_names(["calendars", "bulk"]) == {"calendars", "bulk"}
