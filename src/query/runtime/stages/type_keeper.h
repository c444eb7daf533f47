// SPDX-License-Identifier: Apache-2.0
// Keeps the types of properties that are assigned from parameters in JSON or from a data frame
// (base/value/restored_type.h). The model of a value is the one that it replaces. If there is none,
// it is the declared type, or what the first rows with the same label have in that property.
// Layer: runtime. Threads: one.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/value/restored_type.h"
#include "query/plan/given_values.h"
#include "query/runtime/context.h"

namespace braid::runtime {

class TypeKeeper {
 public:
  using Given = std::shared_ptr<const algebra::GivenValue>;

  explicit TypeKeeper(Context& context) : context_(context) {}

  /// False if the types are exact, so that the other functions would change nothing.
  bool applies_to(const Given& given) const { return notation_of(given).has_value(); }
  /// What to store in the property. `given` describes the value.
  Result<Datum> keep(const Given& given, Element element, std::string_view name, Datum value);
  /// The same for a property in the pattern of a MERGE, which has not matched. `type_error` if the
  /// value would have to become one that it does not equal.
  Result<Datum> keep_in_pattern(const Given& given, Element created, std::string_view name,
                                const Datum& value);
  /// Leaves only the properties, if the entries are those of a whole node or edge in JSON.
  void remove_element_members(const Given& given, Datum::Map& entries) const;

 private:
  std::optional<columnar::Notation> notation_of(const Given& given) const;
  /// Null if there is no model.
  Result<Value> model_for_new(Element element, std::string_view name);
  Result<const std::vector<Value>*> first_rows(TableId table, const std::string& label);

  Context& context_;
  /// The properties of the first rows, by table and label.
  std::map<std::pair<TableId, std::string>, std::vector<Value>> first_rows_;
};

}  // namespace braid::runtime
