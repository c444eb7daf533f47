// SPDX-License-Identifier: Apache-2.0
#include "storage/table/deletion_vector.h"

#include <bit>
#include <optional>

#include <roaring/roaring.h>

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::table {
namespace {

constexpr std::string_view kMagic = "BRAIDDV1";

struct FreeBitmap {
  void operator()(roaring_bitmap_t* bitmap) const { roaring_bitmap_free(bitmap); }
};
using Bitmap = std::unique_ptr<roaring_bitmap_t, FreeBitmap>;

Bitmap bitmap_of(std::span<const std::uint32_t> ordinals) {
  Bitmap bitmap(roaring_bitmap_of_ptr(ordinals.size(), ordinals.data()));
  BRAID_ASSERT(bitmap != nullptr);
  roaring_bitmap_run_optimize(bitmap.get());
  return bitmap;
}

// By the iterator, which trusts no count of a container.
std::vector<std::uint32_t> ordinals_of(const roaring_bitmap_t& bitmap, std::uint64_t count) {
  std::vector<std::uint32_t> ordinals;
  ordinals.reserve(count);
  roaring_uint32_iterator_t at;
  for (roaring_init_iterator(&bitmap, &at); at.has_value; roaring_advance_uint32_iterator(&at)) {
    ordinals.push_back(at.current_value);
  }
  return ordinals;
}

// Reads the portable format of the Roaring specification from any bytes. The library's own reader
// believes counts and runs, and then reads beyond its memory.
class PortableReader {
 public:
  PortableReader(std::string_view body, std::uint64_t rows) : reader_(body), rows_(rows) {}

  /// Ascending, all below `rows`; nullopt if the bytes hold anything else. What they need not hold,
  /// as offsets, is left to whoever compares the encoding.
  std::optional<std::vector<std::uint32_t>> read() {
    const std::uint32_t cookie = reader_.u32();
    const bool has_runs = (cookie & 0xFFFFU) == kCookieWithRuns;
    if (!has_runs && cookie != kCookieWithoutRuns) return std::nullopt;
    const std::uint32_t containers = has_runs ? (cookie >> 16U) + 1 : reader_.u32();
    if (containers > kContainersMax) return std::nullopt;
    const std::string_view runs = has_runs ? reader_.raw((containers + 7) / 8) : std::string_view();
    base::ByteReader heads(reader_.raw(4 * std::uint64_t{containers}));
    if (!has_runs || containers >= kContainersWithOffsets)
      reader_.raw(4 * std::uint64_t{containers});
    for (std::uint32_t i = 0; i < containers && !reader_.failed(); ++i) {
      const std::uint32_t base = std::uint32_t{heads.u16()} << 16U;
      const std::uint32_t count = std::uint32_t{heads.u16()} + 1;
      const bool is_run =
          has_runs && ((static_cast<std::uint8_t>(runs[i / 8]) >> (i % 8)) & 1) != 0;
      if (is_run) {
        read_runs(base);
      } else if (count > kArrayMax) {
        read_bits(base);
      } else {
        read_array(base, count);
      }
    }
    if (!reader_.finish("Roaring bitmap").ok()) return std::nullopt;
    return std::move(ordinals_);
  }

 private:
  static constexpr std::uint32_t kCookieWithoutRuns = 12346;
  static constexpr std::uint32_t kCookieWithRuns = 12347;
  static constexpr std::uint32_t kContainersMax = 1U << 16U;
  static constexpr std::uint32_t kContainersWithOffsets = 4;
  static constexpr std::uint32_t kArrayMax = 4096;

  void add(std::uint32_t ordinal) {
    const bool ascends = ordinals_.empty() || ordinals_.back() < ordinal;
    if (!ascends || ordinal >= rows_) return reader_.fail();
    ordinals_.push_back(ordinal);
  }
  void read_array(std::uint32_t base, std::uint32_t count) {
    for (std::uint32_t i = 0; i < count && !reader_.failed(); ++i) add(base + reader_.u16());
  }
  void read_bits(std::uint32_t base) {
    for (std::uint32_t word = 0; word < 1024 && !reader_.failed(); ++word) {
      for (std::uint64_t bits = reader_.u64(); bits != 0; bits &= bits - 1) {
        add(base + 64 * word + static_cast<std::uint32_t>(std::countr_zero(bits)));
      }
    }
  }
  void read_runs(std::uint32_t base) {
    const std::uint32_t count = reader_.u16();
    for (std::uint32_t i = 0; i < count && !reader_.failed(); ++i) {
      const std::uint32_t first = reader_.u16();
      const std::uint32_t last = first + reader_.u16();
      if (last > 0xFFFFU) return reader_.fail();
      for (std::uint32_t at = first; at <= last && !reader_.failed(); ++at) add(base + at);
    }
  }

  base::ByteReader reader_;
  const std::uint64_t rows_;
  std::vector<std::uint32_t> ordinals_;
};

Error not_a_vector(std::string_view why) {
  return Error(ErrorCode::corrupt, "the file is not a deletion vector")
      .with("expected", std::string(why));
}

}  // namespace

struct DeletionVector::Bits {
  Bitmap bitmap;
};

DeletionVector::DeletionVector(Token, std::unique_ptr<const Bits> bits) : bits_(std::move(bits)) {}
DeletionVector::~DeletionVector() = default;

std::shared_ptr<const DeletionVector> DeletionVector::of(std::span<const std::uint32_t> ordinals) {
  BRAID_ASSERT(!ordinals.empty());
  return std::make_shared<const DeletionVector>(
      Token{}, std::make_unique<const Bits>(Bits{bitmap_of(ordinals)}));
}

Result<std::shared_ptr<const DeletionVector>> DeletionVector::decode(std::string_view bytes,
                                                                     std::uint64_t rows) {
  base::ByteReader reader(bytes);
  if (reader.raw(kMagic.size()) != kMagic) return not_a_vector(kMagic);
  const std::uint32_t sum = reader.u32();
  const std::string_view body = reader.raw(reader.remaining());
  if (reader.failed() || base::crc32c(body) != sum) return not_a_vector("its checksum");
  const auto ordinals = PortableReader(body, rows).read();
  if (!ordinals || ordinals->empty())
    return not_a_vector("a Roaring bitmap of rows of its fragment");
  auto vector = of(*ordinals);
  if (vector->encode() != bytes) return not_a_vector("the shortest encoding");
  return vector;
}

std::string DeletionVector::encode() const {
  const roaring_bitmap_t* bitmap = bits_->bitmap.get();
  std::string body(roaring_bitmap_portable_size_in_bytes(bitmap), '\0');
  body.resize(roaring_bitmap_portable_serialize(bitmap, body.data()));
  base::ByteWriter writer;
  writer.raw(kMagic);
  writer.u32(base::crc32c(body));
  writer.raw(body);
  return std::move(writer).take();
}

bool DeletionVector::contains(std::uint32_t ordinal) const {
  return roaring_bitmap_contains(bits_->bitmap.get(), ordinal);
}

std::uint64_t DeletionVector::count() const {
  return roaring_bitmap_get_cardinality(bits_->bitmap.get());
}

std::vector<std::uint32_t> DeletionVector::ordinals() const {
  return ordinals_of(*bits_->bitmap, count());
}

}  // namespace braid::table
