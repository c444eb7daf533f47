// SPDX-License-Identifier: Apache-2.0
#include "server/routes/mcp/wording.h"

#include <algorithm>
#include <span>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "engine/api/call.h"
#include "engine/api/fields.h"
#include "engine/operations/common_fields.h"
#include "formats/json/json.h"
#include "server/routes/mcp/tool_table.h"

namespace braid::routes::mcp {
namespace {

using Replacement = std::pair<std::string_view, std::string_view>;

constexpr Replacement kWords[] = {{"command", "call"}, {"route", "tool"}};
/// The names that resource endpoints have for fields of their rows.
constexpr Replacement kOtherNames[] = {{"at", "snapshot"},
                                       {"into", "target"},
                                       {"yes", "all"},
                                       {"key", "idempotency_key"},
                                       {"if_commit", "if_graph_commit"},
                                       {"memory", "max_memory_bytes"},
                                       {"rejects", "skip_bad_rows"}};
/// Of the fields that are files.
constexpr Replacement kFileHelp[] = {{"schema", "The whole new schema, as .pg text"},
                                     {"items", "Several items, as JSON Lines text"},
                                     {"expect_file", "The same as `expect`"}};
/// Stands where a text refers to something that no tool has. It is not UTF-8.
constexpr char kLacking = '\xFF';

std::string_view replacement_of(std::span<const Replacement> table, std::string_view name) {
  const auto found = std::ranges::find(table, name, &Replacement::first);
  return found == table.end() ? std::string_view() : found->second;
}

void append_reference(const base::Reference& found, const Vocabulary& words, std::string& out) {
  if (found.name == "=") {
    const std::string_view own = replacement_of(kWords, found.text);
    const std::string_view said = own.empty() ? found.text : own;
    out += found.has_words ? std::string(said) : base::value_literal(found.value, '"');
    return;
  }
  std::string name = found.name;
  if (found.is_operation) {
    const auto tool = std::ranges::find_if(built_in_tools(), [&](const BuiltInTool& each) {
      return each.row != nullptr && each.row->name == found.name &&
             (each.proposes || !words.only_proposes);
    });
    name = tool == built_in_tools().end() ? "" : tool->name;
  } else if (api::find_field(words.fields, name) == nullptr) {
    name = replacement_of(kOtherNames, name);
    if (api::find_field(words.fields, name) == nullptr) name.clear();
  }
  if (name.empty() && out.ends_with("` or ")) {
    out.erase(out.rfind(" or "));
  } else if (name.empty()) {
    out += found.name + kLacking;
  } else {
    out += fmt::format("{}`{}`", found.is_operation && found.has_words ? "call " : "", name);
    for (const base::Reference& field : found.fields)
      out += fmt::format(" and its `{}`", field.name);
    const bool is_placeholder =
        words.row != nullptr && words.row->named(found.name).placeholder == found.value;
    const bool is_json = found.name == "params" || found.name == "value";
    if (!found.value.empty() && !is_placeholder)
      out += " " + (is_json ? found.value : base::value_literal(found.value, '"'));
  }
}

/// Leaves out each clause that no tool can follow, but keeps the cause at the start of a message.
std::string in_tool_words(base::MarkedView marked, const Vocabulary& words, bool is_remedy,
                          std::string_view marker) {
  const std::string text = base::spell(
      marked, [&](const auto& found, std::string& to) { append_reference(found, words, to); },
      marker);
  std::string out;
  std::string_view separator;
  for (std::string_view rest = text; !rest.empty();) {
    std::string_view clause = rest;
    std::string_view next;
    for (const std::string_view start : {"; ", ", or ", ", and "}) {
      if (clause.find(start) != std::string_view::npos) next = start;
      clause = clause.substr(0, clause.find(start));
    }
    if (clause.find(kLacking) == std::string_view::npos || (out.empty() && !is_remedy))
      out.append(out.empty() ? "" : separator).append(clause);
    rest.remove_prefix(clause.size() + next.size());
    separator = next;
  }
  std::erase(out, kLacking);
  if (!out.empty() || !is_remedy) return out;
  return "no tool has an option for this; send the input that the tool describes, or ask the "
         "operator";
}

}  // namespace

shape::Fields reworded_fields(const Vocabulary& words) {
  shape::Fields fields = words.fields;
  for (Field& field : fields) {
    const ops::Field* const own = words.row == nullptr ? nullptr : words.row->find(field.name);
    field.help = in_tool_words(field.help, words, false, base::kMarker);
    if (own != nullptr && own->is_file() && field.type == Field::Type::kAny) {
      field.help = std::string(replacement_of(kFileHelp, field.name));
      if (field.help.empty()) field.help = "The contents, as text";
      field.type = Field::Type::kString;
    } else if (field.name == ops::kYes.name) {
      field.help +=
          ". Omit it at first: if the call needs it, it fails with confirmation_required, changes "
          "nothing and says what is at stake. Set it only if that is intended";
    } else if (field.name == "lang" &&
               base::plain(field.help).find("file suffix") != std::string::npos) {
      field.help = "The language of the mutation; detected by default";
    }
  }
  return fields;
}

Value reworded(const Value& value, const Vocabulary& words, std::string_view member) {
  if (const auto* const list = value.as<Value::List>()) {
    Value::List entries;
    for (const Value& entry : *list) entries.push_back(reworded(entry, words, member));
    return entries;
  }
  if (const auto* const members = value.as<Value::Object>()) {
    Value::Object out{members->names, {}};
    for (std::size_t i = 0; i < out.names.size(); ++i)
      out.values.push_back(reworded(members->values[i], words, out.names[i]));
    return out;
  }
  const auto* const text = value.as<std::string>();
  if (text == nullptr || text->find(api::own_marker()) == std::string::npos) return value;
  std::string said = in_tool_words(*text, words, member == "remedy", api::own_marker());
  if (member == "option") std::erase(said, '`');
  return said;
}

}  // namespace braid::routes::mcp
