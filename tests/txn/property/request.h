// SPDX-License-Identifier: Apache-2.0
// One load or mutation as a client sends it, and as the model understands it.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "engine/core/graph_core.h"
#include "support/handle_of.h"
#include "support/sim_time.h"
#include "txn/property/model.h"

namespace braid::model {

struct Request {
  std::string branch;
  /// Of a load whose branch is not there yet: what it begins as.
  std::string from;
  std::string key;
  std::optional<CommitId> if_commit;
  /// Of a load; a mutation has none.
  std::optional<LoadMode> mode;
  std::vector<NewRow> rows;
  std::vector<Statement> statements;
  /// Of a mutation: it may mean all rows.
  bool all = false;
  std::string text;

  /// Another change, which the graph may or may not take.
  void draw_change(env::Xoshiro256& chance, const Schema& schema, const Graph& before);
  Outcome outcome(const Schema& schema, const Graph& before) const;
  /// What its key stands for.
  std::string identity() const;
  std::string told() const;
  Result<Receipt> send(engine::GraphCore& core) const;
};

}  // namespace braid::model
