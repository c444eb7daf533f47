#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# The archive's image has the marks of an upgrade and of expired deletions. The log has later ones.
set -eu
on() { braid mutate g --branch "$1" --as ada -e "$2"; }
tar xzf "$(dirname "$0")/../../v11/corrections/graph.tar.gz"
on main "CREATE CONSTRAINT FOR (h:Host) REQUIRE h.at MERGES BY GREATEST"
on main "CREATE CONSTRAINT FOR (a:Account) REQUIRE a.sum MERGES BY SUM"
on main "CREATE (:Host {state: 'up', at: 1}), (:Account {sum: 100}) MERGE (:Tag {k: 1})"
for branch in down deposit tagged; do braid branch create g $branch --as ada; done
on main "MATCH (t:Tag) DELETE t"
on main "MERGE (t:Tag {k: 1}) SET t.text = 'another'"
on tagged "MATCH (t:Tag) SET t.seen = true"
on main "CREATE (:Day)"
braid cleanup g --keep 1 --yes
on down "MATCH (h:Host) SET h.state = 'down', h.at = 2"
on main "MATCH (h:Host) SET h.state = 'up', h.at = 3"
on deposit "MATCH (a:Account) SET a.sum = a.sum + 30"
braid cherry-pick g deposit --as ada
on main "CREATE (:Mistake)"
braid revert g HEAD --as ada
tar czf graph.tar.gz g/FORMAT g/log g/names g/archive g/objects
