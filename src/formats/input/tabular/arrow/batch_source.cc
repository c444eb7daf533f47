// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/arrow/batch_source.h"

#include <algorithm>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/document_text.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/arrow/cell_decoder.h"
#include "formats/input/tabular/arrow/pandas_index.h"
#include "formats/input/tabular/arrow/plain_cells.h"
#include "formats/input/tabular/arrow/scalars.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/nested_members.h"

namespace braid::tabular::arrow {
namespace {

using columnar::PropertyType;
using columnar::ScalarKind;
using columnar::Shape;

constexpr std::uint64_t kBatchChunkBytes = 256U << 10U;
constexpr std::uint64_t kBatchChunkRowsMax = 4096;

ScalarKind scalar_kind_of(const Field& field) {
  if (field.extended_type == "F64") return ScalarKind::f64;
  if (field.extended_type == "DateTime") return ScalarKind::date_time;
  const bool is_wide = field.width == 8;
  switch (field.kind) {
    case Kind::kBool: return ScalarKind::boolean;
    case Kind::kSigned: return is_wide ? ScalarKind::i64 : ScalarKind::i32;
    case Kind::kUnsigned: return is_wide ? ScalarKind::u64 : ScalarKind::u32;
    case Kind::kFloat: return is_wide ? ScalarKind::f64 : ScalarKind::f32;
    case Kind::kDecimal:  // a number only if no digit can be lost
      if (field.scale == 0 && field.precision <= 18) return ScalarKind::i64;
      return field.precision <= 15 ? ScalarKind::f64 : ScalarKind::string;
    case Kind::kDate: return ScalarKind::date;
    case Kind::kTimestamp: return ScalarKind::date_time;
    case Kind::kBinary: return ScalarKind::blob;
    case Kind::kJson:
    case Kind::kList:
    case Kind::kMap:
    case Kind::kStruct: return ScalarKind::json;
    default: return ScalarKind::string;
  }
}

const Field& value_field(const Field& field) {
  const Field* inner = &field;
  while (inner->kind == Kind::kDictionary || inner->kind == Kind::kRunEnds)
    inner = &inner->children[1];
  return *inner;
}

std::optional<PropertyType> property_type_of(const Field& field) {
  if (field.kind == Kind::kNull || field.extended_type == "Any") return std::nullopt;
  PropertyType type;
  type.nullable = true;
  type.kind = scalar_kind_of(field);
  if (field.kind != Kind::kList) return type;
  const Field& element = value_field(field.children[0]);
  const ScalarKind kind =
      element.kind == Kind::kDecimal ? ScalarKind::string : scalar_kind_of(element);
  if (kind == ScalarKind::json || kind == ScalarKind::blob) return type;
  type.kind = kind;
  type.vector_size = kind == ScalarKind::f32 ? field.list_size : 0;
  type.shape = type.vector_size > 0 ? Shape::vector : Shape::list;
  return type;
}

bool needs_restoring(const Field& encoded) {
  const Field& field = value_field(encoded);
  if (field.kind == Kind::kTimestamp) return field.zone != "UTC";
  if (field.children.empty()) return false;
  return property_type_of(field).value_or(PropertyType()).kind == ScalarKind::json ||
         needs_restoring(field.children[0]);
}

/// Requires: CellDecoder made the value of this field.
Value with_own_zones(const Field& encoded, const Value& value) {
  const Field& field = value_field(encoded);
  if (field.kind == Kind::kTimestamp) return timestamp_in_zone(value, field.zone);
  if (const auto* const list = value.as<Value::List>()) {
    Value::List out;
    for (const Value& element : *list) out.push_back(with_own_zones(field.children[0], element));
    return out;
  }
  const auto* const object = value.as<Value::Object>();
  if (object == nullptr) return value;
  Value::Object out = *object;
  if (field.kind == Kind::kMap) {
    for (Value& member : out.values) member = with_own_zones(field.children[0].children[1], member);
    return out;
  }
  for (const Field& child : field.children) {
    const auto position = std::ranges::lower_bound(out.names, child.name) - out.names.begin();
    Value& member = out.values[static_cast<std::size_t>(position)];
    member = with_own_zones(child, member);
  }
  return out;
}

const Field* find_unsupported(const Field& field) {
  if (field.kind == Kind::kUnsupported) return &field;
  for (const Field& child : field.children) {
    if (const Field* found = find_unsupported(child)) return found;
  }
  return nullptr;
}

/// The columns that InputOptions::skip names, unless another option needs them.
class SkippedFields {
 public:
  SkippedFields(const std::vector<Field>& fields, const InputOptions& options) {
    if (options.skip.empty()) return;
    std::set<std::string_view> names;
    for (const Field& field : fields) names.insert(field.name);
    for (const std::string& name : options.skip) {
      if (names.contains(name)) {
        exact_.insert(name);
      } else {
        in_any_case_.insert(base::lower_case(name));
      }
    }
    for (const std::string& name : {options.id_column, options.from_column, options.to_column})
      requested_.insert(base::lower_case(name));
    for (const auto& [name, target] : options.rename) requested_.insert(base::lower_case(name));
  }

