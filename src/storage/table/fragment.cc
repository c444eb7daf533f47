// SPDX-License-Identifier: Apache-2.0
#include "storage/table/fragment.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/columns/arrow/property_column.h"
#include "base/columns/packed/column.h"
#include "base/env/cache_memory.h"
#include "base/env/read_together.h"
#include "base/util/ascii.h"
#include "base/util/assert.h"
#include "base/value/convert.h"
#include "storage/schema/schemaless.h"
#include "storage/table/fragment_columns.h"
#include "storage/table/fragment_ranges.h"
#include "storage/table/fragment_reads.h"
#include "storage/table/fragment_sums.h"
#include "storage/table/label_counts.h"
#include "storage/table/statistics.h"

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
  return text == nullptr ? std::nullopt : base::parse_number<std::uint64_t>(*text);
}

// Braid wrote the file, so an Arrow feature that it cannot read is damage.
template <class T>
Result<T> unsupported_as_damage(Result<T> result) {
  if (result || result.error().code() != ErrorCode::unsupported) return result;
  return Error(ErrorCode::corrupt, "the Arrow metadata of a fragment is damaged")
      .with("cause", std::string(result.error().message()));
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

Result<arrow::ArrayPointer> widen(const arrow::Array& array, const columnar::PropertyType& narrow,
                                  const columnar::PropertyType& wide) {
  const auto builder = arrow::make_builder(arrow::data_type_of(wide));
  for (std::size_t row = 0; row < array.length(); ++row) {
    const Value value = columnar::convert_exactly(arrow::value_at(array, narrow, row), wide.kind);
    BRAID_TRY(arrow::append_value(*builder, wide, value));
  }
  return builder->finish();
}

}  // namespace

Fragment::Fragment(Token, std::shared_ptr<const arrow::FileReader> file,
                   std::shared_ptr<const schema::RecordType> type, bool is_edge, std::string name)
    : file_(std::move(file)),
      type_(std::move(type)),
      is_edge_(is_edge),
      name_(std::move(name)),
      batch_count_(file_->batch_count()),
      column_count_(file_->schema().fields.size()) {}

Fragment::~Fragment() = default;

Result<std::shared_ptr<const Fragment>> Fragment::open(
    std::string_view bytes, std::shared_ptr<const void> owner,
    std::shared_ptr<const schema::RecordType> type, bool is_edge, std::string file_name,
    const BlobSource* blobs, std::shared_ptr<const env::PartialFile> partial) {
  // The digest of the file is verify's business; a reader must not touch every row.
  BRAID_ASSIGN(auto file, unsupported_as_damage(arrow::FileReader::open(bytes, owner)));
  BRAID_TRY(unsupported_as_damage(
      file->check_schema()));  // T14: a damaged id would pass for a dropped property
  const auto fragment = std::make_shared<Fragment>(Token{}, std::move(file), std::move(type),
                                                   is_edge, std::move(file_name));
  fragment->blobs_ = blobs;
  BRAID_TRY(fragment->read_footer({bytes, std::move(owner)}));
  BRAID_TRY(fragment->resolve_columns());
  fragment->open_ = decltype(open_)((fragment->references_ == nullptr ? 1 : 2) *
                                    fragment->batch_count_ * fragment->column_count_);
  if (partial != nullptr && !fragment->is_packed()) return not_a_fragment("packed columns");
  if (partial != nullptr) fragment->read_in_ranges(std::move(partial));
  return std::shared_ptr<const Fragment>(fragment);
}

