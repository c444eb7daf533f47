// SPDX-License-Identifier: Apache-2.0
// Keeps vectors out of the way: text for people shows their size, and a result can omit them.
// studio/src/ui/vectors.ts and python/braid/_vectors.py have the same rule for what a vector is.
// Layer: operations. Threads: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "braid/query_types.h"
#include "braid/value.h"
#include "engine/operations/field.h"

namespace braid::ops {

class Arguments;

std::string check_true_or_false(std::string_view value);

/// A boolean in the JSON interfaces. table.cc adds it to the operations that return properties.
inline constexpr Field kVectors{
    .name = "vectors",
    .placeholder = "[true|false]",
    .help = "Print every number of a vector in a table too, or with false omit vectors",
    .check = check_true_or_false,
    .bare_value = "true"};
/// Of the field in the JSON interfaces.
inline constexpr const char* kVectorsHelp = "If false, omit vectors";
/// The member of a result that names the properties and columns whose vectors it lacks.
inline constexpr const char* kOmittedVectors = "omitted_vectors";

/// How text for people shows a vector.
enum class Vectors : std::uint8_t { kWhole, kSize };
/// kWhole for an operation that lacks kVectors.
Vectors shown_vectors(const Arguments& arguments);
bool omits_vectors(const Arguments& arguments);

/// The length of a list of at least 32 numbers, or 256 if all are whole. 0 for any other value.
std::size_t vector_size(const Value& value);

/// Appends JSON, in which a vector may be `<vector of 768 numbers>`.
void append_shown_json(std::string& out, const Value& value, Vectors shown);
/// The same for append_readable().
void append_readable(std::string& out, const Value& value, Vectors shown);
using AppendValue = void(std::string& out, const Value& value, Vectors shown);
/// Appends a list or an object, whose parts `append` writes.
void append_parts(std::string& out, const Value& value, Vectors shown, AppendValue* append);
/// For a table: the text of a value that has vectors, with their sizes. Any other value as it is.
Value with_vector_sizes(const Value& value);

/// Removes vectors, and leaves no placeholder that a client could store. An object loses the
/// member. Where a position must stay, as in a list, the vector becomes null.
class VectorOmitter {
 public:
  void omit(Value::Object& object);
  void omit(const std::vector<std::string>& columns, std::vector<Value>& row);
  void omit(QueryResult& result);
  /// The names so far, or the first ones of many.
  Value::List names() const { return {names_.begin(), names_.end()}; }
  /// Appends kOmittedVectors, unless nothing was omitted.
  void report(Value::Object& result) const;

 private:
  void omit(const std::string& name, Value& value);
  void note(const std::string& name);

  std::set<std::string> names_;
};

/// Omits the vectors of a whole result, and reports them in it.
void omit_vectors(Value::Object& result);

}  // namespace braid::ops
