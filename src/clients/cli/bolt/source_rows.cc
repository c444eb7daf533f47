// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/bolt/source_rows.h"

#include <array>
#include <span>

#include <fmt/format.h>

#include "base/value/document_text.h"
#include "braid/input.h"
#include "engine/operations/load_report.h"

namespace braid::cli {
namespace {

/// The rows of the source as JSON Lines, whose extended form keeps every type.
class SourceRecords {
 public:
  explicit SourceRecords(BoltClient& source) : source_(source) {}

  const CopiedRows& counts() const { return counts_; }
  const std::optional<Error>& failure() const { return failure_; }

  /// As LoadSource::read.
  Result<std::size_t> read(char* out, std::size_t size) {
    std::size_t count = 0;
    while (count < size && stage_ != Stage::kEnd && !failure_) {
      const std::size_t copied = line_.copy(out + count, size - count, read_bytes_);
      count += copied;
      read_bytes_ += copied;
      if (read_bytes_ < line_.size()) break;
      line_.clear();
      read_bytes_ = 0;
      if (const Status advanced = advance(); !advanced)
        failure_ =
            advanced.error().with("nodes_read", counts_.nodes).with("edges_read", counts_.edges);
    }
    if (failure_) return *failure_;
    return count;
  }

 private:
  enum class Stage : std::uint8_t { kStart, kNodes, kEdges, kEnd };

  Status advance() {
    static constexpr std::array<std::string_view, 2> kNodeFields = {"id", "labels"};
    static constexpr std::array<std::string_view, 4> kEdgeFields = {"id", "edge", "from", "to"};
    if (stage_ == Stage::kStart) return begin_next_stage();
    BRAID_ASSIGN(const std::optional<Value::List> row, source_.next_row());
    if (!row) return begin_next_stage();
    ++(stage_ == Stage::kNodes ? counts_.nodes : counts_.edges);
    return stage_ == Stage::kNodes ? write_line(kNodeFields, *row) : write_line(kEdgeFields, *row);
  }

  Status begin_next_stage() {
    const std::string_view id = source_.has_element_ids() ? "elementId" : "id";
    if (stage_ == Stage::kStart) {
      stage_ = Stage::kNodes;
      return source_.run(fmt::format("MATCH (n) RETURN {}(n), labels(n), properties(n)", id));
    }
    if (stage_ == Stage::kNodes) {
      stage_ = Stage::kEdges;
      return source_.run(fmt::format(
          "MATCH (a)-[r]->(b) RETURN {0}(r), type(r), {0}(a), {0}(b), properties(r)", id));
    }
    stage_ = Stage::kEnd;
    return source_.finish();
  }

  /// The properties follow the named fields.
  Status write_line(std::span<const std::string_view> fields, const Value::List& row) {
    const auto* const data =
        row.size() == fields.size() + 1 ? row.back().as<Value::Object>() : nullptr;
    if (data == nullptr) return unexpected_response("a row with other columns than requested");
    if (!source_.is_braid()) BRAID_TRY(refuse_placeholders(*data));
    line_ += '{';
    for (std::size_t i = 0; i < fields.size(); ++i) {
      columnar::append_extended_json(line_.append("\"").append(fields[i]).append("\":"), row[i]);
      line_ += ',';
    }
    columnar::append_json_object(line_.append("\"data\":"), data->names, data->values,
                                 columnar::append_extended_json);
    line_ += "}\n";
    return Unit{};
  }

  /// Neo4j stores no maps, so a map stands for a value whose type is newer than the protocol.
  static Status refuse_placeholders(const Value::Object& data) {
    for (std::size_t i = 0; i < data.values.size(); ++i) {
      if (!data.values[i].is<Value::Object>()) continue;
      return Error(ErrorCode::unsupported, "a property has a type that Bolt 5 cannot transmit")
          .with("field", data.names[i])
          .with("remedy", "convert it in the source, such as a VECTOR with toFloatList()");
    }
    return Unit{};
  }

  BoltClient& source_;
  Stage stage_ = Stage::kStart;
  std::string line_;
  std::size_t read_bytes_ = 0;
  CopiedRows counts_;
  std::optional<Error> failure_;
};

Error explain_refused_row(const Error& error) {
  if (error.code() != ErrorCode::constraint_violation && error.code() != ErrorCode::key_conflict)
    return error;
  const std::string* const constraint = error.detail("constraint");
  std::string_view what = "rows that break one of its constraints";
  if (constraint != nullptr && *constraint == "endpoint") what = "a relationship without its node";
  if (error.code() == ErrorCode::key_conflict) what = "two rows with the same id";
  return Error(ErrorCode::read_set_changed,
               fmt::format("the source sent {}, probably because it changed during the copy", what))
      .with("cause", error.message())
      .with("remedy", "stop the writers of the source, and copy again");
}

}  // namespace

Result<CopiedRows> copy_source_rows(ops::Call& call, BoltClient& source, Graph& graph,
                                    const WriteOptions& write) {
  SourceRecords records(source);
  const LoadSource input{"source",
                         [&](char* out, std::size_t size) { return records.read(out, size); }};
  LoadOptions options{write};
  options.given_vectors = true;
  const Result<Receipt> receipt =
      ops::load_and_report(call, graph, {input.with({.format = InputFormat::kJson})}, options);
  call.set_bad_rows({});  // their report is about files
  if (records.failure()) return *records.failure();
  if (!receipt) return explain_refused_row(receipt.error());
  return records.counts();
}

}  // namespace braid::cli
