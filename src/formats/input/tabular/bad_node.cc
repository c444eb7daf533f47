// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/bad_node.h"

#include <vector>

#include "base/value/value_text.h"
#include "formats/input/tabular/cell_value.h"
#include "formats/input/tabular/json/json_chunk.h"
#include "formats/input/tabular/mapping/binding.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular {

BadNode bad_node_of_row(const ColumnBinding& binding, const Columns& columns, const Row& row) {
  const schema::RecordType& type = *binding.type;
  if (!type.is_keyed()) {
    std::string buffer;
    if (binding.identity == kNoColumn) return {&type};
    return {&type, std::string(cell_text(row.cells[binding.identity], buffer))};
  }
  load::Warnings unused;
  std::vector<Value> values(type.key.size());
  std::vector<columnar::KeyMember> members;
  for (std::size_t i = 0; i < values.size(); ++i) {
    const columnar::PropertyType& held = type.properties[type.key[i].property].type;
    for (const auto& [column, property] : binding.assignments) {
      if (property != type.key[i].property || row.cells[column].kind <= Cell::Kind::kNull) continue;
      if (read_cell(row.cells[column], columns[column], held, row.line, unused, values[i]))
        return {};
    }
    members.push_back({&held, &values[i]});
  }
  const Result<std::string> id = columnar::key_text(members);
  return id ? BadNode{&type, *id} : BadNode{};
}

std::optional<BadNode> bad_node_of_record(const schema::Schema& schema, const std::string& record,
                                          const ValueOptions& values) {
  const auto chunk =
      make_json_chunk({record, {{.size = record.size()}}}, JsonShape::kRecords, "", values);
  load::Warnings unused;
  Result<TableHeader> header = TableHeader::of(*chunk, {}, unused);
  Row row;
  if (!header || !chunk->next(row)) return BadNode{};
  if (header->is_edge_row(row)) return std::nullopt;
  const schema::NodeType* const type = schema.node_type(row.cells[header->labels.front()].text);
  if (type == nullptr) return BadNode{};
  if (header->lacks(row.cells[header->id])) header->id = kNoColumn;  // it may be in "data"
  return bad_node_of_row(ColumnBinding::of(*header, *type, false), chunk->columns(), row);
}

}  // namespace braid::tabular
