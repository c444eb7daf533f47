// SPDX-License-Identifier: Apache-2.0
// Keeps the amounts of each property in one unit, across the files of a load and across loads.
// Layer: input.
// Threads: see each class.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/env/mutex.h"
#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/value_reader.h"
#include "storage/schema/named_declaration.h"

namespace braid::tabular {

struct PropertyName {
  bool is_edge = false;
  /// In a schemaless graph, a label or an edge type.
  std::string_view type;
  std::string_view property;
};

/// The `unit` clauses of the plan, and the units that a load finds. Threads: any.
class Units {
 public:
  explicit Units(const schema::NamedList& plan);

  /// The unit of the property, which becomes `found` if it has none. It is empty if both are.
  std::string settle(const PropertyName& name, std::string_view found = {}) BRAID_EXCLUDES(mutex_);
  bool has_percentages() const BRAID_EXCLUDES(mutex_);
  /// The units that the plan lacks, in one declaration for each type.
  schema::NamedList additions() const BRAID_EXCLUDES(mutex_);

 private:
  mutable env::Mutex mutex_;
  std::map<std::tuple<bool, std::string, std::string>, std::string> units_ BRAID_GUARDED_BY(mutex_);
  std::vector<schema::NamedDeclaration> additions_ BRAID_GUARDED_BY(mutex_);
};

/// Checks the numbers of one chunk. Threads: one at a time.
class UnitCheck {
 public:
  /// It accepts everything if `units` is null.
  explicit UnitCheck(Units* units)
      : units_(units), has_percentages_(units != nullptr && units->has_percentages()) {}

  /// False if check() would accept the cell and learn nothing.
  bool applies_to(const Cell& cell, const Column& read) const {
    return has_percentages_ ||
           (units_ != nullptr && (cell.kind <= Cell::Kind::kString ? may_be_amount(cell.text)
                                                                   : !read.format_unit.empty()));
  }
  bool is_percentage(const PropertyName& name) const;
  /// `value` was read from the cell. `is_guess`: inference chose the property's type, so it holds
  /// plain numbers unless it has a unit.
  std::optional<load::ValueProblem> check(std::size_t column, const PropertyName& name,
                                          const HeaderField& field, const Column& read,
                                          const Cell& cell, const Value& value, bool is_guess);

 private:
  struct Known {
    bool is_edge = false;
    std::string type;
    std::string unit;
  };

  Units* units_;
  bool has_percentages_;
  /// By column, for the type of the last row.
  std::vector<Known> known_;
};

}  // namespace braid::tabular
