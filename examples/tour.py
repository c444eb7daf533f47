# SPDX-License-Identifier: Apache-2.0
"""Runs the Python part of the tour, checks its output and prints it. It needs only `braid`."""

import contextlib
import doctest
import pathlib
import shutil
import tempfile

SESSION = '''\
# Open or create a graph, and load the files. Braid finds the nodes, the edges and the keys.
>>> import braid
>>> graph = braid.connect("team.braid")
>>> loaded = graph.load(["people.csv", "knows.csv"])
>>> print(loaded.plan)
people.csv: 3 nodes Person, key slug
knows.csv: 2 edges Knows, from Person (from) to Person (to)

# Query it in Cypher. With pandas, .df() in place of .fetchall() gives a data frame.
>>> graph.execute("""MATCH (:Person {slug: $slug})-[:Knows*]->(p)
...                  RETURN p.name ORDER BY p.name""", {"slug": "ann"}).fetchall()
[('Bob Ray',), ('Cat Orr',)]

# Change Bob on a branch. Creating it copies no data, and main stays as it was.
>>> draft = graph.create_branch("draft")
>>> bob = "MATCH (p:Person {slug: 'bob'}) "
>>> draft.execute(bob + "SET p.role = 'engineer'").receipt.nodes_updated
1
>>> graph.execute(bob + "RETURN p.role").scalar()
'designer'

# Review the branch.
>>> for change in graph.changes("draft"):
...     print(change.after["name"], change.before["role"], "->", change.after["role"])
Bob Ray designer -> engineer

# Meanwhile, main changes another property. The merge keeps both changes.
>>> graph.execute(bob + "SET p.name = 'Bob Lee'").receipt.nodes_updated
1
>>> graph.merge("draft").outcome
'merged'
>>> graph.execute(bob + "RETURN p.name, p.role").fetchall()
[('Bob Lee', 'engineer')]

# Earlier commits stay readable.
>>> graph.at(loaded.commit).execute(bob + "RETURN p.name, p.role").fetchall()
[('Bob Ray', 'designer')]
>>> graph.close()
'''


def main() -> None:
    session = doctest.DocTestParser().get_doctest(SESSION, {}, "the tour", None, None)
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(pathlib.Path(__file__).parent / "team", folder, dirs_exist_ok=True)
        with contextlib.chdir(folder):
            if doctest.DocTestRunner(optionflags=doctest.FAIL_FAST).run(session).failed:
                raise SystemExit(1)
    print(SESSION, end="")


if __name__ == "__main__":
    main()
