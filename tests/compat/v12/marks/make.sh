#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# The archive's image has the marks of an upgrade and of expired deletions. The log has later ones.
# Each also has an open request whose target is not main.
set -eu
on() { braid mutate g --branch "$1" --as ada -e "$2"; }
propose() {
  braid branch create g "$1" --as ada
  braid branch create g "for-$1" --as ada
  on "for-$1" "CREATE (:Draft)"
  braid request open g "for-$1" --into "$1" --title Draft --as ada
}
tar xzf "$(dirname "$0")/../../v11/corrections/graph.tar.gz"
on main "CREATE CONSTRAINT FOR (h:Host) REQUIRE h.at MERGES BY GREATEST"
on main "CREATE CONSTRAINT FOR (a:Account) REQUIRE a.sum MERGES BY SUM"
on main "CREATE (:Host {state: 'up', at: 1}), (:Account {sum: 100}) MERGE (:Tag {k: 1})"
for branch in down deposit tagged; do braid branch create g $branch --as ada; done
on main "MATCH (t:Tag) DELETE t"
on main "MERGE (t:Tag {k: 1}) SET t.text = 'another'"
on tagged "MATCH (t:Tag) SET t.seen = true"
propose archived
on main "CREATE (:Day)"
braid cleanup g --keep 1 --yes
on down "MATCH (h:Host) SET h.state = 'down', h.at = 2"
on main "MATCH (h:Host) SET h.state = 'up', h.at = 3"
on deposit "MATCH (a:Account) SET a.sum = a.sum + 30"
braid cherry-pick g deposit --as ada
on main "CREATE (:Mistake)"
braid revert g HEAD --as ada
# No rule covers `seen` yet.
on main "CREATE (:Door {state: 'shut', seen: 1})"
braid branch create g opened --as ada
on opened "MATCH (d:Door) SET d.state = 'open', d.seen = 2"
on main "MATCH (d:Door) SET d.state = 'shut', d.seen = 3"
# Ann and Bob both find Alder. A deleted branch brings the undo of Ann to main.
for branch in ann bob; do
  braid branch create g $branch --as ada
  on $branch "MERGE (:Firm {name: 'Alder'})"
done
braid merge g ann --delete-branch --as ada
braid merge g main --into bob --as ada
braid branch create g undo --as ada
braid revert g HEAD --branch undo --as ada
braid merge g undo --delete-branch --as ada
propose logged
tar czf graph.tar.gz g/FORMAT g/log g/names g/archive g/objects
