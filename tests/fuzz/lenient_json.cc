// SPDX-License-Identifier: Apache-2.0
// Any text is read as APOC's JSON or refused, with or without a path. Rewriting leaves strict JSON
// as it is, and keeps a text UTF-8.
#include "query/datum/functions/lenient_json.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/budget/budget.h"
#include "base/env/env.h"
#include "base/util/assert.h"
#include "base/util/utf8.h"
#include "base/value/json_reader.h"
#include "query/datum/functions/json_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace functions = braid::functions;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  const std::string rewritten = functions::rewrite_lenient_json(text);
  BRAID_ASSERT(rewritten.size() <= 3 * size);
  if (size > 10'000 || braid::base::utf8_end(text) != size) return 0;
  BRAID_ASSERT(braid::base::utf8_end(rewritten) == rewritten.size());
  if (braid::columnar::read_json(text, {256})) BRAID_ASSERT(rewritten == text);
  braid::datum::Budget budget(braid::env::real_env().clock, {.memory_bytes = 1U << 24U});
  const auto reads = [&](const functions::JsonPath& path) {
    return functions::from_json(text, budget, path, functions::JsonSyntax::kLenient).ok();
  };
  const bool is_valid = reads({});
  BRAID_ASSERT(is_valid == reads({.is_list = true}));
  if (is_valid) BRAID_ASSERT(functions::rewrite_lenient_json(rewritten) == rewritten);
  return 0;
}
