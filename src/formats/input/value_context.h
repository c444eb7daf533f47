// SPDX-License-Identifier: Apache-2.0
// What the readers of single values share: options, warnings and refusals.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "braid/error.h"
#include "braid/input.h"
#include "formats/input/warnings.h"

namespace braid::load {

struct ValueContext {
  const ValueOptions& options;
  Warnings& warnings;
  std::string_view column = {};
  std::uint64_t line = 0;

  /// Calls `message` only for the column's first warning of this kind. The file is not set.
  template <class Message>
  void warn(base::WarningCode kind, const Message& message) const {
    if (warnings.has(kind, column)) return;
    warnings.add({kind, message(), {}, line, std::string(column)});
  }
};

/// Why a value is not accepted. The caller adds the expected type and the position.
struct Refusal {
  ErrorCode code = ErrorCode::type_error;
  std::string message;
  std::string remedy = {};
};
using Refused = std::optional<Refusal>;

}  // namespace braid::load
