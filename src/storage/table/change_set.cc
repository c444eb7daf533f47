// SPDX-License-Identifier: Apache-2.0
#include "storage/table/change_set.h"

#include <algorithm>

#include "base/util/assert.h"
#include "base/value/value_codec.h"
#include "storage/table/erased_rows.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"

namespace braid::table {
namespace {

// The stored kind of an update with KeptKeys, whose bits follow the values.
constexpr std::uint8_t kUpdateWithKeptKeys = 4;
// It is added to the stored kind of an update whose references follow the row.
constexpr std::uint8_t kWithReferences = 16;

// The whole row, whatever changed in it (T1).
void encode_values(base::ByteWriter& writer, const RowChange& change,
                   const schema::RecordType& type, bool is_edge, std::uint8_t flags) {
  const bool keeps_keys = has_kept_keys(change);
  writer.u8(flags | (keeps_keys ? kUpdateWithKeptKeys : static_cast<std::uint8_t>(change.kind)));
  writer.varint(change.previous.value);
  writer.bytes(change.row.id);
  if (is_edge) {
    writer.bytes(change.row.src);
    writer.bytes(change.row.dst);
  }
  std::uint64_t present = 0;
  for (const Value& value : change.row.values) present += value.is_null() ? 0 : 1;
  writer.varint(present);
  for (std::size_t i = 0; i < change.row.values.size(); ++i) {
    if (change.row.values[i].is_null()) continue;
    writer.varint(type.properties[i].id.value);
    columnar::encode_value(writer, type.properties[i].type, change.row.values[i]);
  }
  if (keeps_keys) writer.bytes(change.kept.bits);
}

void encode_row(base::ByteWriter& writer, const RowChange& change, const schema::RecordType& type,
                bool is_edge) {
  if (!has_references(change.row)) return encode_values(writer, change, type, is_edge, 0);
  BRAID_ASSERT(change.kind == ChangeKind::update);
  base::ByteWriter references;
  const auto takes = [&](std::size_t column, std::string_view member, const Value& value) {
    if (!columnar::is_reference(value)) return false;
    references.varint(type.properties[column].id.value);
    references.bytes(member);
    references.bytes(columnar::reference_in(value).identity);
    references.varint(place_of(value).holder.value);
    return true;
  };
  RowChange rest{change.kind,
                 change.previous,
                 {change.row.id, change.row.src, change.row.dst, {}},
                 change.kept};
  for (std::size_t column = 0; column < change.row.values.size(); ++column) {
    const Value& value = change.row.values[column];
    const auto* const object = type.is_schemaless ? value.as<Value::Object>() : nullptr;
    if (object == nullptr) {
      rest.row.values.push_back(takes(column, {}, value) ? Value() : value);
      continue;
    }
    Value::Object others;
    for (std::size_t i = 0; i < object->names.size(); ++i) {
      if (takes(column, object->names[i], object->values[i])) continue;
      others.names.push_back(object->names[i]);
      others.values.push_back(object->values[i]);
    }
    rest.row.values.emplace_back(std::move(others));
  }
  encode_values(writer, rest, type, is_edge, kWithReferences);
  writer.raw(references.view());
}

/// Puts the references, which end the bytes of a row, into their cells.
void read_references(base::ByteReader& reader, const schema::RecordType& type, RowChange& change) {
  std::optional<std::pair<std::size_t, std::string_view>> last;
  if (change.kind != ChangeKind::update || reader.remaining() == 0) reader.fail();
  while (reader.remaining() > 0 && !reader.failed()) {
    const auto column = type.property_index(PropertyId{reader.varint()});
    const std::string_view member = reader.bytes();
    const auto reference = columnar::parse_reference(reader.bytes());
    const Position holder{reader.varint()};
    if (!column || !reference || !reference->place.empty() || holder > change.previous ||
        std::pair(*column, member) <= last)
      return reader.fail();
    last.emplace(*column, member);
    Value& cell = change.row.values[*column];
    const bool is_vector = type.properties[*column].type.shape == columnar::Shape::vector;
    Value made = make_reference(reference->identity, {.holder = holder, .is_vector = is_vector});
    if (!type.is_schemaless) {
      if (!member.empty() || !cell.is_null()) return reader.fail();
      cell = std::move(made);
      continue;
    }
    auto* const object = const_cast<Value::Object*>(cell.as<Value::Object>());
    if (object == nullptr || columnar::find_member(*object, member) != nullptr)
      return reader.fail();
    const auto at = std::ranges::lower_bound(object->names, member) - object->names.begin();
    object->names.emplace(object->names.begin() + at, member);
    object->values.insert(object->values.begin() + at, std::move(made));
  }
}

Status read_values(base::ByteReader& reader, const schema::RecordType& type,
                   std::vector<Value>& values) {
  const std::uint64_t present = reader.varint();
  std::uint64_t floor = 0;  // indices ascend: one row has one encoding (T3)
  for (std::uint64_t i = 0; i < present && !reader.failed(); ++i) {
    const auto index = type.property_index(PropertyId{reader.varint()});
    if (!index || *index < floor) {
      return Error(ErrorCode::corrupt, "a row holds a property that its type does not have")
          .with("type", type.name)
          .with("offset", reader.offset());
    }
    floor = *index + 1;
    BRAID_ASSIGN(values[*index], columnar::decode_value(reader, type.properties[*index].type));
    if (values[*index].is_null()) reader.fail();
  }
  return Unit{};
}

Result<RowChange> read_row(base::ByteReader& reader, const schema::RecordType& type, bool is_edge) {
  RowChange change;
  const std::uint8_t flagged = reader.u8();
  const auto kind = static_cast<std::uint8_t>(flagged & ~kWithReferences);
  const bool keeps_keys = kind == kUpdateWithKeptKeys && type.is_schemaless;
  if (kind < 1 || (kind > 3 && !keeps_keys)) reader.fail();
  change.kind = keeps_keys ? ChangeKind::update : static_cast<ChangeKind>(kind);
  change.previous.value = reader.varint();
  if ((change.kind == ChangeKind::insert) != (change.previous.value == 0)) reader.fail();
  change.row.id = reader.bytes();
  if (is_edge) {
    change.row.src = reader.bytes();
    change.row.dst = reader.bytes();
  }
  change.row.values.resize(type.properties.size());
  const std::size_t values_at = reader.offset();
  BRAID_TRY(read_values(reader, type, change.row.values));
  // Of a removed row only id and ends: the count of values, zero, is all that follows (T3).
  if (change.kind == ChangeKind::remove && reader.offset() != values_at + 1) reader.fail();
  if (keeps_keys) {
    change.kept = {change.previous, std::string(reader.bytes())};
    if (!keeps_label_keys(change)) reader.fail();
  }
  if (has_references(change.row)) reader.fail();  // no document of a record has one
  if (kind != flagged) read_references(reader, type, change);
  return change;
}

Result<TableChanges> read_table(base::ByteReader& reader, const schema::Schema& schema) {
  TableChanges changes;
  changes.table.value = reader.varint();
  const std::uint64_t row_count = reader.varint();
  const schema::RecordType* type = type_of(schema, changes.table);
  if (type == nullptr || row_count == 0) {
    return Error(ErrorCode::corrupt, "a change set names a table that the schema does not have")
        .with("table", changes.table.value);
  }
  const bool is_edge = schema.edge_type(changes.table) != nullptr;
  for (std::uint64_t i = 0; i < row_count && !reader.failed(); ++i) {
    const std::string_view bytes = reader.bytes();
    if (is_erased_row(bytes)) continue;
    base::ByteReader row(bytes);
    BRAID_ASSIGN(RowChange change, read_row(row, *type, is_edge));
    BRAID_TRY(row.finish("row of a change set"));
    // By id, none twice (T2).
    if (!changes.rows.empty() && change.row.id <= changes.rows.back().row.id) reader.fail();
    changes.rows.push_back(std::move(change));
  }
  return changes;
}

}  // namespace

bool operator==(const RowImage& left, const RowImage& right) {
  return left.id == right.id && left.src == right.src && left.dst == right.dst &&
         std::equal(left.values.begin(), left.values.end(), right.values.begin(),
                    right.values.end(), columnar::same_value);
}

const schema::RecordType* type_of(const schema::Schema& schema, TableId table) {
  if (const schema::NodeType* node = schema.node_type(table)) return node;
  return schema.edge_type(table);
}

std::uint64_t ChangeSet::row_count() const {
  std::uint64_t count = 0;
  for (const TableChanges& changes : tables) count += changes.rows.size();
  return count;
}

base::Hash128 ChangeSet::hash_delta() const {
  base::Hash128 sum;
  for (const HashPart& part : hash_parts) sum += part.delta;
  return sum;
}

EncodedChangeSet encode(const ChangeSet& changes, const schema::Schema& schema) {
  constexpr std::size_t kSmallBytes = 256;
  base::ByteWriter writer;
  writer.reserve(kSmallBytes);
  std::string row_bytes;  // kept for its memory
  EncodedChangeSet out;
  writer.varint(changes.tables.size());
  TableId floor;
  for (const TableChanges& table : changes.tables) {
    BRAID_ASSERT(table.table > floor);  // T2
    floor = table.table;
    const schema::RecordType* type = type_of(schema, table.table);
    BRAID_ASSERT(type != nullptr);
    const bool is_edge = schema.edge_type(table.table) != nullptr;
    writer.varint(table.table.value);
    writer.varint(table.rows.size());
    std::vector<RowPlace>& places = out.places.emplace_back();
    places.reserve(table.rows.size());
    for (const RowChange& change : table.rows) {
      row_bytes.clear();
      base::ByteWriter row(std::move(row_bytes));
      row.reserve(kSmallBytes);
      encode_row(row, change, *type, is_edge);
      writer.varint(row.size());
      places.push_back({writer.size(), row.size()});
      writer.raw(row.view());
      row_bytes = std::move(row).take();
    }
  }
  writer.varint(changes.hash_parts.size());
  for (const HashPart& part : changes.hash_parts) {
    writer.varint(part.table.value);
    writer.varint(part.property.value);
    writer.u64(part.delta.low);
    writer.u64(part.delta.high);
  }
  out.bytes = std::move(writer).take();
  return out;
}

Result<ChangeSet> decode_change_set(std::string_view bytes, const schema::Schema& schema) {
  base::ByteReader reader(bytes);
  ChangeSet changes;
  const std::uint64_t table_count = reader.varint();
  for (std::uint64_t i = 0; i < table_count && !reader.failed(); ++i) {
    BRAID_ASSIGN(TableChanges table, read_table(reader, schema));
    if (!changes.tables.empty() && table.table <= changes.tables.back().table) reader.fail();
    if (!table.rows.empty()) changes.tables.push_back(std::move(table));
  }
  const std::uint64_t part_count = reader.varint();
  for (std::uint64_t i = 0; i < part_count && !reader.failed(); ++i) {
    HashPart part;
    part.table.value = reader.varint();
    part.property.value = reader.varint();
    part.delta.low = reader.u64();
    part.delta.high = reader.u64();
    const bool ascends =
        changes.hash_parts.empty() ||
        std::pair(part.table, part.property) >
            std::pair(changes.hash_parts.back().table, changes.hash_parts.back().property);
    if (!ascends || part.delta.is_zero()) reader.fail();
    changes.hash_parts.push_back(part);
  }
  BRAID_TRY(reader.finish("change set"));
  return changes;
}

Result<RowChange> decode_row_at(std::string_view change_set, RowPlace place,
                                const schema::RecordType& type, bool is_edge) {
  if (place.offset > change_set.size() || place.size_bytes > change_set.size() - place.offset) {
    return Error(ErrorCode::corrupt, "a row lies outside its change set")
        .with("offset", place.offset);
  }
  const std::string_view bytes = change_set.substr(place.offset, place.size_bytes);
  if (is_erased_row(bytes))
    return Error(ErrorCode::history_reclaimed, "the row was erased; read a new snapshot");
  base::ByteReader reader(bytes);
  BRAID_ASSIGN(RowChange change, read_row(reader, type, is_edge));
  BRAID_TRY(reader.finish("row of a change set"));
  return change;
}

}  // namespace braid::table
