// SPDX-License-Identifier: Apache-2.0
#include "formats/input/warnings.h"

namespace braid::load {

void Warnings::settle(base::WarningCode kind) {
  if (is_settled(kind)) return;
  settled_.push_back(kind);
  by_column_.clear();
  for (Warning& warning : std::exchange(all_, {})) {
    if (warning.kind == kind) continue;
    by_column_.insert(first_of(warning.column), static_cast<std::uint32_t>(all_.size()));
    all_.push_back(std::move(warning));
  }
}

Result<LoadWarning> published(Warning warning) {
  if (const auto admitted = base::raise_warning(warning.kind, warning.message); !admitted) {
    Error error = admitted.error();
    if (!warning.column.empty())
      error = error.prefixed("column " + warning.column).with("field", warning.column);
    if (warning.file.empty()) return error;
    error = error.with("file", warning.file);
    if (warning.line == 0) return error.prefixed(warning.file);
    return error.prefixed(warning.file + ':' + std::to_string(warning.line))
        .with("line", warning.line);
  }
  return LoadWarning{std::string(warning.kind.row().code),
                     base::plain(warning.message),
                     std::move(warning.file),
                     warning.line,
                     std::move(warning.column),
                     base::with_marker(warning.message, base::kMarker),
                     base::class_of(warning.kind.row())};
}

}  // namespace braid::load
