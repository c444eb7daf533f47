#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
order() {
  braid mutate g --as shop --key "$1" -e "CREATE (o:Order {total: $2}) RETURN o.total AS total, $3"
}
braid init g --schemaless --as shop
order erased 10 "'first' AS note"
braid erase g --node Order nobody --as shop --yes
order archived 20 "duration('P1D') AS wait"
braid cleanup g --older-than 1d --yes
order live 30 "{tags: ['a', null], day: date('2020-01-02')} AS more"
tar czf graph.tar.gz g/FORMAT g/log g/archive g/names
