// SPDX-License-Identifier: Apache-2.0
// Blobs as mutations and their parameters write them.
// Layer: gq. Threads: pure functions.
#pragma once

#include <optional>
#include <string_view>
#include <utility>

#include "base/value/base64.h"
#include "braid/value.h"

namespace braid::gq {

inline constexpr std::string_view kBlobRemedy =
    R"(write the bytes in base 64 with padding, such as "base64:aGk=")";

inline std::optional<Value> blob_from_text(std::string_view text) {
  constexpr std::string_view kPrefix = "base64:";
  if (!text.starts_with(kPrefix)) return std::nullopt;
  auto bytes = columnar::parse_base64(text.substr(kPrefix.size()));
  if (!bytes) return std::nullopt;
  return Value(Blob{*std::move(bytes)});
}

}  // namespace braid::gq
