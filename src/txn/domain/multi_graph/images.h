// SPDX-License-Identifier: Apache-2.0
// The before and after images of a transaction, encrypted with AES-256-GCM.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/table/change_builder.h"
#include "txn/domain/multi_graph/entry.h"

namespace braid::multi_graph {

inline constexpr std::size_t kImageKeyBytes = 32;

/// Of one graph.
struct Images {
  /// Encoded change sets. `before` reverses `after`.
  std::string after;
  std::string before;
  /// Of `after`, without the rows that the caller may not see.
  table::RowCounts counts;
  /// Of `after`.
  std::vector<table::Mark> marks;
};

/// Binds the images to the transaction's id and digest. Requires: the key is used only once.
Result<std::string> encrypt_images(const std::vector<Images>& images, std::string_view key,
                                   const Entry& parent);
/// Nothing if the key is wrong or the bytes are damaged.
std::optional<std::vector<Images>> decrypt_images(std::string bytes, std::string_view key,
                                                  const Entry& parent);

}  // namespace braid::multi_graph
