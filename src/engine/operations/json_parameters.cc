// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/json_parameters.h"

#include <utility>

namespace braid::ops {

Result<Parameters> parse_parameters(std::string_view text, const json::Hold& hold) {
  BRAID_ASSIGN(Value document, json::parse_parameters(text, hold));
  Value::Object members = json::take_object(std::move(document));
  Parameters out;
  for (std::size_t i = 0; i < members.names.size(); ++i)
    out.emplace(std::move(members.names[i]), std::move(members.values[i]));
  return out;
}

}  // namespace braid::ops
