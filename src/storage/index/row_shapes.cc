// SPDX-License-Identifier: Apache-2.0
#include "storage/index/row_shapes.h"

#include <algorithm>
#include <map>

#include "base/util/coding.h"
#include "storage/index/index_store.h"
#include "storage/index/shape_file.h"
#include "storage/table/schemaless_row.h"

namespace braid::index {
namespace {

constexpr std::uint32_t kNoShape = UINT32_MAX;

Status read_shapes(const IndexFile& file, RowShapes& out) {
  std::ranges::fill(out.of_rows, kNoShape);
  out.count = 0;
  IndexBlock block;
  std::string previous;
  for (std::uint64_t i = 0; i < file.entries(); ++i) {
    const std::size_t at = i % file.block_entries();
    if (at == 0) BRAID_TRY(file.read(i / file.block_entries(), block));
    if (i == 0 || block.key(at) != previous) {
      previous = block.key(at);
      ++out.count;
    }
    out.of_rows[block.ordinal(at)] = out.count - 1;
  }
  std::uint32_t shape = out.of_rows.front();
  if (shape == kNoShape)
    return Error(ErrorCode::corrupt, "an index file does not match the rows of its data file");
  for (std::uint32_t& row : out.of_rows) row = shape = row == kNoShape ? shape : row;
  return Unit{};
}

/// Whether its values can have different shapes, apart from null.
bool has_several_shapes(const columnar::PropertyType& type) {
  return type.shape == columnar::Shape::list || type.kind == columnar::ScalarKind::json ||
         type.kind == columnar::ScalarKind::u64;
}

/// A declared type says all about the range of its integers.
Result<ValueShape> declared_shape(const columnar::PropertyType& type, const Value& value) {
  if (value.is_null()) return ValueShape{};
  if (has_several_shapes(type)) return shape_of(value);
  if (type.shape == columnar::Shape::vector) return shape_of(Value::Vector(1));
  return columnar::is_integer(type.kind) ? ValueShape{ValueKind::kInteger} : shape_of(value);
}

/// Divides the shapes by the values of one property.
Status refine_shapes(const table::Fragment& rows, const columnar::PropertyType& type,
                     std::size_t property, const table::MayGoOn& may_go_on, RowShapes& out) {
  std::map<std::pair<std::uint32_t, ValueShape>, std::uint32_t> numbers;
  auto shape = out.of_rows.begin();
  for (std::size_t batch = 0; batch < rows.batch_count(); ++batch) {
    BRAID_ASSIGN(const std::size_t count, rows.batch_rows(batch));
    for (std::size_t row = 0; row < count; ++row, ++shape) {
      if (row % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
      BRAID_ASSIGN(const Value value,
                   rows.value({batch, row}, property, table::Reading::kReferences));
      BRAID_ASSIGN(const ValueShape own, declared_shape(type, value));
      const auto next = static_cast<std::uint32_t>(numbers.size());
      *shape = numbers.try_emplace({*shape, own}, next).first->second;
    }
  }
  out.count = static_cast<std::uint32_t>(numbers.size());
  return Unit{};
}

}  // namespace

Result<RowShapes> RowShapes::of(const ShapeSource& source, const table::FragmentRows& rows,
                                std::size_t fragment) {
  BRAID_TRY(source.may_go_on());
  const table::Pin& pin = *rows.fragments()[fragment].pin;
  const FragmentIndex target{pin, *rows.block_of(rows.first_of(fragment)).source,
                             *table::type_of(source.image.schema(), pin.table), shape_index()};
  RowShapes out{env::LargeVector<std::uint32_t>(target.rows.rows()), 1};
  if (!target.type.is_schemaless) {
    for (std::size_t i = 0; i < target.type.properties.size(); ++i) {
      const columnar::PropertyType& type = target.type.properties[i].type;
      if (type.nullable || has_several_shapes(type))
        BRAID_TRY(refine_shapes(target.rows, type, i, source.may_go_on, out));
    }
    return out;
  }
  const bool is_stored = has_shape_file(pin, target.type);
  BRAID_ASSIGN(IndexFile file,
               is_stored ? source.store.file(target, {}) : build_shape_index(target));
  if (read_shapes(file, out)) return out;
  BRAID_ASSIGN(file, source.store.repair(target));  // I7
  BRAID_TRY(read_shapes(file, out));
  return out;
}

Result<RowShapes> RowShapes::of(const ShapeSource& source, const table::FragmentRows& rows) {
  RowShapes all;
  all.of_rows.reserve(rows.end());
  for (std::size_t i = 0; i < rows.fragments().size(); ++i) {
    BRAID_ASSIGN(const RowShapes own, of(source, rows, i));
    for (const std::uint32_t shape : own.of_rows) all.of_rows.push_back(all.count + shape);
    all.count += own.count;
  }
  return all;
}

ShapeReader::ShapeReader(const schema::Schema& schema, TableId table,
                         const table::NumberedRows& rows, std::optional<std::string_view> inside)
    : type_(*table::type_of(schema, table)), rows_(rows), inside_(inside), labels_{type_.name} {
  if (const schema::NodeType* const node = schema.node_type(table))
    labels_.insert(labels_.end(), node->interfaces.begin(), node->interfaces.end());
  std::ranges::sort(labels_);
}

Result<const ShapeReader::Names*> ShapeReader::labels(table::RowNumber row) {
  if (!type_.is_schemaless) return &labels_;
  if (const table::RowImage* const delta = rows_.delta(row))
    return &(labels_ = table::labels_or_type(*delta));
  const table::RowBlock& block = rows_.base()->block_of(row);
  label_views_.clear();
  BRAID_TRY(block.source->labels({block.batch, row - block.first}, label_views_));
  labels_.assign(label_views_.begin(), label_views_.end());
  return &labels_;
}

Status ShapeReader::read_typed(table::RowNumber row) {
  const table::RowImage* const delta = rows_.delta(row);
  Value stored;
  for (std::size_t i = 0; i < type_.properties.size(); ++i) {
    if (delta == nullptr) {
      const table::RowBlock& block = rows_.base()->block_of(row);
      BRAID_ASSIGN(stored, block.source->value({block.batch, row - block.first}, i));
    }
    BRAID_ASSIGN(
        const ValueShape shape,
        declared_shape(type_.properties[i].type, delta != nullptr ? delta->values[i] : stored));
    properties_.emplace_back(type_.properties[i].name, shape);
  }
  return Unit{};
}

Status ShapeReader::add_part(const std::string& path, const Value& value) {
  BRAID_ASSIGN(ValueShape shape, shape_of(value));
  // Here every datetime in UTC has one kind, whatever its precision.
  if (shape.kind == ValueKind::kFineZonedDateTime && value.as<std::string>()->ends_with('Z'))
    shape.kind = ValueKind::kDateTime;
  properties_.emplace_back(*paths_.insert(path).first, shape);
  const auto after = [&path](std::string_view step) {
    base::ByteWriter out;
    out.bytes(step);
    return path + std::move(out).take();
  };
  if (const auto* const object = value.as<Value::Object>()) {
    for (std::size_t i = 0; i < object->names.size(); ++i)
      BRAID_TRY(add_part(after(std::string(kMemberStep) + object->names[i]), object->values[i]));
  } else if (value.packed() == nullptr && value.is<Value::List>()) {
    for (const Value& each : *value.as<Value::List>()) {
      if (each.is<Value::List>() || each.is<Value::Object>())
        BRAID_TRY(add_part(after(kElementStep), each));
    }
  }
  return Unit{};
}

Status ShapeReader::read_inside(table::RowNumber row) {
  paths_.clear();
  if (rows_.delta(row) != nullptr) {
    BRAID_ASSIGN(const table::RowImage* const whole, rows_.whole_delta(row));
    const Value* const value =
        columnar::find_member(table::schemaless_properties(*whole), *inside_);
    return value == nullptr ? Unit{} : add_part({}, *value);
  }
  const table::RowBlock& block = rows_.base()->block_of(row);
  BRAID_ASSIGN(const columnar::DocumentView view,
               block.source->member({block.batch, row - block.first}, *inside_));
  if (view.kind == columnar::DocumentView::Kind::kNull) return Unit{};
  BRAID_ASSIGN(const Value value, columnar::decode_view(view));
  return add_part({}, value);
}

Result<const ShapeReader::Properties*> ShapeReader::properties(table::RowNumber row) {
  properties_.clear();
  if (!type_.is_schemaless) {
    BRAID_TRY(read_typed(row));
  } else if (inside_) {
    BRAID_TRY(read_inside(row));
  } else if (const table::RowImage* const delta = rows_.delta(row)) {
    const auto& [names, values] = table::schemaless_properties(*delta);
    for (std::size_t i = 0; i < names.size(); ++i) {
      BRAID_ASSIGN(const ValueShape shape, shape_of(values[i]));
      properties_.emplace_back(names[i], shape);
    }
  } else {
    const table::RowBlock& block = rows_.base()->block_of(row);
    BRAID_TRY(block.source->members({block.batch, row - block.first}, members_,
                                    table::Reading::kReferences));
    for (const auto& [name, value] : members_) {
      BRAID_ASSIGN(const ValueShape shape, shape_of(value, *block.source));
      properties_.emplace_back(name, shape);
    }
  }
  std::erase_if(properties_, [](const auto& each) { return each.second == ValueShape{}; });
  return &properties_;
}

}  // namespace braid::index
