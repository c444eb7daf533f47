// SPDX-License-Identifier: Apache-2.0
// Decides which computed vectors (schema::Embed) a write must set. Every write path uses this rule:
// a vector stays as long as its text does, and is computed or cleared when the text changes.
// Threads: one for each VectorSource.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "storage/schema/types.h"
#include "storage/table/change_builder.h"
#include "storage/table/change_set.h"

namespace braid::table {

/// Maps text to a vector. It must not wait for the network: the sequencer may call it.
/// An error with the reason kTextRefused shows that only this text cannot be embedded.
class VectorSource {
 public:
  virtual ~VectorSource() = default;
  /// Empty if the vector is not available.
  virtual Result<Value::Vector> vector_of(std::string_view text, std::string_view model,
                                          std::size_t dimensions) = 0;
  /// Counts the memory that a vector takes in a row beyond its floats.
  virtual void count_bytes(std::uint64_t /*bytes*/) {}
};

using Assignments = std::vector<std::pair<std::size_t, Value>>;
using Embeds = std::vector<const schema::Embed*>;

/// What applies to a node with these labels, at most one for each property. A typed table ignores
/// the labels.
Embeds embeds_for(const schema::NodeType& type, std::span<const std::string> labels);
Embeds embeds_of(const schema::NodeType& type, const RowImage& row);

/// Null unless the value is a text that has a vector: a string that is not empty.
const std::string* embeddable_text(const Value& value);

/// Empty unless the value is a vector, or a list of numbers that fit one.
Value::Vector floats_in(const Value& value);

/// The vector for this value of the text, in the form that the table stores. Null if there is none.
Result<Value> embedded_vector(const schema::NodeType& type, const schema::Embed& embed,
                              const Value& text, VectorSource& vectors);

/// Names the row in the error of a refused text. `id` is empty if the row has none yet.
Error with_refused_row(const Error& error, const schema::NodeType& type, const schema::Embed& embed,
                       std::string_view id);

/// One write to one node.
struct NodeWrite {
  enum class Form : std::uint8_t {
    kUpdate,  ///< omitted columns stay; schemaless properties are whole, and repeat stored values
    kPatch,   ///< omitted columns, schemaless properties and labels stay
    kWhole,   ///< whatever is omitted is removed
  };
  const schema::NodeType& type;
  /// Null for a new node.
  const RowImage* before;
  Assignments& assigned;
  Form form = Form::kUpdate;
  /// Unless null, the schemaless properties are changed only through these, which ascend by name.
  std::vector<std::pair<std::string_view, Value>>* members = nullptr;
  /// Unless null, the properties that the client has set.
  const std::vector<std::string>* named = nullptr;
};

/// Adds the vectors that the write must set or clear to `write.members` or `write.assigned`. A
/// vector that the write gives is left as it is. `vectors` may be null. Returns whether the outcome
/// depends on stored values that the write does not replace.
Result<bool> assign_embedded_vectors(const NodeWrite& write, VectorSource* vectors,
                                     VectorGaps& gaps);

/// For a row that was `earlier`, and has taken single values from `donor`, or from elsewhere if
/// that is null. It ends with the vector that one of the two has for its text, or with none.
void match_vectors_to_texts(const schema::NodeType& type, const RowImage& earlier,
                            const RowImage* donor, RowImage& row);

/// What a client is told of the gaps, with the remedy.
std::string missing_vectors_warning(std::uint64_t count);
std::string stale_vectors_warning(std::uint64_t count);
void add_vector_warnings(const VectorGaps& gaps, std::vector<std::string>& warnings);

}  // namespace braid::table