  bool contains(const std::string& name) const {
    const std::string lower = base::lower_case(name);
    return (exact_.contains(name) || in_any_case_.contains(lower)) && !requested_.contains(lower);
  }

 private:
  std::set<std::string> exact_;
  /// Both in lower case.
  std::set<std::string> in_any_case_;
  std::set<std::string> requested_;
};

struct Selection {
  struct Origin {
    /// Null if the column is skipped.
    const Field* field = nullptr;
    std::size_t array = 0;
    bool is_json = false;
    bool is_extended = false;
  };
  std::string file;
  std::size_t row_bytes_max = 0;
  Columns columns = {};
  std::vector<Origin> origins = {};
  /// If it is set, it gives the last column.
  std::optional<RangeIndex> range = {};
  /// A row that looks blank may then have a value.
  bool has_unread = false;
};

void add_range_index(const BatchReader& reader, const InputOptions& options,
                     const SkippedFields& skipped, Selection& selection) {
  auto range = named_range_index(reader.pandas_metadata());
  if (!range || std::ranges::count(reader.fields(), range->name, &Field::name) > 0) return;
  selection.columns.push_back({.name = range->name,
                               .type = property_type_of({.kind = Kind::kSigned, .width = 8}),
                               .values = options.values});
  selection.origins.emplace_back();
  if (!skipped.contains(range->name)) selection.range = std::move(range);
}

/// Other programs keep pandas' metadata when they add or remove rows.
Status check_range_index(const Selection& selection, std::uint64_t row_count) {
  if (!selection.range || selection.range->count == row_count) return Unit{};
  return Error(ErrorCode::parse_error,
               fmt::format("the pandas index `{0}` has {1} values, but the file has {2} rows; save "
                           "it with reset_index(), or leave it out with <skip_column '{0}'>"_refs,
                           selection.range->name, selection.range->count, row_count))
      .with("file", selection.file);
}

Error fault_error(Fault fault, std::size_t row_bytes_max) {
  switch (fault) {
    case Fault::kTooLarge:
      return {ErrorCode::resource_limit,
              fmt::format("the row is larger than the limit of {} bytes", row_bytes_max)};
    case Fault::kNotUtf8: return {ErrorCode::parse_error, "the text is not valid UTF-8"};
    case Fault::kOutOfRange:
      return {ErrorCode::type_error, "the date or time is infinite or out of range"};
    case Fault::kDuplicateKey:
      return {ErrorCode::type_error, "a map or struct has the same key twice"};
    default:
      return {
          ErrorCode::parse_error,
          "an offset or index is out of bounds, so the file is damaged; write or copy it again"};
  }
}

class BatchChunk final : public Chunk {
 public:
  BatchChunk(const Selection& selection, std::shared_ptr<const Batch> batch, std::uint64_t begin,
             std::uint64_t end, std::uint64_t first_line)
      : selection_(selection),
        batch_(std::move(batch)),
        begin_(begin),
        index_(begin),
        end_(end),
        first_line_(first_line),
        scratch_(selection.columns.size()) {}

