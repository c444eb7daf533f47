// SPDX-License-Identifier: Apache-2.0
#include "base/util/warnings.h"

#include <algorithm>
#include <string>

#include "base/util/warning_codes.h"

namespace braid::base {

Status admit_warning(std::string_view code, MarkedView message) {
  const auto* const row = std::ranges::find(warning_codes::kRows, code, &warning_codes::Row::code);
  if (row == std::end(warning_codes::kRows) || row->kind != warning_codes::kDoubt) return Unit{};
  return Error(ErrorCode::bad_request, with_marker(message, kMarker))
      .with("doubt", std::string(code));
}

}  // namespace braid::base