Status Fragment::read_footer(const arrow::Buffer& file) {
  const std::string* format = arrow::find(file_->metadata(), kFragmentFormatKey);
  if (format == nullptr) return not_a_fragment(kFragmentFormatKey);
  std::string_view version = *format;
  if (version.ends_with(kChunkedFormatSuffix)) version.remove_suffix(kChunkedFormatSuffix.size());
  const bool is_referring = version.ends_with(kReferringFormatSuffix);
  if (is_referring) version.remove_suffix(kReferringFormatSuffix.size());
  is_shredded_ = version.ends_with(kShreddedFormatSuffix);
  if (is_shredded_) version.remove_suffix(kShreddedFormatSuffix.size());
  const bool has_directory = version.ends_with(kPackedFormatSuffix);
  if (has_directory) version.remove_suffix(kPackedFormatSuffix.size());
  if ((version != kFragmentFormat && version != kRemovingFragmentFormat) ||
      ((is_shredded_ || is_referring) && !has_directory)) {
    return Error(ErrorCode::format_mismatch, "a fragment of a format that this version cannot read")
        .with("found", *format)
        .with("supported", std::string(kRemovingFragmentFormat));
  }
  is_removing_ = version == kRemovingFragmentFormat;
  BRAID_ASSIGN(chunked_, chunked_cells_of(file_->metadata()));
  const auto rows = rows_of(file_->metadata());
  if (!rows || *rows == 0) return not_a_fragment(kFragmentRowsKey);
  rows_ = *rows;
  if (const std::string* const text = arrow::find(file_->metadata(), kFragmentLabelsKey)) {
    const auto bytes = decode_checked(text);
    if (auto counts = bytes ? LabelCounts::decode(*bytes, rows_) : std::nullopt)
      label_counts_ = std::make_unique<const LabelCounts>(*std::move(counts));
  }
  if (has_directory) BRAID_TRY(read_directory(file));
  if (is_referring) {
    BRAID_ASSIGN(const std::string listed,
                 decode_checked(arrow::find(file_->metadata(), kFragmentReferencesKey)));
    BRAID_ASSIGN(references_, FragmentReferences::decode(listed, chunked_, packed_.size(), blobs_));
  }
  if (has_directory) return Unit{};
  if (batch_count_ == 0) return not_a_fragment("as many rows as its footer says");
  if (const std::string* sums = arrow::find(file_->metadata(), kFragmentSumsKey)) {
    BRAID_ASSIGN(sums_, decode_sums(*sums, batch_count() * file_->schema().fields.size()));
  }
  return Unit{};
}

Status Fragment::read_directory(const arrow::Buffer& file) {
  BRAID_ASSIGN(const std::string directory,
               decode_checked(arrow::find(file_->metadata(), kFragmentColumnsKey)));
  base::ByteReader in(directory);
  base::ByteReader body(file.bytes());
  body.raw(in.varint());
  std::uint64_t end = 0;
  while (in.remaining() > 0) {
    const std::uint64_t length = in.varint();
    if (length == 0 || length > columnar::packed::kColumnRowsMax) in.fail();
    batch_ends_.push_back(end += length);
    for (std::size_t i = 0; i < column_count_; ++i) {
      if (body.offset() % arrow::kAlignment != 0) in.fail();
      packed_.emplace_back(body.raw(in.varint()), file.owner());
    }
  }
  if (in.failed() || body.failed() || end != rows_) return not_a_fragment(kFragmentColumnsKey);
  batch_count_ = batch_ends_.size();
  has_batch_ends_ = true;
  return Unit{};
}

const FragmentStatistics* Fragment::statistics() const {
  if (has_read_statistics_) return statistics_.get();
  const env::Lock lock(mutex_);
  if (has_read_statistics_) return statistics_.get();
  if (const auto bytes = decode_checked(arrow::find(file_->metadata(), kFragmentStatisticsKey))) {
    if (auto decoded = decode_statistics(*bytes, *type_, batch_count_))
      statistics_ = std::make_unique<const FragmentStatistics>(*std::move(decoded));
  }
  has_read_statistics_ = true;
  return statistics_.get();
}

Error Fragment::note_damage(const Error& error) const {
  is_damaged_.store(true, std::memory_order_relaxed);
  return name_.empty() ? error : error.with("file", name_);
}

