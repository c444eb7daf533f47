#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
run() { braid mutate g --as ada -e "$1"; }
{
  echo schemaless
  for i in $(seq 150); do echo "constraint c$i on node L$i (k) unique"; done
} | braid init g --schema - --as ada
run 'CREATE (:L1 {k: 1}), (:L2 {k: 1}), (:New {k: 1})'
run 'DROP CONSTRAINT c1'
run 'CREATE CONSTRAINT new FOR (n:New) REQUIRE n.k IS UNIQUE'
tar czf graph.tar.gz g/FORMAT g/log g/names
