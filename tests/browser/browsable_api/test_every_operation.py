"""Walk all operations of the three OpenAPI documents in the browsable API, and check the same rules for each.

A new endpoint is covered as it is. If its path has a new parameter, add a resource for it to `Walk.seed`. If it edits
none of the fields in CHANGES, add one.
"""

import json
import re
import shlex
import shutil
import subprocess
from collections import defaultdict
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from datetime import UTC, datetime, timedelta
from functools import partial
from typing import Any
from urllib.parse import quote, urlsplit

import pytest
import requests
from playwright.sync_api import Browser, Locator, Page

from common.api.authentication import SESSION_COOKIE
from common.domain.week import DAYS
from tests.support.browsers import chromium
from tests.support.system import commands
from tests.support.system.servers import System
from user_service.access.models import ALL_SCOPES

UNTOUCHED = "an edit form or its curl line has the stored values, and sending it untouched changes nothing"
CHANGED = "a changed field is stored, and other fields and past meetings stay as they are"
FILLABLE = "a field can be filled in as its help says, or the form points to the raw tab"
BOOLEAN = "a boolean shows its default, and can send both values"
REACHABLE = "whatever exists can be reached by clicking from a root"
OFFERED = "a page offers only what can succeed there, or says what is needed"
CURL = "the curl line gives the status that the page shows"

INTERNAL = "only another service calls it, so a link would distract"
EXCEPTIONS = {
    ("query_availability", REACHABLE): INTERNAL,
    ("query_event", REACHABLE): INTERNAL,
    ("query_segments", REACHABLE): INTERNAL,
}
EXCEPTIONS_IF_OPEN = {
    ("read_token", REACHABLE): "there are no tokens",
    ("revoke_token", REACHABLE): "there are no tokens",
    ("renew_answer_key", REACHABLE): "the link is on the page of an answer, which needs a key",
}

ANN, BOB, ZOE = "ann@example.org", "bob@example.org", "zoe@example.org"  # those of the examples
DAY = {"start": "2030-01-09", "end": "2030-01-10"}
TODAY = datetime.now(UTC).date()
DATES = [str(TODAY + timedelta(weeks=number, days=3)) for number in range(-2, 4)]  # none ends during the walk
RUNNING_SERIES = {"repeat": "weekly", "until": DATES[-2], "skipped": [DATES[3]]}
# The walk changes the first of these fields that an operation has.
CHANGES = {"until": DATES[-1], "title": "New", "tentative": "busy", "rule": "nobody", "intervals": [], "name": "New"}
DERIVED_FIELDS = {"updated_at", "answered_at", "expires_at", "as_of", "grid", "row"}
HOURS = {"start": "09:15", "end": "12:00"}  # a summary in whole hours would lose the quarter
# A form with all fields filled in is rejected for how they combine. These codes mean that a field was not understood.
UNREADABLE = re.compile(r"not_a_\w+|invalid(_choice|_date|_time|_row|_grid)?")

READ_CONTROLS = """form => [...form.querySelectorAll("[name]")].map(control => ({
    name: control.name,
    type: control.type,
    value: control.value,
    stored: control.dataset.stored ?? null,
    help: control.closest(".form-group").querySelector(".help-block:last-child").innerHTML,
    options: [...control.options ?? []].map(option => [option.value, option.text]),
}))"""
FILL = """(form, texts) => {
    for (const [name, text] of Object.entries(texts)) form.elements[name].value = text;
}"""
READ_PAGE = """() => ({
    response: document.querySelector(".response-info")?.textContent ?? "",
    curl: [...document.querySelectorAll("main > pre")].map(pre => pre.textContent).find(text => /^curl/.test(text)),
    links: [...document.links].map(link => link.href),
    methods: [...document.querySelectorAll("form[data-method]")].map(form => form.dataset.method),
    obstacles: [...document.querySelectorAll(".obstacle")].map(obstacle => obstacle.textContent),
    examples: [...document.querySelectorAll(".obstacle pre")].map(pre => pre.textContent),
})"""


