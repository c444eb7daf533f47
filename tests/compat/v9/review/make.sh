#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz was made. Do not run it again: the stored graph is frozen.
set -eu
change() {
  braid mutate g --as agent --branch "$1" -e "$2" | sed -n 's/^commit: //p'
}
propose() {
  braid branch create g "$1" --as agent
  commit=$(change "$1" "CREATE (:Item {name: '$1', price: $2})")
  braid request open g "$1" --title "Add $1" --description "About $1" --as agent --key "$1"
}
braid init g --schemaless --as operator
echo '{"type": "Item", "id": "base", "data": {"name": "base", "price": 1}}' |
  braid load g --data - --fence 7:8 --as agent
braid branch protect g main --as operator \
  --check 'prices=MATCH (i:Item) WHERE i.price < 0 RETURN i.name AS name'
braid fence clear g --branch main --as operator --purpose mistake
propose lamp 2
braid request approve g 1 --commit "$commit" --as reviewer
braid request merge g 1 --commit "$commit" --as reviewer --delete-branch
propose desk 3
braid request close g 2 --as agent
braid optimize g --all
braid cleanup g --keep 1 --yes  # the archive now holds entries of both domains
propose chair -1
braid request comment g 3 'Compare this' --node Item base --as reviewer
braid request comment g 3 'Wrong place' --as reviewer
braid request delete-comment g 3 2 --as reviewer
braid request reject g 3 --commit "$commit" --text 'Too low' --as reviewer
braid request approve g 3 --commit "$commit" --as operator
braid request withdraw g 3 --commit "$commit" --as operator
propose shelf 4
braid request approve g 4 --commit "$commit" --as reviewer
propose stool 5
braid request approve g 5 --commit "$commit" --as reviewer
braid request merge g 5 --commit "$commit" --as reviewer
propose rug 6
braid request close g 6 --as agent
braid load g --branch desk --data - --fence 1:2 --as agent </dev/null
braid branch protect g desk --as operator --check 'none=MATCH (n:None) RETURN n'
braid branch unprotect g desk --as operator
braid fence clear g --branch desk --as operator --key clear
braid kv put g k v --fence 3:4 --as agent
braid fence clear g --domain kv --scope default --as operator
tar czf graph.tar.gz g/FORMAT g/log g/archive g/objects g/names
