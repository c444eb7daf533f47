// SPDX-License-Identifier: Apache-2.0
// A query text of any language, compiled for one schema, with its latest plan.
// Threads: any.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "braid/graph_types.h"
#include "engine/statements/name_probes.h"
#include "engine/statements/query_cache.h"
#include "query/lang/gq/compile.h"
#include "query/plan/table_write.h"
#include "query/plan/use_marking.h"
#include "query/runtime/planning.h"

namespace braid::cypher {
struct SchemaCommand;
}  // namespace braid::cypher

namespace braid::runtime {
struct Request;
}  // namespace braid::runtime

namespace braid::engine {

class CompiledQuery {
 public:
  /// Errors: those of the language's compiler.
  static Result<std::shared_ptr<const CompiledQuery>> compile(
      const QueryText& query, std::shared_ptr<const schema::Catalog> catalog,
      const Procedures& procedures);

  /// For a part of a Cypher statement.
  static std::shared_ptr<const CompiledQuery> of(algebra::Statement part,
                                                 std::shared_ptr<const schema::Catalog> catalog);

  const schema::Catalog* catalog() const { return catalog_.get(); }
  /// Without operators for a .gq mutation.
  const algebra::Statement& statement() const { return statement_; }
  /// The checked form of a .gq query of that kind; otherwise nullptr.
  const ir::ReadQuery* gq_read() const;
  const ir::Mutation* gq_mutation() const;
  /// Of a .gq mutation.
  const algebra::TableWrites& table_writes() const { return table_writes_; }
  /// Null unless running it creates or drops an index or constraint.
  const cypher::SchemaCommand* schema_command() const { return schema_command_.get(); }
  /// Whether running it calls a command (procedures/command_statement.h). It then writes().
  bool calls_command() const { return calls_command_; }
  bool writes() const { return writes_; }
  /// Whether running it returns rows, or a plan, and changes nothing.
  bool is_query() const {
    return statement_.mode == algebra::Statement::Mode::explain ||
           (!writes_ && !statement_.outputs.empty());
  }
  bool is_volatile() const { return is_volatile_; }
  std::vector<std::string> columns() const;
  MissingNames& missing_names() const { return missing_names_; }

  /// One value for each parameter of the statement. `bad_request` {parameter}.
  Result<std::vector<datum::Datum>> bind(const Parameters& parameters) const;
  /// The plan is reused until the sizes of its tables have changed much. They are compared when
  /// `layers` is another object, and otherwise every few runs or commits. It is valid for the
  /// request's parameters, or for any if it has none.
  Result<std::shared_ptr<const algebra::Statement>> plan(const runtime::Source& source,
                                                         const std::shared_ptr<const void>& layers,
                                                         const runtime::Request& request,
                                                         const datum::Budget& budget) const;

 private:
  std::shared_ptr<const schema::Catalog> catalog_;
  std::optional<gq::Compiled> gq_;
  algebra::Statement statement_;
  std::vector<const algebra::Expression*> guarded_;
  algebra::TableWrites table_writes_;
  std::shared_ptr<const cypher::SchemaCommand> schema_command_;
  bool calls_command_ = false;
  bool writes_ = false;
  bool is_volatile_ = false;

  struct SizedPlan {
    algebra::Statement statement;
    std::vector<runtime::PlannedSize> sizes;
  };
  struct CachedPlan {
    std::shared_ptr<const SizedPlan> plan;
    std::uint64_t runs = 0;
    /// When the sizes were last compared.
    std::weak_ptr<const void> layers;
    Position position;
  };

  mutable env::Mutex mutex_;
  /// By the outcomes of the guards, whether the caller is under row rules, whose plans use fewer
  /// statistics, and what the plan records.
  using PlanKey = std::tuple<std::string, bool, algebra::Recording>;
  mutable std::map<PlanKey, CachedPlan> plans_ BRAID_GUARDED_BY(mutex_);
  mutable MissingNames missing_names_;
};

}  // namespace braid::engine
