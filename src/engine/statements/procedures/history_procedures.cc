// SPDX-License-Identifier: Apache-2.0
// history.log, history.diff, history.changes and history.blame.
#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "base/value/fields.h"
#include "engine/core/graph_calls.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/procedures/graph_procedure.h"
#include "txn/history/blame.h"
#include "txn/history/diff.h"
#include "txn/history/history.h"

namespace braid::engine {
namespace history_procedures {
namespace {

using datum::Datum;
using datum::Type;
using history::Revision;
using Values = std::vector<Value>;
using ChangeKind = RowChange::Kind;

/// What one CALL clause keeps between its input rows.
class HistoryReader {
 public:
  static Result<std::shared_ptr<HistoryReader>> open(apoc::Routine& call) {
    const Error refusal =
        Error(ErrorCode::unsupported, "a write cannot call a history procedure")
            .with("remedy", "call it in a read of its own, and pass the result as a parameter");
    if (!call.source().origin) return refusal;
    BRAID_ASSIGN(StatementOrigin origin, call.source().origin());
    const table::Image* image = &call.source().image;
    if (call.request().use_snapshot) {
      const runtime::Source snapshot = call.request().use_snapshot();
      BRAID_ASSIGN(origin, snapshot.origin());
      image = &snapshot.image;
    }
    if (origin.root == nullptr) return refusal;
    const Permit permit(origin.graph);
    BRAID_TRY(permit.check_commit(Action::kRead, origin.head));
    if (origin.merged) BRAID_TRY(permit.check_commit(Action::kRead, origin.merged));
    BRAID_ASSIGN(GraphCore* const core, permit.core({need::checked_by("check_commit")}));
    BRAID_ASSIGN(auto present, core->root());
    history::Store seen = history::seen_by(core->store(), permit.caller().get());
    seen.budget = {std::shared_ptr<void>(), &call.budget};  // it outlives the clause
    return std::make_shared<HistoryReader>(std::move(origin), std::move(present), std::move(seen),
                                           *image);
  }

  HistoryReader(StatementOrigin origin, std::shared_ptr<const manifest::Root> present,
                history::Store seen, const table::Image& image)
      : origin_(std::move(origin)),
        root_(std::move(present)),
        store_(std::move(seen)),
        image_(image),
        tracer_(store_, *root_, image, origin_.head, origin_.merged) {}

  const history::Store& store() const { return store_; }
  const manifest::Root& root() const { return *root_; }
  history::RowTracer& tracer() { return tracer_; }

  /// Authorises the revision. Names mean what they meant when the snapshot was taken.
  Result<Revision> resolve(std::string text) const {
    constexpr std::string_view kHead = "HEAD";
    if (text.empty()) return apoc::invalid_argument("a revision must not be empty");
    if (text.substr(0, text.find_first_of("~^")) == kHead &&
        text.find_first_not_of("~^0123456789", kHead.size()) == std::string::npos) {
      if (origin_.merged) {
        if (text == "HEAD~" || text == "HEAD~1" || text == "HEAD^" || text == "HEAD^1")
          return origin_.head;
        return apoc::invalid_argument(
            "in a check, HEAD is not a commit yet; pass $base, $source, or 'HEAD~' for the target");
      }
      if (text == kHead) return origin_.head;
      if (!origin_.head) return Error(ErrorCode::not_found, "the branch has no commits");
      text.replace(0, kHead.size(), origin_.head->id.to_string());
    }
    const Permit permit(origin_.graph);
    return permit.run({need::revision(text)}, [&](GraphCore&) -> Result<Revision> {
      manifest::Root names = *root_;
      names.branches = origin_.root->branches;
      BRAID_ASSIGN(const Revision commit, history::resolve(store_, names, text));
      BRAID_TRY(permit.check_commit(Action::kRead, commit));
      return commit;
    });
  }
  Result<Revision> commit_or_head(const Datum& given) const {
    return resolve(given.is_null() ? "HEAD" : std::string(given.text()));
  }
  /// Null is the empty graph, which is the base of two branches without a common commit.
  Result<Revision> commit_or_none(const Datum& given) const {
    if (given.is_null()) return Revision();
    return resolve(std::string(given.text()));
  }
  /// In a check, the diff from HEAD~ to HEAD is what the merge will change.
  Result<std::shared_ptr<history::DiffCursor>> diff(const Datum& first, const Datum& second,
                                                    bool is_from_base,
                                                    const history::DiffSelection& selection) const {
    BRAID_ASSIGN(Revision from, commit_or_none(first));
    if (origin_.merged && from == origin_.head && (second.is_null() || second.text() == "HEAD"))
      return history::DiffCursor::open(store_, *root_, from, origin_.merged, selection, &image_);
    BRAID_ASSIGN(const Revision to, commit_or_head(second));
    if (is_from_base) {
      BRAID_ASSIGN(from, history::merge_base(store_, from, to));
    }
    return history::DiffCursor::open(store_, *root_, from, to, selection);
  }

