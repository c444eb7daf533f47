#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How the two archives were made. Do not run it again: the stored graphs are frozen.
# Each graph has long texts and vectors in a data file and in the log, and updates that keep them.
# EARLIER is a build without value files. It creates the second graph and its first two nodes.
set -eu
node() {
  echo "CREATE (:Doc {id: $1, text: reduce(s = '', i IN range(1, 400) | s + toString($1 * i)),
                      v: [i IN range(1, 300) | i * 0.5 + $1]})"
}
make() {
  "$2" init g --schemaless --as ada
  "$2" mutate g --as ada -e "$(node 1)"
  "$2" optimize g
  "$2" mutate g --as ada -e "$(node 2)"
  braid branch create g side --as ada
  braid mutate g --as ada -e "$(node 3)"
  braid mutate g --as ada -e "MATCH (d:Doc) SET d.rank = 1"
  braid optimize g
  braid mutate g --as ada -e "MATCH (d:Doc) SET d.rank = 2"
  braid mutate g --branch side --as ada -e "MATCH (d:Doc) SET d.seen = true"
  tar czf "$1" g/FORMAT g/log g/names g/objects
  rm -r g
}
make graph.tar.gz braid
make mixed.tar.gz "$EARLIER"
