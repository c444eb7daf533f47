// SPDX-License-Identifier: Apache-2.0
// Writes the parts of a scan in the encodings of query/lang/sql/protocol.h.
#include <algorithm>
#include <bit>

#include "base/columns/arrow/property_column.h"
#include "base/util/ascii.h"
#include "base/value/document.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"
#include "engine/statements/sql/scan.h"
#include "query/runtime/schemaless/member_block.h"
#include "storage/table/schemaless_row.h"

namespace braid::engine::sql {
namespace {

using braid::sql::Encoding;
using braid::sql::write_number;
using braid::sql::write_section;
using columnar::arrow::Array;
using columnar::arrow::TypeId;

template <class Number>
std::string_view raw_bytes(const Number* numbers, std::size_t count) {
  return {reinterpret_cast<const char*>(numbers), count * sizeof(Number)};
}

/// The bits of a BIGINT or UBIGINT.
std::uint64_t integer_of_id(std::string_view id) {
  const bool is_negative = id.starts_with('-');
  const auto magnitude = base::leading_number<std::uint64_t>(id.substr(is_negative ? 1 : 0));
  return is_negative ? ~magnitude + 1 : magnitude;
}

Value property_value(const Table& owner, const Column& column, Value value) {
  if (owner.label) value = owner.label->columns[column.slot].cell(value);
  if (owner.type == nullptr || column.type != "JSON" || value.is_null()) return value;
  std::string text;
  (owner.type->is_schemaless ? columnar::append_extended_json : columnar::append_plain_json)(text,
                                                                                             value);
  return text;
}

void write_values(Row values, env::Channel& out) {
  Message message;
  braid::sql::set_field(message, "values", std::move(values));
  write_number(out, static_cast<std::uint64_t>(Encoding::kValues));
  write_section(out, braid::sql::encode(message));
}

/// Sends only the rows that are live and visible.
class BlockWriter {
 public:
  BlockWriter(const Scan& scan, const BlockRange& range, datum::Budget& budget, env::Channel& out)
      : request_(scan.request),
        block_(*range.block),
        begin_(range.begin),
        count_(range.end - range.begin),
        memory_(budget),
        out_(out) {
    const table::NumberedRows& rows = *scan.numbered;
    may_hide_ = rows.has_hidden_rows();
    if (rows.is_plain() && !may_hide_ && scan.labelled == nullptr) return;
    const bool has_changes = rows.changes(block_);
    for (std::uint32_t offset = range.begin; offset < range.end; ++offset) {
      const table::RowNumber row = block_.first + offset;
      if (scan.labelled != nullptr && !scan.labelled->contains(row)) continue;
      if (rows.is_live(row) && (!has_changes || rows.delta(row) == nullptr))
        selected_.push_back(offset);
    }
    if (std::exchange(count_, selected_.size()) == selected_.size()) selected_.clear();
  }

  Status write() {
    write_number(out_, count_);
    if (count_ == 0) return Unit{};
    for (const Column& column : request_.columns) {
      const bool is_property =
          column.role == Column::Role::kValue || column.role == Column::Role::kMember;
      BRAID_TRY(is_property ? write_property(column) : write_ids(column));
    }
    return Unit{};
  }

 private:
  std::size_t offset_of(std::size_t i) const {
    return selected_.empty() ? begin_ + i : selected_[i];
  }

  void begin_column(Encoding encoding, const Array* array) {
    write_number(out_, static_cast<std::uint64_t>(encoding));
    if (array == nullptr || array->null_count() == 0) return write_section(out_, {});
    std::vector<std::uint8_t> bits((count_ + 7) / 8);
    if (const std::size_t first = array->first_row() + begin_; selected_.empty() && first % 8 == 0)
      return write_section(out_,
                           raw_bytes(array->parts().validity.data() + first / 8, bits.size()));
    for (std::size_t i = 0; i < count_; ++i) {
      if (!array->is_null(offset_of(i))) bits[i / 8] |= static_cast<std::uint8_t>(1U << (i % 8));
    }
    write_section(out_, raw_bytes(bits.data(), bits.size()));
  }

  void write_fixed(const Array& array, std::size_t width) {
    const std::uint8_t* const values = array.parts().values.data() + array.first_row() * width;
    if (selected_.empty())
      return write_section(out_, raw_bytes(values + begin_ * width, count_ * width));
    std::string gathered;
    for (const std::uint32_t offset : selected_)
      gathered += raw_bytes(values + offset * width, width);
    write_section(out_, gathered);
  }

