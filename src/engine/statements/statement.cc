// SPDX-License-Identifier: Apache-2.0
// The public handles of prepared statements and cursors, and the methods that use them.
#include "braid/statement.h"

#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/vector_warnings.h"
#include "engine/statements/cursors.h"
#include "engine/statements/query_run.h"
#include "engine/statements/request_digest.h"
#include "engine/statements/statement_write.h"

namespace braid {
namespace {

Result<QueryCursor> open_cursor(const std::shared_ptr<const engine::SnapshotCore>& snapshot,
                                const engine::QueryText& query, const Parameters& parameters,
                                const QueryOptions& options) {
  return engine::guarded([&]() -> Result<QueryCursor> {
    BRAID_ASSIGN(auto cursor, engine::CursorCore::open(snapshot, query, parameters, options));
    return QueryCursor(std::move(cursor));
  });
}

Result<StatementResult> execute_identified(engine::GraphCore& core, const engine::QueryText& sent,
                                           const Parameters& parameters,
                                           const MutateOptions& options) {
  std::string storage;
  BRAID_ASSIGN(StatementResult done,
               engine::execute_text(core, engine::identified(sent, storage), parameters, options));
  return engine::with_vector_warnings(std::move(done));
}

}  // namespace

PreparedStatement::PreparedStatement(std::shared_ptr<const engine::PreparedCore> core)
    : core_(std::move(core)) {}

std::vector<std::string> PreparedStatement::columns() const { return core_->describe().columns; }

std::vector<std::string> PreparedStatement::parameters() const {
  return core_->describe().parameters;
}

bool PreparedStatement::writes() const { return core_->describe().writes; }

QueryCursor::QueryCursor(std::unique_ptr<engine::CursorCore> core) : core_(std::move(core)) {}
QueryCursor::QueryCursor(QueryCursor&& other) noexcept = default;
QueryCursor& QueryCursor::operator=(QueryCursor&& other) noexcept = default;
QueryCursor::~QueryCursor() = default;

const std::vector<std::string>& QueryCursor::columns() const { return core_->columns(); }

Result<std::vector<std::vector<Value>>> QueryCursor::next() { return core_->next(); }

const std::vector<Warning>& QueryCursor::warnings() const { return core_->warnings(); }

Result<PreparedStatement> Snapshot::prepare(std::string_view text, Language language,
                                            std::string_view name) const {
  return engine::guarded([&]() -> Result<PreparedStatement> {
    BRAID_TRY(core_->check(Action::kRead));
    if (engine::uses_front_end(language)) {
      const engine::QueryText source{text, name, language};
      BRAID_ASSIGN(const engine::FrontEnd front_end, engine::front_end_of(language));
      BRAID_ASSIGN(auto described, front_end.describe(*core_, source));
      return PreparedStatement(
          std::make_shared<engine::PreparedCore>(source, std::move(described)));
    }
    auto prepared =
        std::make_shared<const engine::PreparedCore>(engine::QueryText{text, name, language});
    BRAID_TRY(engine::queries_of(*core_->core()).compile(prepared->query(), core_->catalog()));
    return PreparedStatement(std::move(prepared));
  });
}

Result<QueryResult> Snapshot::query(std::string_view text, const Parameters& parameters,
                                    std::string_view name) const {
  QueryOptions options;
  options.name = name;
  return query(text, parameters, options);
}

Result<QueryResult> Snapshot::query(std::string_view text, const Parameters& parameters,
                                    const QueryOptions& options) const {
  return engine::guarded([&] { return engine::query_snapshot(*core_, text, parameters, options); });
}

Result<QueryResult> Snapshot::query(const PreparedStatement& statement,
                                    const Parameters& parameters,
                                    const QueryOptions& options) const {
  return engine::guarded(
      [&] { return engine::collect_query(*core_, statement.core_->query(), parameters, options); });
}

Result<QueryCursor> Snapshot::stream(std::string_view text, const Parameters& parameters,
                                     const QueryOptions& options) const {
  return open_cursor(core_, {text, options.name, options.language}, parameters, options);
}

Result<QueryCursor> Snapshot::stream(const PreparedStatement& statement,
                                     const Parameters& parameters,
                                     const QueryOptions& options) const {
  return open_cursor(core_, statement.core_->query(), parameters, options);
}

Result<StatementResult> Graph::execute(std::string_view text, const Parameters& parameters,
                                       const MutateOptions& options) {
  const engine::Permit permit(*this);
  return permit.run({engine::need::checked_by("execute_text")}, [&](engine::GraphCore& core) {
    const engine::PreparedCore prepared({text, options.name, options.language});
    return execute_identified(core, prepared.query(), parameters, *permit.options(options));
  });
}

Result<StatementResult> Graph::execute(const PreparedStatement& statement,
                                       const Parameters& parameters, const MutateOptions& options) {
  const engine::Permit permit(*this);
  return permit.run({engine::need::checked_by("execute_text")}, [&](engine::GraphCore& core) {
    return execute_identified(core, statement.core_->query(), parameters, *permit.options(options));
  });
}

}  // namespace braid
