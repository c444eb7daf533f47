// SPDX-License-Identifier: Apache-2.0
// Runs a row of the table of operations as a procedure.
#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/budget/budget.h"
#include "base/env/memory_file_system.h"
#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "base/value/value_text.h"
#include "engine/api/command_request.h"
#include "engine/api/fields.h"
#include "engine/core/handles.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/reports.h"
#include "engine/operations/table.h"
#include "engine/procedures/procedure_forms.h"
#include "engine/procedures/procedures.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/stored_rows.h"
#include "formats/json/json.h"
#include "txn/write/rehearsal.h"

namespace braid::engine {
namespace {

/// The statement decides these, or they concern text or several commits.
constexpr std::string_view kNoOptions[] = {"as",  "idempotency_key", "format", "json_safe_integers",
                                           "raw", "split",           "vectors"};
constexpr std::string_view kRevisionFields[] = {"at", "from", "commit", "source", "into"};

bool is_argument(const ProcedureForm& form, std::string_view field) {
  return std::ranges::count(form.arguments, field) > 0;
}

std::vector<api::Field> procedure_fields(const ProcedureForm& form) {
  std::vector<api::Field> fields = api::fields_of(*form.row);
  std::erase_if(fields, [&](const api::Field& one) {
    const bool is_fixed =
        json::find(form.presets, one.name == "branch" ? "into" : one.name) != nullptr;
    return std::ranges::count(kNoOptions, one.name) > 0 ||
           (is_fixed && !is_argument(form, one.name));
  });
  return fields;
}

void spell_in_cypher(const base::Reference& found, std::string& out) {
  const ops::Operation* const row = found.is_operation ? ops::row_named(found.name) : nullptr;
  if (row != nullptr && ops::is_offered(*row, &ops::Omissions::cypher)) {
    out += (found.has_words ? "call " : "") + procedure_name(*row) + "()";
  } else if (found.is_operation || found.name.find_first_of("=.") != std::string::npos) {
    out +=
        found.name == "=" && !found.has_words ? base::value_literal(found.value, '\'') : found.text;
  } else if (found.name == "query_file") {
    out.erase(std::min(out.rfind(" or "), out.size()));
  } else {
    out += fmt::format("`{}`{}{}", found.name, found.value.empty() ? "" : " ",
                       base::value_literal(found.value, '\''));
  }
}

class ProcedureCall final : public ops::Call {
 public:
  /// `memory`, if any, counts the result.
  ProcedureCall(const api::CommandRequest& request, Graph graph, QueryResult& result,
                base::Reservation* memory)
      : Call(request.arguments),
        inputs_(request.inputs),
        graph_(std::move(graph)),
        out_(result),
        memory_(memory) {}

 private:
  bool holds_graph() const override { return true; }
  bool keeps_types() const override { return true; }
  Result<Graph> reader(OpenOptions /*open*/) const override { return graph_; }
  Status with_writer(const std::function<Status(Graph&)>& body) const override {
    return body(graph_);
  }
  LoadSource stream_input(const std::string& name) override { return inputs_.source(name); }
  env::FileSystem& files() const override { return no_files_; }
  void notify(const ops::Notice& notice) const override {
    if (notice.warning) out_.warnings.push_back(*notice.warning);
  }
  Status send(ops::Reply reply) override {
    if (memory_ != nullptr) BRAID_TRY(memory_->grow(base::memory_of(reply.value)));
    take_merge_warnings(reply.value);
    out_.rows.emplace_back().emplace_back(std::move(reply.value));
    return Unit{};
  }
  /// A merge, revert or cherry-pick has its warnings in its result, and sends no notices.
  void take_merge_warnings(const Value::Object& result) {
    if (!json::value_in(result, "conflicts").is<Value::List>()) return;
    for (const Value& each : json::member<Value::List>(result, "warnings"))
      out_.warnings.push_back(Warning::received(*each.as<std::string>()));
  }
  Status send_rows(const QueryResult& rows, bool /*continues*/) override {
    for (const auto& row : rows.rows) BRAID_TRY(send({{rows.columns, row}}));
    return Unit{};
  }
  Status send_bytes(std::string_view /*bytes*/) override {
    return Error(ErrorCode::unsupported, "a procedure returns only values");
  }