Status Fragment::check_sum(std::size_t batch, std::size_t index, const arrow::Array& array) const {
  if (sums_.empty()) return Unit{};
  const std::uint32_t sum = sum_of(array);
  const std::uint32_t written = sums_[batch * column_count_ + index];
  if (sum == written) return Unit{};
  return Error(ErrorCode::corrupt, "a column of a fragment is not what was written")
      .with("expected", written)
      .with("actual", sum);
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
           schema.fields[column].type.id() == type && !arrow::property_of(schema.fields[column]);
  };
  if (!has(kIdColumn, "id", arrow::TypeId::utf8)) return not_a_fragment("a column id");
  if (is_edge_) {
    if (!has(kSourceColumn, "src", arrow::TypeId::utf8) ||
        !has(kTargetColumn, "dst", arrow::TypeId::utf8)) {
      return not_a_fragment("columns src and dst");
    }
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
      // They are read as numbers, without a look at what a null would say.
      if (column || field.nullable || field.type.id() != arrow::TypeId::u64) {
        return not_a_fragment("one column " + field.name + " of u64");
      }
      column = i;
      continue;
    }
    const auto index = type_->property_index(*property);
    has_dropped_columns_ = has_dropped_columns_ || !index;
    if (!index) continue;
    if (columns_.properties[*index]) return not_a_fragment("one column for each property");
    if (field.type != arrow::data_type_of(type_->properties[*index].type) &&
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
  return Unit{};
}

Result<std::unique_ptr<const Fragment::Column>> Fragment::open_stored(std::size_t batch,
                                                                      std::size_t index) const {
  if (is_packed()) {
    const std::size_t slot = batch * column_count_ + index;
    static const arrow::DataType kDocuments(arrow::TypeId::binary);
    const arrow::DataType& type =
        is_referring(batch, index) ? kDocuments : file_->schema().fields[index].type;
    Column::LoadPage load;
    if (ranges_ != nullptr) {
      using columnar::packed::Encoding;
      BRAID_TRY(
          ranges_->load_header(slot, columnar::packed::encoding_of(type.id()) != Encoding::arrow));
      load = [this, slot](std::string_view page) { return ranges_->load_page(slot, page); };
    }
    return Column::open(packed_[slot], type,
                        batch_ends_[batch] - (batch == 0 ? 0 : batch_ends_[batch - 1]),
                        std::move(load));
  }
  BRAID_ASSIGN(const arrow::RecordBatch stored,
               unsupported_as_damage(file_->read(batch, std::array{index})));
  if (stored.length() == 0) return not_a_fragment("batches that are not empty");
  BRAID_TRY(check_sum(batch, index, stored.column(0)));  // T14
  return std::make_unique<const Column>(stored.columns().front());
}

Result<const Fragment::Column*> Fragment::open_column(std::size_t batch, std::size_t index,
                                                      Reading reading) const {
  std::unique_ptr<const Column> column;
  if (reading == Reading::kValues && is_referring(batch, index)) {
    // The copy stays as long as the fragment, so it goes into memory that can be paged out.
    BRAID_ASSIGN(const arrow::ArrayPointer copy, with_values(batch, index));
    BRAID_ASSIGN(const std::string bytes,
                 columnar::packed::encode_column(copy, /*is_searched=*/true));
    const std::shared_ptr<char> kept = env::CacheMemory::of_process().allocate(bytes.size());
    BRAID_ASSIGN(column, Column::open({{kept.get(), bytes.copy(kept.get(), bytes.size())}, kept},
                                      copy->type(), copy->length()));
  } else {
    BRAID_ASSIGN(column, open_stored(batch, index));
  }
  for (const auto& [property, narrow] : widened_) {
    if (columns_.properties[property] != index) continue;
    BRAID_ASSIGN(const arrow::ArrayPointer stored, column->copy());
    BRAID_ASSIGN(auto wide, widen(*stored, narrow, type_->properties[property].type));
    column = std::make_unique<const Column>(std::move(wide));
  }
  for (std::size_t i = 0; i < columns_.properties.size(); ++i) {
    const schema::Property& property = type_->properties[i];
    if (columns_.properties[i] != index || is_referring(batch, index) ||
        !is_compact_vector(file_->schema().fields[index].type, property.type))
      continue;
    BRAID_ASSIGN(const arrow::Array* const vectors, column->all());
    if (!has_dimension(*vectors, property.type.vector_size))
      return not_a_fragment("vectors of the dimension of property " + property.name);
  }
  const env::Lock lock(mutex_);
  std::atomic<const Column*>& slot = open_[slot_of(batch, index, reading)];
  if (slot == nullptr) slot = owned_.emplace_back(std::move(column)).get();
  return slot.load();
}

