// SPDX-License-Identifier: Apache-2.0
// Parameters that arrive in plain JSON or from a data frame have lost some of their types. A
// further parameter says so, because it then reaches every run of the statement, also in another
// process (docs/formats/typed-json.md). Layer: statements. Threads: pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/value/restored_type.h"
#include "braid/query_types.h"

namespace braid::engine {

inline constexpr std::string_view kNotationParameter = "@notation";

/// For parameters that were read from plain JSON. The other languages declare their types.
inline void note_plain_json(Parameters& parameters, Language language) {
  if (language == Language::kCypher && !parameters.empty())
    parameters.try_emplace(std::string(kNotationParameter), "json");
}

/// Nothing if the types of the parameters are exact.
inline std::optional<columnar::Notation> notation_of(const Parameters& parameters) {
  const auto found = parameters.find(kNotationParameter);
  if (found == parameters.end()) return std::nullopt;
  if (found->second == Value("json")) return columnar::Notation::kJson;
  if (found->second == Value("frame")) return columnar::Notation::kFrame;
  return std::nullopt;
}

}  // namespace braid::engine
