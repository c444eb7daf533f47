// SPDX-License-Identifier: Apache-2.0
#include "server/omnigraph/adapter.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/value_text.h"
#include "engine/api/query_routes.h"
#include "engine/api/response.h"
#include "engine/api/typed_json.h"
#include "engine/operations/changes.h"
#include "engine/statements/branch_statement.h"
#include "formats/input/omnigraph_id.h"
#include "formats/json/json.h"
#include "query/lang/gq/syntax_parser.h"
#include "server/omnigraph/errors.h"
#include "server/omnigraph/values.h"
#include "server/pipeline/header_checks.h"
#include "server/pipeline/route_call.h"

namespace braid::omnigraph {
namespace {

using Names = std::initializer_list<std::string_view>;

void erase_members(Value::Object& object, Names names) {
  for (const std::string_view name : names) {
    const auto found = std::ranges::find(object.names, name);
    if (found == object.names.end()) continue;
    object.values.erase(object.values.begin() + (found - object.names.begin()));
    object.names.erase(found);
  }
}

/// Changes the member `name` if it is an object, and each of its objects if it is a list.
template <class Change>
void change_objects(Value::Object& parent, std::string_view name, const Change& change) {
  const Value* const given = json::find(parent, name);
  if (given == nullptr) return;
  const auto* const list = given->as<Value::List>();
  Value::List items = list == nullptr ? Value::List(1, *given) : *list;
  for (Value& item : items) {
    Value::Object object = *item.as<Value::Object>();
    change(object);
    item = std::move(object);
  }
  json::set(parent, name, list == nullptr ? items.front() : Value(items));
}

/// OmniGraph has no branch without commits, so its clients get an id of zeros instead of null.
void fill_commit_ids(Value::Object& object) {
  constexpr std::string_view kIds[] = {"head",
                                       "from_commit_id",
                                       "to_commit_id",
                                       "base_commit_id",
                                       "source_commit_id",
                                       "target_commit_id",
                                       "snapshot_commit_id"};
  for (std::size_t i = 0; i < object.names.size(); ++i) {
    if (object.values[i].is_null() && std::ranges::count(kIds, object.names[i]) > 0)
      object.values[i] = CommitId{}.to_string();
  }
}

void trim_commit(Value::Object& commit) {
  erase_members(commit, {"committed_at", "surface", "purpose", "totals"});
}

class OmnigraphRows final : public api::RowWriter {
 public:
  explicit OmnigraphRows(const api::Read& read) : RowWriter(read), read_(read) {}

  void name_columns(std::vector<std::string>& columns) override {
    known_ = result_columns(read_.snapshot, read_.statement.text, read_.options);
    for (std::size_t i = 0; i < known_.size(); ++i) columns[i] = known_[i].name;
    known_.resize(columns.size());
  }

  void append_state(std::string& out, const Snapshot& snapshot) const override {
    out.append(R"("graph_commit_id":")").append(snapshot.commit().to_string()) += '"';
  }

  void append_row(std::string& out, const std::vector<std::string>& columns,
                  const std::vector<Value>& row) const override {
    if (read_.call.flag(api::kTypedValues)) {
      RowWriter::append_row(out, columns, row);
      return;
    }
    out += '{';
    for (std::size_t i = 0; i < row.size(); ++i) {
      if (row[i].is_null()) continue;
      if (out.back() != '{') out += ',';
      columnar::append_json_string(out, columns[i]);
      out += ':';
      const std::size_t start = out.size();
      columnar::append_json(out, convert_value(row[i]));
      const bool is_float = known_[i].is_float || row[i].is<double>() || row[i].is<float>();
      if (is_float && out.find_first_not_of("-0123456789", start) == std::string::npos) out += ".0";
    }
    out += '}';
  }

 private:
  const api::Read& read_;
  std::vector<ResultColumn> known_;
};

/// Translates the request before the native handler, and the result or error after it.
class OmnigraphCall final : public server::RouteCall {
 public:
  using RouteCall::RouteCall;

