// SPDX-License-Identifier: Apache-2.0
// Writes the next image of the archive: the previous one, merged with the effects of later records.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/archive/entry_file.h"
#include "storage/state/bulk_entries.h"
#include "txn/maintenance/truncation.h"

namespace braid::maintenance {

/// The arguments outlive it. ArchivedLog::remove_replaced() deletes its spill files.
class ImageWriter {
 public:
  ImageWriter(const archive::Folder& folder, const archive::Manifest& previous,
              const TruncationPlan& plan);

  /// A later write to a key replaces an earlier one.
  Status add(std::vector<state::StateWrite> writes);
  Status add_bulk(const state::BulkWrite& write) {
    return write.for_each_batch([this](auto batch) { return add(std::move(batch)); });
  }
  /// Sets `image` and `keys`.
  Status finish(archive::Manifest& next);

 private:
  Status add_key(const state::StateWrite& entry);
  Status merge_small_key_files();
  Status spill();
  /// Call it in key order.
  Result<bool> is_kept(const state::StateWrite& entry);
  /// Merges the buffer and the sorted files from `first` on: into the image if that is 0, otherwise
  /// into a spill file.
  Result<archive::FileRef> merge(std::size_t first);

  const archive::Folder& folder_;
  const TruncationPlan& plan_;
  std::vector<archive::FileRef> key_files_;
  std::unique_ptr<archive::EntryWriter> new_keys_;
  /// Sorted files, oldest first.
  std::vector<archive::FileRef> sorted_;
  std::size_t spills_ = 0;
  const std::uint64_t sort_bytes_;
  std::map<std::string, std::optional<std::string>> buffer_;
  std::uint64_t buffer_bytes_ = 0;
  /// The version prefix of the last domain entry whose oldest needed version was seen.
  std::string settled_;
};

}  // namespace braid::maintenance
