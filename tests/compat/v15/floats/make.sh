#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# The graph has plain and packed lists of floats, each in a data file and in the log. EARLIER is a
# build that packs no list.
set -eu
node() { echo "CREATE (:Doc {id: $1, v: [i IN range(1, 16) | i * $2]})"; }
"$EARLIER" init g --schemaless --as ada
"$EARLIER" mutate g --as ada -e "$(node 1 0.5)"
"$EARLIER" optimize g
"$EARLIER" branch create g plain --as ada
braid branch create g packed --as ada
braid mutate g --branch packed --as ada -e "$(node 3 0.25)"
braid optimize g
"$EARLIER" mutate g --branch plain --as ada -e "$(node 2 0.1)"
braid mutate g --as ada -e "$(node 4 0.3)"
tar czf graph.tar.gz g/FORMAT g/log g/names g/objects