@dataclass
class Operation:
    """An operation of an OpenAPI document. `path` starts with the service's URL, and has parameters in braces."""

    path: str
    method: str
    spec: dict[str, Any]
    schemas: dict[str, Any]

    def resolve(self, schema: dict[str, Any]) -> dict[str, Any]:
        """Follow references, and take the first of several alternatives."""
        if "$ref" in schema:
            return self.resolve(self.schemas[schema["$ref"].rpartition("/")[2]]) | {"default": schema.get("default")}
        for keyword in ("allOf", "oneOf", "anyOf"):
            if keyword in schema and "properties" not in schema:
                return self.resolve(schema[keyword][0]) | {"default": schema.get("default")}
        return schema

    @property
    def fields(self) -> dict[str, dict[str, Any]]:
        """The schemas of the body's writable fields, or else of the query parameters."""
        if "requestBody" not in self.spec:
            parameters = [item for item in self.spec.get("parameters", ()) if item["in"] == "query"]
            return {item["name"]: self.resolve(item["schema"]) for item in parameters if item["name"] != "format"}
        body = self.resolve(self.spec["requestBody"]["content"]["application/json"]["schema"])
        return {name: self.resolve(item) for name, item in body["properties"].items() if not item.get("readOnly")}

    @property
    def changes(self) -> dict[str, Any]:
        return next({name: value} for name, value in CHANGES.items() if name in self.fields)


