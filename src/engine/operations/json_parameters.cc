// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/json_parameters.h"

#include "formats/json/json.h"

namespace braid::ops {

Result<Parameters> parse_parameters(std::string_view json) {
  BRAID_ASSIGN(const Value document, json::parse_parameters(json));
  Parameters out;
  if (const auto* members = document.as<Value::Object>()) {
    for (std::size_t i = 0; i < members->names.size(); ++i) {
      out.emplace(members->names[i], members->values[i]);
    }
  }
  return out;
}

}  // namespace braid::ops
