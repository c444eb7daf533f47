// SPDX-License-Identifier: Apache-2.0
// Finds the type that all stored values of a property have in a schemaless graph. It counts the
// visible rows as they were when the statement began, with the earlier writes of its transaction.
// They are not in the read set, because each insert would then conflict with every other.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/value/restored_type.h"
#include "query/runtime/graph/table_reader.h"

namespace braid::runtime {

/// False if no model can change the value. It spares most values the search for a model.
bool may_have_lost_type(const Datum& value, columnar::Notation notation, bool is_replacing);

class StoredTypes {
 public:
  struct Property {
    bool is_edge = false;
    /// The rows with any of them count.
    std::vector<std::string> labels;
    std::string name;

    friend auto operator<=>(const Property&, const Property&) = default;
  };

  explicit StoredTypes(ReadContext& context) : context_(context), memory_(context.budget) {}

  /// A model for columnar::restore_type() of this value. Each of its parts has the type that all
  /// stored values have in that place, and is null if they differ. A model that could not change
  /// the value may be null too.
  Result<Value> model_for(const Property& property, const Datum& value, columnar::Restoring how);
  /// Whether there are values, and all are datetimes without a zone.
  Result<bool> has_only_local_times(const Property& property);
  /// Whether a row with the first of the labels holds exactly this text.
  Result<bool> has_text(const Property& property, std::string_view text);

 private:
  struct Known {
    /// It has the type of one stored value, and is absent if there is none.
    std::optional<Value> witness;
    std::optional<Value> model = {};
  };

  Result<Known*> known_of(const Property& property);
  Result<std::optional<Value>> find_witness(const Property& property);
  Result<Value> common_model(const Property& property);

  ReadContext& context_;
  std::map<Property, Known> known_;
  /// Whether the property has any text.
  std::map<Property, bool> has_texts_;
  datum::Reservation memory_;
};

}  // namespace braid::runtime
