// SPDX-License-Identifier: Apache-2.0
#include "storage/table/fragment_ranges.h"

#include <algorithm>
#include <utility>

#include "base/columns/packed/column.h"
#include "base/env/read_together.h"
#include "base/util/coding.h"
#include "storage/table/fragment.h"

namespace braid::table {
namespace {

/// A request is taken to cost as much as so many bytes.
constexpr std::uint64_t kBytesPerRequest = 131'072;
constexpr std::size_t kColumnHeaderGuessBytes = 4096;
constexpr std::size_t kLeadingBytesMax = 81'920;
/// A shorter run of whole columns may come from lookups.
constexpr std::uint32_t kScanRunMin = 2;
constexpr std::size_t kColumnsAheadMax = 48;
constexpr std::uint64_t kBytesAheadMax = std::uint64_t{32} << 20U;

// An Arrow file begins with its magic and the size of its first message. It ends with the size of
// its footer and the magic.
constexpr std::size_t kFirstMessageSizeOffset = 12;
constexpr std::size_t kFirstMessageOffset = 16;
constexpr std::size_t kAfterFooterBytes = 10;

std::string_view last_bytes(std::string_view bytes, std::size_t count) {
  return bytes.substr(bytes.size() - std::min(count, bytes.size()));
}

}  // namespace

Status load_footer(const env::PartialFile& file, std::size_t property_count) {
  const std::string_view bytes = file.bytes();
  const auto load_ends = [&](std::size_t head_bytes, std::size_t tail_bytes) {
    return env::read_together(2, [&](std::size_t is_tail) {
      return file.load(is_tail == 0 ? bytes.substr(0, head_bytes) : last_bytes(bytes, tail_bytes));
    });
  };
  // A property has a field in both copies of the schema, and statistics in the footer.
  BRAID_TRY(load_ends(1024 + (256 * property_count), 2048 + (1536 * property_count)));
  base::ByteReader head(bytes);
  head.raw(kFirstMessageSizeOffset);
  const std::size_t footer_bytes = base::ByteReader(last_bytes(bytes, kAfterFooterBytes)).u32();
  return load_ends(kFirstMessageOffset + head.u32(), footer_bytes + kAfterFooterBytes);
}

FragmentRanges::FragmentRanges(std::shared_ptr<const env::PartialFile> file,
                               std::vector<std::string> names,
                               const std::vector<std::string_view>& columns)
    : file_(std::move(file)), names_(std::move(names)), columns_(columns.size()) {
  for (std::size_t i = 0; i < columns.size(); ++i) columns_[i].bytes = columns[i];
}

void FragmentRanges::set_next(const std::shared_ptr<FragmentRanges>& next) {
  const env::Lock lock(mutex_);
  next_ = next;
}

FragmentRanges::Place FragmentRanges::after(std::size_t column) {
  if (column + names_.size() < columns_.size()) return {shared_from_this(), column + names_.size()};
  const env::Lock lock(mutex_);
  std::shared_ptr<FragmentRanges> next = next_.lock();
  if (next == nullptr) return {};
  const auto name = std::ranges::find(next->names_, names_[column % names_.size()]);
  if (name == next->names_.end()) return {};
  const auto position = static_cast<std::size_t>(name - next->names_.begin());
  return {std::move(next), position};
}

Status FragmentRanges::load_column(std::size_t column) {
  if (file_->has(columns_[column].bytes)) return Unit{};
  const std::uint32_t run = columns_[column].run;
  const std::size_t ahead =
      run < kScanRunMin ? 0 : std::min<std::size_t>(3 * run, kColumnsAheadMax);
  std::vector<Place> places{{shared_from_this(), column}};
  Place next = after(column);
  for (std::uint64_t bytes = 0; next.ranges != nullptr && places.size() <= ahead;) {
    bytes += next.get().bytes.size();
    if (bytes > kBytesAheadMax) break;
    places.push_back(next);
    next = next.ranges->after(next.column);
  }
  if (next.ranges != nullptr) next.get().run = run + static_cast<std::uint32_t>(places.size());
  return env::read_together(places.size(), [&](std::size_t i) {
    Status loaded = places[i].ranges->file_->load(places[i].get().bytes);
    return i == 0 ? loaded : Status(Unit{});
  });
}

Status FragmentRanges::load_header(std::size_t column, bool is_paged) {
  const std::string_view bytes = columns_[column].bytes;
  if (column % names_.size() == 0 && columns_[column].run < kScanRunMin && !file_->has(bytes)) {
    // A lookup reads the ids, and then a row. The narrow columns that follow come with them.
    std::size_t size = 0;
    std::size_t end = column;
    for (; end < column + names_.size() && size + columns_[end].bytes.size() <= kLeadingBytesMax;
         ++end)
      size += columns_[end].bytes.size();
    if (end < column + names_.size())
      size += std::min(columns_[end].bytes.size(), kColumnHeaderGuessBytes);
    const auto offset = static_cast<std::size_t>(bytes.begin() - file_->bytes().begin());
    const Place next = end > column ? after(column) : Place();
    if (next.ranges != nullptr) next.get().run = columns_[column].run + 1;
    BRAID_TRY(file_->load(file_->bytes().substr(offset, size)));
  }
  if (!is_paged || bytes.size() <= kBytesPerRequest || columns_[column].run >= kScanRunMin)
    return load_column(column);
  BRAID_TRY(file_->load(bytes.substr(0, kColumnHeaderGuessBytes)));
  return file_->load(bytes.substr(0, columnar::packed::Column::header_size(bytes)));
}

Status FragmentRanges::load_page(std::size_t column, std::string_view page) {
  if (page.empty()) return load_column(column);
  if (file_->has(page)) return Unit{};
  const std::uint64_t requests = ++columns_[column].page_requests;
  return requests * kBytesPerRequest > columns_[column].bytes.size() ? load_column(column)
                                                                     : file_->load(page);
}

void Fragment::read_in_ranges(std::shared_ptr<const env::PartialFile> partial) {
  std::vector<std::string> names;
  for (const columnar::arrow::Field& field : file_->schema().fields) names.push_back(field.name);
  std::vector<std::string_view> columns;
  for (const columnar::arrow::Buffer& column : packed_) columns.push_back(column.bytes());
  ranges_ = std::make_shared<FragmentRanges>(std::move(partial), std::move(names), columns);
}

void Fragment::precede(const Fragment& next) const {
  if (ranges_ != nullptr) ranges_->set_next(next.ranges_);
}

// Damage in a range may have happened on its way, and the digest of the whole file tells.
Status Fragment::repair_after(const Error& error) const {
  if (ranges_ == nullptr || error.code() != ErrorCode::corrupt) return error;
  BRAID_ASSIGN(const bool is_repaired, ranges_->file().repair());
  return is_repaired ? Status(Unit{}) : Status(error);
}

}  // namespace braid::table
