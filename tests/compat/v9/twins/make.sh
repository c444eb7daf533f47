#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made, with 3c22131a. Do not run it again: the stored graph is frozen.
set -eu
braid init g --schemaless --as ada
braid mutate g --as ada -e 'CREATE CONSTRAINT FOR (p:Person) REQUIRE p.name IS UNIQUE'
braid branch create g agent --as ada
for branch in main agent; do
  braid mutate g --branch $branch --as $branch -e "MERGE (a:Person {name: 'Ann'})
    MERGE (b:Person {name: 'Bob'}) MERGE (a)-[:KNOWS]->(b) MERGE (b)-[:$branch]->(a)
    SET a.$branch = 1"
done
braid request open g agent --title People --as agent
tar czf graph.tar.gz g/FORMAT g/log g/names
