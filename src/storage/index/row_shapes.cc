// SPDX-License-Identifier: Apache-2.0
#include "storage/index/row_shapes.h"

#include <algorithm>

#include "base/util/hash.h"
#include "base/value/document.h"
#include "base/value/float_elements.h"
#include "storage/index/index_store.h"
#include "storage/schema/schemaless.h"

namespace braid::index {
namespace {

constexpr std::uint32_t kNoShape = UINT32_MAX;

/// A different bit for each type.
std::uint32_t type_bit(const columnar::DocumentView& value) {
  constexpr unsigned kFirstTagBit = 16;
  return 1U << (value.kind == columnar::DocumentView::Kind::kTemporal
                    ? kFirstTagBit + static_cast<unsigned>(value.tag)
                    : static_cast<unsigned>(value.kind));
}

Status write_value_types(std::string_view encoded, base::ByteWriter& out) {
  using enum columnar::DocumentView::Kind;
  const columnar::DocumentView value = columnar::view_document(encoded);
  out.u32(type_bit(value));
  if (value.kind != kList) return Unit{};
  std::uint32_t elements = 0;
  if (!columnar::take_floats(value.bytes, [&](double) { elements = type_bit({kFloat}); }).empty()) {
    BRAID_TRY(columnar::for_each_element(encoded, [&](std::string_view each) {
      elements |= type_bit(columnar::view_document(each));
    }));
  }
  out.u32(elements);
  return Unit{};
}

Status write_shape(const FragmentIndex& target, table::FragmentPlace place, std::string& scratch,
                   base::ByteWriter& out) {
  if (target.type.properties[schema::kLabelsProperty].type.shape == columnar::Shape::list) {
    BRAID_ASSIGN(const Value labels, target.rows.value(place, schema::kLabelsProperty));
    const auto* const list = labels.as<Value::List>();
    if (list == nullptr) return Unit{};  // the row records a removal
    out.varint(list->size());
    for (const Value& label : *list) {
      if (const auto* const name = label.as<std::string>()) out.bytes(*name);
    }
  } else {
    BRAID_ASSIGN(const auto type, target.rows.bytes_at(place, schema::kTypeProperty, scratch));
    out.bytes(type);
  }
  BRAID_ASSIGN(const auto document,
               target.rows.bytes_at(place, schema::kPropertiesProperty, scratch));
  Status status = Unit{};
  if (document.size() <= 1) return status;
  BRAID_TRY(columnar::for_each_member(document, [&](std::string_view name, std::string_view value) {
    out.bytes(name);
    if (status) status = write_value_types(value, out);
  }));
  return status;
}

/// Numbers the shapes from `count` on.
Status read_shapes(const IndexFile& file, std::span<std::uint32_t> rows, std::uint32_t& count) {
  std::ranges::fill(rows, kNoShape);
  IndexBlock block;
  std::string previous;
  for (std::uint64_t i = 0; i < file.entries(); ++i) {
    const std::size_t at = i % kBlockEntries;
    if (at == 0) BRAID_TRY(file.read(i / kBlockEntries, block));
    if (i == 0 || block.key(at) != previous) {
      previous = block.key(at);
      ++count;
    }
    rows[block.ordinal(at)] = count - 1;
  }
  std::uint32_t shape = rows.front();
  if (shape == kNoShape)
    return Error(ErrorCode::corrupt, "an index file does not match the rows of its data file");
  for (std::uint32_t& row : rows) row = shape = row == kNoShape ? shape : row;
  return Unit{};
}

}  // namespace

const table::IndexDefinition& shape_index() {
  static const table::IndexDefinition kDefinition{table::IndexDefinition::Kind::schemaless, 1, {}};
  return kDefinition;
}

bool has_shape_file(const table::Pin& pin, const schema::RecordType& type) {
  constexpr std::uint64_t kRowsMin = 1024;
  return type.is_schemaless && pin.summary.rows >= kRowsMin;
}

Result<IndexFile> build_shape_index(const FragmentIndex& target) {
  // The hash of the shape, and the first row.
  env::LargeVector<std::tuple<std::uint64_t, std::uint64_t, std::uint32_t>> runs;
  std::string scratch;
  std::string shape;
  std::string previous;
  std::uint32_t ordinal = 0;
  for (std::size_t batch = 0; batch < target.rows.batch_count(); ++batch) {
    BRAID_ASSIGN(const std::size_t rows, target.rows.batch_rows(batch));
    for (std::size_t row = 0; row < rows; ++row, ++ordinal) {
      shape.clear();
      base::ByteWriter out(std::move(shape));
      BRAID_TRY(write_shape(target, {batch, row}, scratch, out));
      shape = std::move(out).take();
      if (ordinal > 0 && shape == previous) continue;
      const base::Hash128 hash = base::xxh3_128(shape);
      runs.emplace_back(hash.high, hash.low, ordinal);
      previous.swap(shape);
    }
  }
  std::ranges::sort(runs);
  IndexFileWriter writer(target.identity());
  for (const auto& [high, low, first] : runs) {
    scratch.clear();
    for (const std::uint64_t half : {high, low}) base::put_big_endian(scratch, half);
    writer.append(scratch, first);
  }
  const auto bytes = std::make_shared<const std::string>(std::move(writer).finish());
  return IndexFile::open(*bytes, bytes, target.identity());
}

Result<RowShapes> RowShapes::of(const table::Image& image, const table::FragmentRows& rows,
                                IndexStore& store, const table::MayGoOn& may_go_on) {
  RowShapes out{env::LargeVector<std::uint32_t>(rows.end())};
  for (std::size_t i = 0; i < rows.fragments().size(); ++i) {
    BRAID_TRY(may_go_on());
    const table::Pin& pin = *rows.fragments()[i].pin;
    const FragmentIndex target{pin, *rows.block_of(rows.first_of(i)).source,
                               *table::type_of(image.schema(), pin.table), shape_index()};
    const bool is_stored = has_shape_file(pin, target.type);
    const auto part = std::span(out.of_rows).subspan(rows.first_of(i), pin.summary.rows);
    BRAID_ASSIGN(IndexFile file, is_stored ? store.file(target, {}) : build_shape_index(target));
    if (read_shapes(file, part, out.count)) continue;
    BRAID_ASSIGN(file, store.repair(target));  // I7
    BRAID_TRY(read_shapes(file, part, out.count));
  }
  return out;
}

}  // namespace braid::index
