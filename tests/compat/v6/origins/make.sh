#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How the archives were made. Do not run it again: the stored graphs are frozen.
set -eu
for kind in typed schemaless; do
  if [ $kind = typed ]; then
    echo 'node P { k: I64 @key  a: I64?  b: I64? }  edge R: P -> P'
  else
    echo schemaless
  fi | braid init g --schema - --as ada
  braid mutate g --as ada -e 'UNWIND range(1, 8) AS k CREATE (:P {k: k})'
  braid branch create g side --as ada
  braid mutate g --branch side --as odd -e 'MATCH (p:P) SET p.a = 1, p.b = 1'
  braid mutate g --branch side --as even -e 'MATCH (p:P) WHERE p.k % 2 = 0 SET p.a = 2'
  braid mutate g --branch side --as linker -e 'MATCH (p:P {k: 1}) CREATE (p)-[:R]->(p)'
  braid branch merge g side --delete-branch --as reviewer
  braid cleanup g --keep 1 --yes
  tar czf $kind.tar.gz g/FORMAT g/log g/names g/archive g/objects
  rm -r g
done