Error Fragment::located(const Error& error, std::size_t batch, std::size_t index) const {
  return error.with("batch", batch).with("column", file_->schema().fields[index].name);
}

Status Fragment::load(FragmentPlace place, std::optional<std::size_t> property,
                      std::string_view name) const {
  if (ranges_ == nullptr || (property && !columns_.properties[*property])) return Unit{};
  if (is_shredded_ && !name.empty()) {
    BRAID_TRY(member(place, name));
    return Unit{};
  }
  if (property && !type_->is_schemaless && has_references(place.batch, *property)) {
    BRAID_TRY(document_at(place, *property));
    return Unit{};
  }
  return env::read_together(property ? 1 : column_count_, [&](std::size_t index) {
    return with_column(
        place.batch, property ? *columns_.properties[*property] : index,
        [&](const Column& column) { return column.check(place.row); }, Reading::kReferences);
  });
}

Result<std::size_t> Fragment::batch_rows(std::size_t batch) const {
  if (is_packed()) return batch_ends_[batch] - (batch == 0 ? 0 : batch_ends_[batch - 1]);
  return with_column(batch, kIdColumn,
                     [](const Column& ids) -> Result<std::size_t> { return ids.rows(); });
}

Result<const arrow::Array*> Fragment::values(std::size_t batch, std::size_t property) const {
  const auto& index = columns_.properties[property];
  if (!index) return static_cast<const arrow::Array*>(nullptr);
  return with_column(batch, *index, [](const Column& column) { return column.all(); });
}

Result<const arrow::Array*> Fragment::values_at(FragmentPlace place, std::size_t property) const {
  const auto& index = columns_.properties[property];
  if (!index) return static_cast<const arrow::Array*>(nullptr);
  return with_column(place.batch, *index,
                     [&](const Column& column) { return column.around(place.row); });
}

Result<const arrow::Array*> Fragment::values_if_due(std::size_t batch, std::size_t property,
                                                    std::size_t reads) const {
  const auto& index = columns_.properties[property];
  if (!index || is_referring(batch, *index)) return static_cast<const arrow::Array*>(nullptr);
  return with_column(batch, *index, [&](const Column& column) { return column.all_if_due(reads); });
}

Result<std::optional<std::uint64_t>> Fragment::integer_at(FragmentPlace place,
                                                          std::size_t property) const {
  using Found = std::optional<std::uint64_t>;
  const auto& index = columns_.properties[property];
  if (!index) return Found();
  return with_column(place.batch, *index, [&](const Column& column) -> Result<Found> {
    if (column.is_null(place.row)) return Found();
    BRAID_ASSIGN(const std::uint64_t bits, column.number(place.row));
    return Found(bits);
  });
}

Result<std::string_view> Fragment::text(FragmentPlace place, IdColumn which) const {
  return with_column(place.batch, static_cast<std::size_t>(which),
                     [&](const Column& ids) { return ids.kept_text(place.row); });
}

Result<std::string_view> Fragment::text(FragmentPlace place, IdColumn which,
                                        std::string& scratch) const {
  return with_column(place.batch, static_cast<std::size_t>(which),
                     [&](const Column& ids) { return ids.text(place.row, scratch); });
}

