// SPDX-License-Identifier: Apache-2.0
// job::stream(): the rows of a pinned commit in the order of their ids, with a cursor in each
// batch.
#include <algorithm>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/columns/arrow/property_column.h"
#include "engine/core/access/permit.h"
#include "engine/core/guarded.h"
#include "engine/data/job/job_access.h"
#include "engine/data/job/job_definition.h"
#include "formats/output/arrow_batches.h"
#include "formats/output/buffered_sink.h"
#include "txn/domain/job/stream_cursor.h"
#include "txn/write/callers_function.h"

namespace braid::job {
namespace {

Result<output::ExportTable> streamed_table(const Definition& definition, const table::Image& image,
                                           const StreamOptions& options) {
  if (options.type.empty() == options.edge.empty())
    return Error(ErrorCode::bad_request, "a stream needs either a node type or an edge type");
  const bool is_edge = options.type.empty();
  const std::string& name = is_edge ? options.edge : options.type;
  const std::vector<std::string>& selected = is_edge ? definition.edges : definition.types;
  const bool is_all = name == "*" && image.schema().is_schemaless();
  if (is_all || selected.empty() || std::ranges::count(selected, name) > 0) {
    BRAID_ASSIGN(const auto tables,
                 output::ExportTable::select(image, {is_all ? selected : std::vector{name}}));
    for (const output::ExportTable& rows : tables) {
      if (rows.is_edge() == is_edge) return rows;
    }
  }
  return Error(ErrorCode::bad_request,
               fmt::format("the job reads no {} type \"{}\"", is_edge ? "edge" : "node", name))
      .with("type", name);
}

/// A worker would take the empty stream of a misspelt name for a graph without those rows.
Status check_streamed_name(const StreamOptions& options, const Snapshot& input) {
  const std::string& name = options.type.empty() ? options.edge : options.type;
  Definition streamed;
  if (name != "*") (options.type.empty() ? streamed.edges : streamed.types).push_back(name);
  return engine::check_job_selection(streamed, input);
}

class KnowledgeStream {
 public:
  KnowledgeStream(const output::ExportTable& rows, std::string key, domain::StreamIdentity identity,
                  const ExportSink& sink)
      : rows_(rows),
        key_(std::move(key)),
        identity_(std::move(identity)),
        sink_(sink),
        batch_(rows,
               {{.name = "@cursor", .type = columnar::arrow::TypeId::utf8, .nullable = true}}) {}

  Result<StreamProgress> write(const StreamOptions& options) {
    output::ExportTable::Start start{};
    if (!options.cursor.empty()) {
      BRAID_ASSIGN(last_, domain::verify_cursor(key_, identity_, options.cursor));
      start = {last_.table, last_.id + '\0'};
    }
    progress_.cursor = options.cursor;
    BRAID_ASSIGN(writer_, columnar::arrow::IpcWriter::begin(sink_, batch_.schema(),
                                                            columnar::arrow::Container::stream));
    const auto add = [&](std::span<const Value> row,
                         std::size_t table_index) -> Result<base::Visit> {
      if (batches_ != 0 && batches_ == options.batches_max) return base::Visit::kStop;
      BRAID_TRY(batch_.append(row));
      last_.table = table_index;
      last_.id = *row.front().as<std::string>();
      if (batch_.is_full(options.batch_rows)) BRAID_TRY(send_batch(options));
      return base::Visit::kContinue;
    };
    BRAID_ASSIGN(progress_.has_more, rows_.scan_until(start, add));
    if (batch_.size() > 0) BRAID_TRY(send_batch(options));
    BRAID_TRY(writer_->finish());
    BRAID_TRY(sink_.flush());
    return progress_;
  }

 private:
  Status send_batch(const StreamOptions& options) {
    BRAID_ASSIGN(progress_.cursor, domain::sign_cursor(key_, identity_, last_));
    progress_.rows += batch_.size();
    ++batches_;
    const auto cursors = columnar::arrow::make_builder(columnar::arrow::TypeId::utf8);
    for (std::size_t i = 1; i < batch_.size(); ++i) cursors->append_null();
    BRAID_TRY(columnar::arrow::append_value(
        *cursors, {},
        options.wrap_cursor ? options.wrap_cursor(progress_.cursor) : progress_.cursor));
    BRAID_ASSIGN(const auto batch, batch_.take({cursors->finish()}));
    BRAID_TRY(writer_->append(batch));
    return sink_.flush();
  }

  const output::ExportTable& rows_;
  const std::string key_;
  const domain::StreamIdentity identity_;
  output::BufferedSink sink_;
  output::ArrowBatches batch_;
  std::unique_ptr<columnar::arrow::IpcWriter> writer_;
  domain::StreamCursor last_;
  std::uint64_t batches_ = 0;
  StreamProgress progress_;
};

}  // namespace

Result<StreamProgress> stream(const Graph& graph, JobId id, const StreamOptions& options,
                              const ExportSink& sink) {
  return engine::guarded([&]() -> Result<StreamProgress> {
    if (options.batch_rows == 0)
      return Error(ErrorCode::bad_request, "batch_rows must be at least 1");
    BRAID_ASSIGN(auto* const allowed, engine::core_for_job(graph, id));
    engine::GraphCore& core = *allowed;
    const engine::Permit permit(graph);
    BRAID_ASSIGN(const auto root, core.root());
    BRAID_ASSIGN(const domain::JobRecord record, domain::find_job(engine::job_view(*root), id));
    if (has_ended(record.state)) return domain::job_has_ended(record);
    BRAID_ASSIGN(std::string key, domain::find_cursor_key(engine::job_view(*root), id));
    BRAID_ASSIGN(const auto input, engine::job_input(core, record, permit.caller()));
    BRAID_ASSIGN(const auto rows, streamed_table(record.definition, input->image(), options));
    if (options.cursor.empty() && input->image().schema().is_schemaless())
      BRAID_TRY(check_streamed_name(options, Snapshot(input)));
    const ExportSink output = permit.interruptible(sink);
    const ExportSink guarded_sink = [&](std::string_view piece) {
      return write::call_out("sink", [&] { return output(piece); });
    };
    return KnowledgeStream(rows, std::move(key),
                           {core.graph(), id, record.pinned, options.type, options.edge},
                           guarded_sink)
        .write(options);
  });
}

}  // namespace braid::job
