// SPDX-License-Identifier: Apache-2.0
#include "storage/index/row_shapes.h"

#include <algorithm>
#include <map>

#include "base/util/hash.h"
#include "base/value/document.h"
#include "base/value/float_elements.h"
#include "storage/index/index_store.h"
#include "storage/schema/schemaless.h"
#include "storage/table/fragment_members.h"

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

Status write_member_shape(std::string_view name, const columnar::DocumentView& value,
                          base::ByteWriter& out) {
  using enum columnar::DocumentView::Kind;
  out.bytes(name);
  out.u32(type_bit(value));
  if (value.kind != kList) return Unit{};
  std::uint32_t elements = 0;
  if (!columnar::take_floats(value.bytes, [&](double) { elements = type_bit({kFloat}); }).empty()) {
    BRAID_TRY(columnar::for_each_element(
        columnar::container_bytes(value),
        [&](std::string_view each) { elements |= type_bit(columnar::view_document(each)); }));
  }
  out.u32(elements);
  return Unit{};
}

/// Hashes the shapes of the rows of a fragment.
///
/// The hash of a shape is the sum of those of its labels and of each property with its types. A
/// column therefore adds the same number to each of its rows, and reads no value unless the types
/// within it can differ.
class ShapeHasher {
 public:
  explicit ShapeHasher(const table::Fragment& rows) : rows_(rows) {}

  Result<std::span<const base::Hash128>> hashes_of(std::size_t batch) {
    BRAID_ASSIGN(const std::size_t count, rows_.batch_rows(batch));
    hashes_.resize(count);
    BRAID_TRY(rows_.for_each_label_run(batch, [this](std::size_t first, std::size_t end,
                                                     std::span<const std::string_view> labels) {
      base::ByteWriter names;
      for (const std::string_view label : labels) names.bytes(label);
      std::ranges::fill(std::span(hashes_).subspan(first, end - first),
                        base::xxh3_128(names.view(), kLabelsSeed));
      return Status(Unit{});
    }));
    BRAID_ASSIGN(const auto columns,
                 rows_.all_members(batch, columnar::packed::MemberKind::kEncoded));
    if (columns) {
      for (const table::MemberArray& column : *columns) add_column(column);
    }
    std::string scratch;
    for (std::size_t row = 0; !columns && row < count; ++row) {
      BRAID_ASSIGN(const auto document,
                   rows_.bytes_at({batch, row}, schema::kPropertiesProperty, scratch));
      if (!document.empty()) add_document(row, document);
    }
    BRAID_TRY(status_);
    return std::span<const base::Hash128>(hashes_);
  }

 private:
  static constexpr std::uint64_t kLabelsSeed = 1;

  base::Hash128 hash_of(std::string_view name, const columnar::DocumentView& value) {
    scratch_.clear();
    base::ByteWriter out(std::move(scratch_));
    if (status_) status_ = write_member_shape(name, value, out);
    scratch_ = std::move(out).take();
    return base::xxh3_128(scratch_);
  }

  void add_document(std::size_t row, std::string_view document) {
    Status read = columnar::for_each_member(document, [&](std::string_view name, auto value) {
      hashes_[row] += hash_of(name, columnar::view_document(value));
    });
    if (status_) status_ = std::move(read);
  }

  void add_column(const table::MemberArray& column) {
    using columnar::packed::MemberKind;
    if (column.kind <= MemberKind::kString) {
      const base::Hash128 hash =
          hash_of(column.name, column.kind == MemberKind::kString
                                   ? columnar::DocumentView{columnar::DocumentView::Kind::kString}
                                   : columnar::packed::view_of_bits(column.kind, 0));
      column.rows->for_each([&](std::size_t row, std::size_t) { hashes_[row] += hash; });
      return;
    }
    column.rows->for_each([&](std::size_t row, std::size_t position) {
      const std::string_view encoded = column.values->bytes(position);
      if (column.kind == MemberKind::kRest) {
        add_document(row, encoded);
      } else {
        hashes_[row] += hash_of(column.name, columnar::view_document(encoded));
      }
    });
  }

  const table::Fragment& rows_;
  std::vector<base::Hash128> hashes_;
  std::string scratch_;
  Status status_ = Unit{};
};

/// Numbers the shapes from `count` on.
Status read_shapes(const IndexFile& file, std::span<std::uint32_t> rows, std::uint32_t& count) {
  std::ranges::fill(rows, kNoShape);
  IndexBlock block;
  std::string previous;
  for (std::uint64_t i = 0; i < file.entries(); ++i) {
    const std::size_t at = i % file.block_entries();
    if (at == 0) BRAID_TRY(file.read(i / file.block_entries(), block));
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
  // By the hash of a shape, the first row of each of its runs.
  std::map<std::pair<std::uint64_t, std::uint64_t>, std::vector<std::uint32_t>> runs;
  ShapeHasher hasher(target.rows);
  base::Hash128 previous;
  std::uint32_t ordinal = 0;
  for (std::size_t batch = 0; batch < target.rows.batch_count(); ++batch) {
    BRAID_ASSIGN(const auto hashes, hasher.hashes_of(batch));
    for (const base::Hash128& hash : hashes) {
      if (ordinal == 0 || hash != previous) runs[{hash.high, hash.low}].push_back(ordinal);
      previous = hash;
      ++ordinal;
    }
  }
  IndexFileWriter writer(target.identity(), target.form());
  for (const auto& [hash, firsts] : runs) {
    std::string key;
    for (const std::uint64_t half : {hash.first, hash.second}) base::put_big_endian(key, half);
    for (const std::uint32_t first : firsts) writer.append(key, first);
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
