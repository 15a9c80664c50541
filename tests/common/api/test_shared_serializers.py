"""All requests share an instance of each serializer, so no serializer or field of the project may keep state."""

import ast
from collections.abc import Iterator
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[3]
PACKAGES = ("common", "user_service", "availability_service", "suggestion_service")
MUTATING_METHODS = {"add", "append", "clear", "discard", "extend", "insert", "pop", "remove", "setdefault", "update"}
STATE_OF_A_CALL = {"data", "errors", "initial_data", "instance", "validated_data"}


def is_part_of_self(node: ast.AST) -> bool:
    while isinstance(node, ast.Attribute | ast.Subscript):
        node = node.value
    return isinstance(node, ast.Name) and node.id in ("self", "cls")


def uses_state(node: ast.AST) -> bool:
    match node:
        case ast.Attribute(ctx=ast.Store() | ast.Del()) | ast.Subscript(ctx=ast.Store() | ast.Del()):
            return is_part_of_self(node)
        case ast.Call(func=ast.Attribute(attr=name, value=ast.Attribute() | ast.Subscript() as owner)):
            return name in MUTATING_METHODS and is_part_of_self(owner)
        case ast.Call(func=ast.Name(id="setattr" | "vars"), args=[owner, *_]):
            return is_part_of_self(owner)
        case ast.Attribute(value=ast.Name(id="self"), attr=name):
            return name in STATE_OF_A_CALL
        case ast.FunctionDef(decorator_list=decorators) if any("cache" in ast.unparse(item) for item in decorators):
            return "self.context" in ast.unparse(node)
    return False


def find_state(source: str) -> Iterator[str]:
    """Yield each place where a serializer or a field changes itself after `__init__`, or reads an earlier call."""
    for owner in ast.walk(ast.parse(source)):
        if not isinstance(owner, ast.ClassDef):
            continue
        if any(ast.unparse(base).partition("[")[0].endswith(("Serializer", "Field")) for base in owner.bases):
            for method in owner.body:
                if isinstance(method, ast.FunctionDef) and method.name != "__init__":
                    yield from (f"{owner.name}: {ast.unparse(node)}" for node in ast.walk(method) if uses_state(node))


def read_sources() -> Iterator[str]:
    sources = (file.read_text() for package in PACKAGES for file in (ROOT / package).rglob("*.py"))
    return (source for source in sources if "Serializer" in source or "Field" in source)


def test_no_serializer_or_field_keeps_state() -> None:
    assert [place for source in read_sources() for place in find_state(source)] == []


@pytest.mark.parametrize(
    "statement",
    [
        "self.window = attrs",
        "self.fields['end'].required = True",
        "self.seen.append(attrs)",
        "del self.fields['end']",
        "setattr(self, 'window', attrs)",
        "return self.initial_data",
    ],
)
def test_state_is_found(statement: str) -> None:
    assert list(find_state(f"class QuerySerializer(StrictSerializer):\n def validate(self, attrs): {statement}"))
