// SPDX-License-Identifier: Apache-2.0
// Any JSON path of apoc.convert.* is refused, or selects from a document. Any text is JSON as
// a datum exactly if it is JSON as a value, and that value can be written and read again.
#include "query/datum/functions/json_path.h"

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/budget/budget.h"
#include "base/env/env.h"
#include "base/util/assert.h"
#include "base/util/utf8.h"
#include "base/value/document_text.h"
#include "base/value/json_reader.h"
#include "query/datum/functions/json_text.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  braid::datum::Budget budget(braid::env::real_env().clock, {.memory_bytes = 1U << 24U});
  if (size < 100'000 && braid::base::utf8_end(text) == size) {
    const auto value = braid::columnar::read_json(text, {256});
    BRAID_ASSERT(value.ok() == braid::functions::from_json(text, budget).ok());
    if (value) {
      std::string written;
      braid::columnar::append_plain_json(written, *value);
      BRAID_ASSERT(*braid::columnar::read_json(written, {256}) == *value);
    }
  }
  const auto path = braid::functions::JsonPath::parse(text);
  if (!path) return 0;
  constexpr std::string_view kDocument = R"({"a":[{"b":1,"a":[]},[2,null]],"b":{"a":"x"}})";
  static_cast<void>(braid::functions::from_json(kDocument, budget, *path).ok());
  return 0;
}
