"""Random walks through marking, reloading, Back, leaving and the organizer's edits: what is entered is stored."""

import random
from datetime import timedelta

import pytest
import requests

from tests.support.browsers import firefox
from tests.support.browsers.browser import SWITCH_TAB, TIMEZONE
from tests.support.browsers.browser_drivers import CachingChromiumVisitor, SeleniumVisitor, field
from tests.support.browsers.event_page import DAY, Event
from tests.support.system.servers import eventually

pytestmark = [pytest.mark.extended, pytest.mark.parametrize("seed", [1, 2])]

STEPS = 25
DATES = [str(DAY), str(DAY + timedelta(days=1))]
ORIGINAL = {"dates": DATES, "start": "09:00", "end": "13:00"}
EDITS = [{"dates": DATES[:1]}, {"dates": DATES[1:]}, {"start": "11:00"}, {"end": "11:00"}]
# The label of each cell of the grid, and whether it is marked.
READ_GRID = """[...document.querySelectorAll("[data-painter] [type=checkbox]")].map(
  (box) => [box.value, box.getAttribute("aria-label"), box.checked])"""
IS_READY = """!window.isLeft && !document.documentElement.hidden && document.readyState === "complete"
  && Boolean(document.querySelector("[data-painter] td[tabindex]"))"""
IS_COVERED = "document.getElementById('cover')?.hidden === false"
# Firefox's driver cannot wait for a page that replaces itself, so the walk navigates by script.
LEAVE = "void (window.isLeft = true, addEventListener('pageshow', () => { window.isLeft = false; }), %s)"


@pytest.fixture(params=["chromium", "firefox"])
def visitor(request, system):
    if request.param == "chromium":
        yield CachingChromiumVisitor(request.getfixturevalue("caching_page"))
    else:
        with firefox.open_browser(TIMEZONE) as remote:
            yield SeleniumVisitor(remote)


class Walk:
    """A visitor on the page of a grid, and the cells that she has marked."""

    def __init__(self, visitor, seed, marked, is_candidate=lambda cell: True):
        self.visitor, self.marked, self.is_candidate = visitor, set(marked), is_candidate
        self.random = random.Random(seed)
        self.log = []

    def check(self, condition):
        """Wait until a script's expression is true. It can fail while the page is being replaced."""

        def is_true():
            try:
                return self.visitor.evaluate(f"({condition})")
            except Exception:  # noqa: BLE001
                return False

        eventually(is_true, f"after {self.log}: {condition}", seconds=20)

    def navigate(self, script, is_ready=IS_READY):
        self.visitor.evaluate(LEAVE % script)
        self.check(is_ready)

    def run(self, steps):
        self.check(IS_READY)
        for _ in range(STEPS):
            step = self.random.choice(steps)
            self.log.append(step.__name__)
            step()
            self.check_grid()

    def check_grid(self):
        self.check(f"{READ_GRID}.every(([cell, , isMarked]) => isMarked === {sorted(self.marked)}.includes(cell))")

    def mark(self):
        if self.visitor.evaluate(IS_COVERED):
            self.navigate("document.querySelector('#cover button').click()")
        cells = [cell for cell in self.visitor.evaluate(READ_GRID) if self.is_candidate(cell[0])]
        cell, label, _ = self.random.choice(cells)
        self.log.append(cell)
        self.visitor.evaluate(f"""document.querySelector('td[aria-label^="{label}"]').click()""")
        self.marked ^= {cell}

    def reload(self):
        self.navigate("location.reload()")

    def leave_by_link(self):
        self._leave_and_return("document.querySelector('header a').click()")

    def leave_by_address(self):
        self._leave_and_return("location.assign('/start')")

    def _leave_and_return(self, script):
        url = self.visitor.evaluate("location.pathname")
        self.navigate(script, "location.pathname === '/start' && document.readyState === 'complete'")
        self.navigate(self.random.choice(["history.back()", "history.back()", f"location.assign('{url}')"]))

    def go_back_to_an_older_copy(self):
        self.navigate("location.assign(`${location.pathname}?copy=${Date.now()}`)")
        self.check_grid()
        self.mark()
        self.navigate("history.back()")

    def list_steps(self):
        return [*[self.mark] * 5, self.reload, self.leave_by_link, self.leave_by_address, self.go_back_to_an_older_copy]

    def finish(self):
        self.navigate("document.querySelector('header a').click()", "location.pathname === '/start'")


def list_hours(intervals, get_day):
    return {
        (get_day(interval), hour)
        for interval in intervals
        for hour in range(int(interval["start"][:2]), int(interval["end"][:2]))
    }


def test_answer_has_the_entered_marks(visitor, system, seed):
    poll = Event(system, **ORIGINAL)
    visitor.open(poll.link)
    walk = Walk(visitor, seed, marked=[])
    walk.check(IS_READY)
    visitor.fill(field("Your name"), "Dora")
    visitor.evaluate("document.activeElement.blur()")
    walk.mark()

    def edit():
        poll.call("PATCH", **(walk.random.choice(EDITS) if is_original() else ORIGINAL))
        if walk.random.random() < 0.5:
            visitor.evaluate(SWITCH_TAB)

    def is_original():
        return poll.call("GET").items() >= ORIGINAL.items()

    walk.run([*walk.list_steps(), edit, edit])
    walk.finish()

    poll.call("PATCH", **ORIGINAL)
    stored = list_hours(poll.call("GET", "/people/Dora")["intervals"], lambda interval: interval["date"])
    assert {f"{day}.{hour:02}" for day, hour in stored} == walk.marked, walk.log


def test_week_has_the_entered_marks(visitor, system, ann, seed):
    visitor.open(system.users + ann.replace("/users/", "/week/"))
    cells = {"0.9", "0.10", "0.11", "0.12", "1.9", "1.10"}
    walk = Walk(visitor, seed, marked=["0.9", "0.10", "0.11"], is_candidate=cells.__contains__)

    walk.run(walk.list_steps())
    walk.finish()

    intervals = requests.get(f"{system.users}{ann}/availability", timeout=30).json()["intervals"]
    stored = list_hours(intervals, lambda interval: ["monday", "tuesday"].index(interval["day"]))
    assert {f"{day}.{hour}" for day, hour in stored} == walk.marked, walk.log
