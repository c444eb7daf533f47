// SPDX-License-Identifier: Apache-2.0
// Decides which `@embed` vectors a write must set. Every write path uses this rule.
// Threads: one for each VectorSource.
#pragma once

#include <cstddef>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "storage/schema/types.h"
#include "storage/table/change_set.h"

namespace braid::table {

/// Maps text to a vector. It must not wait for the network: the sequencer may call it.
/// An error with the reason kTextRefused shows that only this text cannot be embedded.
class VectorSource {
 public:
  virtual ~VectorSource() = default;
  virtual Result<Value::Vector> vector_of(std::string_view text, std::string_view model,
                                          std::size_t dimensions) = 0;
};

/// The vector for this value of the source property; null if the text is null or empty.
Result<Value> embedded_vector(const schema::NodeType& type, const schema::Embed& embed,
                              const Value& text, VectorSource& vectors);

/// Names the row in the error of a refused text. `id` is empty if the row has none yet.
Error with_refused_row(const Error& error, const schema::NodeType& type, const schema::Embed& embed,
                       std::string_view id);

/// Assigns each vector whose source is assigned, unless it is assigned a value other than null.
/// `current` is the row before the write, or null. Its vector is reused if the text is unchanged.
Status assign_embedded_vectors(const schema::NodeType& type, const RowImage* current,
                               VectorSource& vectors,
                               std::vector<std::pair<std::size_t, Value>>& assigned);

}  // namespace braid::table
