// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/graphql/graphql_run.h"

#include <algorithm>

#include "base/util/error_reason.h"
#include "engine/core/graph_core.h"
#include "engine/core/handles.h"
#include "engine/core/request_vectors.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/query_run.h"
#include "engine/statements/statement_write.h"
#include "query/lang/graphql/response.h"
#include "storage/table/mutation_builder.h"
#include "txn/domain/series/series_cursor.h"
#include "txn/history/series_owner.h"
#include "txn/write/embedded_write.h"

namespace braid::engine {
namespace {

/// 0 means no limit.
std::uint64_t tighter_limit(std::uint64_t left, std::uint64_t right) {
  return left == 0 || right == 0 ? left + right : std::min(left, right);
}

/// Replaces what refers to the generated statement.
Error at_root_field(const Error& error, const graphql::BoundField& field) {
  const bool has_class = error.detail("class") != nullptr;
  const Error plain =
      has_class ? base::without_detail(base::without_detail(error, "class"), "reason") : error;
  return plain.with("root_field", field.key).at(field.span);
}

}  // namespace

GraphqlRun::GraphqlRun(const SnapshotCore& snapshot, QueryOptions options, std::int64_t started_ns)
    : snapshot_(snapshot),
      reading_(std::move(options)),
      started_ns_(started_ns),
      time_ms_max_(tighter_limit(reading_.time_ms_max,
                                 snapshot.caller() ? snapshot.caller()->time_ms_max : 0)),
      response_bytes_max_(tighter_limit(graphql::kResponseBytesMax, reading_.memory_bytes_max)) {
  if (snapshot.caller() && snapshot.caller()->memory)
    response_bytes_max_ = tighter_limit(response_bytes_max_, snapshot.caller()->memory->bytes_max);
}

GraphqlRun::GraphqlRun(const SnapshotCore& snapshot, const MutateOptions& options,
                       std::int64_t started_ns, StagingArea* area)
    : GraphqlRun(snapshot,
                 QueryOptions{.name = {},
                              .memory_bytes_max = options.memory_bytes_max,
                              .time_ms_max = options.time_ms_max,
                              .cancellation = options.cancellation},
                 started_ns) {
  writing_ = options;
  if (area == nullptr) own_area_ = std::make_unique<StagingArea>(snapshot);
  area_ = area == nullptr ? own_area_.get() : area;
}

Status GraphqlRun::update_time_left() {
  if (reading_.cancellation && reading_.cancellation->is_cancelled())
    return Error(ErrorCode::cancelled, "the request was cancelled");
  if (const auto interrupted = snapshot_.permit().interruption()) BRAID_TRY(interrupted());
  if (time_ms_max_ == 0) return Unit{};
  const auto used_ms =
      static_cast<std::uint64_t>(snapshot_.core()->env().clock.steady_ns() - started_ns_) /
      1'000'000;
  if (used_ms >= time_ms_max_)
    return Error(ErrorCode::deadline_exceeded, "the request exceeded its time limit")
        .with("limit", time_ms_max_);
  reading_.time_ms_max = writing_.time_ms_max = time_ms_max_ - used_ms;
  return Unit{};
}

Result<Value::List> GraphqlRun::column(const graphql::Statement& statement, const Ulid* first_id) {
  const QueryText query{statement.text, {}, Language::kCypher};
  const auto result = std::make_shared<QueryResult>();
  if (area_ == nullptr) {
    BRAID_ASSIGN(*result, collect_query(snapshot_, query, statement.parameters, reading_));
  } else {
    GraphCore& core = *snapshot_.core();
    BRAID_ASSIGN(const write::Writer* const writer, core.writer());
    BRAID_ASSIGN(const auto compiled, queries_of(core).compile(query, snapshot_.catalog()));
    const auto vectors =
        make_vector_table(core, request_for_write(core, writing_).limits, writing_.given_vectors);
    BRAID_ASSIGN(auto plan, plan_statement(core, compiled, statement.parameters, writing_, result,
                                           vectors, first_id));
    const Status staged =
        area_->stage_rows(write::fetching_vectors(std::move(plan.build), vectors));
    if (!staged)
      return write::with_embedding_remedy(staged.error(), snapshot_.image().schema(), *writer);
    for (Warning& each : result->warnings) {
      if (each.code() == "foreign_key") warnings_.push_back(std::move(each));
    }
  }
  Value::List out;
  out.reserve(result->rows.size());
  for (auto& row : result->rows) out.push_back(std::move(row.front()));
  return out;
}

Result<Value> GraphqlRun::write_rows(const GraphqlRequest& request, std::size_t index) {
  const graphql::BoundField& field = request.operation.root.fields[index];
  BRAID_ASSIGN(const auto statement, graphql::lower_write(*request.types, field, request.all));
  BRAID_ASSIGN(Value::List written, column(statement, &request.first_ids[index]));
  ++counts_.statements;
  if (field.field->role == graphql::Role::kDelete) return written.front();
  const auto* const input = field.argument<Value::List>("input");
  if (input != nullptr && written.size() < input->size()) {
    return Error(ErrorCode::not_found, "the `from` or `to` of an edge names no node")
        .with("remedy", "give the node's _id, or Type:_id if that end can have several types");
  }
  const graphql::Type& subject = request.types->at(field.field->subject);
  const auto has_other_type = [&](const Value& row) {
    return !row.as<Value::List>()->back().as<std::string>()->starts_with(subject.stored + ':');
  };
  if (subject.shares_label && std::ranges::any_of(written, has_other_type)) {
    return Error(ErrorCode::unsupported,
                 "the key also belongs to a node of the interface that has this type's name")
        .with("remedy", "create or update this row, or rename the interface");
  }
  // A second statement sees the values as they are stored, with computed vectors.
  BRAID_ASSIGN(const auto reread,
               graphql::lower_written(*request.types, field, std::move(written)));
  BRAID_ASSIGN(Value::List rows, column(reread));
  return Value(std::move(rows));
}

Result<QueryResult> GraphqlRun::read_domain(const DomainRequest& request) {
  if (area_ == nullptr) return snapshot_.read(request);
  return snapshot_.permit().read_domain(request, [&] { return area_->read(request); });
}

Status GraphqlRun::stage(const DomainRequest& operation) {
  if (operations_.size() + 1 == kTransactionOperationsMax)  // the manifest is one more
    return graphql::over_limit("operations", operations_.size());
  BRAID_TRY(snapshot_.permit().check(need::operations({&operation, 1}, "mutate")));
  BRAID_ASSIGN(const write::Writer* const writer, snapshot_.core()->writer());
  BRAID_TRY(writer->enter(write::Method::mutate, writing_, {&operation, 1}));
  BRAID_TRY(area_->stage_operation(operation));
  operations_.push_back(operation);
  return Unit{};
}

Result<Value> GraphqlRun::read_blob(const graphql::BoundField& field) {
  const std::string digest = field.text("digest");
  const std::string name_space = field.text("namespace", blob::kDefaultNamespace);
  DomainRequest exists = blob::ref_request(digest, name_space);
  exists.operation = std::string("manifest");
  if (const auto found = read_domain(exists); !found) {
    if (found.error().code() == ErrorCode::not_found) return Value();
    return found.error();
  }
  // A blob that this cuts short exceeds the limit of the response.
  const blob::Range range{.length = response_bytes_max_};
  const Snapshot borrowed(std::shared_ptr<const SnapshotCore>(snapshot_.core(), &snapshot_));
  const auto staged = blobs_.find(digest);
  BRAID_ASSIGN(std::string bytes, staged != blobs_.end()
                                      ? staged->second.get(range)
                                      : blob::get(borrowed, digest, range, name_space));
  return Value(Blob{std::move(bytes)});
}

Result<Value> GraphqlRun::read_measurements(const graphql::BoundField& field) {
  const series::Id id{field.text("series"), field.text("node")};
  series::Range times;
  if (const auto* from = field.argument<DateTime>("from")) times.from = *from;
  if (const auto* to = field.argument<DateTime>("to")) times.to = *to;
  series::Cursor cursor([this](const DomainRequest& read) { return read_domain(read); }, id, times);
  BRAID_ASSIGN(const auto points, cursor.points(series::kPointsMax + 1));
  if (points.size() > series::kPointsMax)
    return graphql::over_limit("points", series::kPointsMax)
        .with("remedy", "narrow `from` and `to`");
  Value::List out;
  for (const series::Point& point : points)
    out.emplace_back(columnar::make_fields({{"time", point.time}, {"value", point.value}}));
  return Value(std::move(out));
}

Result<Value> GraphqlRun::put_blob(const graphql::BoundField& field) {
  const std::string name_space = field.text("namespace", blob::kDefaultNamespace);
  BRAID_TRY(snapshot_.permit().check(need::domain_change(blob::kDomain, name_space, "mutate")));
  Graph graph = Handles::graph(snapshot_.core());
  BRAID_ASSIGN(const blob::Staged staged, blob::stage(graph, field.argument<Blob>("data")->bytes));
  BRAID_TRY(stage(staged.put_request(name_space)));
  blobs_.emplace(staged.digest(), staged);
  ++counts_.blob_references;
  return Value(staged.digest());
}

Result<Value> GraphqlRun::append_measurements(const graphql::BoundField& field) {
  const series::Id id{field.text("series"), field.text("node")};
  const auto read_owner = [&](const table::Image& image) -> Result<table::BuiltChanges> {
    BRAID_ASSIGN(const auto owner, history::series_owner(image, id.node));
    if (owner) {
      BRAID_ASSIGN(const auto found, image.find(owner->table, owner->id));
      table::MutationBuilder builder(image, {});
      builder.read_key(owner->table, owner->id);
      if (found) return std::move(builder).finish();
    }
    return Error(ErrorCode::not_found, "the node of the series does not exist; name it as Type:_id")
        .with("node", id.node);
  };
  if (!id.node.empty()) BRAID_TRY(area_->stage_rows(read_owner));
  std::vector<series::Point> points;
  for (const Value& each : *field.argument<Value::List>("points")) {
    const Value::Object& point = *each.as<Value::Object>();
    points.push_back({*columnar::find_field_as<DateTime>(point, "time"),
                      *columnar::find_field_as<double>(point, "value")});
  }
  BRAID_TRY(stage(series::append(id, points)));
  counts_.measurements += points.size();
  return Value(static_cast<std::int64_t>(points.size()));
}

Result<Value> GraphqlRun::resolve(const GraphqlRequest& request, std::size_t index) {
  using graphql::Role;
  const graphql::BoundField& field = request.operation.root.fields[index];
  const std::string& name = field.field->name;
  const Role role = field.field->role;
  if (role == Role::kTypeName) return Value(request.operation.root.type->name);
  if (name == "_sdl") return Value(request.types->print());
  if (name == "_blob") return read_blob(field);
  if (name == "_measurements") return read_measurements(field);
  if (role == Role::kPlain) return name == "putBlob" ? put_blob(field) : append_measurements(field);
  if (request.operation.root.type->name == "Mutation") return write_rows(request, index);
  BRAID_ASSIGN(const auto statement, graphql::lower_read(*request.types, field));
  BRAID_ASSIGN(Value::List rows, column(statement));
  if (role == Role::kList) return Value(std::move(rows));
  if (rows.size() > 1) {
    return Error(ErrorCode::bad_request, "edges between different node types have this _id")
        .with("remedy", "list them with `where: {_id: {eq: ...}}`");
  }
  return rows.empty() ? Value() : std::move(rows.front());
}

Result<QueryResult> GraphqlRun::run(const GraphqlRequest& request) {
  graphql::ResponseBuilder response(*request.types, response_bytes_max_);
  QueryResult out;
  std::vector<Value>& row = out.rows.emplace_back();
  for (const graphql::BoundField& field : request.operation.root.fields) {
    BRAID_TRY(update_time_left());
    const bool is_meta = field.field->name == "__schema" || field.field->name == "__type";
    Result<Value> value = is_meta ? response.introspect(field) : resolve(request, row.size());
    if (value && !is_meta) value = response.complete(field, *value);
    if (!value) return at_root_field(value.error(), field);
    out.columns.push_back(field.key);
    row.push_back(*std::move(value));
  }
  out.warnings = std::exchange(warnings_, {});
  return out;
}

Result<QueryResult> GraphqlRun::explain(const GraphqlRequest& request) {
  QueryResult out{{"plan"}, {}};
  for (const graphql::BoundField& field : request.operation.root.fields) {
    if (field.field->subject.empty()) continue;
    BRAID_TRY(update_time_left());
    BRAID_ASSIGN(const auto statement, graphql::lower_read(*request.types, field));
    const auto steps = column(statement);
    if (!steps) return at_root_field(steps.error(), field);
    out.rows.emplace_back(1, Value(field.key + ':'));
    for (const Value& step : *steps) out.rows.emplace_back(1, step);
  }
  return out;
}

Result<Receipt> GraphqlRun::commit(const std::shared_ptr<const SnapshotCore>& owner,
                                   const base::Digest& digest, write::Retry& retry,
                                   const std::string& returned) {
  BRAID_ASSIGN(const write::Writer* const writer, snapshot_.core()->writer());
  if (!operations_.empty())
    operations_.push_back(
        domain::manifest_request(snapshot_.branch().incarnation, counts_, digest));
  write::WriteRequest request;
  request.digest = digest;
  request.digest_covers_operations = true;
  request.operations = operations_;
  request.retry = &retry;
  request.snapshot = {owner, &snapshot_.root()};
  request.plan = [&](const auto& /*catalog*/) -> Result<write::WriteRequest::Plan> {
    write::WriteRequest::Plan plan{[this](const table::Image&) { return area_->net_changes(); },
                                   write::WhenTouched::kRefused, area_->domain_reads()};
    plan.returned = [&returned] { return returned; };
    return plan;
  };
  return write::commit_request(*writer, request, writing_);
}

}  // namespace braid::engine
