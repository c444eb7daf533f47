#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
run() { braid mutate g --as ann --lang cypher -e "$1"; }
braid init g --schemaless --as ann
run 'CREATE (:Town {code: 1, Name: "Old Mills", e: [1.0, 0.0]})-[:road {km: 7}]->
            (:Town {code: 2, Name: "Harbour", e: [0.0, 1.0]})'
braid schema apply g --as ann --schema - <<'END'
schemaless
constraint code on node Town (code) key
constraint "km once" on edge road (km) unique
constraint named on node Town (Name) required
constraint typed on node Town (Name) type Bool | String | Date | LocalTime | Time | LocalDateTime
  | DateTime | Duration | Point | [Integer] | [Float]
index f on node Town (Name) fulltext("english")
index l on node lookup
index p on node Town (e) point
index r on node Town (Name, code) range
index t on node Town (Name) text
index v on node Town (e) vector(cosine, 2)
index w on node Town (e) vector(l2)
END
braid branch create g typed --as ann
run 'CREATE CONSTRAINT at FOR (p:Pin) REQUIRE p.at IS UNIQUE'
run 'CREATE (:Pin {at: point({x: 1, y: 2})})'
braid optimize g --all
braid cleanup g --keep 1 --yes  # the archive now holds entries of unique constraints
run 'CREATE (:Pin {at: point({longitude: 3, latitude: 4, height: 5})})'
{
  echo 'node Town { code: I64, Name: String, e: Vector(2)?, size: I32 = 10 }'
  echo 'edge road: Town -> Town { km: I64 }'
  braid schema show g --branch typed | tail -n +2
} | braid schema apply g --as ann --branch typed --schema - --convert
tar czf graph.tar.gz g/FORMAT g/log g/archive g/objects g/names
