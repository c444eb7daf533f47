// SPDX-License-Identifier: Apache-2.0
// Dictionaries in HTTP headers (RFC 8941), the syntax of signatures and digests.
// Layer: identity. Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace braid::identity {

/// A member of a dictionary, an item of an inner list, or a parameter.
struct FieldItem {
  /// kOther: a token, a decimal or a Boolean.
  enum class Type : std::uint8_t { kString, kInteger, kBytes, kList, kOther };
  std::string name = {};
  Type type = Type::kOther;
  /// A decoded string or byte sequence, or the spelling of kOther. The default is true.
  std::string text = "?1";
  std::int64_t integer = 0;
  std::vector<FieldItem> items = {};
  std::vector<FieldItem> parameters = {};
};

/// Absent if the text is malformed, repeats a name or has a list of more than 64 elements.
std::optional<std::vector<FieldItem>> parse_dictionary(std::string_view text);
/// The value and its parameters, without the name.
std::string serialise(const FieldItem& item);
/// Null unless there is an item with this name and type.
const FieldItem* find_item(const std::vector<FieldItem>& items, std::string_view name,
                           FieldItem::Type type);

}  // namespace braid::identity
