// SPDX-License-Identifier: Apache-2.0
#include "query/apoc/shape_reader.h"

#include <algorithm>

namespace braid::apoc {
namespace {

bool has_one_value_type(const schema::Property& property) {
  const columnar::PropertyType& type = property.type;
  return !type.nullable && type.shape != columnar::Shape::list &&
         type.kind != columnar::ScalarKind::json && type.kind != columnar::ScalarKind::u64;
}

}  // namespace

Result<ShapeReader> ShapeReader::open(Routine& call, runtime::TableReader& table,
                                      bool with_properties) {
  ShapeReader out;
  out.changes_ = &call.graph.changes();
  out.table_ = &table;
  if (auto& reads = call.graph.context().reads) reads->add_table(table.type().id);
  BRAID_ASSIGN(const table::NumberedRows* const rows, table.numbered());
  if (table.type().is_schemaless) {
    BRAID_ASSIGN(out.shapes_,
                 index::RowShapes::of(call.source().image, *rows->base(), call.source().indexes,
                                      [&call] { return call.budget.poll(); }));
  } else if (!with_properties || std::ranges::all_of(table.type().properties, has_one_value_type)) {
    out.shapes_.of_rows.reserve(rows->base()->end());
    for (const table::RowBlock& block : rows->base()->blocks())
      out.shapes_.of_rows.resize(block.first + block.rows, out.shapes_.count++);
  }
  return out;
}

}  // namespace braid::apoc
