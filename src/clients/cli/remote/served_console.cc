// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/served_console.h"

#include <utility>

#include "clients/cli/commands.h"
#include "server/pipeline/error_response.h"

namespace braid::cli::remote {

Status ServedConsole::run() {
  Context context(request_.arguments, *this, this);
  const Result<int> outcome = context.run();
  if (is_interrupted_)
    return respond(context, Error(ErrorCode::unavailable, "the server has ended the stream"));
  if (!outcome &&
      (server::is_server_fault(outcome.error()) || server::is_deposed(outcome.error())) &&
      call_.exchange().head().socket_path.empty()) {
    // The server logs its own faults and hides their details.
    const std::string* const file = outcome.error().detail("file");
    if (file == nullptr || !request_.inputs.contains(*file))
      return respond(context, call_.report(outcome.error()));
  }
  return respond(context, outcome ? outcome : api::without_location(call_, outcome.error()));
}

Status ServedConsole::respond(const Context& context, const Result<int>& outcome) {
  const Parts status = {std::to_string(report_outcome(context, outcome))};
  const env::Lock lock(mutex_);
  append_frame(bytes_, FrameKind::kEnd, outcome ? status : with_error(status, outcome.error()));
  if (has_begun_) return push();
  return call_.send(outcome ? 200 : http_status_of(outcome.error().code()),
                    {{"Content-Type", std::string(kFramesType)}}, bytes_);
}

Status ServedConsole::push() {
  if (!std::exchange(has_begun_, true))
    sent_ = call_.begin(200, {{"Content-Type", std::string(kFramesType)}});
  if (sent_ && !bytes_.empty()) sent_ = call_.write(bytes_);
  bytes_.clear();
  return sent_;
}

Status ServedConsole::flush() {
  const env::Lock lock(mutex_);
  return std::exchange(holds_output_, false) ? push() : sent_;
}

Status ServedConsole::emit(const Frame& frame) {
  const env::Lock lock(mutex_);
  append_frame(bytes_, frame.kind, frame.parts);
  holds_output_ = holds_output_ || frame.kind == FrameKind::kOutput;
  // A load reports progress before its commit, which also sends the last bad rows.
  const bool is_urgent = frame.kind == FrameKind::kProgress && !frame.part(0).empty();
  return is_urgent || bytes_.size() >= kPieceBytes ? push() : sent_;
}

Status ServedConsole::emit_pieces(FrameKind kind, std::string_view bytes) {
  for (std::size_t at = 0; at < bytes.size(); at += kPieceBytes)
    BRAID_TRY(emit({kind, {std::string(bytes.substr(at, kPieceBytes))}}));
  return Unit{};
}

Status ServedConsole::write(std::string_view bytes) {
  has_output_ = true;
  if (!api::reports_errors(request_.arguments.operation()))
    return emit_pieces(FrameKind::kOutput, bytes);
  return emit_pieces(FrameKind::kOutput, call_.without_location(std::string(bytes)));
}

void ServedConsole::message(std::string_view text) {
  static_cast<void>(emit({FrameKind::kMessage, {call_.without_location(std::string(text))}}));
}

void ServedConsole::show_progress(std::string_view text) {
  static_cast<void>(emit({FrameKind::kProgress, {std::string(text)}}));
}

std::int64_t ServedConsole::steady_ns() const { return env::real_env().clock.steady_ns(); }

bool ServedConsole::pause(std::uint32_t milliseconds) {
  {
    const env::Lock lock(mutex_);
    is_interrupted_ = !push();
  }
  is_interrupted_ = is_interrupted_ || !call_.pause(milliseconds);
  return !is_interrupted_;
}

Result<std::uint64_t> ServedConsole::folder_bytes(const char* folder) {
  return api::folder_bytes(call_, folder);
}

std::unique_ptr<ops::Rejects> ServedConsole::open_rejects() {
  struct Sender final : ops::Rejects {
    explicit Sender(ServedConsole& to) : console(&to) {}
    Status add(const BadRow& row) override {
      return console->emit(
          {FrameKind::kBadRow,
           with_error({std::to_string(row.source), row.text, row.header}, row.error)});
    }
    void finish(const ops::Call& /*call*/) override {
      static_cast<void>(console->emit({FrameKind::kBadRowsEnd}));
    }
    ServedConsole* console;
  };
  return std::make_unique<Sender>(*this);
}

void ServedConsole::ask(const std::string& question) {
  // A script that has printed a receipt has committed, and cannot be sent again.
  if (can_ask() && !has_output_) static_cast<void>(emit({FrameKind::kQuestion, {question}}));
}

bool ServedConsole::is_directory(const std::string& /*path*/) {
  return request_.output_listing.has_value();
}

Result<Parts> ServedConsole::list(const std::string& /*directory*/) {
  return request_.output_listing.value_or(Parts());
}

Status ServedConsole::create_directory(const std::string& path) {
  return emit({FrameKind::kDirectory, {path}});
}

Status ServedConsole::write(const std::string& path,
                            const std::function<Status(const ExportSink&)>& produce) {
  BRAID_TRY(emit({FrameKind::kFile, {path}}));
  Status produced =
      produce([this](std::string_view piece) { return emit_pieces(FrameKind::kData, piece); });
  BRAID_TRY(emit({FrameKind::kFileEnd}));
  return produced;
}

Status ServedConsole::publish() { return emit({FrameKind::kPublish}); }

}  // namespace braid::cli::remote
