#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
printf 'node P {\n k: String @key\n mail: String @unique\n}\n' | braid init g --schema - --as ann
for k in a b; do
  braid mutate g --as ann --key "$k" -e "insert P { k: \"$k\", mail: \"$k@example.org\" }"
done
braid kv put g theme dark --as ann
braid mutate g --as ann -e 'delete P where k = "a"'
braid mutate g --as ann -e 'insert P { k: "c", mail: "c@example.org" }'
braid optimize g
braid cleanup g --keep 2 --yes
tar czf graph.tar.gz g/FORMAT g/log g/archive g/objects g/names