  api::Presets presets() const override {
    api::Presets options = RouteCall::presets();
    options.replace_on_insert = true;
    options.ids = IdStyle::kOmniGraph;
    options.has_error_line = false;
    return options;
  }

  Result<Snapshot> snapshot() override {
    if (field("snapshot") != nullptr && field("branch") != nullptr)
      return api::bad_field("snapshot", "cannot be combined with \"branch\"");
    BRAID_ASSIGN(snapshot_, RouteCall::snapshot());
    return *snapshot_;
  }

  Status reply(Value result, int status, net::Headers headers) override {
    if (status < 400 && result.is<Value::Object>() && !is({"command_", "mcp"})) {
      Value::Object body = *result.as<Value::Object>();
      translate_result(body);
      result = std::move(body);
    }
    if (route_ == "cluster_deploy") status = 202;
    return RouteCall::reply(std::move(result), status, std::move(headers));
  }

  Status reply_error(const Error& error, const Value::Object& members) override {
    Value::Object kept = members;
    erase_members(kept, {"source_commit_id"});
    if (is({"load"})) erase_members(kept, {"bad_rows"});
    change_objects(kept, "merge_conflicts", [](Value::Object& conflict) {
      erase_members(conflict,
                    {"conflict", "property", "base", "ours", "theirs", "resolved", "subject",
                     "ours_deletes", "theirs_deletes", "can_join", "suggested_rule"});
    });
    return RouteCall::reply_error(with_entity_kind(error), kept);
  }

  Status reply_rows(const api::Read& query) override {
    api::StatementText statement = query.statement;
    if (query_name_) statement.shown_name = *query_name_;
    const api::Read named{*this, statement, query.snapshot, query.options};
    OmnigraphRows writer(named);
    return api::send_rows(named, writer);
  }

  Status reply_typed(Value::Object& head, const engine::TypedResult& rows) override {
    translate_result(head);
    return RouteCall::reply_typed(head, rows);
  }

  /// These clients cannot receive a schema change.
  Status check_diff(const Diff& summary) override {
    if (summary.schema.empty()) return Unit{};
    return Error(ErrorCode::schema_conflict, "the schema changes here; start again from a baseline")
        .with("reason", "schema_boundary")
        .with("commit", summary.to.value_or(CommitId{}).to_string());
  }

  Value change_value(RowDiff row, const schema::Schema& types) override {
    row.changed.clear();
    row.changed_before.clear();
    if (const auto* const type = api::declared_type(types, row.type, row.is_edge))
      convert_ids(row, types, *type);
    return convert_value(RouteCall::change_value(std::move(row), types));
  }

  Status begin(int status, const net::Headers& headers) override {
    sends_records_ = is({"export", "changes_baseline"}) &&
                     *net::find_header(headers, "Content-Type") == api::kNdjsonMedia;
    return RouteCall::begin(status, headers);
  }

  Status write(std::string_view bytes) override {
    if (!sends_records_ || !snapshot_) return RouteCall::write(bytes);
    if (bytes.starts_with(R"({"baseline":)")) {
      BRAID_ASSIGN(const Value line, json::parse(bytes));
      Value::Object last = *line.as<Value::Object>();
      change_objects(last, "baseline", fill_commit_ids);
      return RouteCall::write(json::to_text(last) + '\n');
    }
    BRAID_ASSIGN(const std::string records, convert_records(api::schema_of(*snapshot_), bytes));
    return RouteCall::write(records);
  }

 private:
  /// Whether the route's name starts with one of these.
  bool is(Names prefixes) const {
    return std::ranges::any_of(prefixes,
                               [&](std::string_view one) { return route_.starts_with(one); });
  }

  server::ErrorResponse response_to(const Error& error) const override {
    return omnigraph::error_response(error);
  }

  bool is_json() const override {
    const std::string* const type = header("content-type");
    return type != nullptr && base::lower_case(*type).starts_with(api::kJsonMedia);
  }

