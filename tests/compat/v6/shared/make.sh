#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How the graph was made at each URL. Do not run it again: the stored graphs are frozen.
# s3.zip has the objects below the prefix, and postgresql.sql.gz is the output of pg_dump.
# tests/storage/remote/graph_test.py reads them.
set -eu
printf 'node P {\n k: String @key\n}\n' | braid init "$1" --schema - --as ann
braid mutate "$1" --as ann --key a -e 'insert P { k: "a" }'
braid kv put "$1" theme dark --as ann
braid optimize "$1"
braid cleanup "$1" --keep 1 --yes
braid branch create "$1" draft --as ann
braid mutate "$1" --as ann --branch draft -e 'insert P { k: "b" }'
