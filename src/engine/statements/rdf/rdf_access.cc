// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/rdf/rdf_access.h"

#include "engine/core/graph_core.h"
#include "engine/core/request_vectors.h"
#include "engine/statements/rdf/index_cache.h"
#include "engine/statements/statement_write.h"
#include "formats/input/value_reader.h"

namespace braid::engine {
namespace {

rdf::IndexSource rdf_indexes_of(GraphCore& core) {
  return [&core](const rdf::Mapping& mapping, rdf::IndexEffort effort, datum::Budget& budget) {
    return core.slot<RdfIndexCache>().get(core.store(), mapping, effort, budget);
  };
}

}  // namespace

std::optional<Value> read_json_literal(std::string_view text, const columnar::PropertyType& type) {
  columnar::JsonCursor cursor(text);
  Value value;
  if (load::read_value(cursor, type, value) ||
      text.find_first_not_of(" \t\r\n", cursor.position()) != std::string_view::npos)
    return std::nullopt;
  return value;
}

std::unique_ptr<rdf::Mapping> rdf_mapping_of(const table::Image& image) {
  return image.schema().is_schemaless() ? rdf::schemaless_mapping(image)
                                        : rdf::typed_mapping(image, read_json_literal);
}

Status read_rdf(const SnapshotCore& snapshot, const QueryOptions& options, const RdfWork& work) {
  GraphCore& core = *snapshot.core();
  datum::Budget budget(
      core.env().clock,
      callers_limits(snapshot.caller(),
                     {options.memory_bytes_max, options.time_ms_max, options.cancellation}));
  BRAID_TRY(budget.poll());
  rdf::QuadStore store(rdf_mapping_of(snapshot.image()), budget, rdf_indexes_of(core), nullptr);
  return work(store, budget);
}

write::WriteRequest::Plan plan_rdf_write(GraphCore& core, const MutateOptions& options,
                                         std::shared_ptr<embedding::VectorTable> vectors,
                                         RdfWork work) {
  auto plan = repeatable_plan(options, write::WhenTouched::kPreparedOutside);  // it may fetch
  plan.build = [&core, limits = request_for_write(core, options).limits, allowance = plan.allowance,
                embedded = std::move(vectors), change = std::move(work)](
                   const table::Image& image) -> Result<table::BuiltChanges> {
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    datum::Budget budget(core.env().clock, limits_of_run(*allowance, limits));
    table::MutationBuilder builder(image, {writer->hash_salt(), embedded.get()});
    builder.watch([&budget] { return budget.poll(); });
    {
      rdf::QuadStore store(rdf_mapping_of(image), budget, rdf_indexes_of(core), &builder);
      BRAID_TRY(change(store, budget));
      BRAID_TRY(store.write_rows());
    }
    BRAID_TRY(budget.poll());
    return std::move(builder).finish();
  };
  return plan;
}

std::string fresh_blank_prefix(GraphCore& core) {
  return "n" + env::make_ulid(core.env().clock, core.env().random).to_string() + "_";
}

}  // namespace braid::engine
