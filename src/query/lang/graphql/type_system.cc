// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/type_system.h"

#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/assert.h"
#include "base/util/similar_name.h"
#include "base/value/value_text.h"

namespace braid::graphql {
namespace {

void print_description(std::string& out, std::string_view indent, const std::string& text) {
  if (text.empty()) return;
  out += indent;
  columnar::append_json_string(out, text);
  out += '\n';
}

std::string signature(const Field& field) {
  std::string out = field.name;
  for (const Field& argument : field.arguments)
    out.append(&argument == field.arguments.data() ? "(" : ", ").append(signature(argument));
  if (!field.arguments.empty()) out += ')';
  if (!field.type.empty()) out.append(": ").append(field.type);
  if (field.defaults_to_false) out += " = false";
  return out;
}

}  // namespace

const Field* find(const Fields& fields, std::string_view name) {
  for (const Field& field : fields) {
    if (field.name == name) return &field;
  }
  return nullptr;
}

Error suggesting(const Error& error, std::string_view name, const Fields& fields) {
  return base::suggesting(error, name, fields,
                          [](const Field& field) -> std::string_view { return field.name; });
}

Type& TypeSystem::add(Type::Kind kind, const std::string& name, Fields fields,
                      std::string description) {
  Type& type = types[name] = {kind, name, std::move(fields), std::move(description)};
  if (kind == Type::Kind::kObject) type.possible.insert(name);
  return type;
}

const Type* TypeSystem::named(std::string_view reference) const {
  while (is_list(reference)) reference = element_of(reference);
  const auto found = types.find(nullable(reference));
  return found == types.end() ? nullptr : &found->second;
}

const Type& TypeSystem::at(std::string_view reference) const {
  const Type* const type = named(reference);
  BRAID_ASSERT(type != nullptr);
  return *type;
}

const Field* TypeSystem::field(const Type& parent, std::string_view name) const {
  const bool is_meta = name == "__typename" || (parent.name == "Query" && name.starts_with("__"));
  return find(is_meta ? meta_fields : parent.fields, name);
}

std::string TypeSystem::print() const {
  constexpr std::array kKeywords{"scalar", "type", "interface", "enum", "input"};
  // The scalars and directives of the specification have no description, and are not printed.
  std::string out;
  for (const Field& directive : directives) {
    if (directive.description.empty()) continue;
    print_description(out, "", directive.description);
    out += fmt::format("directive @{} on {}\n", signature(directive),
                       fmt::join(directive.locations, " | "));
  }
  for (const auto& [name, type] : types) {
    const bool is_scalar = type.kind == Type::Kind::kScalar;
    if (name.starts_with("__") || (is_scalar && type.description.empty())) continue;
    out += '\n';
    print_description(out, "", type.description);
    out += fmt::format("{} {}{}{}{}\n", kKeywords[static_cast<std::size_t>(type.kind)], name,
                       type.interfaces.empty() ? "" : " implements ",
                       fmt::join(type.interfaces, " & "), is_scalar ? "" : " {");
    for (const Field& member : type.fields) {
      print_description(out, "  ", member.description);
      out += fmt::format("  {}\n", signature(member));
    }
    if (!is_scalar) out += "}\n";
  }
  return out;
}

}  // namespace braid::graphql
