// SPDX-License-Identifier: Apache-2.0
#include "storage/index/label_entries.h"

#include <algorithm>

#include "base/env/read_together.h"
#include "storage/table/label_counts.h"
#include "storage/table/schemaless_row.h"

namespace braid::index {

Result<std::vector<LabelEntries>> LabelEntries::open(
    const table::Image& image, std::span<const table::PinnedFragment> fragments,
    const std::string& label, IndexStore& store) {
  std::vector<LabelEntries> all(fragments.size(), LabelEntries());
  BRAID_TRY(env::read_together(all.size(), [&](std::size_t i) -> Status {
    LabelEntries& out = all[i];
    out.image_ = &image;
    out.store_ = &store;
    out.pinned_ = fragments[i];
    out.label_ = label;
    BRAID_ASSIGN(const bool is_known, out.read_footer());
    if (is_known) return Unit{};
    const Status found = out.seek(false);
    return found || !env::calls_for_rebuild(found.error()) ? found : out.seek(true);  // I7
  }));
  return all;
}

Result<bool> LabelEntries::read_footer() {
  if (!pinned_.pin->summary.may_have_label(label_)) return true;
  BRAID_ASSIGN(const auto rows, fragment());
  if (rows->label_counts() == nullptr) return false;
  const table::LabelCount count = rows->label_counts()->of(label_);
  begin_ = count.first;
  end_ = count.end;
  return count.is_range();
}

Status LabelEntries::seek(bool repairs) {
  const schema::RecordType& type = *table::type_of(image_->schema(), pinned_.pin->table);
  const table::IndexDefinition definition = table::indexes_of(type).front();
  const std::string key = table::label_key(label_).substr(0, table::kIndexKeyBytesMax);
  const KeyRange range{key, key + '\0'};
  if (!repairs) {
    BRAID_ASSIGN(file_, store_->stored(*pinned_.pin, definition.id));
  }
  if (repairs || !file_) {
    BRAID_ASSIGN(const auto rows, fragment());
    const FragmentIndex target{*pinned_.pin, *rows, type, definition};
    BRAID_ASSIGN(file_, repairs ? store_->repair(target) : store_->file(target, range));
  }
  BRAID_ASSIGN(begin_, file_->rank(range.begin));
  BRAID_ASSIGN(end_, file_->rank(range.end, begin_));
  return Unit{};
}

Result<std::uint32_t> LabelEntries::ordinal(std::uint64_t position) {
  if (!file_) return static_cast<std::uint32_t>(begin_ + position);
  const auto number = [&] { return (begin_ + position) / file_->block_entries(); };
  if (const Status read =
          block_number_ == number() ? Status(Unit{}) : file_->read(number(), block_);
      !read) {
    if (!env::calls_for_rebuild(read.error())) return read.error();
    BRAID_TRY(seek(true));  // I7
    if (position >= size())
      return Error(ErrorCode::corrupt, "an index file does not match the rows of its data file");
    BRAID_TRY(file_->read(number(), block_));
  }
  block_number_ = number();
  return block_.ordinal((begin_ + position) % file_->block_entries());
}

Result<bool> LabelEntries::has_label(std::uint32_t row) const {
  BRAID_ASSIGN(const auto rows, fragment());
  BRAID_ASSIGN(const table::FragmentPlace place, rows->place_of(row));
  BRAID_ASSIGN(const table::FragmentRow stored, rows->read(place));
  return table::has_label_or_type(stored.row, {&label_, 1});
}

Status LabelEntries::for_each_run(const std::function<void(std::uint32_t, std::uint32_t)>& visit,
                                  const table::MayGoOn& may_go_on) {
  constexpr std::uint64_t kStride = 2048;
  if (!file_) {
    visit(static_cast<std::uint32_t>(begin_), static_cast<std::uint32_t>(size()));
    return Unit{};
  }
  const bool is_exact = table::label_key(label_).size() < table::kIndexKeyBytesMax;
  for (std::uint64_t begin = 0; begin < size(); begin += kStride) {
    BRAID_TRY(may_go_on());
    const auto count = static_cast<std::uint32_t>(std::min(kStride, size() - begin));
    BRAID_ASSIGN(const std::uint32_t first, ordinal(begin));
    BRAID_ASSIGN(const std::uint32_t last, ordinal(begin + count - 1));
    if (is_exact && last >= first && last - first == count - 1) {
      visit(first, count);
      continue;
    }
    for (std::uint32_t i = 0; i < count; ++i) {
      BRAID_ASSIGN(const std::uint32_t row, ordinal(begin + i));
      BRAID_ASSIGN(const bool has, is_exact ? Result<bool>(true) : has_label(row));
      if (has) visit(row, 1);
    }
  }
  return Unit{};
}

}  // namespace braid::index
