#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# Each open branch contests what a merged and deleted branch did, and no merge has marks.
set -eu
on() { braid mutate g --branch "$1" --as ada -e "$2"; }
braid init g --schemaless --as ada
braid branch create g idle --as ada
on main "CREATE CONSTRAINT FOR (t:Topic) REQUIRE t.n MERGES BY SUM"
on main "CREATE CONSTRAINT FOR (p:Person) REQUIRE p.name IS UNIQUE"
on main "MERGE (t:Topic {name: 'tea'}) SET t.n = 10 MERGE (u:User {login: 'al'}) SET u.name = 'Ann'"
for branch in first counter grant joined; do braid branch create g $branch --as ada; done
on joined "CREATE (:Person {name: 'Bob', joined: 1})"
braid branch create g late --from joined --as ada
on late "MATCH (p:Person) SET p.late = 1"
on main "CREATE (:Person {name: 'Bob', main: 1})"
braid branch join g joined --as ada
braid merge g joined --delete-branch --as ada
for branch in first counter; do
  on $branch "MATCH (t:Topic) DELETE t"
  on $branch "MERGE (t:Topic {name: 'tea'}) SET t.n = 1"
done
on first "MATCH (u:User) DELETE u"
on first "MERGE (u:User {login: 'al'}) SET u.name = 'Abe'"
on grant "MATCH (u:User) SET u.admin = true"
braid merge g first --delete-branch --as ada
on main "CREATE (:Day)"
on main "CREATE (:Day)"
tar czf graph.tar.gz g/FORMAT g/log g/names
