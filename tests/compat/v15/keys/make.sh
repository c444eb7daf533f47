#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# The graph has a changed key, confirmed endpoints, a cell of two sources, and a version that
# cleanup has kept.
set -eu
printf 'id,name,email\n1,Ann,a@example.org\n2,Bob,b@example.org\n' > customers.csv
printf 'id,customer_id\n7,2\n8,1\n' > orders.csv
printf 'from_customer,to_customer,since\n1,2,2020\n' > knows.csv
braid init g --infer customers.csv orders.csv knows.csv --as ada
braid load g --data knows.csv --mode merge --id-column from_customer,to_customer --as ada
braid mutate g --as ada -e "MATCH (o:Order {id: 8}) DETACH DELETE o"
braid cleanup g --keep 1 --yes
braid load g --infer --data customers.csv --id-column email --mode refresh --as ada
printf 'email,name\na@example.org,Anne\n' > names.csv
braid load g --data names.csv --type Customer --mode refresh --source names --as ada
tar czf graph.tar.gz g/FORMAT g/log g/names g/archive g/objects
