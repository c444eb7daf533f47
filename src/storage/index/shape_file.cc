// SPDX-License-Identifier: Apache-2.0
#include "storage/index/shape_file.h"

#include <algorithm>
#include <map>

#include "base/util/assert.h"
#include "base/util/hash.h"
#include "storage/index/value_shape.h"
#include "storage/schema/schemaless.h"
#include "storage/table/fragment_members.h"

namespace braid::index {
namespace {

/// Hashes the shapes of the rows of a fragment.
///
/// The hash of a shape is the sum of those of its labels and of each property with its shape. A
/// column therefore adds the same number to each of its rows, and reads no value unless the shapes
/// within it can differ, as those of integers do.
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
      for (const table::MemberArray& column : *columns) BRAID_TRY(add_column(batch, column));
    }
    std::string scratch;
    for (std::size_t row = 0; !columns && row < count; ++row) {
      BRAID_ASSIGN(const auto document, rows_.bytes_at({batch, row}, schema::kPropertiesProperty,
                                                       scratch, table::Reading::kReferences));
      if (!document.empty()) add_document(row, document);
    }
    BRAID_TRY(status_);
    return std::span<const base::Hash128>(hashes_);
  }

 private:
  static constexpr std::uint64_t kLabelsSeed = 1;

  static base::Hash128 hash_of(std::string_view name, ValueShape shape) {
    return base::xxh3_128(name, (std::uint64_t{shape.elements} << 8U) + kLabelsSeed + 1 +
                                    static_cast<std::uint64_t>(shape.kind));
  }

  base::Hash128 hash_of(std::string_view name, const columnar::DocumentView& value) {
    const Result<ValueShape> shape = shape_of(value, rows_);
    if (!shape && status_) status_ = shape.error();
    return hash_of(name, shape ? *shape : ValueShape{});
  }

  void add_document(std::size_t row, std::string_view document) {
    Status read = columnar::for_each_member(document, [&](std::string_view name, auto value) {
      hashes_[row] += hash_of(name, columnar::view_document(value));
    });
    if (status_) status_ = std::move(read);
  }

  Status add_integers(std::size_t batch, const table::MemberArray& column) {
    BRAID_ASSIGN(const auto arrays, rows_.member_if_due(batch, column.name, SIZE_MAX));
    BRAID_ASSERT(arrays.has_value());
    const auto own = std::ranges::find(*arrays, column.kind, &table::MemberArray::kind);
    const auto numbers = own->values->values<std::int64_t>();
    ValueKind kind = ValueKind::kNull;
    base::Hash128 hash;
    column.rows->for_each([&](std::size_t row, std::size_t position) {
      if (const ValueKind next = kind_of_integer(numbers[position]); next != kind)
        hash = hash_of(column.name, ValueShape{kind = next});
      hashes_[row] += hash;
    });
    return Unit{};
  }

  Status add_column(std::size_t batch, const table::MemberArray& column) {
    using columnar::packed::MemberKind;
    if (column.kind == MemberKind::kInteger) return add_integers(batch, column);
    if (column.kind <= MemberKind::kString) {
      const base::Hash128 hash =
          hash_of(column.name, column.kind == MemberKind::kString
                                   ? columnar::DocumentView{columnar::DocumentView::Kind::kString}
                                   : columnar::packed::view_of_bits(column.kind, 0));
      column.rows->for_each([&](std::size_t row, std::size_t) { hashes_[row] += hash; });
      return Unit{};
    }
    column.rows->for_each([&](std::size_t row, std::size_t position) {
      const std::string_view encoded = column.values->bytes(position);
      if (column.kind == MemberKind::kRest) {
        add_document(row, encoded);
      } else {
        hashes_[row] += hash_of(column.name, columnar::view_document(encoded));
      }
    });
    return Unit{};
  }

  const table::Fragment& rows_;
  std::vector<base::Hash128> hashes_;
  Status status_ = Unit{};
};

}  // namespace

const table::IndexDefinition& shape_index() {
  static const table::IndexDefinition kDefinition{table::IndexDefinition::Kind::schemaless, 2, {}};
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

}  // namespace braid::index