 private:
  StatementOrigin origin_;
  std::shared_ptr<const manifest::Root> root_;
  history::Store store_;
  const table::Image& image_;
  history::RowTracer tracer_;
};
using ReaderPointer = std::shared_ptr<HistoryReader>;

Result<Datum::List> datums_of(apoc::Routine& call, const Values& values) {
  Datum::List row;
  row.reserve(values.size());
  for (const Value& value : values) {
    BRAID_ASSIGN(row.emplace_back(), datum::from_value(value, call.graph.context().f32_as));
  }
  return row;
}

Status emit_row(apoc::Routine& call, const Values& values) {
  BRAID_ASSIGN(Datum::List row, datums_of(call, values));
  return call.emit(std::move(row));
}

/// Appends the columns commit, actor, time and purpose.
void append_commit(Values& row, const CommitInfo* commit) {
  if (commit == nullptr) {
    row.resize(row.size() + 4);
    return;
  }
  row.push_back(commit->id == CommitId{} ? Value() : Value(commit->id.to_string()));
  row.push_back(commit->actor ? Value(*commit->actor) : Value());
  row.emplace_back(DateTime{commit->committed_ms});
  row.push_back(text_cell(commit->purpose));
}

const char* change_name(ChangeKind kind) {
  if (kind == ChangeKind::kInserted) return "inserted";
  return kind == ChangeKind::kUpdated ? "updated" : "deleted";
}

Status yield_log(apoc::Routine& call, const ReaderPointer& reader) {
  BRAID_TRY(apoc::check_options(call[1], {"allParents", "since"}));
  BRAID_ASSIGN(const bool has_all_parents, apoc::flag(call[1], "allParents", false));
  BRAID_ASSIGN(const Datum since, apoc::option(call[1], "since", Type::string));
  BRAID_ASSIGN(const Revision start, reader->commit_or_head(call[0]));
  BRAID_ASSIGN(const Revision end, reader->commit_or_none(since));
  history::AncestorWalk walk(reader->store(), has_all_parents);
  walk.start_at(start);
  walk.exclude(end);
  call.stream = [&call, reader, walk](Datum::List& out) mutable -> Result<bool> {
    BRAID_ASSIGN(auto at, walk.next());
    if (!at) return false;
    BRAID_ASSIGN(const auto read, history::as_commit(reader->store(), std::move(at->record)));
    const CommitInfo info = history::to_info(reader->store(), reader->root(), read);
    Value::List parents;
    for (const auto& parent : at->links.parents) parents.emplace_back(parent.id.to_string());
    Values row;
    append_commit(row, &info);
    row.emplace_back(std::move(parents));
    row.emplace_back(info.branch);
    BRAID_ASSIGN(out, datums_of(call, row));
    return true;
  };
  return Unit{};
}

/// Property, before and after. A row without any gets one entry of nulls, so that it is listed.
std::vector<Values> changed_properties(const RowDiff& row) {
  const RowState none;
  const RowState& was = row.before ? *row.before : none;
  const RowState& is = row.after ? *row.after : none;
  std::vector<Values> out;
  const auto add_endpoint = [&](const char* name, const std::string& old, const std::string& now) {
    if (row.is_edge && old != now) out.push_back({name, text_cell(old), text_cell(now)});
  };
  add_endpoint(history::kFromField, was.from, is.from);
  add_endpoint(history::kToField, was.to, is.to);
  for (const std::string& label : was.labels) {
    if (!std::ranges::binary_search(is.labels, label))
      out.push_back({history::kLabelField, label, Value()});
  }
  for (const std::string& label : is.labels) {
    if (!std::ranges::binary_search(was.labels, label))
      out.push_back({history::kLabelField, Value(), label});
  }
  const auto value_in = [](const RowState& side, const std::string& name) {
    const Value* const found = columnar::find_field(side.properties, name);
    return found != nullptr ? *found : Value();
  };
  if (row.before && row.after) {
    for (std::size_t i = 0; i < row.changed.size(); ++i) {
      out.push_back(
          {row.changed[i], value_in(was, row.changed_before[i]), value_in(is, row.changed[i])});
    }
  } else {
    for (const std::string& name : (row.after ? is : was).properties.names)
      out.push_back({name, value_in(was, name), value_in(is, name)});
  }
  if (out.empty()) out.emplace_back(3);
  return out;
}

/// Holds one changed row at a time.
struct DiffWalk {
  ReaderPointer reader;
  history::DiffSelection selection;
  std::shared_ptr<history::DiffCursor> cursor;
  Datum::List heading;
  std::vector<Values> properties;
  std::size_t taken = 0;

