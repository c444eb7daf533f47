# SPDX-License-Identifier: Apache-2.0
"""What an administrator asks the graph of all Debian packages of this machine's apt lists.

Braid's graph is what shared/data/debian-packages/make.py builds. Python's answers come from the
control fields themselves, read here once more by the rules that make.py states: the first paragraph
of a name counts, "," joins clauses and "|" alternatives, a name that nothing provides is left out.
"""

import collections
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import unittest

from real_graph import DATA, braid, query, skip, texts

MAKE = DATA / "debian-packages/make.py"
NAMES = ["libc6", "python3", "perl", "bash", "systemd", "gcc-12", "chromium", "texlive-base",
         "postgresql-15", "r-base-core", "gnome", "emacs", "vim", "git", "openssl", "curl",
         "nodejs", "golang-go", "rustc", "cmake"]
RELATIONS = {"Depends": "depends", "Pre-Depends": "preDepends", "Recommends": "recommends",
             "Suggests": "suggests", "Enhances": "enhances", "Conflicts": "conflicts",
             "Breaks": "breaks", "Replaces": "replaces"}
WITHOUT_CLAUSES = ("conflicts", "breaks", "replaces")
FIELD = re.compile(rf"^(Package|Section|Description|Installed-Size|Provides|"
                   rf"{'|'.join(RELATIONS)}): (.*)$", re.MULTILINE)

Relation = collections.namedtuple("Relation", "src dst constraint clause alternative")


def dumpavail():
    if shutil.which("apt-cache") is None:
        return ""
    return subprocess.run(["apt-cache", "dumpavail"], capture_output=True, check=False,
                          encoding="utf-8").stdout


def read_relations(value):
    """Yields (name, constraint, clause, alternative) of a field."""
    for clause, choices in enumerate(value.split(",")):
        for alternative, choice in enumerate(choices.split("|")):
            name, _, constraint = choice.partition("(")
            name = name.split(":")[0].strip()
            yield name, constraint.partition(")")[0] or None, clause, alternative


class Packages:
    """The control fields: by name a section and a size, by kind the relations between packages."""

    def __init__(self, text):
        fields = {}
        for paragraph in text.split("\n\n"):
            found = dict(FIELD.findall(paragraph))
            if found:
                fields.setdefault(found["Package"], found)
        self.section = {name: f.get("Section", "unknown") for name, f in fields.items()}
        self.summary = {name: f.get("Description", "") for name, f in fields.items()}
        self.size = {name: int(f["Installed-Size"]) if "Installed-Size" in f else None
                     for name, f in fields.items()}
        self.relations = {
            kind: [Relation(src, dst, *rest) for src, f in fields.items()
                   for dst, *rest in read_relations(f.get(field, "")) if dst in fields]
            for field, kind in RELATIONS.items()}
        self.provided = {(src, dst) for src, f in fields.items()
                         for dst, *_ in read_relations(f.get("Provides", ""))
                         if dst and dst not in fields}
        self.ahead, self.behind = collections.defaultdict(set), collections.defaultdict(set)
        for relation in self.relations["depends"]:
            self.ahead[relation.src].add(relation.dst)
            self.behind[relation.dst].add(relation.src)

    def within(self, neighbours, start, hops):
        """The packages at each distance from 1 to `hops`; `start` is there if it has a loop."""
        seen, level, found = {start}, {start}, []
        while level and len(found) < hops:
            level = set().union(*(neighbours[name] for name in level)) - seen
            seen |= level
            found.append(level | {start} if not found and start in neighbours[start] else level)
        return found

    def closure_size(self, start):
        levels = self.within(self.ahead, start, len(self.size))
        return sum(self.size[name] or 0 for name in set().union(*levels))


