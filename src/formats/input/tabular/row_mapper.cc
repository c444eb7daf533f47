// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/row_mapper.h"

#include <string>

#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/input_mapper.h"

namespace braid::tabular {

struct RowMapper::State {
  std::unique_ptr<InputMapper> mapper;
  std::string file;
  bool is_schemaless = false;
  InputPlan plan;
  Input planned;
};

RowMapper::RowMapper(const schema::Schema& schema, IdPrefixTest has_ids, schema::NamedList plan)
    : state_(std::make_unique<State>()) {
  state_->plan = {&schema, std::move(plan)};
  state_->is_schemaless = schema.is_schemaless();
  state_->mapper = schema.is_schemaless() ? make_schemaless_mapper(schema, std::move(has_ids))
                                          : make_typed_mapper(schema, state_->plan.declarations);
}

RowMapper::~RowMapper() = default;

Status RowMapper::begin(Input& input) {
  state_->file = input.name;
  input.is_schemaless = state_->is_schemaless;
  state_->plan.add_reading(input);
  state_->planned = {.name = input.name,
                     .bytes = {},
                     .options = input.options,
                     .memory_bytes = input.memory_bytes};
  const Status begun = state_->mapper->begin(input);
  return begun ? begun : naming_file(begun.error(), state_->file);
}

const Input& RowMapper::planned() const { return state_->planned; }

Result<bool> RowMapper::prepare(Chunk& first, load::Warnings& warnings) {
  Input& input = state_->planned;
  const bool had_id = !input.options.id_column.empty();
  const auto plan = state_->plan.add_column_options(input.name, first, input.options, warnings);
  if (!plan) return naming_file(plan.error(), input.name);
  input.plan = *plan;
  const Status keyed = state_->plan.drop_composite_id(input.name, first, input.options);
  if (!keyed) return naming_file(keyed.error(), input.name);
  if (input.plan != nullptr || had_id) BRAID_TRY(state_->mapper->begin(input));
  const Result<bool> is_parallel = state_->mapper->prepare(first, warnings);
  if (is_parallel) return *is_parallel;
  Error error = naming_file(is_parallel.error(), state_->file);
  // JSON has no header, so the first row is at fault.
  Row row;
  if (!first.is_json() || !first.next(row)) return error;
  return row.fault ? *row.fault : error.with("line", row.line).with("byte", row.byte);
}

Status RowMapper::map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings) {
  const Status mapped = state_->mapper->map(chunk, out, warnings);
  return mapped ? mapped : naming_file(mapped.error(), state_->file);
}

bool RowMapper::has_implied_label() const { return state_->mapper->has_implied_label(); }

std::vector<table::EmptiedType> RowMapper::stated_types() { return state_->mapper->stated_types(); }

std::vector<std::string> RowMapper::unchecked_columns() const {
  return state_->mapper->unchecked_columns();
}

}  // namespace braid::tabular
