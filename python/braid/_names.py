# SPDX-License-Identifier: Apache-2.0
"""Finds the name of a node among its properties. The rule is that of studio/src/graph/names.ts."""

import re

from ._values import Node

_GIVEN_NAMES = ("firstname", "givenname", "forename")
_FAMILY_NAMES = ("lastname", "familyname", "surname")
_TITLES = ("title", "label", "caption", "headline", "subject", "nom", "nombre", "nome", "naam",
           "navn", "namn", "nazwa", "bezeichnung", "titel", "titre", "titulo", "título", "имя",
           "название", "名前", "名称", "姓名", "이름")
_TEXTS = ("code", "symbol", "login", "handle", "email", "slug", "path", "url", "question",
          "summary", "description", "desc", "text", "content", "body", "message")
# Such a name belongs to another party, such as the recipient of an order.
_OTHER_PARTY = re.compile(
    "(ship(ping|to)?|bill(ing|to)?|delivery|parent|owner|(created|updated)by)name")
# A ULID, a UUID or a hash.
_GENERATED_ID = re.compile(
    "[0-9A-HJKMNP-TV-Z]{26}|[0-9a-f]{8}(-?[0-9a-f]{4}){3}-?[0-9a-f]{12,}", re.I)
# With more texts than this, none of them stands for the node.
_TELLING_TEXTS = 2


def _folded(name: str) -> str:
    return "".join(filter(str.isalnum, name.lower()))


def _scalars(node: Node) -> tuple[dict[str, str], dict[str, str]]:
    """The numbers and strings, and the strings alone, in the order of their folded names."""
    scalars: dict[str, str] = {}
    strings: dict[str, str] = {}
    for name in sorted((name for name in node.properties if name[:1] != "@"), key=_folded):
        value = node.properties[name]
        text = value[0] if isinstance(value, list) and value else value
        if type(value) in (int, float):
            scalars.setdefault(_folded(name), str(value).removesuffix(".0"))
        elif isinstance(text, str) and text.strip():
            scalars.setdefault(_folded(name), text)
            strings.setdefault(_folded(name), text)
    return scalars, strings


def short_id(key: str) -> str:
    """The end of a generated id is the part that differs from the next one."""
    return f"…{key[-6:]}" if _GENERATED_ID.fullmatch(key) else key


def _name_by_key(label: str, key: str, strings: dict[str, str]) -> str:
    """A number or a generated id says little without the label."""
    is_generated = _GENERATED_ID.fullmatch(key)
    if not is_generated and not re.fullmatch("[0-9]+", key):
        return key
    texts = [text for name, text in strings.items() if re.search(r"[^\W\d_]", text)
             and not re.match(r"[0-9]+-[0-9]{2}-[0-9]{2}", text)
             and not _GENERATED_ID.fullmatch(text) and not name.endswith("id")]
    if is_generated and texts:
        return texts[0]
    name = f"{label} {short_id(key)}".strip()
    return f"{name}: {texts[0]}" if 0 < len(texts) <= _TELLING_TEXTS else name


def name_of(node: Node) -> str:
    scalars, strings = _scalars(node)

    def first(*names: str, among: dict[str, str] = scalars) -> str:
        return next((among[name] for name in names if name in among), "")

    def own(*suffixes: str) -> list[str]:
        return [stem + suffix for suffix in suffixes for label in map(_folded, node.labels)
                for stem in (label, label.removesuffix("s"), re.sub("ies$", "y", label))]

    key = first(*own("id"), "id", "key", *own("key", "code", "number"))
    # An order with its own id, customer_id and customer_name is not named after the customer.
    names = [name for name in strings if not (key and name.endswith("name") and (
        _OTHER_PARTY.fullmatch(name) or first(name.removesuffix("name") + "id")))]
    given, family = first(*_GIVEN_NAMES), first(*_FAMILY_NAMES)
    return (first("name", "displayname", "fullname", *own("name", "title"))
            or (given and family and f"{given} {family}")  # beside these, a title is that of a job
            or first(*_TITLES)
            or first(*(name for name in names if name.endswith("name")),
                     *(name for name in names if re.search("^name|(title|label)$", name)),
                     *own("", "description"), *_TEXTS, among=strings)
            or _name_by_key(node.labels[0] if node.labels else "", key or node.id, strings))
