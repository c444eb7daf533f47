#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# It needs no embedding endpoint: the vectors are given.
set -eu
braid init g --schemaless --as ada
braid mutate g --as ada -e "CREATE VECTOR INDEX meaning FOR (n:Note) ON n.embedding OPTIONS
  {indexConfig: {\`vector.dimensions\`: 2, \`embed.source\`: 'text', \`embed.model\`: 'small'}}"
braid mutate g --as ada -e "CREATE (:Note {n: 1, text: 'tea', embedding: [1.0, 0.5]}),
  (:Note {n: 2, text: 'bread', embedding: [0.25, 1.0]})"
tar czf graph.tar.gz g/FORMAT g/log g/names
