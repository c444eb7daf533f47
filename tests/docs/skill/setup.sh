# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# The graph of skills/braid/SKILL.md, and the work of the other actors. examples_test.py sources it.
braid init market --schema - <<'END'
node Company {
  name: String
  city: String?
  about: String? @fulltext
  embedding: Vector(3)?
}
edge Supplies: Company -> Company
END
braid mutate market -e '
  CREATE (:Company {name: "Alder", about: "Cork and timber", embedding: [1, 0, 0]})
    -[:Supplies]->(:Company {name: "Cedar", about: "Wine", embedding: [0, 1, 0]})'
braid branch protect market main
export BRAID_GRAPH=market

# Approves and merges the request $1.
review() {
  local commit
  commit=$(braid request show --graph market "$1" | awk '$1 == "commit:" { print $2 }')
  braid request approve --graph market "$1" --commit "$commit" --as ada
  braid request merge --graph market "$1" --commit "$commit" --as ada
}

braid branch create registry/facts
braid mutate --branch registry/facts --as registry --purpose "company register" \
  -e 'CREATE (:Company {name: "Birch", city: "Porto", about: "Furniture"})'
braid request open registry/facts --as registry --title "Facts from the register"

# Serves the graph to the actor news, which may neither approve nor merge.
serve() {
  cat >policy.yaml <<'END'
version: 1
rules:
  - id: read-main
    allow: {actors: {actor: news}, actions: [read], branches: [main]}
  - id: own-branches
    allow: {actors: {actor: news}, actions: [branch_create, read, change], branches: [news/*]}
END
  BRAID_TOKEN=$(braid identity add-token identities.yaml --actor news)
  braid serve market --identities identities.yaml --policy policy.yaml --listen 127.0.0.1:0 \
    >server.url 2>server.log &
  while [[ ! -s server.url ]] && kill -0 $!; do sleep 0.1; done
  BRAID_GRAPH=$(grep -o 'http://[0-9.:]*' server.url)/graphs/market
  export BRAID_TOKEN
}