  const Columns& columns() override { return selection_.columns; }

  Result<bool> next(Row& row) override {
    for (;;) {
      Result<bool> has_row = read_row(row);
      if (!has_row || !*has_row || selection_.has_unread || !is_blank(row)) return has_row;
    }
  }

  Result<bool> read_row(Row& row) {
    if (index_ == end_) return false;
    if (plain_.empty()) find_plain_columns();
    row.cells.resize(scratch_.size());
    row.line = first_line_ + (index_ - begin_);
    row.byte = 0;
    row.fault.reset();
    CellDecoder decoder(selection_.row_bytes_max - plain_bytes_);
    for (std::size_t i = 0; i < scratch_.size(); ++i) {
      if (plain_[i].is_usable()) {
        plain_[i].read(index_, row.cells[i]);
        continue;
      }
      const Fault fault = decode(decoder, i, index_, row.cells[i]);
      if (fault == Fault::kNone) {
        if (selection_.origins[i].is_extended) read_extended(i, row);
        continue;
      }
      Error error = in_cell(fault_error(fault, selection_.row_bytes_max), i, row);
      if (fault == Fault::kDamaged) return error;
      if (!row.fault) row.fault = std::move(error);
    }
    if (selection_.range)
      row.cells.back() = {.kind = Cell::Kind::kValue, .value = selection_.range->at(row.line - 1)};
    ++index_;
    return true;
  }

  std::optional<table::CellColumn> copy_column(std::size_t column) override {
    if (plain_.empty()) find_plain_columns();
    if (!has_blank_row_) has_blank_row_ = find_blank_row();
    if (*has_blank_row_) return std::nullopt;
    if (plain_[column].is_usable()) return plain_[column].copy(begin_, end_);
    table::CellColumn cells;
    const bool is_range = selection_.range && column + 1 == plain_.size();
    if (is_range || selection_.origins[column].is_extended) return std::nullopt;
    Cell cell;
    for (std::uint64_t row = begin_; row < end_; ++row) {
      // With this share for each cell, no row is too large.
      CellDecoder decoder((selection_.row_bytes_max - plain_bytes_) / plain_.size());
      if (decode(decoder, column, row, cell) != Fault::kNone) return std::nullopt;
      const bool is_text = cells.kind() == table::CellKind::kText;
      if (cell.kind == Cell::Kind::kNull) {
        cells.add_null();
      } else if (cell.kind == Cell::Kind::kString &&
                 (is_text || cells.kind() == table::CellKind::kNull)) {
        cells.add_text(cell.text);
      } else if (cell.kind != Cell::Kind::kValue || cell.value.is<std::string>() ||
                 !cells.add(cell.value)) {
        return std::nullopt;
      }
    }
    return cells;
  }

  bool rewind() override {
    index_ = begin_;
    return true;
  }

  std::string text_of(const Row& row) override {
    std::string out = "{";
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      const Cell& cell = row.cells[i];
      if (cell.kind == Cell::Kind::kAbsent) continue;
      if (out.size() > 1) out += ',';
      columnar::append_json_string(out, selection_.columns[i].name);
      out += ':';
      if (cell.kind == Cell::Kind::kString) {
        columnar::append_json_string(out, cell.text);
      } else if (cell.kind == Cell::Kind::kJson) {
        for (const char c : cell.text) out += c == '\n' || c == '\r' ? ' ' : c;
      } else if (cell.kind == Cell::Kind::kValue) {
        columnar::append_json(out, cell.value, {.blob_prefix = true});
      } else {
        out += "null";
      }
    }
    return out + "}";
  }

