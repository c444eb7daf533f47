// SPDX-License-Identifier: Apache-2.0
// Decides which computed vectors (schema::Embed) a write must set. Every write path uses this rule:
// a vector stays as long as its text does, and is computed or cleared when the text changes. Each
// stored vector therefore belongs to the text beside it, and to the model in the schema.
// Threads: one for each VectorSource.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "braid/warning.h"
#include "storage/schema/evolution.h"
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
  /// The model that vector_of() uses if it is given none. Empty if that is unknown.
  virtual std::string default_model() const { return {}; }
  /// WriteOptions::given_vectors.
  virtual bool vouches_for_all() const { return false; }
  /// The model, if the input has a stamp (vector_stamps.h) of this text and vector.
  virtual std::optional<std::string> stamped_model(std::string_view /*text*/,
                                                   const Value& /*vector*/) {
    return std::nullopt;
  }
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
  /// Unless null, it is asked for a given vector that nothing vouches for and nothing can compute.
  VectorSource* stored = nullptr;
};

/// Adds the vectors that the write must set or clear to `write.members` or `write.assigned`. A
/// vector that the write gives with a new text is replaced unless something vouches for it;
/// `bad_request` if that is not possible. `vectors` may be null. Returns whether the outcome
/// depends on stored values that the write does not replace.
Result<bool> assign_embedded_vectors(const NodeWrite& write, VectorSource* vectors,
                                     VectorGaps& gaps);

/// Notes the model of a vector, unless the schema has one. `embed` is a member of `type.embeds`.
void note_model(const schema::NodeType& type, const schema::Embed& embed, std::string model,
                VectorGaps& gaps);

/// For a row that is combined from `versions`, which may include null. Each vector becomes one that
/// a version has for the row's text: preferably the present one, and null if there is none.
void follow_texts(const schema::NodeType& type, std::span<const RowImage* const> versions,
                  RowImage& row);

/// For a row that was written under `earlier`, and has been converted to `type` by `columns`.
/// Clears the vectors of another text property or model. Of those that `earlier` does not compute,
/// it clears the ones that `base`, if not null, has beside another text.
void clear_foreign_vectors(const schema::NodeType& earlier, const schema::Pairing& columns,
                           const schema::NodeType& type, const RowImage* base, RowImage& row);

/// What a client is told of the gaps, with the remedy.
std::string missing_vectors_warning(std::uint64_t count);
void add_vector_warnings(const VectorGaps& gaps, std::vector<Warning>& warnings);

}  // namespace braid::table