class Walk:
    """A visitor of the browsable API. With a token, they are logged in and have created everything that they find."""

    def __init__(self, system: System, page: Page, token: str) -> None:
        self.system, self.page, self.token = system, page, token
        self.api = requests.Session()
        if token:
            self.api.headers["Authorization"] = f"Bearer {token}"
        self.operations = [operation for url in system.urls.values() for operation in self._read_operations(url)]
        self.violations: dict[tuple[str, str], str] = {}
        self.links: dict[str, set[str]] = defaultdict(set)
        self.parameters: dict[str, str] = {}
        self.shown: dict[str, Any] = {}

    def _read_operations(self, url: str) -> Iterator[Operation]:
        document = self.api.get(f"{url}/schema?format=json").json()
        for path, methods in document["paths"].items():
            for method, spec in methods.items():
                yield Operation(url + path, method.upper(), spec, document["components"]["schemas"])

    def seed(self) -> None:
        """Store one resource of each kind, with values that differ from all defaults."""

        def send(method: str, path: str, body: Any) -> Any:
            response = self.api.request(method, self.system.users + path, json=body)
            assert response.ok, response.text
            return response.json()

        self.clear()
        week = {"intervals": [{"day": day, **HOURS} for day in DAYS]}
        for email in (ANN, BOB):
            send("POST", "/users", {"email": email, "name": "A B", "timezone": "Europe/Berlin", "availability": week})
        send("PUT", f"/users/{ANN}/sharing", {"rule": "list", "people": [BOB]})
        send("PUT", f"/users/{ANN}/overrides/2030-01-08", {"intervals": [HOURS]})
        send("PUT", f"/users/{ANN}/calendars/my work", {"kind": "busy", "intervals": [DAY], "tentative": "free"})
        details = {"title": "Talk", "place": "Room 1", "description": "One\ntwo", "buffer": 15}
        slot = {"start": f"{DATES[0]}T10:00", "end": f"{DATES[0]}T11:00", "timezone": "Europe/Berlin"}
        send("PUT", "/bookings/talk%3F1", {"attendees": [ANN, BOB], **details, **slot, **RUNNING_SERIES})
        poll = {"title": "Lunch", "timezone": "Europe/Berlin", "weekdays": ["monday"], "start": "09:00", "end": "12:00"}
        limits = {"duration": 45, "min_attendees": 2, "closes_at": f"{DATES[-1]}T12:00:00Z"}
        event = send("POST", "/events", {**poll, **limits, "place": "Ann's room"})
        send("PUT", f"/events/{event['id']}/people/my work", {"intervals": [{"day": "monday", **HOURS}]})
        self.parameters = {"email": ANN, "date": "2030-01-08", "name": "my work", "booking_id": "talk?1"}
        self.parameters |= {"event_id": event["id"], "key": event["key"], "token_id": "0" * 16}
        if self.token:
            self.parameters["token_id"] = send("POST", "/tokens", {})["id"]

    def schedule_poll(self) -> None:
        url = f"{self.system.users}/events/{self.parameters['event_id']}"
        slot = {"start": f"{DATES[0]}T15:00:00Z", "end": f"{DATES[0]}T16:00:00Z"}
        assert self.api.put(f"{url}/slot", json=slot | RUNNING_SERIES, headers=self.key_header).ok

    def clear(self) -> None:
        paths = ["/bookings/talk%3F1", *(f"/users/{email}" for email in (ANN, BOB, ZOE))]
        for path in (*paths, f"/tokens/{self.parameters.get('token_id')}"):
            self.api.delete(self.system.users + path)

    def run(self) -> None:
        for root in self.system.urls.values():
            self.open(f"{root}/?format=api", source="root")
        self.seed()
        for operation in sorted(self.operations, key=lambda operation: operation.method != "GET"):
            check = {"GET": self.check_query, "DELETE": self.check_delete}.get(operation.method, self.check_body)
            check(operation)
        self.clear()
        reached, pending = set(), ["root"]
        while pending:
            new = self.links[pending.pop()] - reached
            reached |= new
            pending += new
        for operation in self.operations:
            self.expect(operation, REACHABLE, operation.path in reached, "no link")

    def check_query(self, operation: Operation) -> None:
        self.visit(operation)
        form = self.page.locator("details > form")
        if not self.shown["response"]:
            self.expect(operation, CURL, not self.shown["curl"], "a line before any request")
            [first] = self.get_required(operation) or [form.evaluate(READ_CONTROLS)[0]["name"]]
            self.submit(operation, form, {first: f"{ANN}, {BOB}"})
            self.expect(operation, CURL, "%2C" not in self.shown["curl"], self.shown["curl"])
        self.check_curl(operation)
        self.expect(operation, OFFERED, self.status == 200 or self.says_what_is_needed, self.shown["response"])
        if operation.fields:
            texts = self.check_controls(operation, form)
            if "cursor" in texts and self.status == 200:
                texts["cursor"] = ""  # the next query starts on its first page
            kept = {control["name"]: control["value"].strip() for control in form.evaluate(READ_CONTROLS)}
            self.expect(operation, FILLABLE, kept == texts, f"{texts} became {kept}")

    def check_body(self, operation: Operation) -> None:
        prefix = f"#{operation.method.lower()}"
        html_form, raw_form = (self.page.locator(f"{prefix}-{kind}-form") for kind in ("object", "generic-content"))
        if operation.path.endswith("/slot"):  # not in `seed`, because a scheduled event accepts no answers
            self.schedule_poll()
        if not self.visit_form(operation):
            return
        has_html_form = html_form.count()
        for form in (raw_form, html_form) if has_html_form else (raw_form,):
            if form is html_form:
                self.visit(operation)
            if operation.method == "POST":
                self.check_new(operation, form, raw_form)
            else:
                self.check_edit(operation, partial(self.submit_changes, operation, form), {})
            self.check_curl(operation)
        if operation.method != "POST":
            self.check_edit(operation, partial(self.submit_changes, operation, form), operation.changes)
        if has_html_form:
            self.visit(operation)
            self.check_controls(operation, html_form)
        if operation.method != "POST":
            self.seed()

    def check_edit(self, operation: Operation, send: Callable[[dict[str, Any]], int], changes: dict[str, Any]) -> None:
        """Check that exactly these changes are stored. `send` applies them to a form or a curl line."""
        expected = self.read_stored(operation) | changes
        status = send(changes)
        stored = self.read_stored(operation)
        names = (expected.keys() | stored.keys()) - DERIVED_FIELDS
        wrong = {name: stored.get(name) for name in names if stored.get(name) != expected.get(name)}
        self.expect(operation, CHANGED if changes else UNTOUCHED, status == 200 and not wrong, f"{status}, {wrong}")

    def submit_changes(self, operation: Operation, form: Locator, changes: dict[str, Any]) -> int:
        texts = {name: to_text(value) for name, value in changes.items()}
        if changes and (raw := form.locator('[name="_content"]')).count():
            texts = {"_content": json.dumps(json.loads(raw.input_value()) | changes)}
        self.submit(operation, form, texts)
        return self.status

    def paste_changes(self, operation: Operation, command: str, changes: dict[str, Any]) -> int:
        *words, body = shlex.split(command)
        if body == "@FILE":
            body = self.api.get(self.get_url(operation), headers=self.key_header).text
        elif not changes:
            return self.paste(command)
        return self.paste(shlex.join([*words, json.dumps(json.loads(body) | changes)]))

    def check_new(self, operation: Operation, form: Locator, raw_form: Locator) -> None:
        """Check that a POST succeeds with the example of the raw tab. Samples replace what the example leaves blank."""
        texts = {}
        if "requestBody" in operation.spec:
            example = json.loads(raw_form.locator("textarea").input_value())
            for name in [name for name in self.get_required(operation) if example.get(name) in ("", [], None)]:
                example[name] = self.get_sample(operation, operation.fields[name])
            if "event" in example:
                example["event"] = self.parameters["event_id"]
            if form is raw_form:
                texts = {"_content": json.dumps(example)}
            else:
                names = {control["name"] for control in form.evaluate(READ_CONTROLS)}
                texts = {name: to_text(value) for name, value in example.items() if name in names and is_flat(value)}
        zoe = f"{self.system.users}/users/{ZOE}"  # each tab and each curl line creates her
        self.api.delete(zoe)
        self.submit(operation, form, texts)
        self.expect(operation, OFFERED, self.status < 300, self.shown["response"])
        self.api.delete(zoe)

    def check_controls(self, operation: Operation, form: Locator) -> dict[str, str]:
        """Fill in all controls at once, and check that each is understood. Return the texts."""
        texts = {}
        controls = form.evaluate(READ_CONTROLS)
        for control in controls:
            name, schema = control["name"], operation.fields[control["name"]]
            if example := re.search("such as <code>(.*?)</code>", control["help"]):
                texts[name] = example[1]
            else:
                sample = self.get_sample(operation, schema)
                self.expect(operation, FILLABLE, is_flat(sample), f"the help of {name} has no format")
                texts[name] = to_text(sample)
            if schema.get("type") == "boolean" and not {"const", "enum"} & schema.keys():
                options, default = dict(control["options"]), schema.get("default")
                shows_default = default is None or to_text(default) in options.get(control["value"], "")
                values = options.keys() or set(re.findall("<code>(.*?)</code>", control["help"]))  # or a text box
                self.expect(operation, BOOLEAN, {"true", "false"} <= values and shows_default, name)
        if omitted := operation.fields.keys() - texts.keys():
            notes = " ".join(form.locator(".omitted").all_text_contents())
            json_help = " ".join(control["help"] for control in controls if "JSON" in control["help"])
            is_named = all(name in notes or f"<code>{name}</code>" in json_help for name in omitted)
            self.expect(operation, FILLABLE, is_named, f"no word of {omitted}")
        self.submit(operation, form, texts)
        assert 200 <= self.status < 500, f"{operation.method} {operation.path} failed with {texts}"
        self.check_curl(operation)
        codes = re.findall(r'"code": "(\w+)"', self.shown["response"])
        self.expect(operation, FILLABLE, not any(map(UNREADABLE.fullmatch, codes)), self.shown["response"])
        if operation.method != "GET":
            body = json.loads(shlex.split(self.shown["curl"])[-1])
            literals = {name: text == "true" for name, text in texts.items() if text in ("true", "false")}
            edited = {control["name"] for control in controls if texts[control["name"]] != control["stored"]}
            self.expect(operation, FILLABLE, body.keys() == edited and literals.items() <= body.items(), body)
        return texts

    def check_delete(self, operation: Operation) -> None:
        query = "&".join(f"{name}={self.parameters['date']}" for name in self.get_required(operation))
        if query:
            self.visit(operation)
            is_explained = "DELETE" not in self.shown["methods"] and "DELETE" in "".join(self.shown["obstacles"])
            self.expect(operation, OFFERED, is_explained, "a button without its parameters")
        if not self.visit_form(operation, query):
            return
        self.submit(operation, self.page.locator('form[data-method="DELETE"]'))
        self.expect(operation, OFFERED, self.status < 300, self.shown["response"])
        deleted, old_parameters = dict(self.shown), self.parameters
        self.visit(operation)
        if self.status == 404:
            self.expect(operation, OFFERED, not {"DELETE", "PATCH"} & {*self.shown["methods"]}, "nothing to change")
            values = self.page.locator("main form [name]").evaluate_all("all => all.map(control => control.value)")
            self.expect(operation, UNTOUCHED, "Not Found" not in "".join(values), "a form shows the error")
        self.seed()
        for name in ("event_id", "token_id"):
            deleted["curl"] = deleted["curl"].replace(old_parameters[name], self.parameters[name])
        self.shown = deleted
        self.check_curl(operation)
        self.seed()

    def visit_form(self, operation: Operation, query: str = "") -> bool:
        """Return whether the page offers the operation. If it does not, check what it says instead."""
        self.visit(operation, query)
        if operation.method in self.shown["methods"]:
            return True
        examples = [command for command in self.shown["examples"] if f"-X {operation.method} " in command]
        if examples and operation.method in ("PUT", "PATCH"):
            for changes in ({}, operation.changes):
                self.check_edit(operation, partial(self.paste_changes, operation, examples[0]), changes)
            self.seed()
        elif examples:
            status = self.paste(examples[0])
            self.expect(operation, OFFERED, status < 300, f"{status} from {examples[0]}")
            self.seed()
        else:
            self.expect(operation, OFFERED, self.status == 403, "neither a form nor a reason")
        return False

    def check_curl(self, operation: Operation) -> None:
        status = self.paste(self.shown["curl"], has_credentials=self.status != 401)
        self.expect(operation, CURL, status == self.status, f"{status}, not {self.status}: {self.shown['curl']}")

    def paste(self, command: str, *, has_credentials: bool = True) -> int:
        if has_credentials:
            command = command.replace("Bearer TOKEN", f"Bearer {self.token}")
            command = command.replace("Bearer KEY", f"Bearer {self.parameters['key']}")
        command += " --silent --noproxy '*' --output /dev/null --write-out '%{http_code}'"
        return int(subprocess.run(["sh", "-c", command], capture_output=True, check=True).stdout)

    def get_sample(self, operation: Operation, schema: dict[str, Any]) -> Any:
        """Return a value that the schema allows. For a boolean, it is the one that a checkbox cannot send."""
        kinds = schema.get("type", ())
        if values := schema.get("enum") or schema.get("examples") or ("const" in schema and [schema["const"]]):
            return values[0]
        if "array" in kinds:
            return [self.get_sample(operation, operation.resolve(schema["items"]))]
        for kind, value in {"object": {}, "boolean": False, "integer": max(schema.get("minimum", 1), 1)}.items():
            if kind in kinds:
                return value
        by_format = {"idn-email": BOB, "date": "2030-01-07", "date-time": "2030-01-07T10:00:00+01:00"}
        texts = (by_format.get(schema.get("format", ""), "10:00"), self.parameters["event_id"])
        return next(text for text in texts if re.search(schema.get("pattern", ""), text))

    def get_required(self, operation: Operation) -> list[str]:
        if "requestBody" in operation.spec:
            schema = operation.spec["requestBody"]["content"]["application/json"]["schema"]
            return list(operation.resolve(schema).get("required", ()))
        parameters = operation.spec.get("parameters", ())
        return [item["name"] for item in parameters if item["in"] == "query" and item.get("required")]

    def get_url(self, operation: Operation) -> str:
        return operation.path.format_map({name: quote(value, safe="@") for name, value in self.parameters.items()})

    def read_stored(self, operation: Operation) -> Any:
        """Return the resource of an operation, and Ann's past meetings. One without GET is part of the one above it."""
        url = self.get_url(operation)
        response = self.api.get(url, headers=self.key_header if "{event_id}" in operation.path else {})
        stored = (self.api.get(url.rpartition("/")[0]) if response.status_code == 405 else response).json()
        past = self.api.get(f"{self.system.users}/users/{ANN}/meetings?start={DATES[0]}&end={TODAY}").json()
        series = stored.pop("series", {})
        return {**stored, **series, "past meetings": [item["meetings"] for item in past["results"]]}

    def visit(self, operation: Operation, query: str = "") -> None:
        self.open(self.get_url(operation) + (f"?{query}" if query else ""), source=operation.path)

    def open(self, url: str, source: str) -> None:
        self.page.goto(url)
        self.read_page(source)

    def submit(self, operation: Operation, form: Locator, texts: dict[str, str] | None = None) -> None:
        form.evaluate(FILL, texts or {})
        form.evaluate("form => { document.body.id = 'old'; form.querySelector('button:not([type])').click(); }")
        self.page.wait_for_function("() => document.body?.id === '' && document.readyState === 'complete'")
        self.read_page(operation.path)

    def read_page(self, source: str) -> None:
        self.shown = self.page.evaluate(READ_PAGE)
        paths = sorted({operation.path for operation in self.operations}, key=lambda path: path.count("{"))
        for link in self.shown["links"]:
            url = urlsplit(link)._replace(query="", fragment="").geturl()
            if target := next((path for path in paths if re.fullmatch(re.sub("{.*?}", "[^/]+", path), url)), None):
                self.links[source].add(target)

    @property
    def key_header(self) -> dict[str, str]:
        return {"Authorization": f"Bearer {self.parameters['key']}"}

    @property
    def status(self) -> int:
        return int(self.shown["response"].split()[1]) if self.shown["response"] else 0

    @property
    def says_what_is_needed(self) -> bool:
        return self.status == 403 or (self.status == 401 and "Bearer KEY" in self.shown["curl"])

    def expect(self, operation: Operation, rule: str, holds: object, evidence: object) -> None:
        if not holds:
            self.violations.setdefault((operation.spec["operationId"], rule), " ".join(str(evidence).split()))


