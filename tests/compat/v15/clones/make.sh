#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graphs are frozen.
set -eu
add() {
  braid mutate "g/$1" --as "$1" -e "MATCH (s:Shop {name: 'Alder'}) SET s.sales = s.sales + $2"
}
mkdir g
echo 'node Shop { name: String  sales: I64 }' | braid init g/origin --schema -
braid mutate g/origin -e "CREATE CONSTRAINT FOR (s:Shop) REQUIRE s.sales MERGES BY SUM;
  CREATE (:Shop {name: 'Alder', sales: 0})"
braid clone g/origin g/late
add late 1
add origin 20
sleep 2
braid cleanup g/origin --keep 1 --idle-clones 1s --yes
braid pull g/late --rebase
braid clone g/origin g/pinned --at main~0
braid clone g/origin g/replica --read-only
braid clone g/origin g/laptop
add laptop 300
braid push g/laptop --request Sales --as laptop
add laptop 4000
add origin 50000
tar czf graph.tar.gz --exclude LOCK --exclude state --exclude readers g
