// SPDX-License-Identifier: Apache-2.0
#include "engine/local/framed_call.h"

#include <utility>

#include <fmt/format.h>

#include "base/env/mutex.h"
#include "base/util/error_reason.h"
#include "engine/api/command_routes.h"
#include "engine/local/request.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/load_report.h"

namespace braid::local {
namespace {

class FramedCall final : public api::ServedCall, public engine::OutputTarget {
 public:
  FramedCall(api::Call& request_call, const CommandRequest& request)
      : ServedCall(request_call, request), request_(request) {}

  Status run(bool (*is_private)(const Error&)) {
    const Status outcome = arguments().operation().run(*this);
    if (is_interrupted_)
      return respond(outer().report({ErrorCode::unavailable, "the server has ended the stream"}));
    if (outcome) return respond(outcome);
    const Error& error = outcome.error();
    if (error.code() == ErrorCode::cancelled) return respond(outer().report(error));
    const std::string* const file = error.detail("file");
    const bool is_hidden = is_private != nullptr && is_private(error) &&
                           !outer().presets().trusts_caller &&
                           (file == nullptr || !request_.inputs.contains(*file));
    return respond(is_hidden ? outer().report(error) : without_location(error));
  }

  Result<std::unique_ptr<ops::Rejects>> open_rejects(
      const std::string& /*name*/, const std::vector<std::string>& /*inputs*/) override {
    return std::unique_ptr<ops::Rejects>(std::make_unique<RowSender>(*this));
  }

  Status flush() override {
    const env::Lock lock(mutex_);
    return std::exchange(holds_output_, false) ? push() : sent_;
  }
  void notify(const ops::Notice& notice) const override { message(text_of(notice)); }
  void show_progress(std::string_view text) const override {
    ServedCall::show_progress(text);
    static_cast<void>(emit({FrameKind::kProgress, {std::string(text)}}));
  }
  bool can_ask() const override { return request_.terminal.can_ask; }
  bool is_terminal() const override { return request_.terminal.shows_output; }
  bool pause(std::uint32_t milliseconds) const override {
    {
      const env::Lock lock(mutex_);
      is_interrupted_ = !push();
    }
    is_interrupted_ = is_interrupted_ || !outer().pause(milliseconds);
    return !is_interrupted_;
  }

 private:
  struct RowSender final : ops::Rejects {
    explicit RowSender(const FramedCall& to) : owner(&to) {}
    Status add(const BadRow& row) override {
      return owner->emit(
          {FrameKind::kBadRow, with_error({std::to_string(row.source), row.text, row.header},
                                          owner->host().for_caller(row.error))});
    }
    void sync() override {
      const env::Lock lock(owner->mutex_);
      static_cast<void>(owner->push());
    }
    void finish(const ops::Call& /*call*/) override {
      static_cast<void>(owner->emit({FrameKind::kBadRowsEnd}));
    }
    const FramedCall* owner;
  };

  /// The command then ends. A client that can ask does so, and sends the command again. It cannot
  /// if a script has printed a receipt, and so has committed.
  Status ask(const std::string& question) const override {
    if (can_ask() && !has_printed_) static_cast<void>(emit({FrameKind::kQuestion, {question}}));
    return Call::ask(question);
  }
  Status send_bytes(std::string_view bytes) override {
    has_printed_ = true;
    if (!reports_errors()) return emit_pieces(FrameKind::kOutput, bytes);
    return emit_pieces(FrameKind::kOutput, outer().without_location(std::string(bytes)));
  }

  Result<OutputTarget*> output_files() override { return static_cast<OutputTarget*>(this); }
  bool is_directory(const std::string& /*path*/) override {
    return request_.output_listing.has_value();
  }
  Result<Parts> list(const std::string& /*directory*/) override {
    return request_.output_listing.value_or(Parts());
  }
  Status create_directory(const std::string& path) override {
    return emit({FrameKind::kDirectory, {path}});
  }
  Status write(const std::string& path,
               const std::function<Status(const ExportSink&)>& produce) override {
    BRAID_TRY(emit({FrameKind::kFile, {path}}));
    Status produced =
        produce([this](std::string_view piece) { return emit_pieces(FrameKind::kData, piece); });
    BRAID_TRY(emit({FrameKind::kFileEnd}));
    return produced;
  }
  Status publish() override { return emit({FrameKind::kPublish}); }

  void message(std::string text) const {
    static_cast<void>(emit({FrameKind::kMessage, {outer().without_location(std::move(text))}}));
  }

