// SPDX-License-Identifier: Apache-2.0
// Typed rows that can be read are written in a form that reads back unchanged.
#include "engine/api/typed_json.h"

#include <cstddef>
#include <cstdint>

#include "base/util/assert.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using braid::api::parse_typed_rows, braid::api::with_typed_rows;
  const auto first = parse_typed_rows({reinterpret_cast<const char*>(data), size});
  if (!first) return 0;
  const braid::Value::Object body{{"branch"}, {"main"}};
  const std::string text = with_typed_rows(body, *first);
  const auto second = parse_typed_rows(text);
  // The wrappers can exceed the nesting limit.
  if (!second && second.error().code() == braid::ErrorCode::resource_limit) return 0;
  BRAID_ASSERT(with_typed_rows(body, *second) == text);
  return 0;
}
