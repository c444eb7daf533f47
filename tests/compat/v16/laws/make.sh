#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# How graph.tar.gz and clone.tar.gz were made. Do not run it again: the stored graphs are frozen.
set -eu
braid init g --schemaless
braid mutate g -e "CREATE (:Doc {id: 1, owner: 'ann'}), (:Doc {id: 2, owner: 'ann'}),
  (:Person {name: 'Bob', diagnosis: 'asthma'}), (:Counter {hits: 1});
  CREATE CONSTRAINT FOR (c:Counter) REQUIRE c.hits MERGES BY SUM"

# The last version of a deleted row that a tag keeps.
braid tag create g audit
braid mutate g -e "MATCH (d:Doc {id: 1}) SET d.title = 'One'"
braid mutate g -e 'MATCH (d:Doc {id: 1}) DELETE d'
braid mutate g -e 'CREATE (:Other)'
braid cleanup g --keep 1 --yes

# A list of erased rows, which the clone has not received.
mkdir copies
braid clone g copies/clone
bob=$(braid query g --format jsonl -e 'MATCH (p:Person) RETURN elementId(p) AS id' | jq -r .id)
braid erase g --node Person "$bob" --yes

# A folded edge.
for purpose in a.pdf b.pdf; do
  braid mutate g --purpose $purpose \
    -e "CREATE (:Firm {name: 'Alder'})-[:IN]->(:Town {name: 'Porto'})"
done
for label in Firm Town; do
  braid mutate g --purpose b.pdf -e "MATCH (n:$label) WITH collect(n) AS all
    CALL apoc.refactor.mergeNodes(all, {properties: 'discard', mergeRels: true})
    YIELD node RETURN 1"
done

# A cherry-pick, and an objection.
braid branch create g draft
commit=$(braid mutate g --branch draft --as agent --json \
  -e 'MATCH (c:Counter) SET c.hits = c.hits + 5' | jq -r .commit)
braid branch create g picked
braid cherry-pick g "$commit" --branch picked
braid branch protect g main
braid request open g draft --as agent --title Hits
braid request reject g 1 --commit "$commit" --as ada
braid request close g 1 --as agent

# What the row rules read, and the request of a restricted actor.
token=$(braid identity add-token ids.yaml --actor ann)
# shellcheck disable=SC2016  # the rule's own parameter
echo '{version: 1, rules: [{id: all, allow: {actors: "*", actions: ["*"]}}],
  row_rules: [{actors: "*", type: Doc, where: row.owner = $actor}]}' >policy.yaml
braid serve g --identities ids.yaml --policy policy.yaml --listen 127.0.0.1:0 >server.url &
while [ ! -s server.url ]; do sleep 0.1; done
url=$(grep -o 'http://[0-9.:]*' server.url)/graphs/g
BRAID_TOKEN=$token braid branch create "$url" third
BRAID_TOKEN=$token braid mutate "$url" --branch third -e "CREATE (:Doc {id: 3, owner: 'ann'})"
BRAID_TOKEN=$token braid request open "$url" third --title Three
kill $!
wait
braid branch protect g main --merge-if additions
tar czf graph.tar.gz --exclude LOCK --exclude state --exclude readers g
tar czf clone.tar.gz --exclude LOCK --exclude state --exclude readers copies
