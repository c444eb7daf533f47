// SPDX-License-Identifier: Apache-2.0
#include "storage/index/packed_adjacency.h"

#include <algorithm>
#include <array>
#include <bit>
#include <string>
#include <utility>

#include "base/columns/packed/text_page.h"
#include "base/env/partial_file.h"
#include "base/util/radix_sort.h"

namespace braid::index {
namespace {

using columnar::arrow::Buffer;
using table::IdColumn;

constexpr std::string_view kPackedMagic = "BRAIDAD2";
constexpr std::size_t kDirectoryOffset = 40;
constexpr std::size_t kOrdinalsPerPage = 256;

struct OrdinalPage {
  std::uint64_t last_key = 0;
  std::uint64_t offset = 0;
  std::uint32_t size_bytes = 0;
  std::uint32_t sum = 0;
};
static_assert(sizeof(OrdinalPage) == 24);

std::size_t pages_per_side(const table::Fragment& fragment) {
  return (fragment.rows() - 1) / kOrdinalsPerPage + 1;
}

std::size_t directory_end(const table::Fragment& fragment) {
  return kDirectoryOffset + 2 * pages_per_side(fragment) * sizeof(OrdinalPage);
}

// A stable sort. Returns where each key was.
std::vector<std::uint32_t> sort_keys(std::vector<std::uint64_t>& keys) {
  struct Entry {  // without padding
    std::array<std::uint32_t, 2> key{};
    std::uint32_t row = 0;
  };
  const auto key_of = [](const Entry& entry) { return std::bit_cast<std::uint64_t>(entry.key); };
  std::vector<Entry> entries(keys.size());
  for (std::uint32_t row = 0; row < keys.size(); ++row)
    entries[row] = {std::bit_cast<decltype(Entry::key)>(keys[row]), row};
  if (!std::ranges::is_sorted(keys)) base::radix_sort(std::span(entries), key_of);
  std::ranges::transform(entries, keys.begin(), key_of);
  std::vector<std::uint32_t> rows(keys.size());
  std::ranges::transform(entries, rows.begin(), &Entry::row);
  return rows;
}

struct EndpointSearch {
  const table::Fragment& fragment;
  IdColumn column;
  std::string_view node;
  std::uint64_t key = columnar::packed::text_key(node);

  static Error damage() { return {ErrorCode::corrupt, "an adjacency index is damaged"}; }

  Result<table::FragmentPlace> place_of(std::uint64_t ordinal) const {
    if (ordinal >= fragment.rows()) return damage();
    return fragment.place_of(static_cast<std::uint32_t>(ordinal));
  }

  Status in_page(std::string_view bytes, std::size_t count, std::vector<std::uint32_t>& out) const {
    base::ByteReader in(bytes);
    const columnar::packed::Integers ordinals(in, count);
    if (in.failed()) return damage();
    std::size_t at = 0;
    for (std::size_t high = count; at < high;) {
      const std::size_t middle = (at + high) / 2;
      BRAID_ASSIGN(const table::FragmentPlace place, place_of(ordinals[middle]));
      BRAID_ASSIGN(const std::uint64_t found, fragment.key(place, column));
      if (found < key) {
        at = middle + 1;
      } else {
        high = middle;
      }
    }
    for (std::string scratch; at < count; ++at) {
      BRAID_ASSIGN(const table::FragmentPlace place, place_of(ordinals[at]));
      BRAID_ASSIGN(const std::string_view found, fragment.text(place, column, scratch));
      if (found == node) {
        out.push_back(static_cast<std::uint32_t>(ordinals[at]));
      } else if (columnar::packed::text_key(found) != key) {
        break;
      }
    }
    return Unit{};
  }

