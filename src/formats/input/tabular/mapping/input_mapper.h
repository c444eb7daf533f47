// SPDX-License-Identifier: Apache-2.0
// The two implementations of RowMapper: for typed and for schemaless graphs.
// Layer: input.
// Threads: as RowMapper.
#pragma once

#include <memory>

#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/row_mapper.h"

namespace braid::tabular {

class InputMapper {
 public:
  InputMapper() = default;
  InputMapper(const InputMapper&) = delete;
  InputMapper& operator=(const InputMapper&) = delete;
  virtual ~InputMapper() = default;

  virtual Status begin(Input& input) = 0;
  virtual Result<bool> prepare(Chunk& first, load::Warnings& warnings) = 0;
  virtual Status map(Chunk& chunk, const MappedRows& out, load::Warnings& warnings) = 0;
  virtual bool has_implied_label() const { return false; }
  virtual std::vector<table::EmptiedType> stated_types() = 0;
  virtual std::vector<std::string> unchecked_columns() const { return {}; }
};

/// `plan` outlives the result.
std::unique_ptr<InputMapper> make_typed_mapper(const schema::Schema& schema,
                                               const schema::NamedList& plan, Units* units);
std::unique_ptr<InputMapper> make_schemaless_mapper(const schema::Schema& schema,
                                                    IdPrefixTest has_ids, KnownValues known);

/// Whether the options apply only to edges.
inline bool has_edge_options(const InputOptions& options) {
  return !options.from_column.empty() || !options.to_column.empty() || !options.from_type.empty() ||
         !options.to_type.empty() || options.foreign_key;
}

/// Whether no JSON object of a chunk has the member of an optional foreign key.
inline bool is_without_foreign_key(const TableHeader& header, const InputOptions& options) {
  return header.is_json && options.foreign_key && options.skip_dangling && !header.has_endpoints();
}

}  // namespace braid::tabular
