// SPDX-License-Identifier: Apache-2.0
// The rows of one fragment of a schemaless table that have a label or edge type, from the
// fragment's footer if they are consecutive, and otherwise from its index file. They include rows
// that were later replaced or deleted.
// Layer: index. Threads: one.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "storage/index/index_store.h"
#include "storage/table/row_numbers.h"

namespace braid::index {

class LabelEntries {
 public:
  /// One for each fragment. `image` and `store` outlive the result.
  static Result<std::vector<LabelEntries>> open(const table::Image& image,
                                                std::span<const table::PinnedFragment> fragments,
                                                const std::string& label, IndexStore& store);

  Result<std::shared_ptr<const table::Fragment>> fragment() const { return image_->open(pinned_); }
  // For a label that is longer than an index key, these two include others with the same start.
  std::uint64_t size() const { return end_ - begin_; }
  /// Ascending. Requires: position < size().
  Result<std::uint32_t> ordinal(std::uint64_t position);

  /// Calls `visit(first, count)` for ascending runs of exactly the rows with the label.
  Status for_each_run(const std::function<void(std::uint32_t, std::uint32_t)>& visit,
                      const table::MayGoOn& may_go_on);

 private:
  LabelEntries() = default;
  /// False if the index file is needed.
  Result<bool> read_footer();
  Status seek(bool repairs);
  Result<bool> has_label(std::uint32_t row) const;

  const table::Image* image_ = nullptr;
  IndexStore* store_ = nullptr;
  table::PinnedFragment pinned_;
  std::string label_;
  /// Without a file, the two numbers are ordinals of rows, and not ranks of entries.
  std::optional<IndexFile> file_;
  std::uint64_t begin_ = 0;
  std::uint64_t end_ = 0;
  IndexBlock block_;
  std::uint64_t block_number_ = UINT64_MAX;
};

}  // namespace braid::index
