#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
rule() { braid mutate g --as ada -e "CREATE CONSTRAINT FOR $1 REQUIRE x.$2 MERGES BY $3"; }
braid init g --schemaless --as ada
rule '(x:Page)' hits SUM
rule '(x:Page)' first LEAST
rule '(x)' last GREATEST
rule '()-[x]-()' by UNION
braid branch create g agent --as ada
braid mutate g --branch agent --as ada -e "MERGE (p:Page {n: 1})-[r:LINKS]->(:Page {n: 2})
  SET p.hits = 5, p.first = 5, p.last = 5, r.by = ['a']"
tar czf graph.tar.gz g/FORMAT g/log g/names