  template <class TextAt>
  Status write_text(std::size_t count, const TextAt& text_at) {
    std::vector<std::uint32_t> offsets(count + 1);
    std::uint64_t size = 0;
    for (std::size_t i = 0; i < count; ++i)
      offsets[i + 1] = static_cast<std::uint32_t>(size += text_at(i).size());
    if (size > UINT32_MAX)
      return Error(ErrorCode::resource_limit, "a block of strings is too large for SQL");
    BRAID_TRY(memory_.grow(2 * size));
    std::string text;
    text.reserve(size);
    for (std::size_t i = 0; i < count; ++i) text += text_at(i);
    write_section(out_, raw_bytes(offsets.data(), offsets.size()));
    write_section(out_, text);
    return Unit{};
  }

  Status write_strings(const Array& array) {
    // A dictionary also has the values of hidden rows.
    if (array.type().id() == TypeId::dictionary && !may_hide_ &&
        array.child().length() <= count_ / 2 &&
        columnar::arrow::width_of(array.type().index()) <= 4) {
      begin_column(Encoding::kDictionary, &array);
      BRAID_TRY(write_text(array.child().length(),
                           [&](std::size_t i) { return array.child().bytes(i); }));
      write_fixed(array, columnar::arrow::width_of(array.type().index()));
      return Unit{};
    }
    begin_column(Encoding::kText, &array);
    return write_text(count_, [&](std::size_t i) {
      return array.is_null(offset_of(i)) ? std::string_view() : array.bytes(offset_of(i));
    });
  }

  Status write_ids(const Column& column) {
    std::vector<std::string_view> ids(count_);
    for (std::size_t i = 0; i < count_; ++i) {
      if (column.role == Column::Role::kId) {
        BRAID_ASSIGN(ids[i],
                     block_.source->text({block_.batch, offset_of(i)}, table::IdColumn::id));
      } else {
        BRAID_ASSIGN(ids[i], block_.end_id(offset_of(i), column.role == Column::Role::kSource));
      }
    }
    const bool is_integer = column.type.ends_with("INT");
    begin_column(is_integer ? Encoding::kFixed : Encoding::kText, nullptr);
    if (!is_integer) return write_text(count_, [&](std::size_t i) { return ids[i]; });
    std::vector<std::uint64_t> numbers(count_);
    std::ranges::transform(ids, numbers.begin(), integer_of_id);
    write_section(out_, raw_bytes(numbers.data(), count_));
    return Unit{};
  }

  Result<Value> value_at(table::FragmentPlace place, std::size_t slot) const {
    const auto& label = request_.table.label;
    if (!label) return block_.source->value(place, slot);
    BRAID_ASSIGN(const auto member, block_.source->member(place, label->columns[slot].name));
    return columnar::decode_view(member);
  }

  Status write_each_value(const Column& column) {
    Row values;
    for (std::size_t i = 0; i < count_; ++i) {
      BRAID_ASSIGN(Value value, value_at({block_.batch, offset_of(i)}, column.slot));
      values.push_back(property_value(request_.table, column, std::move(value)));
      BRAID_TRY(memory_.grow(2 * bytes_of(values.back())));
    }
    write_values(std::move(values), out_);
    return Unit{};
  }

  /// Calls `visit(i, bits, text)` for the rows that have a property with plain values.
  template <class Visit>
  Status for_each_member(const std::string& name, const Visit& visit) const {
    using Kind = columnar::DocumentView::Kind;
    BRAID_ASSIGN(const auto arrays, runtime::MemberBlock::if_due(block_, name, count_));
    for (std::size_t i = 0; i < count_; ++i) {
      if (arrays) {
        const auto [part, at] =
            arrays->find(block_.first + static_cast<std::uint32_t>(offset_of(i)));
        if (part == nullptr) continue;
        if (part->type != runtime::MemberBlock::kUnread) {
          part->bits != nullptr ? visit(i, part->bits[at], {}) : visit(i, 0, part->texts[at]);
          continue;
        }
      }
      BRAID_ASSIGN(const auto value, block_.source->member({block_.batch, offset_of(i)}, name));
      if (value.kind == Kind::kNull) continue;
      visit(i, value.kind == Kind::kFloat ? std::bit_cast<std::int64_t>(value.real) : value.integer,
            value.bytes);
    }
    return Unit{};
  }