def is_flat(value: Any) -> bool:
    """Return whether a value can be typed without a format of its own."""
    return not any(isinstance(item, (dict, list)) for item in (value if isinstance(value, list) else [value]))


def to_text(value: Any) -> str:
    if isinstance(value, list):
        return "\n".join(map(to_text, value))
    return value if isinstance(value, str) else json.dumps(value)


@pytest.fixture(params=["open", pytest.param("token", marks=pytest.mark.extended)])
def access(request: pytest.FixtureRequest, tmp_path: Any) -> Iterator[tuple[System, str]]:
    """A system with each value of ACCESS, and the token of a user with all scopes if it needs one."""
    if request.param == "open":
        yield request.getfixturevalue("system"), ""
        return
    with System(DATA_DIR=str(tmp_path), ACCESS="token", WEB_CONCURRENCY="1", RATE_PER_MINUTE="100000") as system:
        user = json.dumps({"email": "root@example.org", "name": "Root"})
        commands.run("user_service", "import_users", "-", stdin=user, REDIS_URL=system.redis_url)
        scopes = [f"--scope={scope}" for scope in ALL_SCOPES]
        created = commands.run("user_service", "create_token", "root@example.org", *scopes, REDIS_URL=system.redis_url)
        assert created.code == 0, created.err
        yield system, created.out.strip()


@pytest.mark.skipif(not shutil.which("curl"), reason="needs curl")
def test_every_operation_follows_the_rules_of_the_browsable_api(browser: Browser, access: tuple[System, str]) -> None:
    system, token = access
    with browser.new_context() as context:
        console = chromium.ErrorCollector(context, tuple(system.urls.values()))
        if token:
            context.add_cookies([{"name": SESSION_COOKIE, "value": token, "url": system.users}])
        context.on("dialog", lambda dialog: dialog.accept())  # the example of `start` cancels dates of the series
        walk = Walk(system, context.new_page(), token)
        walk.run()

    exceptions = EXCEPTIONS if token else EXCEPTIONS | EXCEPTIONS_IF_OPEN
    unexpected = [
        f"{name}: {rule}: {text}" for (name, rule), text in walk.violations.items() if (name, rule) not in exceptions
    ]
    assert not unexpected, "\n".join(unexpected)
    assert walk.violations.keys() == exceptions.keys()
    assert console.errors == []
