// SPDX-License-Identifier: Apache-2.0
// The JSON of results, in which the float 3.0 differs from the integer 3.
// Layer: json. Threads: pure; any thread.
#pragma once

#include <string>

#include "base/value/document_text.h"

namespace braid::json {

/// `safe_integers`: as in columnar::JsonOptions.
inline void append_result(std::string& out, const Value& value, bool safe_integers) {
  const auto append_part = [safe_integers](std::string& to, const Value& part) {
    append_result(to, part, safe_integers);
  };
  if (const auto* const list = value.as<Value::List>()) {
    columnar::append_json_array(out, *list, append_part);
  } else if (const auto* const object = value.as<Value::Object>()) {
    columnar::append_json_object(out, object->names, object->values, append_part);
  } else if (value.is<double>()) {
    columnar::append_plain_json(out, value);
  } else {
    columnar::append_json(out, value, {.safe_integers = safe_integers});
  }
}

}  // namespace braid::json