  Status write_member(const LabelTable::Column& column) {
    const bool is_text = column.type.kind == columnar::ScalarKind::string;
    std::size_t width = column.type.kind == columnar::ScalarKind::date ? 4 : 8;
    if (column.type.kind == columnar::ScalarKind::boolean) width = 1;
    std::vector<std::uint8_t> validity((count_ + 7) / 8);
    std::vector<std::string_view> texts(is_text ? count_ : 0);
    std::string fixed(is_text ? 0 : count_ * width, '\0');
    static_assert(std::endian::native == std::endian::little);
    BRAID_TRY(
        for_each_member(column.name, [&](std::size_t i, std::int64_t bits, std::string_view text) {
          validity[i / 8] |= static_cast<std::uint8_t>(1U << (i % 8));
          if (is_text) {
            texts[i] = text;
          } else {
            raw_bytes(&bits, 1).copy(&fixed[i * width], width);
          }
        }));
    write_number(out_, static_cast<std::uint64_t>(is_text ? Encoding::kText : Encoding::kFixed));
    write_section(out_, raw_bytes(validity.data(), column.has_gaps ? validity.size() : 0));
    if (is_text) return write_text(count_, [&](std::size_t i) { return texts[i]; });
    write_section(out_, fixed);
    return Unit{};
  }

  Status write_property(const Column& column) {
    if (is_sent_as_values(request_.table, column)) return write_each_value(column);
    if (request_.table.label) return write_member(request_.table.label->columns[column.slot]);
    BRAID_ASSIGN(const Array* const array, block_.values(column.slot));
    if (array != nullptr && column.type == "VARCHAR") return write_strings(*array);
    const TypeId id =
        columnar::arrow::data_type_of(request_.table.type->properties[column.slot].type).id();
    // The property was added or widened after the block was written.
    if (array == nullptr || array->type().id() != id) return write_each_value(column);
    begin_column(Encoding::kFixed, array);
    if (id != TypeId::boolean) {
      write_fixed(*array, columnar::arrow::width_of(id));
      return Unit{};
    }
    const auto bits = array->bits();
    std::string bytes(count_, '\0');
    for (std::size_t i = 0; i < count_; ++i) bytes[i] = bits[offset_of(i)] ? '\1' : '\0';
    write_section(out_, bytes);
    return Unit{};
  }

  const ScanRequest& request_;
  const table::RowBlock& block_;
  std::size_t begin_;
  std::size_t count_;
  /// Empty if all rows of the range are sent.
  std::vector<std::uint32_t> selected_;
  bool may_hide_ = false;
  datum::Reservation memory_;
  env::Channel& out_;
};

}  // namespace

bool is_sent_as_values(const Table& owner, const Column& column) {
  if (owner.type == nullptr) return true;
  if (column.role == Column::Role::kMember) return !owner.label->columns[column.slot].is_plain;
  return column.role == Column::Role::kValue &&
         (column.type == "JSON" || column.type == "BLOB" || column.type.ends_with("[]"));
}

Value column_value(const Table& owner, const Column& column, const table::RowImage& row) {
  switch (column.role) {
    case Column::Role::kId: return column.type == "BLOB" ? Value(Blob{row.id}) : Value(row.id);
    case Column::Role::kSource: return row.src;
    case Column::Role::kTarget: return row.dst;
    case Column::Role::kMember: {
      const Value* const member = columnar::find_member(table::schemaless_properties(row),
                                                        owner.label->columns[column.slot].name);
      return member != nullptr ? property_value(owner, column, *member) : Value();
    }
    case Column::Role::kValue: break;
  }
  return property_value(owner, column, row.values[column.slot]);
}

std::string id_text(const Value& value) {
  if (const auto* const text = value.as<std::string>()) return *text;
  if (const auto* const id = value.as<Blob>()) return id->bytes;
  std::string digits;
  columnar::append_json(digits, value);
  return digits;
}

std::uint64_t bytes_of(const Value& value) {
  std::uint64_t bytes = sizeof(Value) + value_as<std::string>(value).size() +
                        value_as<Blob>(value).bytes.size() +
                        value_as<Value::Vector>(value).size() * sizeof(float);
  for (const Value& part : value.is<Message>() ? value.as<Message>()->values : value_as<Row>(value))
    bytes += bytes_of(part);
  return bytes;
}

std::uint64_t part_count(const Scan& scan) {
  return scan.ranges.size() + (scan.rows.size() + kValueRowsMax - 1) / kValueRowsMax;
}

Status write_part(const Scan& scan, std::uint64_t part, datum::Budget& budget, env::Channel& out) {
  if (part < scan.ranges.size()) return BlockWriter(scan, scan.ranges[part], budget, out).write();
  const std::size_t begin = std::min((part - scan.ranges.size()) * kValueRowsMax, scan.rows.size());
  const std::size_t end = std::min(begin + kValueRowsMax, scan.rows.size());
  write_number(out, end - begin);
  for (std::size_t column = 0; column < scan.request.columns.size(); ++column) {
    Row values;
    for (std::size_t i = begin; i < end; ++i) values.push_back(scan.rows[i][column]);
    write_values(std::move(values), out);
  }
  return Unit{};
}

}  // namespace braid::engine::sql
