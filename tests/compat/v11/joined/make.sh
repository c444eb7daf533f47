#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
tar xzf "$(dirname "$0")/../../v9/twins/graph.tar.gz"
braid branch join g agent --edges --as ada
braid branch protect g main --independent --as ada
braid branch create g spare --as ada
braid mutate g --branch spare --as agent -e 'CREATE (:Spare)'
braid request open g spare --title Spare --as agent
braid branch delete g spare --yes --as ada
tar czf graph.tar.gz g/FORMAT g/log g/names
