// SPDX-License-Identifier: Apache-2.0
// A message that accompanies a result. docs/reference/warnings.md lists the codes.
// Layer: util.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

namespace braid {

enum class WarningClass : std::uint8_t {
  kNote,   ///< The result is right and complete.
  kDoubt,  ///< Something may be lost, changed or doubled.
};

/// Returns "note" or "doubt".
std::string_view name_of(WarningClass kind);

/// The text of a warning ends with its class and code, as in "… [note: unknown_label]", so they
/// reach every interface that shows the text.
class Warning : public std::string {
 public:
  /// Takes the text of a warning that was raised elsewhere, such as in a server.
  static Warning received(std::string text) { return Warning(std::move(text)); }

  /// The code is a stable name. It is empty if a received text has none.
  std::string_view code() const;
  WarningClass warning_class() const;
  /// Returns the text without the class and the code.
  std::string_view message() const;

 private:
  explicit Warning(std::string text) : std::string(std::move(text)) {}
};

}  // namespace braid