Result<std::uint64_t> Fragment::key(FragmentPlace place, IdColumn which) const {
  return with_column(place.batch, static_cast<std::size_t>(which),
                     [&](const Column& ids) { return ids.key(place.row); });
}

Status Fragment::append_keys(std::size_t batch, IdColumn which,
                             std::vector<std::uint64_t>& out) const {
  const std::size_t before = out.size();
  return with_column(batch, static_cast<std::size_t>(which), [&](const Column& ids) {
    out.resize(before + ids.rows());
    return ids.keys(&out[before]);
  });
}

Result<std::uint64_t> Fragment::number(FragmentPlace place, std::size_t index) const {
  return with_column(place.batch, index,
                     [&](const Column& column) { return column.number(place.row); });
}

Status Fragment::check_ids(std::size_t batch) const {
  const auto check_pages = [](const Column& column) { return column.check(); };
  if (columns_.stamp) BRAID_TRY(with_column(batch, *columns_.stamp, check_pages));
  return with_column(batch, kIdColumn, check_pages);
}

Result<FragmentPlace> Fragment::lower_bound(std::string_view id) const {
  // The last batch that does not begin above the id; then the row in it.
  std::size_t low = 0;
  std::size_t high = batch_count();
  std::string scratch;
  while (high - low > 1) {
    const std::size_t middle = low + (high - low) / 2;
    BRAID_ASSIGN(const std::string_view first, text({middle, 0}, IdColumn::id, scratch));
    (first <= id ? low : high) = middle;
  }
  return with_column(low, kIdColumn, [&](const Column& ids) -> Result<FragmentPlace> {
    BRAID_ASSIGN(const std::size_t row, ids.lower_bound(id));
    return row == ids.rows() ? FragmentPlace{low + 1, 0} : FragmentPlace{low, row};
  });
}

Result<std::optional<FragmentPlace>> Fragment::find(std::string_view id) const {
  BRAID_ASSIGN(const FragmentPlace place, lower_bound(id));
  if (place.batch == batch_count()) return std::optional<FragmentPlace>();
  std::string scratch;
  BRAID_ASSIGN(const std::string_view found, text(place, IdColumn::id, scratch));
  if (found != id) return std::optional<FragmentPlace>();  // T9
  return std::optional(place);
}

Result<FragmentRow> Fragment::read(FragmentPlace place, Reading reading, Position stamp) const {
  FragmentRow out;
  // The first row of a batch would otherwise wait for its columns one after another.
  if (ranges_ != nullptr &&
      (is_shredded_ || open_[((place.batch + 1) * column_count_) - 1] == nullptr))
    BRAID_TRY(load(place));
  const std::array ids = {&out.row.id, &out.row.src, &out.row.dst};
  for (std::size_t i = 0; i < leading_columns(is_edge_); ++i) {
    BRAID_ASSIGN(const std::string_view id, text(place, static_cast<IdColumn>(i), *ids[i]));
    if (id.data() != ids[i]->data()) *ids[i] = id;
  }
  BRAID_ASSIGN(out.stamp, this->stamp(place));
  out.row.values.reserve(type_->properties.size());
  for (std::size_t i = 0; i < type_->properties.size(); ++i) {
    Result<Value> each = value(place, i, reading, out.stamp.value_or(stamp));
    if (!each) return std::move(each).error();
    out.row.values.push_back(*std::move(each));
  }
  BRAID_ASSIGN(out.previous, previous(place));
  BRAID_ASSIGN(out.removed, is_removed(place));
  return out;
}

Result<std::optional<Position>> Fragment::stamp(FragmentPlace place) const {
  if (!columns_.stamp) return std::optional<Position>();
  BRAID_ASSIGN(const std::uint64_t position, number(place, *columns_.stamp));
  return std::optional(Position{position});
}

Result<Position> Fragment::previous(FragmentPlace place) const {
  if (!columns_.previous) return Position{};
  BRAID_ASSIGN(const std::uint64_t position, number(place, *columns_.previous));
  return Position{position};
}

