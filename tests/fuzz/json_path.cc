// SPDX-License-Identifier: Apache-2.0
// Any JSON path of apoc.convert.* is refused, or selects from a document.
#include "query/datum/functions/json_path.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/budget/budget.h"
#include "base/env/env.h"
#include "query/datum/functions/json_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto path = braid::functions::JsonPath::parse({reinterpret_cast<const char*>(data), size});
  if (!path) return 0;
  braid::datum::Budget budget(braid::env::real_env().clock, {.memory_bytes = 1U << 24U});
  constexpr std::string_view kDocument = R"({"a":[{"b":1,"a":[]},[2,null]],"b":{"a":"x"}})";
  static_cast<void>(braid::functions::from_json(kDocument, budget, *path).ok());
  return 0;
}
