// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/row_warnings.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/value/fields.h"
#include "engine/operations/text/text.h"

namespace braid::ops {
namespace {

constexpr const char* kOtherLabelKind = "other_label";
constexpr std::size_t kRowWarningsListed = 4;

}  // namespace

void warn_of_rows(const Call& call, std::span<const std::string> warnings) {
  const auto warn = [&](const std::string& text) {
    call.notify({{{"warning", "kind"}, {text, std::string(kOtherLabelKind)}},
                 fmt::format("warning: {}\n", printable(text))});
  };
  std::ranges::for_each(warnings.first(std::min(warnings.size(), kRowWarningsListed)), warn);
  if (warnings.size() <= kRowWarningsListed) return;
  warn(fmt::format("the given label is missing from {} more of the selected rows",
                   warnings.size() - kRowWarningsListed));
}

const std::string* row_warning_in(const Notice& notice) {
  const auto* const kind = columnar::find_field_as<std::string>(notice.value, "kind");
  if (kind == nullptr || *kind != kOtherLabelKind) return nullptr;
  return columnar::find_field_as<std::string>(notice.value, "warning");
}

}  // namespace braid::ops