  /// Adds to the response. After a failure, the next call fails too.
  Status emit(const Frame& frame) const {
    const env::Lock lock(mutex_);
    append_frame(bytes_, frame.kind, frame.parts);
    holds_output_ = holds_output_ || frame.kind == FrameKind::kOutput;
    const bool is_urgent = frame.kind == FrameKind::kProgress && !frame.part(0).empty();
    return is_urgent || bytes_.size() >= kPieceBytes ? push() : sent_;
  }

  Status emit_pieces(FrameKind kind, std::string_view bytes) const {
    for (std::size_t at = 0; at < bytes.size(); at += kPieceBytes)
      BRAID_TRY(emit({kind, {std::string(bytes.substr(at, kPieceBytes))}}));
    return Unit{};
  }

  /// Begins the response if necessary, and sends what has been added.
  Status push() const BRAID_REQUIRES(mutex_) {
    if (!std::exchange(is_streaming_, true))
      sent_ = outer().begin(200, {{"Content-Type", std::string(kFramesType)}});
    if (sent_ && !bytes_.empty()) sent_ = outer().write(bytes_);
    bytes_.clear();
    return sent_;
  }

  Status respond(const Status& outcome) {
    const Status flushed = flush();
    if (outcome && !flushed) return flushed.error();
    if (!outcome) message(failure_message(*this, outcome.error(), request_.terminal.has_colours));
    const std::optional<ErrorCode> code = outcome ? failure() : outcome.error().code();
    const Parts status = {std::to_string(code ? exit_status_of(*code) : 0)};
    const env::Lock lock(mutex_);
    append_frame(bytes_, FrameKind::kEnd,
                 outcome ? status : with_error(status, host().for_caller(outcome.error())));
    if (is_streaming_) return push();
    return outer().send(outcome ? 200 : http_status_of(outcome.error().code()),
                        {{"Content-Type", std::string(kFramesType)}}, bytes_);
  }

  const CommandRequest& request_;
  bool has_printed_ = false;
  mutable bool is_interrupted_ = false;
  /// Any thread may show progress.
  mutable env::Mutex mutex_;
  /// The start of a response is held back, so that an early error still gets its HTTP status.
  mutable std::string bytes_ BRAID_GUARDED_BY(mutex_);
  mutable bool is_streaming_ BRAID_GUARDED_BY(mutex_) = false;
  mutable bool holds_output_ BRAID_GUARDED_BY(mutex_) = false;
  mutable Status sent_ BRAID_GUARDED_BY(mutex_) = Unit{};
};

}  // namespace

bool has_frames(const api::Call& call) {
  const std::string* const type = call.header("content-type");
  return type != nullptr && *type == kFramesType;
}

Status run_framed(const ops::Operation& command, api::Call& call,
                  const std::vector<LoadSource>& lent, bool (*is_private)(const Error&)) {
  const auto read = [&](char* out, std::size_t size) { return call.read(out, size); };
  BRAID_ASSIGN(CommandRequest request, read_request(command, read, call.holder()));
  for (const LoadSource& input : lent) request.inputs.lend(input);
  BRAID_TRY(api::apply_caller(call, request.arguments));
  return FramedCall(call, request).run(is_private);
}

api::Route framed_route(const ops::Operation& command, bool (*is_private)(const Error&)) {
  api::Route route = api::command_route(command);
  route.request_types = {std::string(kFramesType)};
  route.handle = [&command, is_private, with_json = route.handle](api::Call& call) -> Status {
    return has_frames(call) ? run_framed(command, call, {}, is_private) : with_json(call);
  };
  return route;
}

std::string error_message(const Error& error, const std::optional<ops::Source>& source, bool json,
                          bool colours) {
  // Whoever read the output has enough of it: `braid log | head` is nothing to talk about.
  if (error.reason() == ErrorReason::kOutputClosed) return "";
  const Error placed = source ? ops::placed_in(*source, error) : error;
  return json ? ops::json_line(ops::error_value(ops::with_hint(placed)))
              : ops::error_text(placed, source ? &*source : nullptr, {.colours = colours});
}

std::string failure_message(const ops::Call& call, const Error& error, bool colours) {
  const bool json = ops::wants_json(call.arguments());
  if (!call.bad_rows().empty()) {
    return ops::failed_load_text(error, call.bad_rows(), json, {.colours = colours},
                                 ops::may_skip_rows(call.arguments()));
  }
  // Where an error names a method of the library, name the corresponding command.
  const std::string* const method = error.detail("method");
  return error_message(method == nullptr
                           ? error
                           : error.with("remedy", fmt::format("use \"<@{}> …\""_refs, *method)),
                       call.source(), json, colours);
}

}  // namespace braid::local
