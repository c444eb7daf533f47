// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/sql/statement_run.h"

#include <algorithm>

#include "base/util/utf8.h"
#include "engine/statements/sql/recorded_uses.h"
#include "query/lang/sql/statement_text.h"

namespace braid::engine::sql {
namespace {

constexpr int kWatchIntervalMs = 5;
constexpr std::size_t kWorkerThreadsMax = 32;

/// The kernel counts memory that the allocator has mapped but not used, so its limit is higher.
std::uint64_t mapped_bytes_max(std::uint64_t resident_max, std::size_t threads) {
  const std::uint64_t bytes = std::min(resident_max, std::uint64_t{1} << 60U);
  return bytes + bytes / 2 + (threads + 2) * (std::uint64_t{16} << 20U);
}

std::vector<Row> plan_lines(const std::vector<Row>& plans) {
  std::vector<Row> lines;
  for (const Row& plan : plans) {
    const auto& text = value_as<std::string>(plan.back());
    for (std::size_t begin = 0, end = 0; begin < text.size(); begin = end + 1) {
      end = std::min(text.find('\n', begin), text.size());
      lines.push_back({text.substr(begin, end - begin)});
    }
  }
  return lines;
}

Error malformed_scan() { return {ErrorCode::internal, "the SQL worker sent a malformed request"}; }

}  // namespace

StatementRun::StatementRun(Sources sources, const RunLimits& limits)
    : sources_(std::move(sources)),
      budget_(limits.machine.clock, limits.budget),
      threads_(std::clamp<std::size_t>(
          limits.threads != 0 ? limits.threads : limits.machine.workers.parallelism(), 1,
          kWorkerThreadsMax)) {}

StatementRun::~StatementRun() { worker_.process.reset(); }

Status StatementRun::start(std::string_view mode, std::string_view text,
                           const Parameters& parameters) {
  text_ = base::without_mark(text);
  Message values;
  for (const auto& [name, value] : parameters) {
    Result<Row> parts = braid::sql::flatten(value);
    if (!parts) return std::move(parts).error().with("parameter", name);
    braid::sql::set_field(values, name, *std::move(parts));
  }
  const Message request = make_fields({{"do", std::string(mode)},
                                       {"text", text_},
                                       {"parameters", std::move(values)},
                                       {"tables", describe_tables(sources_.tables)}});
  BRAID_ASSIGN(worker_, braid::sql::take_worker(sources_.scope, threads_));
  BRAID_TRY(worker_.process->limit_memory(mapped_bytes_max(budget_.bytes_max(), threads_)));
  worker_.process->set_handler([this](const std::string& bytes, env::Channel& reply) {
    const Status answered = answer(bytes, reply);
    if (answered) return;
    reply.discard();
    const env::Lock lock(mutex_);
    if (scan_status_) scan_status_ = answered;
  });
  BRAID_ASSIGN(header_, exchange(request));
  if (const std::string& name = field(header_, "missing_parameter"); !name.empty())
    return Error(ErrorCode::bad_request, "the parameter $" + name + " has no value; supply one")
        .with("parameter", name);
  if (mode == "describe" || field<Row>(header_, "columns").empty()) release_worker();
  return Unit{};
}

void StatementRun::release_worker() {
  braid::sql::return_worker(std::exchange(worker_, {}));
  worker_memory_.clear();
}

Error StatementRun::out_of_memory(const std::string& message) const {
  return Error(ErrorCode::resource_limit, message)
      .with("resource", "query_memory_bytes")
      .with("limit", budget_.bytes_max());
}

Error StatementRun::worker_error(const Message& reply) const {
  const auto code = static_cast<ErrorCode>(field<std::uint64_t>(reply, "code"));
  if (code == ErrorCode::resource_limit)
    return out_of_memory("the statement needs more memory than its limit");
  std::string message = field<Blob>(reply, "error").bytes;
  message.resize(base::utf8_end(message));
  std::ranges::replace(message, '\n', ' ');
  const Error error(code, message);
  const auto* const byte = field_value(reply, "position").as<std::uint64_t>();
  return byte == nullptr ? error : error.at(braid::sql::span_at(text_, *byte));
}

Result<Message> StatementRun::exchange(const Message& request) {
  BRAID_TRY(budget_.poll());
  env::Channel& control = worker_.process->control();
  control.write(braid::sql::encode(request));
  for (bool is_ready = !control.send(); !is_ready;) {
    is_ready = control.wait(kWatchIntervalMs);
    BRAID_TRY(budget_.poll());
    BRAID_TRY(worker_memory_.resize(worker_.process->resident_bytes()));
  }
  const auto bytes = control.receive();
  if (!bytes) return out_of_memory("the SQL worker process ended, probably for lack of memory");
  BRAID_ASSIGN(Message reply, braid::sql::decode(*bytes));
  {
    const env::Lock lock(mutex_);
    BRAID_TRY(scan_status_);
  }
  if (!field_value(reply, "error").is_null()) return worker_error(reply);
  return reply;
}

std::vector<std::string> StatementRun::columns() const {
  if (field<bool>(header_, "is_plan")) return {"plan"};
  std::vector<std::string> names;
  for (const Value& column : field<Row>(header_, "columns"))
    names.push_back(field(value_as<Message>(column), "name"));
  return names;
}

std::vector<std::optional<columnar::PropertyType>> StatementRun::column_types() const {
  std::vector<std::optional<columnar::PropertyType>> types;
  if (field<bool>(header_, "is_plan")) return types;
  for (const Value& each : field<Row>(header_, "columns")) {
    const auto& column = value_as<Message>(each);
    columnar::PropertyType type;
    type.kind = static_cast<columnar::ScalarKind>(field<std::uint64_t>(column, "kind"));
    type.shape = static_cast<columnar::Shape>(field<std::uint64_t>(column, "shape"));
    type.nullable = true;
    types.emplace_back(std::move(type));
  }
  return types;
}

Result<std::vector<Row>> StatementRun::next_batch() {
  std::vector<Row> rows;
  if (worker_.process == nullptr) return rows;
  BRAID_ASSIGN(const Message reply, exchange(make_fields({{"do", "next"}})));
  const Value deep = braid::sql::unflatten(field<Row>(reply, "flat_values"));
  const Value& all = deep.is_null() ? field_value(reply, "values") : deep;
  if (keeps_rows_) BRAID_TRY(budget_.hold(bytes_of(all)));
  const Row& values = value_as<Row>(all);
  const auto width = std::ssize(field<Row>(header_, "columns"));
  for (auto at = values.begin(); values.end() - at >= width; at += width)
    rows.emplace_back(at, at + width);
  if (rows.empty()) release_worker();
  return rows;
}

Result<std::vector<Row>> StatementRun::next() {
  BRAID_ASSIGN(std::vector<Row> rows, next_batch());
  if (field<bool>(header_, "is_plan")) return plan_lines(rows);
  return rows;
}

Result<std::vector<Row>> StatementRun::all_rows() {
  keep_rows();
  std::vector<Row> all;
  while (worker_.process != nullptr) {
    BRAID_ASSIGN(std::vector<Row> rows, next_batch());
    for (Row& row : rows) all.push_back(std::move(row));
  }
  return all;
}

bool StatementRun::has_read_user_table() {
  const env::Lock lock(mutex_);
  return std::ranges::any_of(scans_,
                             [](const Scan& scan) { return scan.request.table.type == nullptr; });
}

void StatementRun::record_scans(table::FootprintBuilder& uses) {
  const env::Lock lock(mutex_);
  for (const Scan& scan : scans_) {
    table::PatternReads reads = pattern_of_scan(scan.request, header_, uses.salt());
    if (!reads.shape.parts.empty()) uses.add(std::move(reads));
  }
}

Result<Message> StatementRun::open(const Table& scanned, const Message& request) {
  ScanRequest wanted{scanned};
  const Column row_id{"", "BLOB", Column::Role::kId};
  for (const Value& each : field<Row>(request, "columns")) {
    const auto i = value_as<std::uint64_t>(each);
    wanted.columns.push_back(i < scanned.columns.size() ? scanned.columns[i] : row_id);
  }
  for (const Value& each : field<Row>(request, "filters")) {
    const auto& filter = value_as<Message>(each);
    const auto i = field<std::uint64_t>(filter, "column");
    const Row& values = field<Row>(filter, "values");
    if (i < scanned.columns.size() && !values.empty())
      wanted.filters.push_back({&scanned.columns[i], field(filter, "test"), values});
  }
  BRAID_ASSIGN(Scan made, open_scan(sources_, std::move(wanted), budget_));
  const Scan& scan = scans_.emplace_back(std::move(made));
  return make_fields({{"scan", std::uint64_t{scans_.size() - 1}},
                      {"parts", part_count(scan)},
                      {"access", scan.access}});
}

Status StatementRun::answer(const std::string& bytes, env::Channel& reply) {
  BRAID_ASSIGN(const Message request, braid::sql::decode(bytes));
  if (field(request, "do") == "read") {
    const Scan* scan = nullptr;
    {
      const env::Lock lock(mutex_);
      const auto i = field<std::uint64_t>(request, "scan");
      if (i >= scans_.size()) return malformed_scan();
      scan = &scans_[i];
    }
    return write_part(*scan, field<std::uint64_t>(request, "part"), budget_, reply);
  }
  const auto number = field<std::uint64_t>(request, "table");
  if (number >= sources_.tables.size()) return malformed_scan();
  const env::Lock lock(mutex_);
  if (field(request, "do") == "estimate") {
    BRAID_ASSIGN(const std::uint64_t rows, estimate_rows(sources_, sources_.tables[number]));
    braid::sql::write_number(reply, rows);
    return Unit{};
  }
  if (!opened_.contains(bytes)) {
    BRAID_ASSIGN(opened_[bytes], open(sources_.tables[number], request));
  }
  reply.write(braid::sql::encode(opened_[bytes]));
  return Unit{};
}

}  // namespace braid::engine::sql