  Status run_route(const api::Route& route, Value::Object& given) override {
    route_ = route.name;
    if (is({"query", "mutate", "queries_invoke"})) keep_declared_parameters(given);
    if (is({"blobs_"})) BRAID_TRY(translate_row_id(given));
    if (is({"load"}) && text("mode", "merge") == "merge") {
      json::set(given, "mode", "replace");
      replaces_for_merge_ = true;
    }
    if (route_ == "branches_merge") {
      json::set(given, "strategy", text("strategy", "whole_rows"));
      deletes_source_ = flag("delete_branch") && !flag("dry_run");
      erase_members(given, {"delete_branch"});
    }
    if (is({"mutate"}) &&
        engine::is_branch_statement(text("query"), api::requested_language(*this))) {
      const auto document = gq::syntax::parse(text("query"));
      const auto statement = document ? document->branch : std::nullopt;
      if (statement && statement->kind == gq::syntax::BranchStatement::Kind::merge)
        return merge_whole_rows(statement->name, statement->other);
    }
    return RouteCall::run_route(route, given);
  }

  void keep_declared_parameters(Value::Object& given) {
    Parameters parameters = api::requested_parameters(*this);
    if (is({"queries_invoke"})) {
      const auto queries = served().queries.get();
      const auto stored = queries->find(text("name"));
      if (stored == queries->end() || stored->second.language != Language::kGq) return;
      drop_undeclared(stored->second.text, stored->first, parameters);
    } else if (api::requested_language(*this) == Language::kGq) {
      query_name_ = drop_undeclared(text("query"), text("name"), parameters);
    }
    Value::Object kept;
    for (auto& [name, value] : parameters) columnar::append_field(kept, name, std::move(value));
    json::set(given, "params", std::move(kept));
  }

  Status translate_row_id(Value::Object& given) {
    sent_id_ = text("id");
    if (!sent_id_.starts_with('[')) return Unit{};
    BRAID_ASSIGN(const Snapshot state, snapshot());
    const schema::Schema& types = api::schema_of(state);
    if (const auto* const type =
            api::declared_type(types, text("type"), text("entity") == "edge")) {
      constexpr IdStyle kStyle = IdStyle::kOmniGraph;
      json::set(given, "id",
                load::canonical_id(types, *type, sent_id_, kStyle, kStyle).value_or(sent_id_));
    }
    return Unit{};
  }

  /// The statement `branch merge`.
  Status merge_whole_rows(const std::string& source, const std::optional<std::string>& target) {
    BRAID_ASSIGN(const api::StatementText statement, api::sent_statement(*this));
    BRAID_ASSIGN(MutateOptions options, api::requested_mutation(*this));
    options.branch = target.value_or(options.branch);
    BRAID_ASSIGN(const MergeResult merged,
                 graph().merge(source, {static_cast<const WriteOptions&>(options),
                                        MergeStrategy::kWholeRows}));
    if (!merged.receipt) return api::reply_with_conflicts(*this, merged);
    StatementResult result{*merged.receipt, {{"kind", "source", "target", "merge"}, {}}};
    result.returned.rows.push_back(
        {"merged", source, options.branch, engine::merge_outcome_name(merged.outcome)});
    return api::reply_with_written(*this, statement, options, std::move(result), true);
  }

  void translate_result(Value::Object& body) {
    fill_commit_ids(body);
    replace_receipt(body);
    if (query_name_) json::set(body, "query_name", *query_name_);
    if (is({"graphql"}))
      change_objects(body, "extensions", [&](Value::Object& inner) { replace_receipt(inner); });
    if (is({"blobs_"}))
      change_objects(body, "selector", [&](Value::Object& row) { json::set(row, "id", sent_id_); });
    if (is({"load"})) translate_load(body);
    if (route_ == "snapshot") erase_members(body, {"graph_commit_id"});
    if (route_ == "branches_list") change_objects(body, "details", fill_commit_ids);
    if (route_ == "branches_merge") translate_merge(body);
    if (route_ == "branches_merge_base") change_objects(body, "merge_base", trim_commit);
    if (route_ == "commits_list") change_objects(body, "commits", trim_commit);
    if (route_ == "commits_get") trim_commit(body);
    if (route_ != "access") return;
    Value::List actions = json::member<Value::List>(body, "graph_wide");
    for (const Action action : {Action::kTagManage, Action::kDomainRead, Action::kDomainChange})
      std::erase(actions, Value(std::string(name_of(action))));
    json::set(body, "graph_wide", std::move(actions));
    Value::List on_branch = json::member<Value::List>(body, "actions");
    std::erase(on_branch, Value(std::string(name_of(Action::kBranchReview))));
    json::set(body, "actions", std::move(on_branch));
  }

