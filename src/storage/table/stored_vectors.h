// SPDX-License-Identifier: Apache-2.0
// Finds the computed vectors of a snapshot by their texts. A load that replaces rows reuses them
// also for rows that have no key, or have another one now.
// Threads: one.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>

#include "storage/table/embedded_vectors.h"
#include "storage/table/image.h"

namespace braid::table {

class StoredVectors final : public VectorSource {
 public:
  /// The first lookup scans the tables that have computed vectors. Texts whose entries do not fit
  /// in `memory_bytes` are not found.
  StoredVectors(Image image, std::uint64_t memory_bytes, std::function<Status()> poll)
      : image_(std::move(image)), bytes_left_(memory_bytes), poll_(std::move(poll)) {}

  Result<Value::Vector> vector_of(std::string_view text, std::string_view model,
                                  std::size_t dimensions) override;

 private:
  struct Place {
    TableId table;
    const schema::Embed* embed = nullptr;
    std::string id;
  };

  Status add_row(const schema::NodeType& type, const RowImage& row);

  Image image_;
  std::uint64_t bytes_left_;
  std::function<Status()> poll_;
  bool is_scanned_ = false;
  /// By a hash of the text, the model and the size.
  std::unordered_map<std::uint64_t, Place> places_;
};

}  // namespace braid::table
