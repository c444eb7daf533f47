// SPDX-License-Identifier: Apache-2.0
// Raises the warnings of the table in warning_codes.h. A code outside the table does not compile.
// Layer: util. Threads: pure functions.
#pragma once

#include <string_view>

#include "base/util/references.h"
#include "base/util/warning_codes.h"
#include "braid/result.h"
#include "braid/warning.h"

namespace braid::base {

// These functions are not constexpr, so the compiler names the one that a wrong code reaches.
void the_table_of_warnings_lacks_this_code();
void a_doubt_cannot_accompany_a_result();

/// Returns null if the table lacks the code.
constexpr const warning_codes::Row* find_warning(std::string_view code) {
  for (const warning_codes::Row& row : warning_codes::kRows) {
    if (row.code == code) return &row;
  }
  return nullptr;
}

class WarningCode {
 public:
  /// The default stands for no warning, and cannot be raised.
  constexpr WarningCode() = default;
  consteval explicit(false) WarningCode(const char* code) : row_(find_warning(code)) {
    if (row_ == nullptr) the_table_of_warnings_lacks_this_code();
  }

  constexpr bool empty() const { return row_ == nullptr; }
  constexpr const warning_codes::Row& row() const { return *row_; }
  friend constexpr bool operator==(WarningCode, WarningCode) = default;

 private:
  const warning_codes::Row* row_ = nullptr;
};

/// A code that raise_warning() never refuses.
class NoteCode : public WarningCode {
 public:
  consteval explicit(false) NoteCode(const char* code) : WarningCode(code) {
    if (row().kind == warning_codes::kDoubt) a_doubt_cannot_accompany_a_result();
  }
};

/// A doubt gives `bad_request` {doubt}, with this message.
Result<Warning> raise_warning(WarningCode code, MarkedView message);
inline Warning note(NoteCode code, MarkedView message) { return *raise_warning(code, message); }

/// Returns the class that callers see.
WarningClass class_of(const warning_codes::Row& row);
/// Returns what ends the text of a warning, such as " [note: unknown_label]".
std::string warning_label(WarningClass kind, std::string_view code);

}  // namespace braid::base
