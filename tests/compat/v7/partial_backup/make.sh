#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How backup.tar.gz was made. Do not run it again: the stored backup is frozen.
set -eu
echo 'node P { k: String @key }' | braid init g --schema - --as ann
braid mutate g --as ann -e 'insert P { k: "a" }'
braid backup g b
braid mutate g --as ann -e 'insert P { k: "b" }'
printf lost | braid blob put g - --as ann
rm g/objects/blobs/*/*
braid backup g b --skip-damaged || test $? = 6
tar czf backup.tar.gz b
