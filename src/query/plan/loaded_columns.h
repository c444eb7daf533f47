// SPDX-License-Identifier: Apache-2.0
// Converts the values that a statement writes to the columns of a schemaless graph's plan
// (docs/user/data/schemaless.md). The readers of loads do the conversion; the engine supplies them.
// Layer: plan. Threads: one.
#pragma once

#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/value.h"
#include "query/datum/datum.h"

namespace braid::schema {
class Schema;
struct NamedDeclaration;
}  // namespace braid::schema

namespace braid::algebra {

struct StatedType;

using ColumnReader = std::function<Result<Value>(const Value&)>;
/// As tabular::column_reader().
using OpenColumn = ColumnReader (*)(const schema::Schema&, const schema::NamedDeclaration& plan,
                                    const std::string& name);

/// Whether the graph is schemaless and has a plan.
bool has_loaded_columns(const schema::Schema& schema);

class LoadedColumns {
 public:
  using Labels = std::span<const std::string_view>;

  /// A clause `column` whose type is not `any`.
  struct Column {
    const schema::NamedDeclaration* plan = nullptr;
    std::string_view name;
    std::string_view word;
    bool has_unit = false;
    /// It is opened for the first value that needs it.
    ColumnReader read = {};

    /// False for the types that store every value as it is.
    bool converts() const { return word != "string" && word != "boolean"; }
    bool belongs_to(bool is_edge, Labels labels) const;
  };

  /// The schema outlives it. Only convert() needs `open`.
  explicit LoadedColumns(const schema::Schema& schema, OpenColumn open = nullptr)
      : schema_(schema), open_(open), is_empty_(!has_loaded_columns(schema)) {}

  bool empty() const { return is_empty_; }
  /// The columns with this name in all plans.
  std::span<Column> named(std::string_view name);
  /// The first that a row with these labels has, or null.
  const Column* find(bool is_edge, Labels labels, std::string_view name);
  /// What such a row stores for the value. `stated` may be null. `type_error` if a column refuses
  /// the value, or if two columns would store different values.
  Result<datum::Datum> convert(bool is_edge, Labels labels, std::string_view name,
                               const datum::Datum& value, const StatedType* stated);

 private:
  Result<datum::Datum> read(Column& column, const datum::Datum& value);

  const schema::Schema& schema_;
  OpenColumn open_;
  bool is_empty_;
  std::map<std::string, std::vector<Column>, std::less<>> by_name_;
};

}  // namespace braid::algebra
