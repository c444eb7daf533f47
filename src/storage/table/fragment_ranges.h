// SPDX-License-Identifier: Apache-2.0
// Decides which ranges of a packed fragment in shared storage are downloaded.
//
// A lookup loads the header of a column and one page. Once the requests for single pages have taken
// about as long as the column would, all of it is loaded. When the same column of consecutive
// batches has been loaded whole, a scan is assumed, and the following batches are loaded with it,
// also those of the table's next fragments. The further the scan gets, the more are loaded at once.
// Layer: table. Threads: any.
#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/mutex.h"
#include "base/env/partial_file.h"
#include "braid/result.h"

namespace braid::table {

/// Loads what opening a fragment reads. `property_count` only helps to guess how much that is.
Status load_footer(const env::PartialFile& file, std::size_t property_count = 0);

/// A column of a batch is identified by `batch * names.size() + column`.
class FragmentRanges : public std::enable_shared_from_this<FragmentRanges> {
 public:
  FragmentRanges(std::shared_ptr<const env::PartialFile> file, std::vector<std::string> names,
                 const std::vector<std::string_view>& columns);

  const env::PartialFile& file() const { return *file_; }
  /// `is_paged`: whether the column can be read in parts.
  Status load_header(std::size_t column, bool is_paged);
  /// An empty `page` stands for the whole column.
  Status load_page(std::size_t column, std::string_view page);
  /// Names the fragment that a scan is likely to read after this one.
  void set_next(const std::shared_ptr<FragmentRanges>& next) BRAID_EXCLUDES(mutex_);

 private:
  struct Column {
    std::string_view bytes;
    std::atomic<std::uint32_t> page_requests{0};
    /// How many batches directly before this one have had this column loaded whole.
    std::atomic<std::uint32_t> run{0};
  };
  struct Place {
    std::shared_ptr<FragmentRanges> ranges;
    std::size_t column = 0;
    Column& get() const { return ranges->columns_[column]; }
  };

  Status load_column(std::size_t column);
  /// The same column of the next batch. It has no `ranges` if there is none.
  Place after(std::size_t column) BRAID_EXCLUDES(mutex_);

  const std::shared_ptr<const env::PartialFile> file_;
  const std::vector<std::string> names_;
  std::vector<Column> columns_;
  env::Mutex mutex_;
  std::weak_ptr<FragmentRanges> next_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::table
