// SPDX-License-Identifier: Apache-2.0
#include "base/util/warnings.h"

#include <string>

#include "base/util/assert.h"

namespace braid {
namespace {

struct LabelledText {
  std::string_view message;
  std::string_view kind = {};
  std::string_view code = {};
};

LabelledText split_label(std::string_view text) {
  const std::size_t open = text.rfind(" [");
  const std::size_t colon = text.rfind(": ");
  if (!text.ends_with(']') || colon == std::string_view::npos || open > colon) return {text};
  return {text.substr(0, open), text.substr(open + 2, colon - open - 2),
          text.substr(colon + 2, text.size() - colon - 3)};
}

}  // namespace

std::string_view name_of(WarningClass kind) {
  return kind == WarningClass::kDoubt ? "doubt" : "note";
}

std::string_view Warning::code() const { return split_label(*this).code; }

std::string_view Warning::message() const { return split_label(*this).message; }

WarningClass Warning::warning_class() const {
  const bool is_doubt = split_label(*this).kind == name_of(WarningClass::kDoubt);
  return is_doubt ? WarningClass::kDoubt : WarningClass::kNote;
}

namespace base {

WarningClass class_of(const warning_codes::Row& row) {
  const bool is_note = row.kind == warning_codes::kNote || row.kind == warning_codes::kException;
  return is_note ? WarningClass::kNote : WarningClass::kDoubt;
}

std::string warning_label(WarningClass kind, std::string_view code) {
  return " [" + std::string(name_of(kind)) + ": " + std::string(code) + "]";
}

Result<Warning> raise_warning(WarningCode code, MarkedView message) {
  BRAID_ASSERT(!code.empty());
  const warning_codes::Row& row = code.row();
  if (row.kind == warning_codes::kDoubt) {
    return Error(ErrorCode::bad_request, with_marker(message, kMarker))
        .with("doubt", std::string(row.code));
  }
  return Warning::received(plain(message) + warning_label(class_of(row), row.code));
}

}  // namespace base
}  // namespace braid
