// SPDX-License-Identifier: Apache-2.0
// In-memory index entries for unflushed rows that have none in the state store: rows under a
// `@key` or `@unique` without `@index`, and rows that are older than their `@index`. A lookup also
// turns to them if the state store has many more entries of flushed rows than of unflushed ones.
//
// The first lookup reads those rows. Later lookups read only the records committed since then.
// Records that are not durable yet may be discarded, so their entries are never cached.
// Threads: any.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>

#include "base/env/cache.h"
#include "braid/result.h"
#include "storage/index/state_entries.h"
#include "storage/state/state_view.h"
#include "storage/table/image.h"
#include "storage/table/index_definition.h"

namespace braid::index {

/// The entries that a snapshot at any position from `scanned_at` to `window.up_to` needs.
struct UnflushedEntries {
  TableId table;
  std::uint64_t index = 0;
  LogWindow window;
  Position scanned_at;
  std::size_t scanned_entries = 0;
  /// Null before the first scan.
  std::shared_ptr<const state::Overlay> entries = nullptr;
};

class UnflushedCache {
 public:
  UnflushedCache();

  /// A view with the state::index_key() of each row that is live at the end of the window, and
  /// possibly others. Requires: the window lies within a step of the image's lineage.
  Result<state::StateView> entries(const table::Image& image, const schema::RecordType& type,
                                   const table::IndexDefinition& index, const LogWindow& window);

 private:
  /// The cached entries that come closest to `wanted`; otherwise `wanted` itself.
  UnflushedEntries find(const UnflushedEntries& wanted);
  void replace(const UnflushedEntries& old, const UnflushedEntries& updated);

  const std::shared_ptr<const state::State> empty_state_;
  env::Cache<TableId, UnflushedEntries> cached_{
      {.entries_max = 256, .bytes_max = 8 * env::CachePool::of_process().stream_bytes()}};
};

}  // namespace braid::index