  const api::CarriedInputs& inputs_;
  mutable Graph graph_;
  QueryResult& out_;
  base::Reservation* memory_;
  mutable env::MemoryFileSystem no_files_;
};

/// Makes the statement's branch and commit the defaults.
Status add_origin(const ops::Operation& row, StatementOrigin origin, Value::Object& fields) {
  const auto has = [&](std::string_view name) { return json::find(fields, name) != nullptr; };
  if (has("branch")) origin.branch = json::member<std::string>(fields, "branch");
  for (const ops::Field& field : row.fields) {
    const std::string_view name = field.name;
    const auto given = json::member<std::string>(fields, name);
    if (!given.starts_with("HEAD") ||
        (!field.is_revision && std::ranges::count(kRevisionFields, name) == 0))
      continue;
    BRAID_ASSIGN(std::string revision, revision_argument(apoc::text_value(given), name, origin));
    json::set(fields, name, std::move(revision));
  }
  if (has("branch") || has("into")) return Unit{};
  const Action action = row.access.actions.front();
  // In a domain, the branch is that of a mutation or merge, and otherwise a filter.
  const bool has_branch = row.find("branch") != nullptr &&
                          (action != Action::kDomainChange || has("query") || has("merge"));
  const bool is_past = origin.branch.empty();
  if (has_branch && !is_past) json::set(fields, "branch", origin.branch);
  if (!has_branch && row.find("into") != nullptr &&
      json::member<std::string>(fields, "source") != origin.branch)
    json::set(fields, "into", origin.branch);
  if (row.find("at") != nullptr) {
    if (!has("at") && !has("from") && (origin.head || !has_branch))
      json::set(fields, "at", origin.head ? origin.head->id.to_string() : origin.branch);
  } else if (is_past && (has_branch || action == Action::kDomainRead)) {
    return Error(ErrorCode::unsupported, "this procedure cannot read a past version")
        .with("remedy", "call it on a branch");
  }
  return Unit{};
}

/// The guides also show `deleteSource`, and the row of a comment as {type, id, edge}.
Value::Object with_field_names(const ProcedureForm& form, Value::Object options) {
  if (form.operation == "request comment" && json::find(options, "id") != nullptr) {
    const Value::List row = {json::text_in(options, "type"), json::value_in(options, "id")};
    const char* const kind = json::member<bool>(options, "edge") ? "edge" : "node";
    Value::Object named = json::object({{kind, row}});
    for (std::size_t i = 0; i < options.names.size(); ++i) {
      if (!base::is_one_of(options.names[i], {"type", "id", "edge"}))
        json::set(named, options.names[i], options.values[i]);
    }
    options = std::move(named);
  }
  for (std::string& name : options.names) {
    std::string field = base::snake_case(name);
    if (field == "delete_source") field = "delete_branch";
    if (form.row->find(field) != nullptr) name = std::move(field);
  }
  return options;
}

Result<Value::Object> given_fields(const ProcedureForm& form, apoc::Routine& call,
                                   const StatementOrigin& origin) {
  const ops::Operation& row = *form.row;
  const auto& caller = Handles::caller(origin.graph);
  if (caller != nullptr && caller->is_mcp && !form.has_columns &&
      !ops::is_offered(row, &ops::Omissions::mcp)) {
    return Error(ErrorCode::denied, form.name() + " is not available through MCP")
        .with("remedy", "ask the operator");
  }
  Value::Object fields;
  std::optional<Value::Object> options;
  for (std::size_t i = 0; i <= form.arguments.size(); ++i) {
    BRAID_ASSIGN(Value argument, call.graph.to_value(call[i]));
    if (argument.is_null()) continue;
    if (options) return api::field_error("options", "must be the last argument");
    if (i >= form.required && argument.is<Value::Object>()) {
      options = with_field_names(form, *argument.as<Value::Object>());
    } else if (i < form.arguments.size()) {
      json::set(fields, form.arguments[i], std::move(argument));
    }
  }
  for (std::size_t i = 0; options && i < options->names.size(); ++i) {
    const std::string& name = options->names[i];
    if (is_argument(form, name)) return api::field_error(name, "is an argument, not an option");
    if (std::ranges::count(options->names, name) > 1)
      return api::field_error(name, "is given in two spellings");
    const auto* const time = options->values[i].as<DateTime>();
    const bool is_text = time != nullptr && row.named(name).type == ops::FieldType::kText;
    json::set(fields, name, is_text ? Value(columnar::to_text(*time)) : options->values[i]);
  }
  api::Route declared;
  declared.request = procedure_fields(form);
  BRAID_TRY(api::check_fields(declared, fields));
  for (std::size_t i = 0; i < form.presets.names.size(); ++i) {
    if (json::find(fields, form.presets.names[i]) == nullptr)
      json::set(fields, form.presets.names[i], form.presets.values[i]);
  }
  BRAID_TRY(add_origin(row, origin, fields));
  return fields;
}

/// A key or condition that the operation cannot check is an error.
Status add_write_options(const MutateOptions& how, ops::Arguments& arguments) {
  arguments.set(ops::kActor, {how.actor});
  arguments.cancellation = how.cancellation;
  arguments.resolved = how.resolved;
  for (const auto& [name, value] : ops::fields_of(how)) {
    const ops::Field* const field = arguments.operation().find(name);
    const bool is_generated = name == ops::kKey.name && !stores_rows(how);
    if (field == nullptr && (is_generated || name == ops::kPurpose.name)) continue;
    if (is_generated && arguments.operation().takes_leases) continue;
    if (field == nullptr || (arguments.has(*field) && arguments.text(*field) != value))
      return api::field_error(std::string(name), "of the statement does not fit this call");
    arguments.set(*field, {value});
  }
  return Unit{};
}

Result<StatementResult> call_row(const ProcedureForm& form, const Value::Object& fields,
                                 const Graph& graph, const MutateOptions& how,
                                 base::Reservation* memory = nullptr) {
  const ops::Operation& row = *form.row;
  QueryResult result;
  Receipt receipt;
  const Status done = [&]() -> Status {
    BRAID_ASSIGN(api::CommandRequest request, api::request_of(row, fields));
    BRAID_TRY(add_write_options(how, request.arguments));
    BRAID_TRY(request.arguments.check_values());
    BRAID_TRY(request.arguments.check_together());
    ProcedureCall call(request, graph, result, memory);
    BRAID_TRY(row.run(call));
    receipt = call.receipt();
    return Unit{};
  }();
  // The rows report these, so the statement does not repeat them.
  receipt.results.clear();
  receipt.vectors_missing = 0;
  const bool yields_conflicts =
      form.has_columns && !result.rows.empty() &&
      (json::member<bool>(fields, "dry_run") || json::text_in(fields, "strategy") == "manual");
  if (done || (yields_conflicts && done.error().code() == ErrorCode::merge_conflicts)) {
    for (const std::vector<Value>& each : std::exchange(result.rows, {})) {
      std::ranges::move(form.rows_of(*each.front().as<Value::Object>(), result.warnings),
                        std::back_inserter(result.rows));
    }
    return StatementResult{std::move(receipt), std::move(result)};
  }
  constexpr std::size_t kDetailBytesMax = 16'384;
  const Error error = base::without_span(base::spell(done.error(), spell_in_cypher));
  if (result.rows.empty() || error.kind() == ErrorKind::kDenied) return error;
  const std::string text = json::to_text(result.rows[0][0]).substr(0, kDetailBytesMax);
  return error.with("result", text.substr(0, base::utf8_end(text)));
}

/// What it reads would be missing from the read set, or would not be the statement's state.
Status check_read_alone(const ProcedureForm& form, apoc::Routine& call, StatementOrigin& origin) {
  if (call.request().use_snapshot) {
    BRAID_ASSIGN(origin, call.request().use_snapshot().origin());
  }
  if (const auto& flag = call.request().has_unrecorded_read) {
    *flag = true;
  } else if (origin.root == nullptr || origin.merged) {
    return Error(ErrorCode::unsupported, form.name() + " cannot be part of a write or a check")
        .with("remedy", "call it in a query of its own");
  }
  return Unit{};
}

Status yield_values(const ProcedureForm& form, apoc::Routine& call, StatementOrigin origin) {
  // The guides say that those of branches and requests see the current heads.
  if (!form.has_columns) BRAID_TRY(check_read_alone(form, call, origin));
  BRAID_ASSIGN(const Value::Object fields, given_fields(form, call, origin));
  base::Reservation memory(call.budget);
  BRAID_ASSIGN(const StatementResult result, call_row(form, fields, origin.graph, {}, &memory));
  return emit_values(call, result.returned.rows);
}

/// WriteOptions::resolved for a call with these fields. The operation itself reports a revision
/// that does not exist, and a merge takes its source from its rehearsal.
std::optional<CommitId> resolve_field(const ops::Operation& row, const Value::Object& fields,
                                      const Graph& graph, const MutateOptions& how) {
  const auto field = std::ranges::find_if(row.fields, [&](const ops::Field& each) {
    return each.is_revision && each.name != "merge" && json::find(fields, each.name) != nullptr;
  });
  if (field == row.fields.end()) return std::nullopt;
  const auto& branch = json::member<std::string>(fields, "branch");
  const auto commit = graph.resolve(json::member<std::string>(fields, field->name),
                                    branch.empty() ? how.branch : branch);
  return commit ? std::optional(commit->value_or(CommitId{})) : std::nullopt;
}

Result<BoundCommand> bind_row(const ProcedureForm& form, apoc::Routine& call,
                              const StatementOrigin& origin) {
  BRAID_ASSIGN(Value::Object given, given_fields(form, call, origin));
  BoundCommand out;
  out.takes_leases = form.row->takes_leases;
  out.replays_rows = !form.has_columns;
  const auto fields = std::make_shared<Value::Object>(std::move(given));
  const auto resolved = std::make_shared<std::optional<CommitId>>();
  out.run = [&form, fields, resolved](Graph& graph, MutateOptions how) -> Result<StatementResult> {
    if (write::is_rehearsed(how) && !*resolved) {
      *resolved = form.resolve != nullptr ? form.resolve(graph, *fields)
                                          : resolve_field(*form.row, *fields, graph, how);
    }
    how.resolved = *resolved;
    return call_row(form, *fields, graph, how);
  };
  return out;
}

/// `marked` is a summary or the help of a field, which has no full stop.
std::string cypher_sentence(base::MarkedView marked) {
  std::string text = base::spell(marked, spell_in_cypher);
  if (text.empty()) return text;
  if (text.starts_with("Print ")) text.replace(0, text.find(' '), "Return");
  text.front() = base::to_upper(text.front());
  return text + '.';
}

cypher::FieldHelp argument_help(const ProcedureForm& form, std::string_view name) {
  const ops::Field field = form.row->named(name);
  cypher::FieldHelp help{.name = form.argument_name(name),
                         .description = cypher_sentence(field.help)};
  if (field.is_file()) help.description = "The contents of the file, not its name.";
  if (!field.is_required && !form.has_columns)
    help.description += " Pass null if an option takes its place.";
  const std::string preset = json::text_in(form.presets, name);
  const std::string_view fallback = preset.empty() ? field.default_value : preset;
  if (!fallback.empty()) help.fallback = fmt::format("'{}'", fallback);
  return help;
}

std::string option_keys_text(std::vector<std::string> keys) {
  if (keys.empty()) return "It has no keys.";
  const std::string last = keys.back();
  keys.pop_back();
  if (keys.empty()) return fmt::format("The only key is `{}`.", last);
  return fmt::format("The keys are `{}` and `{}`.", fmt::join(keys, "`, `"), last);
}

}  // namespace

std::vector<cypher::RoutineHelp> operation_help() {
  std::vector<cypher::RoutineHelp> all;
  for (const ProcedureForm& form : procedure_forms()) {
    cypher::RoutineHelp& help = all.emplace_back(cypher::RoutineHelp{
        form.name(),
        cypher_sentence(form.other_name.empty() ? form.row->summary : form.other_summary)});
    for (const std::string_view name : form.arguments)
      help.arguments.push_back(argument_help(form, name));
    std::vector<std::string> keys;
    for (const api::Field& field : procedure_fields(form)) {
      if (!is_argument(form, field.name)) keys.push_back(field.name);
    }
    help.arguments.push_back({.name = "options", .description = option_keys_text(std::move(keys))});
  }
  return all;
}

const ProcedureFamily& operation_family() {
  static const ProcedureFamily kAll = [] {
    ProcedureFamily all;
    for (const ProcedureForm& form : procedure_forms()) {
      if (form.writes()) {
        all.commands.emplace_back(form.signature(), std::bind_front(bind_row, std::cref(form)));
        all.commands.back().may_share = form.row->access.actions.front() == Action::kDomainChange;
      } else {
        all.readers.push_back(
            define_reader(form.signature(), std::bind_front(yield_values, std::cref(form))));
      }
    }
    return all;
  }();
  return kAll;
}

}  // namespace braid::engine
