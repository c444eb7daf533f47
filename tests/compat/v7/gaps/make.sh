#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
printf 'node P {\n k: String @key\n mail: String @unique\n n: I64?\n}\n' |
  braid init g --schema - --as ann
put() {  # put BRANCH KEY
  braid mutate g --as ann --branch "$1" -e "insert P { k: \"$2\", mail: \"$2@example.org\" }"
}
put main a
braid tag create g v1 --as ann
put main expired
put main b
braid mutate g --as ann -e 'delete P where k = "expired"'
braid branch create g draft --as ann
put draft c
put draft d
braid tag create g v2 --at draft --as ann
braid branch delete g draft --as ann --yes
put main private
put main e
for _ in 1 2; do
  braid job submit g --as ann --external count --type P --write n --options '{"from": "private"}'
done
braid job delete g 1 --as ann --yes
braid erase g --as ann --node P private --yes
braid cleanup g --keep 1 --yes
tar czf graph.tar.gz g/FORMAT g/log g/archive g/objects g/names
