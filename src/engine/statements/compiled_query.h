// SPDX-License-Identifier: Apache-2.0
// A query text of any language, compiled for one schema, with its latest plan.
// Threads: any.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "engine/statements/query_cache.h"
#include "query/lang/gq/compile.h"
#include "query/plan/table_write.h"
#include "query/runtime/planning.h"

namespace braid::engine {

class CompiledQuery {
 public:
  /// Errors: those of the language's compiler.
  static Result<std::shared_ptr<const CompiledQuery>> compile(
      const QueryText& query, std::shared_ptr<const schema::Catalog> catalog,
      const Procedures& procedures);

  const schema::Catalog* catalog() const { return catalog_.get(); }
  /// Without operators for a .gq mutation.
  const algebra::Statement& statement() const { return statement_; }
  /// The checked form of a .gq query of that kind; otherwise nullptr.
  const ir::ReadQuery* gq_read() const;
  const ir::Mutation* gq_mutation() const;
  /// Of a .gq mutation.
  const algebra::TableWrites& table_writes() const { return table_writes_; }
  bool writes() const { return writes_; }
  /// Whether running it returns rows, or a plan, and changes nothing.
  bool is_query() const {
    return statement_.mode == algebra::Statement::Mode::explain ||
           (!writes_ && !statement_.outputs.empty());
  }
  bool is_volatile() const { return is_volatile_; }
  std::vector<std::string> columns() const;

  /// One value for each parameter of the statement. `bad_request` {parameter}.
  Result<std::vector<datum::Datum>> bind(const Parameters& parameters) const;
  /// The plan is reused while `layers`, which stands for the statistics, is the same object.
  Result<std::shared_ptr<const algebra::Statement>> plan(const runtime::Source& source,
                                                         const std::shared_ptr<const void>& layers,
                                                         const runtime::Options& options,
                                                         const datum::Budget& budget) const;

 private:
  std::shared_ptr<const schema::Catalog> catalog_;
  std::optional<gq::Compiled> gq_;
  algebra::Statement statement_;
  algebra::TableWrites table_writes_;
  bool writes_ = false;
  bool is_volatile_ = false;

  mutable env::Mutex mutex_;
  mutable std::weak_ptr<const void> planned_for_ BRAID_GUARDED_BY(mutex_);
  mutable std::shared_ptr<const algebra::Statement> plan_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::engine
