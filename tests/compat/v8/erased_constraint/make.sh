#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made, with a release whose erasure did not mark the constraint's commit.
# Do not run it again: the stored graph is frozen.
set -eu
braid init g --schemaless
# Together, the rows are too large for a log record.
padding=$(printf %060000d 0)
for n in $(seq 24); do
  printf '{"type":"P","id":"%d","data":{"n":%d,"padding":"%s"}}\n' "$n" "$n" "$padding"
done | braid load g --data -
braid branch create g side
braid mutate g -e 'CREATE CONSTRAINT FOR (p:P) REQUIRE p.n IS UNIQUE'
braid erase g --node P 7 --yes
braid erase g --node P 8 --node P 9 --yes
tar czf graph.tar.gz --owner=0 --group=0 g/FORMAT g/LOG_END g/log g/archive g/names \
  g/objects/fragments
