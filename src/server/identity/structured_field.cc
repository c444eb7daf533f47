// SPDX-License-Identifier: Apache-2.0
#include "server/identity/structured_field.h"

#include <algorithm>
#include <charconv>

#include "base/util/ascii.h"
#include "base/value/base64.h"
#include "server/identity/crypto.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

class DictionaryParser {
 public:
  explicit DictionaryParser(std::string_view text) : rest_(base::trim(text)) {}

  bool parse(std::vector<FieldItem>& members) {
    do {
      take_while(" \t");
      if (!add_named(members)) return false;
      FieldItem& member = members.back();
      if (skip('=') && !(skip('(') ? inner_list(member) : bare_item(member))) return false;
      if (!parameters(member)) return false;
      take_while(" \t");
    } while (skip(','));
    return rest_.empty();
  }

 private:
  static constexpr std::size_t kElementsMax = 64;
  static constexpr std::size_t kDigitsMax = 15;

  bool skip(char wanted) {
    if (!rest_.starts_with(wanted)) return false;
    rest_.remove_prefix(1);
    return true;
  }
  std::string_view take(std::size_t size) {
    const std::string_view taken = rest_.substr(0, size);
    rest_.remove_prefix(taken.size());
    return taken;
  }
  std::string_view take_while(std::string_view any) { return take(rest_.find_first_not_of(any)); }
  std::string_view take_until(std::string_view any) { return take(rest_.find_first_of(any)); }

  bool add_named(std::vector<FieldItem>& items) {
    const std::string_view name = take_while("abcdefghijklmnopqrstuvwxyz0123456789_-.*");
    const auto is_same = [&](const FieldItem& item) { return item.name == name; };
    if (name.empty() || std::any_of(items.begin(), items.end(), is_same)) return false;
    items.push_back({.name = std::string(name)});
    return items.size() <= kElementsMax;
  }

  bool parameters(FieldItem& item) {
    while (skip(';')) {
      take_while(" ");
      if (!add_named(item.parameters)) return false;
      if (skip('=') && !bare_item(item.parameters.back())) return false;
    }
    return true;
  }

  bool inner_list(FieldItem& list) {
    list.type = FieldItem::Type::kList;
    while (list.items.size() <= kElementsMax) {
      const bool is_separated = !take_while(" ").empty() || list.items.empty();
      if (skip(')')) return true;
      FieldItem& item = list.items.emplace_back();
      if (!is_separated || !bare_item(item) || !parameters(item)) return false;
    }
    return false;
  }

  bool quoted(FieldItem& item) {
    item.type = FieldItem::Type::kString;
    item.text = take_until("\"\\");
    while (skip('\\')) {
      if (!rest_.starts_with('"') && !rest_.starts_with('\\')) return false;
      item.text += take(1);
      item.text += take_until("\"\\");
    }
    return skip('"') && is_printable_ascii(item.text);
  }

  bool bare_item(FieldItem& item) {
    if (skip('"')) return quoted(item);
    if (skip(':')) {
      std::string padded(take_until(":"));
      padded.append((4 - padded.size() % 4) % 4, '=');
      const auto bytes = columnar::parse_base64(padded);
      item.type = FieldItem::Type::kBytes;
      item.text = bytes.value_or("");
      return bytes && skip(':');
    }
    item.text = take_until(" \t,;=()\"");
    const char* const end = item.text.c_str() + item.text.size();
    if (item.text.size() <= kDigitsMax &&
        std::from_chars(item.text.c_str(), end, item.integer).ptr == end) {
      item.type = FieldItem::Type::kInteger;
    }
    return !item.text.empty() && is_printable_ascii(item.text);
  }

  std::string_view rest_;
};

}  // namespace

std::optional<std::vector<FieldItem>> parse_dictionary(std::string_view text) {
  std::vector<FieldItem> members;
  if (!DictionaryParser(text).parse(members)) return std::nullopt;
  return members;
}

std::string serialise(const FieldItem& item) {
  std::string out;
  switch (item.type) {
    case FieldItem::Type::kString:
      out += '"';
      for (const char c : item.text) {
        if (c == '"' || c == '\\') out += '\\';
        out += c;
      }
      out += '"';
      break;
    case FieldItem::Type::kList:
      out += '(';
      for (const FieldItem& inner : item.items) {
        out.append(out.size() > 1 ? " " : "").append(serialise(inner));
      }
      out += ')';
      break;
    case FieldItem::Type::kInteger: out = std::to_string(item.integer); break;
    case FieldItem::Type::kBytes: out.append(":").append(to_base64(item.text)).append(":"); break;
    case FieldItem::Type::kOther: out = item.text; break;
  }
  for (const FieldItem& parameter : item.parameters) {
    out.append(";").append(parameter.name);
    if (const std::string value = serialise(parameter); value != "?1")
      out.append("=").append(value);
  }
  return out;
}

const FieldItem* find_item(const std::vector<FieldItem>& items, std::string_view name,
                           FieldItem::Type type) {
  for (const FieldItem& item : items) {
    if (item.name == name && item.type == type) return &item;
  }
  return nullptr;
}

}  // namespace braid::identity
