#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
# The archive's image has a refresh with its suppliers, and a property that it widened. The log has
# a load of two files, which a later refresh has not named.
set -eu
refresh() { braid load g --data "$1" --type Order --mode refresh --infer --yes --as ada; }
printf 'id,total\n1,10\n2,20\n9,90\n' > orders.csv
printf 'id,total\n3,30.5\n4,40\n10,100\n' > orders_feb.csv
printf 'id,total\n5,50\n7,70\n' > orders_mar.csv
printf 'id,total\n6,60\n8,80\n11,110\n' > orders_apr.csv
braid init g --infer orders.csv --as ada
refresh orders_feb.csv
braid mutate g --as ada -e "MATCH (o:Order {id: 3}) SET o.total = 33.0"
braid cleanup g --keep 1 --yes
braid load g --data orders_mar.csv --type Order --data orders_apr.csv --type Order --as ada
printf 'id,total\n1,11\n2,20\n9,90\n' > orders.csv
refresh orders.csv
tar czf graph.tar.gz g/FORMAT g/log g/names g/archive g/objects