 private:
  /// Each row is charged for the longest strings, so only short ones are read in this way.
  void find_plain_columns() {
    constexpr std::size_t kRowParts = 1024;
    plain_.resize(scratch_.size());
    for (std::size_t i = 0; i < plain_.size(); ++i) {
      const Selection::Origin& origin = selection_.origins[i];
      if (origin.field == nullptr) continue;
      const PlainCells cells(*origin.field, batch_->arrays[origin.array], begin_, end_);
      if (!cells.is_usable() ||
          plain_bytes_ + cells.bytes_max() > selection_.row_bytes_max / kRowParts)
        continue;
      plain_bytes_ += cells.bytes_max();
      plain_[i] = cells;
    }
  }

  bool find_blank_row() {
    Cell cell;
    for (std::uint64_t row = begin_; row < end_; ++row) {
      bool has_value = false;
      for (std::size_t i = 0; i < plain_.size() && !has_value; ++i) {
        if (plain_[i].is_usable()) {
          plain_[i].read(row, cell);
        } else {
          CellDecoder decoder(selection_.row_bytes_max);
          has_value = decode(decoder, i, row, cell) != Fault::kNone;
        }
        has_value = has_value || !is_blank(cell);
      }
      if (!has_value) return true;
    }
    return false;
  }

  Error in_cell(const Error& error, std::size_t column, const Row& row) const {
    const std::string& name = selection_.columns[column].name;
    return error.prefixed(fmt::format("column `{}`", name))
        .with("file", selection_.file)
        .with("line", row.line)
        .with("field", name);
  }

  void read_extended(std::size_t column, Row& row) const {
    const Status read = read_extended_cell(row.cells[column]);
    if (!read && !row.fault) row.fault = in_cell(read.error(), column, row);
  }

  Fault decode(CellDecoder& decoder, std::size_t column, std::uint64_t row, Cell& cell) {
    const Selection::Origin& origin = selection_.origins[column];
    if (origin.field == nullptr) {
      cell.kind = Cell::Kind::kNull;
      return Fault::kNone;
    }
    std::string& scratch = scratch_[column];
    const Fault fault =
        decoder.decode(*origin.field, batch_->arrays[origin.array], row, cell, scratch);
    if (origin.is_json && cell.kind == Cell::Kind::kValue) {
      scratch.clear();
      columnar::append_plain_json(scratch, cell.value);
      cell.kind = Cell::Kind::kJson;
      cell.text = scratch;
    }
    return fault;
  }

  const Selection& selection_;
  std::shared_ptr<const Batch> batch_;
  std::uint64_t begin_;
  std::uint64_t index_;
  std::uint64_t end_;
  std::uint64_t first_line_;
  std::vector<std::string> scratch_;
  std::vector<PlainCells> plain_;
  std::size_t plain_bytes_ = 0;
  std::optional<bool> has_blank_row_;
};

/// Whether the cells can be much larger than their buffers.
bool may_expand(const Field& field) {
  return field.kind == Kind::kDictionary || field.kind == Kind::kRunEnds ||
         field.kind == Kind::kNull || field.layout == Layout::kViews ||
         std::ranges::any_of(field.children, may_expand);
}

class BatchSource final : public TableSource {
 public:
  BatchSource(std::unique_ptr<BatchReader> reader, Selection selection, const Input& input)
      : reader_(std::move(reader)),
        selection_(std::move(selection)),
        count_chunk_bytes_(input.count_chunk_bytes) {
    for (const Selection::Origin& origin : selection_.origins) {
      if (origin.field != nullptr && may_expand(*origin.field)) expanding_.push_back(origin);
    }
  }

  Result<std::unique_ptr<Chunk>> next() override {
    while (!batch_ || position_ == batch_->row_count) {
      if (is_at_end_) return std::unique_ptr<Chunk>();
      batch_.reset();
      position_ = 0;
      auto batch = reader_->next();
      if (!batch) return naming_file(batch.error(), selection_.file);
      batch_ = *std::move(batch);
      is_at_end_ = !batch_;
      if (is_at_end_) BRAID_TRY(check_range_index(selection_, line_ - 1));
      if (is_at_end_ && line_ == 1) return take(0);
    }
    const std::uint64_t row_bytes = 1 + (batch_->size_bytes / batch_->row_count);
    const std::uint64_t count = std::min(
        {batch_->row_count - position_, kBatchChunkRowsMax, 1 + (kBatchChunkBytes / row_bytes)});
    return take(expanding_.empty() ? count : rows_that_fit(count));
  }

