// SPDX-License-Identifier: Apache-2.0
#include "table/fragment.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <utility>

#include "base/assert.h"
#include "columnar/arrow/property_column.h"
#include "columnar/convert.h"
#include "table/fragment_columns.h"
#include "table/fragment_sums.h"

namespace braid::table {
namespace {

namespace arrow = columnar::arrow;

Error not_a_fragment(std::string_view expected) {
  return Error(ErrorCode::corrupt, "the file is not a fragment of this table")
      .with("expected", std::string(expected));
}

Error out_of_order(std::size_t batch, std::size_t row) {
  return Error(ErrorCode::corrupt, "the ids of a fragment do not ascend")
      .with("batch", batch)
      .with("row", row);
}

// The number of rows that the footer states.
std::optional<std::uint64_t> rows_of(const arrow::Metadata& metadata) {
  const std::string* text = arrow::find(metadata, kFragmentRowsKey);
  if (text == nullptr) return std::nullopt;
  std::uint64_t rows = 0;
  const char* const end = text->data() + text->size();
  const auto [stop, problem] = std::from_chars(text->data(), end, rows);
  if (problem != std::errc() || stop != end) return std::nullopt;
  return rows;
}

// The type without dictionary: readers take both.
const arrow::DataType& plain(const arrow::DataType& type) {
  return type.id() == arrow::TypeId::dictionary ? type.value() : type;
}

// The type that `wide` was widened from, if `column` has such a type.
std::optional<columnar::PropertyType> narrower_type(const arrow::DataType& column,
                                                    const columnar::PropertyType& wide) {
  using enum columnar::ScalarKind;
  for (const columnar::ScalarKind kind : {i32, u32, f32}) {
    columnar::PropertyType narrow = wide;
    narrow.kind = kind;
    if (columnar::is_readable_as(narrow, wide) && arrow::data_type_of(narrow) == column)
      return narrow;
  }
  return std::nullopt;
}

bool is_compact_vector(const arrow::DataType& column, const columnar::PropertyType& type) {
  return type.shape == columnar::Shape::vector && column == compact_vector_type();
}

// A variable-size list does not guarantee the dimension, which readers rely on.
bool has_dimension(const arrow::Array& vectors, std::size_t dimension) {
  for (std::size_t row = 0; row < vectors.length(); ++row) {
    if (!vectors.is_null(row) && vectors.list(row).size != dimension) return false;
  }
  return true;
}

}  // namespace

Fragment::Fragment(Token, std::shared_ptr<const arrow::FileReader> file,
                   std::shared_ptr<const schema::RecordType> type, bool is_edge, std::string name)
    : file_(std::move(file)),
      type_(std::move(type)),
      is_edge_(is_edge),
      name_(std::move(name)),
      ids_(file_->batch_count()),
      batches_(file_->batch_count()),
      checked_(file_->batch_count() * file_->schema().fields.size()) {}

Result<std::shared_ptr<const Fragment>> Fragment::open(
    std::string_view bytes, std::shared_ptr<const void> owner,
    std::shared_ptr<const schema::RecordType> type, bool is_edge, std::string file_name,
    const BlobSource* blobs) {
  // The digest of the file is verify's business; a reader must not touch every row.
  BRAID_ASSIGN(auto file, arrow::FileReader::open(bytes, std::move(owner), {.check_rows = false}));
  BRAID_TRY(file->check_schema());  // T14: a damaged id would pass for a dropped property
  const auto fragment = std::make_shared<Fragment>(Token{}, std::move(file), std::move(type),
                                                   is_edge, std::move(file_name));
  fragment->blobs_ = blobs;
  BRAID_TRY(fragment->read_footer());
  BRAID_TRY(fragment->resolve_columns());
  return std::shared_ptr<const Fragment>(fragment);
}

Status Fragment::read_footer() {
  const std::string* format = arrow::find(file_->metadata(), kFragmentFormatKey);
  if (format == nullptr) return not_a_fragment(kFragmentFormatKey);
  std::string_view version = *format;
  if (version.ends_with(kChunkedFormatSuffix)) version.remove_suffix(kChunkedFormatSuffix.size());
  if (version != kFragmentFormat && version != kRemovingFragmentFormat) {
    return Error(ErrorCode::format_mismatch, "a fragment of a format that this version cannot read")
        .with("found", *format)
        .with("supported", std::string(kRemovingFragmentFormat));
  }
  is_removing_ = version == kRemovingFragmentFormat;
  BRAID_ASSIGN(chunked_, chunked_cells_of(file_->metadata()));
  const auto rows = rows_of(file_->metadata());
  if (!rows || *rows == 0) return not_a_fragment(kFragmentRowsKey);
  rows_ = *rows;
  if (const std::string* sums = arrow::find(file_->metadata(), kFragmentSumsKey)) {
    BRAID_ASSIGN(sums_, decode_sums(*sums, batch_count() * file_->schema().fields.size()));
  }
  return Unit{};
}

Error Fragment::note_damage(const Error& error) const {
  is_damaged_.store(true, std::memory_order_relaxed);
  return name_.empty() ? error : error.with("file", name_);
}

Status Fragment::check_sum(std::size_t batch, std::size_t column, const arrow::Array& array) const {
  if (sums_.empty()) return Unit{};
  const arrow::Schema& schema = file_->schema();
  BRAID_ASSIGN(const std::uint32_t sum, sum_of(array));
  const std::uint32_t written = sums_[batch * schema.fields.size() + column];
  if (sum == written) return Unit{};
  return Error(ErrorCode::corrupt, "a column of a fragment is not what was written")
      .with("batch", batch)
      .with("column", schema.fields[column].name)
      .with("expected", written)
      .with("actual", sum);
}

Result<arrow::RecordBatch> Fragment::read_checked(std::size_t batch,
                                                  std::span<const std::size_t> columns) const {
  auto read = file_->read(batch, columns);
  if (!read) return note_damage(read.error());
  for (std::size_t i = 0; i < columns.size(); ++i) {
    const Status good = check_sum(batch, columns[i], read->column(i));  // T14
    if (!good) return note_damage(good.error());
  }
  return read;
}

std::optional<std::size_t>* Fragment::number_column(std::string_view name) {
  if (name == kPreviousField) return &columns_.previous;
  if (name == kStampField) return &columns_.stamp;
  return name == kRemovedField ? &columns_.removed : nullptr;
}

Status Fragment::resolve_columns() {
  const arrow::Schema& schema = file_->schema();
  if (arrow::table_of(schema) != type_->id) {
    return not_a_fragment("table " + std::to_string(type_->id.value));
  }
  const auto has = [&](std::size_t column, std::string_view name, arrow::TypeId type) {
    return column < schema.fields.size() && schema.fields[column].name == name &&
           plain(schema.fields[column].type).id() == type &&
           !arrow::property_of(schema.fields[column]);
  };
  if (!has(kIdColumn, "id", arrow::TypeId::utf8)) return not_a_fragment("a column id");
  columns_.id = kIdColumn;
  if (is_edge_) {
    if (!has(kSourceColumn, "src", arrow::TypeId::utf8) ||
        !has(kTargetColumn, "dst", arrow::TypeId::utf8)) {
      return not_a_fragment("columns src and dst");
    }
    columns_.src = kSourceColumn;
    columns_.dst = kTargetColumn;
  }
  columns_.properties.resize(type_->properties.size());
  for (std::size_t i = leading_columns(is_edge_); i < schema.fields.size(); ++i) {
    const arrow::Field& field = schema.fields[i];
    const auto property = arrow::property_of(field);
    if (!property) {
      // A name that damage made unknown must not pass for a column that is not there (T14).
      auto* const known = number_column(field.name);
      if (known == nullptr) return not_a_fragment("known columns");
      auto& column = *known;
      // They are read as numbers, without a look at what a dictionary or a null would say.
      if (column || field.nullable || field.type.id() != arrow::TypeId::u64) {
        return not_a_fragment("one column " + field.name + " of u64");
      }
      column = i;
      continue;
    }
    const auto index = type_->property_index(*property);
    if (!index) continue;  // dropped since
    if (plain(field.type) != arrow::data_type_of(type_->properties[*index].type) &&
        !is_compact_vector(field.type, type_->properties[*index].type)) {
      const auto narrower = narrower_type(field.type, type_->properties[*index].type);
      if (!narrower)
        return not_a_fragment("another type of property " + type_->properties[*index].name);
      widened_.emplace_back(*index, *narrower);
    }
    columns_.properties[*index] = i;
  }
  if (is_removing_ != columns_.removed.has_value()) {
    return not_a_fragment(is_removing_ ? "a column _removed" : "no column _removed");
  }
  for (const auto& column : {std::optional(columns_.id), columns_.src, columns_.dst,
                             columns_.previous, columns_.stamp, columns_.removed}) {
    if (column) deciding_.push_back(*column);
  }
  for (const auto& members : type_->uniques) {
    for (const schema::Member& member : members) {
      if (member.kind != schema::Member::Kind::property) continue;
      if (const auto& column = columns_.properties[member.property]) deciding_.push_back(*column);
    }
  }
  return Unit{};
}

Result<arrow::ArrayPointer> Fragment::ids(std::size_t batch) const {
  {
    const env::Lock lock(mutex_);
    if (ids_[batch] != nullptr) return ids_[batch];
  }
  const std::array<std::size_t, 1> columns = {columns_.id};
  BRAID_ASSIGN(const arrow::RecordBatch read, read_checked(batch, columns));
  if (read.length() == 0) return note_damage(not_a_fragment("batches that are not empty"));
  const env::Lock lock(mutex_);
  ids_[batch] = read.columns().front();
  return ids_[batch];
}

Result<std::shared_ptr<const arrow::RecordBatch>> Fragment::batch(std::size_t index) const {
  {
    const env::Lock lock(mutex_);
    if (batches_[index] != nullptr) return batches_[index];
  }
  auto read = file_->read(index);
  if (!read) return note_damage(read.error());
  for (const std::size_t column : deciding_) {
    BRAID_TRY(check_column(index, column, read->column(column)));
  }
  if (!widened_.empty()) {
    BRAID_ASSIGN(read, widen(index, *read));
  }
  auto shared = std::make_shared<const arrow::RecordBatch>(*std::move(read));
  const env::Lock lock(mutex_);
  batches_[index] = shared;
  return shared;
}

Result<arrow::RecordBatch> Fragment::widen(std::size_t index,
                                           const arrow::RecordBatch& batch) const {
  arrow::Schema schema = batch.schema();
  std::vector<arrow::ArrayPointer> columns = batch.columns();
  for (const auto& [property, narrow] : widened_) {
    const std::size_t column = *columns_.properties[property];
    const columnar::PropertyType& wide = type_->properties[property].type;
    BRAID_TRY(
        check_column(index, column, batch.column(column)));  // its checksum is of the original
    schema.fields[column].type = arrow::data_type_of(wide);
    const auto builder = arrow::make_builder(schema.fields[column].type);
    for (std::size_t row = 0; row < batch.length(); ++row) {
      const Value value =
          columnar::convert_exactly(arrow::value_at(batch.column(column), narrow, row), wide.kind);
      BRAID_TRY(arrow::append_value(*builder, wide, value));
    }
    columns[column] = builder->finish();
  }
  return arrow::RecordBatch::make(std::make_shared<const arrow::Schema>(std::move(schema)),
                                  batch.length(), std::move(columns));
}

Status Fragment::check_column(std::size_t index, std::size_t column,
                              const arrow::Array& array) const {
  std::atomic<bool>& is_checked = checked_[index * file_->schema().fields.size() + column];
  if (is_checked.load(std::memory_order_relaxed)) return Unit{};
  // A dictionary has no checksum.
  if (file_->schema().fields[column].type.id() != arrow::TypeId::dictionary) {
    const Status good = check_sum(index, column, array);  // T14
    if (!good) return note_damage(good.error());
  }
  for (std::size_t i = 0; i < columns_.properties.size(); ++i) {
    const schema::Property& property = type_->properties[i];
    if (columns_.properties[i] == column && is_compact_vector(array.type(), property.type) &&
        !has_dimension(array, property.type.vector_size)) {
      return note_damage(not_a_fragment("vectors of the dimension of property " + property.name));
    }
  }
  is_checked.store(true, std::memory_order_relaxed);
  return Unit{};
}

Status Fragment::check_values(std::size_t index, std::size_t property) const {
  const auto& column = columns_.properties[property];
  if (!column) return Unit{};
  BRAID_ASSIGN(const auto batch, this->batch(index));
  return check_column(index, *column, batch->column(*column));
}

Result<FragmentPlace> Fragment::lower_bound(std::string_view id) const {
  // The last batch that does not begin above the id; then the row in it.
  std::size_t low = 0;
  std::size_t high = batch_count();
  while (high - low > 1) {
    const std::size_t middle = low + (high - low) / 2;
    BRAID_ASSIGN(const arrow::ArrayPointer ids, this->ids(middle));
    (ids->bytes(0) <= id ? low : high) = middle;
  }
  if (batch_count() == 0) return FragmentPlace{};
  BRAID_ASSIGN(const arrow::ArrayPointer ids, this->ids(low));
  std::size_t first = 0;
  std::size_t last = ids->length();
  while (first < last) {
    const std::size_t middle = first + (last - first) / 2;
    if (ids->bytes(middle) < id) {
      first = middle + 1;
    } else {
      last = middle;
    }
  }
  if (first == ids->length()) return FragmentPlace{low + 1, 0};
  return FragmentPlace{low, first};
}

Result<std::optional<FragmentPlace>> Fragment::find(std::string_view id) const {
  BRAID_ASSIGN(const FragmentPlace place, lower_bound(id));
  if (place.batch == batch_count()) return std::optional<FragmentPlace>();
  BRAID_ASSIGN(const arrow::ArrayPointer ids, this->ids(place.batch));
  if (ids->bytes(place.row) != id) return std::optional<FragmentPlace>();  // T9
  return std::optional(place);
}

Result<FragmentRow> Fragment::row_of(const arrow::RecordBatch& batch, std::size_t row) const {
  FragmentRow out;
  out.row.id = batch.column(columns_.id).bytes(row);
  if (columns_.src) out.row.src = batch.column(*columns_.src).bytes(row);
  if (columns_.dst) out.row.dst = batch.column(*columns_.dst).bytes(row);
  out.row.values.resize(type_->properties.size());
  for (std::size_t i = 0; i < type_->properties.size(); ++i) {
    const auto& column = columns_.properties[i];
    if (!column) continue;
    out.row.values[i] = arrow::value_at(batch.column(*column), type_->properties[i].type, row);
    if (out.row.values[i].is_null() &&
        type_->properties[i].type.kind == columnar::ScalarKind::json &&
        !batch.column(*column).is_null(row)) {
      return Error(ErrorCode::corrupt, "a Json value in a fragment is malformed");
    }
  }
  const auto number_in = [&](std::size_t column) {
    return batch.column(column).values<std::uint64_t>()[row];
  };
  if (columns_.previous) out.previous = Position{number_in(*columns_.previous)};
  if (columns_.stamp) out.stamp = Position{number_in(*columns_.stamp)};
  out.removed = columns_.removed && number_in(*columns_.removed) != 0;
  return out;
}

Result<FragmentRow> Fragment::read(FragmentPlace place) const {
  BRAID_ASSERT(place.batch < batch_count());
  BRAID_ASSIGN(const auto batch, this->batch(place.batch));
  BRAID_ASSERT(place.row < batch->length());
  for (const auto& column : columns_.properties) {
    if (column) BRAID_TRY(check_column(place.batch, *column, batch->column(*column)));
  }
  Result<FragmentRow> out = row_of(*batch, place.row);
  for (std::size_t i = 0; !chunked_.empty() && out && i < columns_.properties.size(); ++i) {
    if (chunks_of(place, i) == nullptr) continue;
    BRAID_ASSIGN(out->row.values[i], value(place, i));
  }
  return out;
}

Result<std::optional<Position>> Fragment::stamp(FragmentPlace place) const {
  if (!columns_.stamp) return std::optional<Position>();
  BRAID_ASSIGN(const auto batch, this->batch(place.batch));
  return std::optional(Position{batch->column(*columns_.stamp).values<std::uint64_t>()[place.row]});
}

Result<bool> Fragment::is_removed(FragmentPlace place) const {
  if (!columns_.removed) return false;
  BRAID_ASSIGN(const auto batch, this->batch(place.batch));
  return batch->column(*columns_.removed).values<std::uint64_t>()[place.row] != 0;
}

Result<std::shared_ptr<const std::vector<std::uint64_t>>> Fragment::batch_ends() const {
  const env::Lock lock(mutex_);
  if (batch_ends_ != nullptr) return batch_ends_;
  auto ends = std::make_shared<std::vector<std::uint64_t>>();
  std::uint64_t rows = 0;
  for (std::size_t index = 0; index < batch_count(); ++index) {
    const auto length = file_->length_of(index);
    if (!length) return note_damage(length.error());
    if (*length > rows_ - rows)
      return note_damage(not_a_fragment("as many rows as its footer says"));
    ends->push_back(rows += *length);
  }
  batch_ends_ = std::move(ends);
  return batch_ends_;
}

Status Fragment::edges_at(
    std::span<const std::uint32_t> ordinals,
    const std::function<Status(FragmentPlace, const FragmentEdge&)>& visit) const {
  BRAID_ASSERT(is_edge_);
  BRAID_ASSIGN(const auto ends, batch_ends());
  std::shared_ptr<const arrow::RecordBatch> batch;
  std::size_t index = 0;
  for (const std::uint64_t ordinal : ordinals) {
    if (batch == nullptr || ordinal >= (*ends)[index]) {
      index = static_cast<std::size_t>(std::upper_bound(ends->begin(), ends->end(), ordinal) -
                                       ends->begin());
      if (index == ends->size()) {
        return Error(ErrorCode::corrupt, "a fragment has no row of this ordinal")
            .with("ordinal", ordinal);
      }
      BRAID_ASSIGN(batch, this->batch(index));
    }
    const FragmentPlace place{index, ordinal - (index == 0 ? 0 : (*ends)[index - 1])};
    FragmentEdge edge;
    edge.id = batch->column(columns_.id).bytes(place.row);
    edge.src = batch->column(*columns_.src).bytes(place.row);
    edge.dst = batch->column(*columns_.dst).bytes(place.row);
    if (columns_.stamp) {
      edge.stamp = Position{batch->column(*columns_.stamp).values<std::uint64_t>()[place.row]};
    }
    edge.removed = columns_.removed &&
                   batch->column(*columns_.removed).values<std::uint64_t>()[place.row] != 0;
    BRAID_TRY(visit(place, edge));
  }
  return Unit{};
}

Result<FragmentColumns> Fragment::columns(std::size_t index) const {
  BRAID_ASSERT(index < batch_count());
  FragmentColumns out;
  BRAID_ASSIGN(out.batch, this->batch(index));
  const auto column = [&out](const std::optional<std::size_t>& at) {
    return at ? &out.batch->column(*at) : nullptr;
  };
  out.id = column(columns_.id);
  out.src = column(columns_.src);
  out.dst = column(columns_.dst);
  out.stamp = column(columns_.stamp);
  out.removed = column(columns_.removed);
  for (const auto& property : columns_.properties) out.properties.push_back(column(property));
  return out;
}

Result<EndColumns> Fragment::ends(std::size_t batch) const {
  BRAID_ASSERT(is_edge_);
  const std::array columns = {*columns_.src, *columns_.dst};
  BRAID_ASSIGN(const auto read, read_checked(batch, columns));
  return EndColumns{read.columns()[0], read.columns()[1]};
}

Result<std::uint32_t> Fragment::ordinal_of(FragmentPlace place) const {
  std::uint64_t before = 0;
  if (place.batch > 0) {
    BRAID_ASSIGN(const auto ends, batch_ends());
    before = (*ends)[place.batch - 1];
  }
  return static_cast<std::uint32_t>(before + place.row);
}

Result<FragmentPlace> Fragment::place_of(std::uint32_t ordinal) const {
  BRAID_ASSIGN(const auto ends, batch_ends());
  const auto end = std::upper_bound(ends->begin(), ends->end(), ordinal);
  if (end == ends->end()) return note_damage(not_a_fragment("as many rows as its footer says"));
  const auto index = static_cast<std::size_t>(end - ends->begin());
  return FragmentPlace{index, ordinal - (index == 0 ? 0 : (*ends)[index - 1])};
}

Result<std::string> Fragment::id_at(FragmentPlace place) const {
  BRAID_ASSIGN(const auto batch, this->batch(place.batch));
  return std::string(batch->column(columns_.id).bytes(place.row));
}

Status FragmentCursor::seek(std::string_view from) {
  BRAID_ASSIGN(place_, fragment_->lower_bound(from));
  BRAID_ASSIGN(ordinal_, fragment_->ordinal_of(place_));
  return enter();
}

Status FragmentCursor::next() {
  BRAID_ASSERT(valid());
  ++ordinal_;
  if (++place_.row < ids_->length()) return Unit{};
  place_ = {place_.batch + 1, 0};
  return enter();
}

Status FragmentCursor::enter() {
  ids_ = nullptr;
  if (place_.batch == fragment_->batch_count()) return Unit{};
  BRAID_ASSIGN(ids_, fragment_->ids(place_.batch));
  return Unit{};
}

Status Fragment::check() const {
  std::string before;
  std::uint64_t rows = 0;
  for (std::size_t index = 0; index < batch_count(); ++index) {
    BRAID_ASSIGN(const auto batch, this->batch(index));
    for (std::size_t column = 0; column < batch->columns().size(); ++column) {
      BRAID_TRY(check_column(index, column, batch->column(column)));
      BRAID_TRY(arrow::validate(batch->column(column)));
    }
    const arrow::Array& ids = batch->column(columns_.id);
    for (std::size_t row = 0; row < batch->length(); ++row) {
      if (rows > 0 && before >= ids.bytes(row)) return out_of_order(index, row);  // T8
      before = ids.bytes(row);
      ++rows;
    }
  }
  if (rows == rows_) return Unit{};
  return Error(ErrorCode::corrupt, "a fragment has another number of rows than its footer says")
      .with("expected", rows_)
      .with("actual", rows);
}

}  // namespace braid::table