Result<bool> Fragment::is_removed(FragmentPlace place) const {
  if (!columns_.removed) return false;
  BRAID_ASSIGN(const std::uint64_t removed, number(place, *columns_.removed));
  return removed != 0;
}

Result<const std::vector<std::uint64_t>*> Fragment::batch_ends() const {
  if (has_batch_ends_) return &batch_ends_;
  const env::Lock lock(mutex_);
  if (has_batch_ends_) return &batch_ends_;
  batch_ends_.clear();
  std::uint64_t rows = 0;
  for (std::size_t index = 0; index < batch_count(); ++index) {
    const auto length = unsupported_as_damage(file_->length_of(index));
    if (!length) return note_damage(length.error());
    if (*length > rows_ - rows)
      return note_damage(not_a_fragment("as many rows as its footer says"));
    batch_ends_.push_back(rows += *length);
  }
  has_batch_ends_ = true;
  return &batch_ends_;
}

Status Fragment::edges_at(
    std::span<const std::uint32_t> ordinals,
    const std::function<Status(FragmentPlace, const FragmentEdge&)>& visit) const {
  BRAID_ASSERT(is_edge_);
  std::array<std::string, 3> scratch;
  for (const std::uint32_t ordinal : ordinals) {
    if (ordinal >= rows_) {
      return Error(ErrorCode::corrupt, "a fragment has no row of this ordinal")
          .with("ordinal", ordinal);
    }
    BRAID_ASSIGN(const FragmentPlace place, place_of(ordinal));
    FragmentEdge edge;
    BRAID_ASSIGN(edge.id, text(place, IdColumn::id, scratch[0]));
    BRAID_ASSIGN(edge.src, text(place, IdColumn::src, scratch[1]));
    BRAID_ASSIGN(edge.dst, text(place, IdColumn::dst, scratch[2]));
    BRAID_ASSIGN(edge.stamp, stamp(place));
    BRAID_ASSIGN(edge.removed, is_removed(place));
    BRAID_TRY(visit(place, edge));
  }
  return Unit{};
}

Result<EndColumns> Fragment::ends(std::size_t batch) const {
  BRAID_ASSERT(is_edge_);
  const auto copy = [](const Column& column) { return column.copy(); };
  EndColumns out;
  BRAID_ASSIGN(out.src, with_column(batch, kSourceColumn, copy));
  BRAID_ASSIGN(out.dst, with_column(batch, kTargetColumn, copy));
  return out;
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
  std::string scratch;
  BRAID_ASSIGN(const std::string_view id, text(place, IdColumn::id, scratch));
  return std::string(id);
}

Status Fragment::check() const {
  std::string before;
  std::uint64_t rows = 0;
  LabelCounts counted;
  for (std::size_t index = 0; index < batch_count(); ++index) {
    arrow::ArrayPointer ids;
    for (std::size_t i = 0; i < column_count_; ++i) {
      BRAID_ASSIGN(
          const arrow::ArrayPointer array,
          with_column(
              index, i, [](const Column& column) { return column.copy(); }, Reading::kReferences));
      BRAID_TRY(arrow::validate(*array));
      if (i == kIdColumn) ids = array;
      if (label_counts_ != nullptr && type_->is_schemaless &&
          i == columns_.properties[schema::kLabelsProperty])
        counted.add(*array);
    }
    for (std::size_t row = 0; row < ids->length(); ++row) {
      if (rows > 0 && before >= ids->bytes(row)) return out_of_order(index, row);  // T8
      before = ids->bytes(row);
      ++rows;
    }
  }
  if (label_counts_ != nullptr && *label_counts_ != counted)
    return not_a_fragment("the labels that its footer counts");
  if (rows == rows_) return Unit{};
  return Error(ErrorCode::corrupt, "a fragment has another number of rows than its footer says")
      .with("expected", rows_)
      .with("actual", rows);
}

}  // namespace braid::table
