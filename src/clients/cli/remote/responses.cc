// SPDX-License-Identifier: Apache-2.0
// The two forms of a served command's response.
#include <algorithm>
#include <utility>

#include "base/env/mutex.h"
#include "base/value/fields.h"
#include "clients/cli/commands.h"
#include "clients/cli/remote/served_console.h"
#include "engine/operations/changes.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/json_values.h"
#include "engine/operations/text/text.h"

namespace braid::cli::remote {
namespace {

/// Holds the start of a response back, so that an early error still gets its HTTP status.
struct ResponseBuffer {
  net::Exchange& exchange;
  net::Headers headers;
  std::string bytes = {};
  bool has_begun = false;
  Status status = Unit{};

  Status push() {
    if (!std::exchange(has_begun, true)) status = exchange.begin(200, headers);
    if (status && !bytes.empty()) status = exchange.write(bytes);
    bytes.clear();
    return status;
  }
  Status end(int http_status) {
    return has_begun ? push() : exchange.send(http_status, headers, bytes);
  }
};

class FramedResponse final : public ServedConsole {
 public:
  FramedResponse(server::Call& to, CommandRequest& request)
      : ServedConsole(to, request),
        buffer_{to.exchange(), {{"Content-Type", std::string(kFramesType)}}} {}

  Status flush() override {
    const env::Lock lock(mutex_);
    return std::exchange(holds_output_, false) ? buffer_.push() : buffer_.status;
  }

 private:
  Status emit(const Frame& frame) override {
    const env::Lock lock(mutex_);
    append_frame(buffer_.bytes, frame.kind, frame.parts);
    holds_output_ = holds_output_ || frame.kind == FrameKind::kOutput;
    // A load reports progress before its commit, which also sends the last bad rows.
    const bool is_urgent = frame.kind == FrameKind::kProgress && !frame.part(0).empty();
    return is_urgent || buffer_.bytes.size() >= kPieceBytes ? buffer_.push() : buffer_.status;
  }

  Status push() override {
    const env::Lock lock(mutex_);
    return buffer_.push();
  }

  Status respond(const Context& context, const Result<int>& outcome) override {
    const Parts status = {std::to_string(report_outcome(context, outcome))};
    const env::Lock lock(mutex_);
    append_frame(buffer_.bytes, FrameKind::kEnd,
                 outcome ? status : with_error(status, outcome.error()));
    return buffer_.end(outcome ? 200 : http_status_of(outcome.error().code()));
  }

  env::Mutex mutex_;
  ResponseBuffer buffer_ BRAID_GUARDED_BY(mutex_);
  bool holds_output_ BRAID_GUARDED_BY(mutex_) = false;
};

std::string output_type_of(const Arguments& arguments) {
  const std::string_view name = arguments.operation().name;
  const std::string format = arguments.has(ops::kFormat) ? arguments.text(ops::kFormat) : "";
  if (format == "jsonl" || name == "feed" || (name == "export" && format.empty()))
    return "application/x-ndjson";
  if (format.starts_with("csv")) return "text/csv; charset=utf-8";
  if (format == "table" || format == "kv") return "text/plain; charset=utf-8";
  const bool is_json = format == "json" || (format.empty() && arguments.has(ops::kJson));
  return is_json && !name.starts_with("blob get") && name != "job stream"
             ? "application/json"
             : "application/octet-stream";
}

class PlainResponse final : public ServedConsole {
 public:
  PlainResponse(server::Call& to, CommandRequest& request)
      : ServedConsole(to, request),
        buffer_{to.exchange(), {{"Content-Type", output_type_of(request.arguments)}}} {}

  Status flush() override { return buffer_.status; }

 private:
  static constexpr std::size_t kHeldBytesMax = std::size_t{1} << 20U;
  static constexpr std::size_t kRejectedBytesMax = std::size_t{16} << 20U;
  static constexpr std::size_t kNoticeBytesMax = 1024;
  static constexpr std::size_t kNoticesMax = 6;

  Status emit(const Frame& frame) override {
    const std::string& text = frame.part(0);
    if (frame.kind == FrameKind::kBadRow) return add_rejected(frame);
    if (frame.kind == FrameKind::kMessage && text.size() <= kNoticeBytesMax &&
        buffer_.headers.size() <= kNoticesMax)
      buffer_.headers.emplace_back("Braid-Notice",
                                   ops::printable(text.substr(0, text.rfind('\n'))));
    if (frame.kind != FrameKind::kOutput) return Unit{};
    buffer_.bytes += text;
    return buffer_.bytes.size() >= kHeldBytesMax ? buffer_.push() : buffer_.status;
  }

  Status push() override { return buffer_.push(); }

  Status add_rejected(const Frame& frame) {
    for (const std::string& part : frame.parts) rejected_bytes_ += part.size();
    if (rejected_bytes_ > kRejectedBytesMax) {
      return Error(ErrorCode::resource_limit, "the rejected rows do not fit in a response")
          .with("limit", kRejectedBytesMax)
          .with("remedy", "load fewer rows at a time, or use \"braid load --rejects\"");
    }
    rejected_.emplace_back(
        columnar::make_fields({{"text", ops::well_formed(frame.part(1))},
                               {"error", ops::error_value(error_in(frame, 3))}}));
    return Unit{};
  }

  Status respond_with_error(const Context& context, const Error& given) {
    const std::optional<ops::Source>& source = context.source();
    const Error error = source ? ops::placed_in(*source, given) : given;
    if (buffer_.has_begun) return error;
    Value::Object members;
    Value::List rows;
    for (const Error& row : context.bad_rows()) rows.push_back(ops::error_value(row));
    if (!rows.empty()) ops::append_field(members, "bad_rows", std::move(rows));
    if (auto printed = ops::parse_json_object(buffer_.bytes))
      ops::append_field(members, "result", *std::move(printed));
    return call().reply_error(error, members);
  }

  Status respond(const Context& context, const Result<int>& outcome) override {
    if (!outcome) return respond_with_error(context, outcome.error());
    if (arguments().has(kRejectsOption)) {
      BRAID_ASSIGN(Value::Object receipt, ops::parse_json_object(buffer_.bytes));
      ops::append_field(receipt, "rejected_rows", std::move(rejected_));
      buffer_.bytes = ops::json_line(std::move(receipt));
    }
    std::string& type = buffer_.headers.front().second;
    if (type == "application/json" && std::ranges::count(buffer_.bytes, '\n') != 1)
      type = "application/x-ndjson";
    if (*outcome == 0) return buffer_.end(200);
    ErrorCode code = ErrorCode::constraint_violation;
    for (const ErrorCode other : {ErrorCode::precondition_failed, ErrorCode::corrupt}) {
      if (*outcome == exit_status_of(other)) code = other;
    }
    return respond_with_error(context, Error(code, "the command failed; see \"result\""));
  }

  ResponseBuffer buffer_;
  Value::List rejected_;
  std::size_t rejected_bytes_ = 0;
};

}  // namespace

Status respond_with_frames(server::Call& call, CommandRequest& request) {
  return FramedResponse(call, request).run();
}

Status respond_with_output(server::Call& call, CommandRequest& request) {
  return PlainResponse(call, request).run();
}

}  // namespace braid::cli::remote
