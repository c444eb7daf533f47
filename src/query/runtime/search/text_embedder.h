// SPDX-License-Identifier: Apache-2.0
// Turns the texts of a vector search into vectors.
// Layer: runtime. Threads: one at a time.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"

namespace braid::runtime {

/// An empty model means the configured one.
class TextEmbedder {
 public:
  virtual ~TextEmbedder() = default;
  virtual Result<std::vector<float>> embed_query(std::string_view text, std::string_view model,
                                                 std::size_t dimensions) = 0;
  /// For the texts of nodes. The error of a text that is refused has its index as the detail "row".
  virtual Result<std::vector<std::vector<float>>> embed_documents(
      std::span<const std::string> texts, std::string_view model, std::size_t dimensions) = 0;
  /// The number of texts in one request.
  virtual std::size_t batch_size() const = 0;
};

}  // namespace braid::runtime
