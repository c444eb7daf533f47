// SPDX-License-Identifier: Apache-2.0
#include "engine/procedures/procedure_forms.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "braid/review.h"
#include "engine/operations/returns.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"

namespace braid::engine {
namespace {

using ops::returns::Member;

std::string camel_case(std::string_view name, char separator = '_') {
  std::string out;
  for (char before = 0; const char c : name) {
    if (c != separator) out += before == separator ? base::to_upper(c) : c;
    before = c;
  }
  return out;
}

std::optional<CommitId> head_of_deleted(const Graph& graph, Value::Object& fields) {
  const Result<Snapshot> head = graph.read(json::text_in(fields, "name"));
  return head ? std::optional(head->commit()) : std::nullopt;
}

/// An approval covers the changes since the merge base at the call.
std::optional<CommitId> set_present_base(const Graph& graph, Value::Object& fields) {
  const auto number = static_cast<std::uint64_t>(json::member<std::int64_t>(fields, "request"));
  const auto request = review::get(graph, number);
  if (request && request->base && json::find(fields, "base") == nullptr)
    json::set(fields, "base", request->base->to_string());
  return std::nullopt;
}

/// The procedures whose arguments and columns the guides show.
std::vector<ProcedureForm> guided_forms() {
  using json::object;
  const std::pair source("source", "source_commit");
  const std::pair commit("commit", "source_commit");
  return {{"branch list"},
          {"branch create", {"name", "from"}, 1, {}, object({{"from", "HEAD"}})},
          {.operation = "branch delete",
           .arguments = {"name"},
           .required = 1,
           .renamed = {{"deleted", "branch"}},
           .presets = object({{"yes", true}}),
           .resolve = head_of_deleted},
          {"branch merge", {"source", "into"}, 1, {source}, object({{"into", "HEAD"}})},
          {"branch merge",
           {"source", "into"},
           1,
           {source},
           object({{"into", "HEAD"}, {"dry_run", true}}),
           "braid.branch.previewMerge",
           "Report what a merge would do, and commit nothing"},
          {"branch protections"},
          {"request open", {"source", "into"}, 1, {}, object({{"into", "main"}})},
          {"request list", {"state"}, 0, {commit}},
          {"request show", {"request"}, 1, {commit}},
          {"request show",
           {"request"},
           1,
           {commit, {"id", "comment"}},
           {},
           "braid.request.comments",
           "List the comments and the verdicts on a merge request",
           "comments"},
          {"request check", {"request"}, 1, {commit}},
          {"request comment", {"request", "text"}, 2},
          {"request delete-comment", {"request", "comment"}, 2},
          {.operation = "request approve",
           .arguments = {"request", "commit", "text", "base"},
           .required = 2,
           .resolve = set_present_base},
          {"request reject", {"request", "commit", "text"}, 2},
          {"request withdraw", {"request", "commit", "text"}, 2},
          {"request merge", {"request", "commit"}, 2, {source}},
          {"request close", {"request"}, 1}};
}

/// A revision that options can replace stays an argument, which is then null.
ProcedureForm plain_form(const ops::Operation& row) {
  ProcedureForm form{.operation = row.name, .has_columns = false};
  for (const ops::Field& field : row.fields) {
    if (!field.is_local && (field.is_required || (field.is_positional && field.is_revision)))
      form.arguments.push_back(field.name);
  }
  form.required = form.arguments.size();
  return form;
}

/// A statement has a receipt of its own for its key.
std::vector<Member> column_members(const ProcedureForm& form) {
  std::vector<Member> members = form.row->result()->shape.members();
  if (!form.list.empty())
    return std::ranges::find(members, form.list, &Member::name)->shape.members();
  std::erase_if(members, [](const Member& each) {
    return base::is_one_of(each.name, {"key", "key_valid_until", "replayed", "omitted_vectors"});
  });
  const auto conflicts = std::ranges::find(members, "conflicts", &Member::name);
  if (conflicts != members.end() && conflicts->type.is_list)
    members.push_back({"settled_conflicts", conflicts->type, {}, conflicts->shape});
  return members;
}

/// Declared members get their names in camel case. An edge's type is also its `type`.
Value in_cypher(const Value& value, const ops::returns::Shape& shape) {
  if (shape.empty() || value.is_null()) return value;
  if (const auto* const list = value.as<Value::List>()) {
    Value::List out;
    for (const Value& each : *list) out.push_back(in_cypher(each, shape));
    return out;
  }
  Value::Object out;
  for (const Member& member : shape.members()) {
    const Value* const found = columnar::find_field(*value.as<Value::Object>(), member.name);
    if (found == nullptr) continue;
    json::set(out, camel_case(member.name), in_cypher(*found, member.shape));
    if (member.name == "edge") json::set(out, "type", *found);
  }
  return out;
}

/// The guides show a merge's conflicts in two lists, and null for changes that cannot be read.
void adjust_report(Value::Object& result, const std::vector<Warning>& warnings) {
  if (json::value_in(result, "changes_available") == Value(false)) {
    for (const char* const name : {"changes", "schema", "dropped"})
      json::set(result, name, Value());
  }
  if (!json::value_in(result, "conflicts").is<Value::List>()) return;
  Value::List open;
  Value::List settled;
  for (const Value::Object& conflict : json::objects_in(result, "conflicts"))
    (json::value_in(conflict, "resolution").is_null() ? open : settled).emplace_back(conflict);
  json::set(result, "conflicts", std::move(open));
  json::set(result, "settled_conflicts", std::move(settled));
  json::set(result, "warnings", Value::List(warnings.begin(), warnings.end()));
  if (json::find(result, "unlisted_conflicts") == nullptr)
    json::set(result, "unlisted_conflicts", 0);
}

}  // namespace

std::string procedure_name(const ops::Operation& row) {
  return "braid." + base::replace_all(camel_case(row.name, '-'), " ", ".");
}

std::string ProcedureForm::name() const {
  return other_name.empty() ? procedure_name(*row) : std::string(other_name);
}

std::string ProcedureForm::argument_name(std::string_view field) const {
  if (has_columns && field == "into") return "target";
  if (has_columns && field == "request") return "number";
  return std::string(has_columns && field == "commit" ? "sourceCommit" : field);
}

algebra::ProcedureSignature ProcedureForm::signature() const {
  using enum datum::Type;
  // By ops::returns::Type::Kind. Null stands for any type.
  constexpr datum::Type kTypes[] = {string, integer, real, boolean, null, map, null};
  algebra::ProcedureSignature out{name(), {}, required, {}};
  for (const std::string_view field : arguments) {
    const datum::Type type = row->named(field).type == ops::FieldType::kInteger ? integer : string;
    out.arguments.push_back({argument_name(field), out.arguments.size() < required ? type : null});
  }
  out.arguments.push_back({"options", map});
  if (!has_columns) out.results.push_back({"value", map});
  for (const Member& member : has_columns ? column_members(*this) : std::vector<Member>()) {
    const auto other =
        std::ranges::find(renamed, member.name, &decltype(renamed)::value_type::first);
    const std::string_view own = member.name == "request" ? "number" : member.name;
    out.results.push_back({camel_case(other == renamed.end() ? own : other->second),
                           member.type.is_list
                               ? datum::Type::list
                               : kTypes[static_cast<std::size_t>(member.type.kind)]});
  }
  return out;
}

std::vector<std::vector<Value>> ProcedureForm::rows_of(Value::Object result,
                                                       const std::vector<Warning>& warnings) const {
  std::vector<std::vector<Value>> rows;
  if (!has_columns) {
    rows.emplace_back().emplace_back(std::move(result));
    return rows;
  }
  adjust_report(result, warnings);
  const std::vector<Member> members = column_members(*this);
  const auto add = [&](const Value::Object& object) {
    std::vector<Value>& cells = rows.emplace_back();
    for (const Member& member : members) {
      const Value* const found = columnar::find_field(object, member.name);
      cells.push_back(found != nullptr      ? in_cypher(*found, member.shape)
                      : member.type.is_list ? Value(Value::List())
                                            : Value());
    }
  };
  if (list.empty()) add(result);
  for (const Value::Object& entry : json::objects_in(result, list)) add(entry);
  return rows;
}

const std::vector<ProcedureForm>& procedure_forms() {
  static const std::vector<ProcedureForm> kAll = [] {
    std::vector<ProcedureForm> all = guided_forms();
    for (const ops::Operation& row : ops::all_operations()) {
      if (ops::is_offered(row, &ops::Omissions::cypher) &&
          std::ranges::count(all, row.name, &ProcedureForm::operation) == 0)
        all.push_back(plain_form(row));
    }
    for (ProcedureForm& form : all) form.row = ops::row_named(form.operation);
    return all;
  }();
  return kAll;
}

}  // namespace braid::engine