def setUpModule():
    folder = tempfile.TemporaryDirectory()
    unittest.addModuleCleanup(folder.cleanup)
    made = pathlib.Path(folder.name) / "made"
    DebianPackages.path = pathlib.Path(folder.name) / "graph"
    subprocess.run([sys.executable, MAKE, made], check=True, stdout=subprocess.DEVNULL)
    braid("init", DebianPackages.path, "--schema", made / "schema.pg")
    braid("load", DebianPackages.path, "--data", made / "data.jsonl")


class DebianPackages(unittest.TestCase):
    path = None
    packages = None

    def ask(self, text, expected, **parameters):
        """The order of the rows counts if the query asks for one."""
        found, expected = texts(query(self.path, text, parameters)), texts(expected)
        if not re.search(r"\border \{", text):
            found, expected = sorted(found), sorted(expected)
        if found != expected:  # a difference of 20,000 rows is no message
            lost = list((collections.Counter(expected) - collections.Counter(found)).elements())
            more = list((collections.Counter(found) - collections.Counter(expected)).elements())
            self.fail(f"{text}\n{len(lost)} rows are lost: {lost[:5]}\n"
                      f"{len(more)} are too many: {more[:5]}\notherwise the order is wrong")

    def ask_relations(self, pattern, kind, relations):
        clauses = "" if kind in WITHOUT_CLAUSES else ", $e.clause, $e.alternative"
        self.assertTrue(relations, kind)
        self.ask(f"""query relations($names: [String]) {{
              match {{ $p: Package  $p.name in $names  {pattern} }}
              return {{ $p.name, $other.name as other, $e.constraint{clauses} }}
            }}""", [row if clauses else row[:3] for row in relations], names=NAMES)

    def test_what_packages_want(self):
        for kind, relations in self.packages.relations.items():
            if found := [tuple(r) for r in relations if r.src in NAMES]:
                self.ask_relations(f"$p $e: {kind} $other", kind, found)

    def test_who_wants_packages(self):
        for kind, relations in self.packages.relations.items():
            if found := [(r.dst, r.src, *r[2:]) for r in relations if r.dst in NAMES]:
                self.ask_relations(f"$other $e: {kind} $p", kind, found)

    def test_the_search_of_the_tutorial(self):
        page = pathlib.Path(__file__).resolve().parents[3] / "docs/user/start/tutorial.md"
        tutorial = page.read_text("utf-8")
        library = "libssl3t64" if "libssl3t64" in self.packages.section else "libssl3"
        text = re.search(r"-e '([^']*libssl3[^']*)'", tutorial).group(1)
        rows = query(self.path, text.replace("libssl3", library))
        words = re.compile(r"(?<![a-z0-9])(clients?|secur(e|e[sd]|ely|ing|ity))(?![a-z0-9])")
        expected = [name for name in self.packages.behind[library]
                    if words.search(self.packages.summary[name].lower())]
        self.assertIn("openssh-client", expected)
        self.assertCountEqual([row[0] for row in rows], expected)
        self.assertEqual(rows, sorted(rows, key=lambda row: -row[2]))

    def test_how_large_are_sections(self):
        counts, sizes = collections.Counter(self.packages.section.values()), collections.Counter()
        for name, section in self.packages.section.items():
            sizes[section] += self.packages.size[name] or 0
        self.ask("""query sections() {
              match { $p inSection $s }
              return { $s.name, count($p) as packages, sum($p.installed_kib) as kib }
              order { packages desc, $s.name }
            }""", sorted(((s, n, sizes[s]) for s, n in counts.items()),
                         key=lambda row: (-row[1], row[0])))

    def test_in_which_sections_are_dependents(self):
        counts = collections.Counter((name, self.packages.section[other]) for name in NAMES
                                     for other in self.packages.behind[name])
        self.ask("""query dependents($names: [String]) {
              match { $p: Package  $p.name in $names  $other depends $p  $other inSection $s }
              return { $p.name, $s.name as section, count($other) as packages }
            }""", [(*group, count) for group, count in counts.items()], names=NAMES)

    def test_what_is_within_three_hops(self):
        for least, most in ((1, 1), (1, 2), (1, 3), (2, 2), (3, 3)):
            rows = [(name, other) for name in NAMES
                    for level in self.packages.within(self.packages.ahead, name, most)[least - 1:]
                    for other in level]
            self.ask(f"""query near($names: [String]) {{
                  match {{ $p: Package  $p.name in $names  $p depends{{{least},{most}}} $other }}
                  return {{ $p.name, $other.name as other }}
                }}""", rows, names=NAMES)

    def test_how_many_are_within_three_hops_backwards(self):
        rows = []
        for name in NAMES:
            found = set().union(*self.packages.within(self.packages.behind, name, 3))
            if found:
                rows.append((name, len(found), sum(self.packages.size[n] or 0 for n in found)))
        self.ask("""query behind($names: [String]) {
              match { $p: Package  $p.name in $names  $other depends{1,3} $p }
              return { $p.name, count($other) as packages, sum($other.installed_kib) as kib }
              order { packages desc, $p.name }
            }""", sorted(rows, key=lambda row: (-row[1], row[0])), names=NAMES)

    def test_which_packages_have_a_relation_to_themselves(self):
        count = 0
        for kind, relations in self.packages.relations.items():
            loops = [r for r in relations if r.src == r.dst]
            count += len(loops)
            self.ask(f"""query loops() {{
                  match {{ $p $e: {kind} $p }}
                  return {{ $p.name, $e.constraint }}
                }}""", [(r.src, r.constraint) for r in loops])
            self.ask(f"""query packages() {{
                  match {{ $p {kind}{{1,3}} $p }}
                  return {{ $p.name }}
                }}""", [(name,) for name in {r.src for r in loops}])
        self.assertGreater(count, 0)

    def test_which_packages_want_another_twice(self):
        pairs = collections.Counter((r.src, r.dst) for r in self.packages.relations["depends"])
        twice = [pair for pair, count in pairs.items() if count > 1]
        self.assertGreater(len(twice), 0)
        self.ask("""query twice() {
              match { $p $a: depends $other  $p $b: depends $other  $a.@id < $b.@id }
              return distinct { $p.name, $other.name as other }
            }""", twice)
        self.ask("query edges() { match { $p $e: depends $other } return { count($e) as n } }",
                 [(sum(pairs.values()),)])
        self.ask("query pairs() { match { $p depends $other } return { count($p) as n } }",
                 [(len(pairs),)])

    def test_who_provides_most_names(self):
        counts = collections.Counter(src for src, _ in self.packages.provided)
        self.ask("""query providers() {
              match { $p provides $v }
              return { $p.name, count($v) as names }
              order { names desc, $p.name }
              limit 20
            }""", sorted(counts.items(), key=lambda item: (-item[1], item[0]))[:20])

    def test_which_closures_are_biggest(self):
        size = self.packages.closure_size
        self.ask("""query closures($names: [String]) {
              match { $p: Package  $p.name in $names  $p depends{1,1000} $other }
              return { $p.name, sum($other.installed_kib) as kib }
              order { kib desc }
            }""", sorted(((name, size(name)) for name in NAMES), key=lambda row: -row[1]),
                 names=NAMES)
        editors = [name for name, section in self.packages.section.items() if section == "editors"]
        rows = [(name, size(name)) for name in editors if self.packages.ahead[name]]
        self.ask("""query closures($section: String) {
              match { $s: Section { name: $section }  $p inSection $s  $p depends{1,1000} $other }
              return { $p.name, sum($other.installed_kib) as kib }
              order { kib desc, $p.name }
              limit 10
            }""", sorted(rows, key=lambda row: (-row[1], row[0]))[:10], section="editors")


if __name__ == "__main__":
    if not MAKE.is_file():
        skip(f"there is no {MAKE}")
    TEXT = dumpavail()
    if not TEXT.strip():
        skip("apt has no lists")
    DebianPackages.packages = Packages(TEXT)
    unittest.main()