  /// These clients get the whole commit instead of a receipt.
  void replace_receipt(Value::Object& body) {
    if (json::find(body, "receipt") == nullptr) return;
    erase_members(body, {"receipt"});
    const auto& written = json::member<std::string>(body, "branch");
    const std::string branch = written.empty() ? text("target", this->branch()) : written;
    change_objects(body, "commit", [&](Value::Object& commit) {
      const auto& id = json::member<std::string>(commit, "graph_commit_id");
      if (const auto logged = api::logged_commit(*this, id, branch))
        commit = api::commit_value(*logged);
      trim_commit(commit);
    });
  }

  void translate_load(Value::Object& body) {
    erase_members(body, {"warnings", "rows_skipped", "bad_rows"});
    if (replaces_for_merge_) json::set(body, "mode", "merge");
    const Value::List nodes = json::member<Value::List>(body, "nodes");
    if (nodes.empty()) return;
    const Result<Snapshot> head = graph().read(branch());
    if (!head) return;
    for (const Value& node : nodes) {
      const auto& name = json::member<std::string>(*node.as<Value::Object>(), "name");
      const schema::NodeType* const type = api::schema_of(*head).node_type(name);
      if (type != nullptr && !type->embeds.empty())
        json::set(body, "embedding_generation", "unsupported");
    }
  }

  /// In OmniGraph, a merge succeeds even if its source cannot be deleted.
  void translate_merge(Value::Object& body) {
    erase_members(body, {"branch_deleted", "merge_conflicts", "source_commit_id", "changes"});
    const Result<WriteOptions> merge = write_options();
    if (!deletes_source_ || !merge) return;
    const BranchOptions options{.actor = merge->actor,
                                .purpose = merge->purpose,
                                .key = merge->key.empty() ? "" : merge->key + ":delete"};
    const Result<BranchReceipt> deleted = graph().delete_branch(text("source"), options);
    json::set(body, "branch_deleted", deleted.ok());
    if (!deleted)
      json::set(body, "branch_delete_error_details",
                json::object({{"error", deleted.error().message()}}));
  }

  /// Adds the detail that these clients expect of a `key_conflict`.
  Error with_entity_kind(const Error& error) {
    const std::string* const type = error.detail("type");
    if (error.code() != ErrorCode::key_conflict || type == nullptr ||
        !is({"load", "mutate", "queries_invoke"}) ||
        api::requested_language(*this) != Language::kGq)
      return error;
    const Result<Snapshot> head = graph().read(text("from", branch()));
    if (!head) return error;
    return error.with("entity_kind",
                      api::entity_kind(api::schema_of(*head).node_type(*type) == nullptr));
  }

  /// Empty until the handler runs.
  std::string_view route_;
  std::optional<Snapshot> snapshot_;
  /// The name of the .gq query that runs, also if the request did not name it.
  std::optional<std::string> query_name_;
  std::string sent_id_;
  bool replaces_for_merge_ = false;
  bool deletes_source_ = false;
  bool sends_records_ = false;
};

}  // namespace

std::unique_ptr<server::RouteCall> adapt(server::Pipeline& pipeline, net::Exchange& exchange) {
  if (net::find_header(exchange.head().headers, server::kOmnigraphHeader) == nullptr)
    return nullptr;
  return std::make_unique<OmnigraphCall>(pipeline, exchange);
}

}  // namespace braid::omnigraph
