#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# Made graph.tar.gz, which tests/clients/cli/erase_test.py reads. Run it in an empty directory.
set -e
printf 'node Person {\n name: String @key\n age: I32\n}\nedge Knows: Person -> Person\n' |
  braid init g --schema - --as owner
braid mutate g --as clerk -e 'query q() { insert Person { name: "Alice", age: 30 }
  insert Person { name: "Abe", age: 40 } insert Knows { from: "Alice", to: "Abe" } }'
braid optimize g
braid mutate g --as clerk -e 'update Person set { age: 31 } where age > 0'
braid erase g --node Person Abe --as owner --yes
braid erase g --actor-name clerk --as owner --yes
tar czf graph.tar.gz --owner=0 --group=0 g/FORMAT g/LOG_END g/log g/archive g/objects g/names