  Status in_file(const Buffer& file, std::vector<std::uint32_t>& out) const {
    out.clear();
    const std::size_t count = pages_per_side(fragment);
    const auto* const directory =
        reinterpret_cast<const OrdinalPage*>(file.data() + kDirectoryOffset);
    const std::span pages(directory + (column == IdColumn::src ? 0 : count), count);
    for (auto page = std::ranges::lower_bound(pages, key, {}, &OrdinalPage::last_key);
         page != pages.end(); ++page) {
      if (page->offset > file.size()) return damage();
      const std::string_view bytes = file.bytes().substr(page->offset, page->size_bytes);
      if (file.partial() != nullptr) BRAID_TRY(file.partial()->load_ahead(bytes));
      if (base::crc32c(bytes) != page->sum) return damage();
      const std::size_t first = static_cast<std::size_t>(page - pages.begin()) * kOrdinalsPerPage;
      BRAID_TRY(
          in_page(bytes, std::min<std::size_t>(kOrdinalsPerPage, fragment.rows() - first), out));
      if (page->last_key != key) break;
    }
    return Unit{};
  }
};

}  // namespace

Result<Buffer> PackedAdjacency::build(const table::Fragment& fragment, const base::Digest& digest) {
  if (fragment.rows() > UINT32_MAX)
    return Error(ErrorCode::resource_limit, "a fragment is too large for an adjacency index");
  base::ByteWriter directory;
  directory.raw(kPackedMagic);
  directory.array(digest);
  base::ByteWriter out(std::string(directory_end(fragment) + 4, '\0'));
  std::vector<std::uint64_t> keys;
  keys.reserve(fragment.rows());
  for (const IdColumn column : {IdColumn::src, IdColumn::dst}) {
    keys.clear();
    for (std::size_t batch = 0; batch < fragment.batch_count(); ++batch)
      BRAID_TRY(fragment.append_keys(batch, column, keys));
    const std::vector<std::uint32_t> rows = sort_keys(keys);
    for (std::size_t first = 0; first < rows.size(); first += kOrdinalsPerPage) {
      const std::size_t count = std::min(kOrdinalsPerPage, rows.size() - first);
      std::array<std::uint64_t, kOrdinalsPerPage> run{};
      std::copy_n(&rows[first], count, run.begin());
      const std::size_t offset = out.size();
      columnar::packed::write_integers({run.data(), count}, out);
      directory.u64(keys[first + count - 1]);
      directory.u64(offset);
      directory.u32(static_cast<std::uint32_t>(out.size() - offset));
      directory.u32(base::crc32c(std::string_view(out.view()).substr(offset)));
    }
  }
  directory.u32(base::crc32c(directory.view()));
  const auto bytes = std::make_shared<std::string>(std::move(out).take());
  directory.view().copy(bytes->data(), directory.size());
  return Buffer(*bytes, bytes);
}

Status PackedAdjacency::load_directory(const table::Fragment& fragment, const Buffer& file) {
  Status loaded =
      env::load_range(file.partial(), file.bytes().substr(0, directory_end(fragment) + 4));
  return loaded || env::calls_for_rebuild(loaded.error()) ? Status(Unit{}) : loaded;
}

PackedAdjacency::PackedAdjacency(std::shared_ptr<const table::Fragment> fragment,
                                 const base::Digest& digest, Buffer file)
    : fragment_(std::move(fragment)), digest_(digest) {
  base::ByteReader in(file.bytes());
  const std::string_view directory = in.raw(directory_end(*fragment_));
  if (in.u32() == base::crc32c(directory) && directory.starts_with(kPackedMagic) &&
      directory.substr(kPackedMagic.size()).starts_with(base::as_view(digest))) {
    file_ = std::move(file);
  } else if (file.partial() != nullptr) {
    file.partial()->discard();
  }
}

bool PackedAdjacency::is_file_intact() const {
  if (file_.empty()) return false;
  const auto* const directory =
      reinterpret_cast<const OrdinalPage*>(file_.data() + kDirectoryOffset);
  const std::span pages(directory, 2 * pages_per_side(*fragment_));
  return pages.back().offset + pages.back().size_bytes == file_.size() &&
         std::ranges::all_of(pages, [this](const OrdinalPage& page) {
           return page.offset <= file_.size() &&
                  base::crc32c(file_.bytes().substr(page.offset, page.size_bytes)) == page.sum;
         });
}

Result<bool> PackedAdjacency::matches_rows() const {
  if (!is_file_intact()) return false;
  const auto* page = reinterpret_cast<const OrdinalPage*>(file_.data() + kDirectoryOffset);
  const std::uint64_t rows = fragment_->rows();
  for (const IdColumn column : {IdColumn::src, IdColumn::dst}) {
    // If the pairs of key and ordinal ascend strictly, no row is there twice.
    std::pair<std::uint64_t, std::uint64_t> lowest;
    for (std::uint64_t first = 0; first < rows; first += kOrdinalsPerPage, ++page) {
      const std::size_t count = std::min<std::size_t>(kOrdinalsPerPage, rows - first);
      base::ByteReader in(file_.bytes().substr(page->offset, page->size_bytes));
      const columnar::packed::Integers ordinals(in, count);
      for (std::size_t i = 0; i < count; ++i) {
        if (in.failed() || ordinals[i] >= rows) return false;
        const std::uint64_t ordinal = ordinals[i];
        BRAID_ASSIGN(const auto place, fragment_->place_of(static_cast<std::uint32_t>(ordinal)));
        BRAID_ASSIGN(const std::uint64_t key, fragment_->key(place, column));
        if (std::pair(key, ordinal) < lowest) return false;
        lowest = {key, ordinal + 1};
      }
      if (page->last_key != lowest.first) return false;
    }
  }
  return true;
}

Result<std::span<const std::uint32_t>> PackedAdjacency::edges_of(
    std::string_view node, state::Direction direction, std::vector<std::uint32_t>& scratch) const {
  const EndpointSearch search{
      *fragment_, direction == state::Direction::kOut ? IdColumn::src : IdColumn::dst, node};
  const Status found = file_.empty() ? EndpointSearch::damage() : search.in_file(file_, scratch);
  if (!found) {
    if (!env::calls_for_rebuild(found.error())) return found.error();
    if (file_.partial() != nullptr) file_.partial()->discard();
    const env::Lock lock(mutex_);
    if (rebuilt_.empty()) {
      BRAID_ASSIGN(rebuilt_, build(*fragment_, digest_));
    }
    BRAID_TRY(search.in_file(rebuilt_, scratch));
  }
  return std::span<const std::uint32_t>(scratch);
}

Result<std::uint64_t> PackedAdjacency::estimate_degree(std::string_view node,
                                                       state::Direction direction) const {
  const auto from_directory = [&](const Buffer& file) -> std::uint64_t {
    const std::size_t count = pages_per_side(*fragment_);
    const auto* const directory =
        reinterpret_cast<const OrdinalPage*>(file.data() + kDirectoryOffset);
    const std::span pages(directory + (direction == state::Direction::kOut ? 0 : count), count);
    const auto ending = std::ranges::equal_range(pages, columnar::packed::text_key(node), {},
                                                 &OrdinalPage::last_key);
    return ending.empty() ? 0 : (ending.size() - 1) * kOrdinalsPerPage;
  };
  if (!file_.empty()) return from_directory(file_);
  const env::Lock lock(mutex_);
  if (rebuilt_.empty()) {
    BRAID_ASSIGN(rebuilt_, build(*fragment_, digest_));
  }
  return from_directory(rebuilt_);
}

}  // namespace braid::index
