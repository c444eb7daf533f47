// SPDX-License-Identifier: Apache-2.0
#include "storage/index/label_entries.h"

#include <algorithm>

#include "storage/table/schemaless_row.h"

namespace braid::index {

Result<LabelEntries> LabelEntries::open(const table::Image& image,
                                        const table::PinnedFragment& pinned,
                                        const std::string& label, IndexStore& store) {
  LabelEntries out;
  out.store_ = &store;
  out.type_ = table::type_of(image.schema(), pinned.pin->table);
  out.pin_ = pinned.pin;
  out.label_ = label;
  BRAID_ASSIGN(out.rows_, image.open(pinned));
  if (!out.seek(false)) BRAID_TRY(out.seek(true));  // I7
  return out;
}

Status LabelEntries::seek(bool repairs) {
  const table::IndexDefinition definition = table::indexes_of(*type_).front();
  const FragmentIndex target{*pin_, *rows_, *type_, definition};
  const std::string key = table::label_key(label_).substr(0, table::kIndexKeyBytesMax);
  const KeyRange range{key, key + '\0'};
  BRAID_ASSIGN(file_, repairs ? store_->repair(target) : store_->file(target, range));
  BRAID_ASSIGN(begin_, file_->rank(range.begin));
  BRAID_ASSIGN(end_, file_->rank(range.end, begin_));
  return Unit{};
}

Result<std::uint32_t> LabelEntries::ordinal(std::uint64_t position) {
  const auto number = [&] { return (begin_ + position) / kBlockEntries; };
  if (block_number_ != number() && !file_->read(number(), block_)) {
    BRAID_TRY(seek(true));  // I7
    if (position >= size())
      return Error(ErrorCode::corrupt, "an index file does not match the rows of its data file");
    BRAID_TRY(file_->read(number(), block_));
  }
  block_number_ = number();
  return block_.ordinal((begin_ + position) % kBlockEntries);
}

Result<bool> LabelEntries::has_label(std::uint32_t row) const {
  BRAID_ASSIGN(const table::FragmentPlace place, rows_->place_of(row));
  BRAID_ASSIGN(const table::FragmentRow stored, rows_->read(place));
  return table::has_label_or_type(stored.row, {&label_, 1});
}

Status LabelEntries::for_each_run(const std::function<void(std::uint32_t, std::uint32_t)>& visit,
                                  const table::MayGoOn& may_go_on) {
  constexpr std::uint64_t kStride = 2048;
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