 private:
  /// Ends a chunk early if its cells expand, because limits are checked only between chunks.
  std::uint64_t rows_that_fit(std::uint64_t count) const {
    constexpr std::uint64_t kExpandedBytesMax = 4 * kBatchChunkBytes;
    constexpr std::uint64_t kMeasuredBytesMax = 16 * kExpandedBytesMax;
    CellDecoder decoder(kMeasuredBytesMax);
    for (std::uint64_t row = 0; row < count; ++row) {
      for (const Selection::Origin& origin : expanding_)
        decoder.measure(*origin.field, batch_->arrays[origin.array], position_ + row);
      const std::uint64_t bytes = kMeasuredBytesMax - decoder.remaining_bytes();
      if (bytes < kExpandedBytesMax) continue;
      count_chunk_bytes_(bytes);
      return row + 1;
    }
    return count;
  }

  std::unique_ptr<Chunk> take(std::uint64_t count) {
    auto chunk =
        std::make_unique<BatchChunk>(selection_, batch_, position_, position_ + count, line_);
    position_ += count;
    line_ += count;
    return chunk;
  }

  std::unique_ptr<BatchReader> reader_;
  Selection selection_;
  std::function<void(std::uint64_t)> count_chunk_bytes_;
  std::vector<Selection::Origin> expanding_;
  std::shared_ptr<const Batch> batch_;
  std::uint64_t position_ = 0;
  std::uint64_t line_ = 1;
  bool is_at_end_ = false;
};

}  // namespace

Result<std::unique_ptr<TableSource>> source_of(std::unique_ptr<BatchReader> reader,
                                               const Input& input) {
  const std::vector<Field>& fields = reader->fields();
  Selection selection = {.file = input.name, .row_bytes_max = input.record_bytes_max};
  const SkippedFields skipped(fields, input.options);
  const NamedColumns named = NamedColumns::of(input);
  std::vector<bool> is_needed(fields.size());
  for (std::size_t i = 0; i < fields.size(); ++i) {
    const Field& field = fields[i];
    const bool has_members = named.has_member_of(field.name);
    if (skipped.contains(field.name) && !has_members) {
      selection.columns.push_back({.name = field.name});
      selection.origins.emplace_back();
      continue;
    }
    if (const Field* found = find_unsupported(field)) {
      const Error error(ErrorCode::unsupported,
                        fmt::format("column `{0}` has a type that cannot be loaded ({1}); convert "
                                    "it, or leave it out with <skip_column '{0}'>"_refs,
                                    field.name, found->type_name));
      return naming_file(error.with("field", field.name), input.name);
    }
    const auto type = property_type_of(value_field(field));
    selection.columns.push_back({.name = field.name, .type = type, .values = input.options.values});
    if (input.skips_bulky_values && type && is_bulky(*type) && !has_members) {
      selection.columns.back().is_unread = selection.has_unread = true;
      selection.origins.emplace_back();
      continue;
    }
    is_needed[i] = true;
    if (needs_restoring(field)) {
      selection.columns.back().restore = [field](const Value& value) {
        return with_own_zones(field, value);
      };
    }
    selection.origins.push_back({.field = &field,
                                 .array = i,
                                 .is_json = type && type->kind == ScalarKind::json,
                                 .is_extended = !field.extended_type.empty()});
  }
  add_range_index(*reader, input.options, skipped, selection);
  if (const Status started = reader->start(is_needed); !started)
    return naming_file(started.error(), input.name);
  return with_nested_members(
      std::make_unique<BatchSource>(std::move(reader), std::move(selection), input), input);
}

Error invalid_file(std::string_view format, std::string_view cause) {
  return {ErrorCode::parse_error,
          fmt::format("cannot read the file as {}: {}; write or copy it again", format, cause)};
}

}  // namespace braid::tabular::arrow
