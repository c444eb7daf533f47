#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# The archive's image has a source with options. The log has the load of another source.
set -eu
printf 'id,mail\n1,a@example.org\n2,b@example.org\n3,c@example.org\n' > people.csv
braid init g --infer people.csv --rename mail=email --as ada
braid source set g people --allow rows --as ada
braid mutate g --as ada -e "MATCH (p:Person {id: 1}) SET p.email = 'ann@example.org'"
braid cleanup g --keep 1 --yes
mkdir guests
printf 'id,email\n8,h@example.org\n9,i@example.org\n' > guests/a.csv
braid load g --data guests --type Person --as ada
tar czf graph.tar.gz g/FORMAT g/log g/names g/archive g/objects
