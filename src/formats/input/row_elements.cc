// SPDX-License-Identifier: Apache-2.0
#include "formats/input/row_elements.h"

#include "base/util/references.h"
#include "base/value/float_list.h"

namespace braid::load {

bool has_more_elements(std::string_view json, std::uint64_t limit) {
  if (json.size() <= limit) return false;
  std::uint64_t count = 0;
  bool is_in_string = false;
  for (std::size_t at = 0; at < json.size() && count <= limit; ++at) {
    const char byte = json[at];
    if (byte == '"') is_in_string = !is_in_string;
    if (is_in_string && byte == '\\') ++at;
    if (!is_in_string && (byte == ',' || byte == '[' || byte == '{')) ++count;
  }
  return count > limit;
}

Error too_many_elements(std::uint64_t limit) {
  return Error(ErrorCode::resource_limit, "the row has too many list elements for the memory limit")
      .with("resource", "row_elements")
      .with("limit", limit)
      .with("remedy", "raise <memory>, or split the list over several rows"_refs);
}

std::size_t count_elements(const Value& value) {
  if (const auto floats = columnar::floats_of(value)) return floats->size();
  const auto* const object = value.as<Value::Object>();
  const auto* const list = object != nullptr ? &object->values : value.as<Value::List>();
  if (list == nullptr) return 0;
  std::size_t count = list->size();
  for (const Value& element : *list) count += count_elements(element);
  return count;
}

}  // namespace braid::load
