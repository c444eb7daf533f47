# SPDX-License-Identifier: Apache-2.0
"""The numbers and names that stored graphs and clients rely on are those in stored_names.txt.

Many are private to one source file, so they are read from the sources. A new value is added to the
list by hand. A released one never changes, except that the number of a current format rises.
"""

import pathlib
import re
import unittest

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[1]
REGISTRY = "src/storage/state/registry.h"
NUMBERED = r"X\('?(\w+)'?, (\w+)"
# list: (files, the part of each file to search, a value, whether it begins with its folder's name)
LISTS = {
    "formats": ("src/**/*", ".+",
                r"constexpr \S+ (k\w*(?:Format|(?:Format|Schema|Segment|Edit)Version))"
                r""" = ["']?(\d+)""", True),
    "record_types": (REGISTRY, r"define BRAID_RECORD_TYPES.*?\n\n", NUMBERED, False),
    "section_tags": (REGISTRY, r"define BRAID_SECTION_TAGS.*?\n\n", NUMBERED, False),
    "key_families": (REGISTRY, r"define BRAID_KEY_FAMILIES.*?\n\n", NUMBERED, False),
    "version_scopes": ("src/txn/commit/outbox.h", "enum class VersionScope.*?}", r"(\w+) = (\d+)",
                       False),
    "event_scopes": ("src/txn/commit/*_decision.cc", ".+",
                     r"(event.scope|incarnation)\W+VersionScope::(\w+)", False),
    "expected_version_kinds": ("src/txn/commit/batch.cc", ".+",
                               r'kExpectedKinds = {"(\w+)", "(\w+)", "(\w+)"}', False),
    "batch_names": ("src/txn/commit/batch.*", ".+", r'"([a-z_0-9.]+)"', False),
    "durability_domains": ("src/txn/commit/batch.h", ".+", r"\bX\((\w+)\)", False),
    "gateway_methods": ("src/txn/write/gateway.h", ".+", r'X\((\w+), "(.*)", (\w+)', False),
    "domain_names": ("src/**/* include/**/*", ".+",
                     r'constexpr .* k(?:\w*Domain|CrossModal) = "(\w+)"', False),
    "domain_handlers": ("src/txn/domain/**/*", ".+", r"return commit::Domain::(\w+)", True),
    "domain_operations": ("src/txn/domain/**/*",
                          r'(?:operation|name) [!=]= "\w+"|kOperationNames = {.*?}', r'"(\w+)"',
                          True),
    "error_codes": ("include/braid/error.h", ".+", r"X\((\w+), k\w+, (\d+)", False),
}


def in_sources(files, part, value, has_folder):
    found = set()
    for path in (path for pattern in files.split() for path in ROOT.glob(pattern)):
        if path.suffix not in (".cc", ".h") or path.stem.endswith(("_test", "_fixture")):
            continue
        text = re.sub(r"(?m)(?:^| )//.*", "", path.read_text())
        for searched in re.findall(part, text, re.DOTALL):
            found |= {":".join([path.parent.name] * has_folder + list(match.groups()))
                      for match in re.finditer(value, searched)}
    return found


def listed():
    sections = (HERE / "stored_names.txt").read_text().split("\n[")[1:]
    return {name: set(values.strip().splitlines())
            for name, _, values in (section.partition("]") for section in sections)}


class StoredNames(unittest.TestCase):
    def test_the_sources_have_exactly_the_listed_values(self):
        expected = listed()
        self.assertEqual(expected.keys(), LISTS.keys())
        for name, place in LISTS.items():
            with self.subTest(name):
                self.assertEqual(in_sources(*place), expected[name])

    def test_each_domain_is_registered_once(self):
        registry = (ROOT / "src/txn/domain/registry.cc").read_text()
        self.assertCountEqual(re.findall(r"(\w+)_handler\(\)", registry), listed()["domain_names"])


if __name__ == "__main__":
    unittest.main()