  Result<bool> next(apoc::Routine& call, Datum::List& out) {
    if (taken == properties.size()) {
      BRAID_ASSIGN(const std::vector<RowDiff> page, cursor->next(1));
      if (page.empty()) return false;
      const RowDiff& row = page.front();
      const Values names = {change_name(row.kind), row.type, row.id, row.is_edge};
      BRAID_ASSIGN(heading, datums_of(call, names));
      properties = changed_properties(row);
      taken = 0;
    }
    BRAID_ASSIGN(out, datums_of(call, properties[taken++]));
    out.insert(out.begin(), heading.begin(), heading.end());
    return true;
  }
};

Status yield_differences(apoc::Routine& call, const ReaderPointer& reader) {
  BRAID_TRY(apoc::check_options(call[2], {"types", "kinds", "mergeBase"}));
  const auto walk = std::make_shared<DiffWalk>();
  walk->reader = reader;
  BRAID_ASSIGN(const Datum types, apoc::option(call[2], "types"));
  BRAID_ASSIGN(walk->selection.types, apoc::names_in(types));
  BRAID_ASSIGN(const Datum given_kinds, apoc::option(call[2], "kinds"));
  BRAID_ASSIGN(apoc::Names kinds, apoc::names_in(given_kinds));
  const bool has_all = kinds.empty();
  const bool has_schema = has_all || std::erase(kinds, "schema") > 0;
  for (const auto kind : {ChangeKind::kInserted, ChangeKind::kUpdated, ChangeKind::kDeleted}) {
    if (std::erase(kinds, change_name(kind)) > 0) walk->selection.kinds.push_back(kind);
  }
  if (!kinds.empty())
    return apoc::invalid_argument("the option `kinds` takes inserted, updated, deleted and schema");
  BRAID_ASSIGN(const bool is_from_base, apoc::flag(call[2], "mergeBase", false));
  BRAID_ASSIGN(walk->cursor, reader->diff(call[0], call[1], is_from_base, walk->selection));
  if (has_schema) {
    for (const SchemaChange& change : walk->cursor->summary().schema) {
      BRAID_TRY(emit_row(
          call, {"schema", change.type, Value(), change.is_edge, text_cell(change.property),
                 text_cell(change.before), text_cell(change.after)}));
    }
  }
  if (has_all || !walk->selection.kinds.empty())
    call.stream = [&call, walk](Datum::List& row) { return walk->next(call, row); };
  return Unit{};
}

/// The type and id of the first argument.
Result<std::pair<schema::TypeRef, std::string>> traced_row(apoc::Routine& call) {
  if (!call[0].is(Type::node) && !call[0].is(Type::edge))
    return datum::wrong_type("the procedure", "a node or a relationship", call[0]);
  const runtime::Element element = call[0].bits();
  return std::pair(schema::TypeRef{&call.graph.table_of(element).type(), call[0].is(Type::edge)},
                   std::string(call.graph.id(element).text()));
}

Status yield_changes(apoc::Routine& call, const ReaderPointer& reader) {
  if (call[0].is_null()) return Unit{};
  BRAID_ASSIGN(const auto traced, traced_row(call));
  BRAID_ASSIGN(auto changes, reader->tracer().changes(traced.first, traced.second));
  for (history::ValueChange& change : changes) {
    Values row = {change.kind ? Value(change_name(*change.kind)) : Value(),
                  std::move(change.property), std::move(change.before), std::move(change.after)};
    append_commit(row, change.commit.get());
    row.emplace_back(change.kind.has_value());
    BRAID_TRY(emit_row(call, row));
  }
  return Unit{};
}

Status yield_blame(apoc::Routine& call, const ReaderPointer& reader) {
  if (call[0].is_null()) return Unit{};
  BRAID_ASSIGN(const auto traced, traced_row(call));
  BRAID_ASSIGN(auto values, reader->tracer().blame(traced.first, traced.second));
  for (history::BlamedValue& one : values) {
    Values row = {std::move(one.property), std::move(one.value)};
    append_commit(row, one.commit.get());
    const CommitInfo* const merge = one.merge.get();
    row.push_back(merge != nullptr && merge->actor ? Value(*merge->actor) : Value());
    row.push_back(merge != nullptr ? Value(merge->id.to_string()) : Value());
    row.emplace_back(one.is_complete);
    Value::List finders;
    for (const history::TracedCommit& finder : one.finders) {
      Values own;
      append_commit(own, finder.get());
      finders.emplace_back(Value::Object{{"actor", "commit", "purpose"}, {own[1], own[0], own[3]}});
    }
    row.emplace_back(std::move(finders));
    BRAID_TRY(emit_row(call, row));
  }
  return Unit{};
}

runtime::BuiltInProcedure with_reader(algebra::ProcedureSignature signature,
                                      Status (*body)(apoc::Routine&, const ReaderPointer&)) {
  // Each cursor has its own copy of this function, and so its own reader.
  return apoc::define(std::move(signature),
                      [body, reader = ReaderPointer()](apoc::Routine& call) mutable -> Status {
                        if (reader == nullptr) {
                          BRAID_ASSIGN(reader, HistoryReader::open(call));
                        }
                        return body(call, reader);
                      });
}

using Columns = std::vector<algebra::ProcedureSignature::Field>;

Columns around_commit(Columns first, const Columns& last) {
  first.insert(
      first.end(),
      {{"commit", Type::string}, {"actor", Type::string}, {"time"}, {"purpose", Type::string}});
  first.insert(first.end(), last.begin(), last.end());
  return first;
}

apoc::Procedures all() {
  constexpr Type kString = Type::string;
  const Columns log = around_commit({}, {{"parents", Type::list}, {"branch", kString}});
  const Columns diff = {
      {"kind", kString},     {"type", kString}, {"id", kString}, {"is_edge", Type::boolean},
      {"property", kString}, {"before"},        {"after"}};
  const Columns changes =
      around_commit({{"kind", kString}, {"property", kString}, {"before"}, {"after"}},
                    {{"complete", Type::boolean}});
  const Columns blamed =
      around_commit({{"property", kString}, {"value"}}, {{"merged_by", kString},
                                                         {"merge_commit", kString},
                                                         {"complete", Type::boolean},
                                                         {"finders", Type::list}});
  return {
      with_reader({"history.log", {{"revision", kString}, {"options", Type::map}}, 0, log},
                  yield_log),
      with_reader(
          {"history.diff", {{"from", kString}, {"to", kString}, {"options", Type::map}}, 1, diff},
          yield_differences),
      with_reader({"history.changes", {{"element"}}, 1, changes}, yield_changes),
      with_reader({"history.blame", {{"element"}}, 1, blamed}, yield_blame)};
}

}  // namespace
}  // namespace history_procedures

apoc::Procedures history_readers() { return history_procedures::all(); }

}  // namespace braid::engine
