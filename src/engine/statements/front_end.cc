// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/front_end.h"

#include <utility>

#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/query_run.h"
#include "engine/statements/sql/sql_front_end.h"

namespace braid::engine {
namespace {

class ComputedRows final : public RowStream {
 public:
  explicit ComputedRows(QueryResult result) : result_(std::move(result)) {}
  std::vector<std::string> columns() const override { return result_.columns; }
  Result<std::vector<std::vector<Value>>> next() override {
    return std::exchange(result_.rows, {});
  }

 private:
  QueryResult result_;
};

}  // namespace

std::unique_ptr<RowStream> stream_of(QueryResult result) {
  return std::make_unique<ComputedRows>(std::move(result));
}

Result<FrontEnd> front_end_of(Language language) {
  switch (language) {
    case Language::kSql: return sql::front_end();

    case Language::kGraphql: return graphql_front_end();

    case Language::kSparql: return sparql_front_end();

    default: break;
  }
  return Error(ErrorCode::unsupported, "this build does not support the query language");
}

Result<bool> front_end_writes(const QueryText& query) {
  BRAID_ASSIGN(const FrontEnd front_end, front_end_of(query.language));
  return front_end.writes(query);
}

Result<StatementResult> front_end_execute(GraphCore& core, const QueryText& query,
                                          const Parameters& parameters,
                                          const MutateOptions& options) {
  BRAID_ASSIGN(const FrontEnd front_end, front_end_of(query.language));
  BRAID_ASSIGN(const bool writes, front_end.writes(query));
  if (writes) return front_end.write(core, query, parameters, options);
  BRAID_TRY(Permit(core, options.caller).check(need::read(options.branch)));
  BRAID_ASSIGN(const auto head, core.snapshot(options.branch, options.caller));
  QueryOptions reading;
  if (options.memory_bytes_max != 0) reading.memory_bytes_max = options.memory_bytes_max;
  reading.time_ms_max = options.time_ms_max;
  reading.cancellation = options.cancellation;
  StatementResult result;
  BRAID_ASSIGN(result.returned, collect_query(*head, query, parameters, reading));
  result.receipt.version = head->branch().version;
  return result;
}

}  // namespace braid::engine
