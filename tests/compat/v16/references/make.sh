#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# Its writer derived the edges of foreign keys in every statement, as Braid 0.2.0 does.
set -eu
printf 'id,name\n1,Ann\n2,Bob\n3,Cat\n' > customers.csv
printf 'id,customer_id\n5,1\n6,1\n7,2\n8,4\n' > orders.csv
braid init g --schemaless --infer customers.csv orders.csv --as ada
braid refresh g --as ada
braid mutate g --as ada -e "MATCH (o:Order {id: 5}) SET o.customer_id = 2"
braid mutate g --as ada -e "MATCH (o:Order {id: 6}) SET o.customer_id = null"
braid mutate g --as ada -e "MATCH (o:Order {id: 6}) SET o.customer_id = 1"
braid mutate g --as ada -e "CREATE (:Customer {id: 4}), (:Order {id: 9, customer_id: 3})"
braid mutate g --as ada -e "MATCH (:Order {id: 9})-[e]->() SET e.note = 'checked'"
braid branch create g agent --as ada
braid mutate g --branch agent --as ada -e "CREATE (:Order {id: 10, customer_id: 1})"
tar czf graph.tar.gz g/FORMAT g/log g/names
