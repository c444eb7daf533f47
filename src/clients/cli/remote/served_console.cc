// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/served_console.h"

#include <utility>

#include "engine/operations/common_fields.h"
#include "engine/operations/disk_usage.h"
#include "server/pipeline/error_response.h"

namespace braid::cli::remote {

Status ServedConsole::run() {
  request_.arguments.cancellation = call_.exchange().cancellation();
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
  return respond(context, outcome ? outcome : without_server_path(outcome.error()));
}

std::string ServedConsole::without_server_path(std::string text) const {
  if (!call_.exchange().head().socket_path.empty()) return text;
  const cluster::ServedGraph& served = call_.served();
  const Result<std::string> canonical = env::real_env().files.canonical(served.path);
  for (const std::string& path : {canonical ? *canonical : served.path, served.path}) {
    if (path.find('/') == std::string::npos) continue;
    for (std::size_t at = text.find(path); at != std::string::npos;
         at = text.find(path, at + served.name.size()))
      text.replace(at, path.size(), served.name);
  }
  return text;
}

Error ServedConsole::without_server_path(const Error& error) const {
  std::vector<Error::Detail> details = error.details();
  for (Error::Detail& detail : details) detail.second = without_server_path(detail.second);
  const Error plain(error.code(), without_server_path(error.message()), std::move(details));
  return error.span() ? plain.at(*error.span()) : plain;
}

Status ServedConsole::emit_pieces(FrameKind kind, std::string_view bytes) {
  for (std::size_t at = 0; at < bytes.size(); at += kPieceBytes)
    BRAID_TRY(emit({kind, {std::string(bytes.substr(at, kPieceBytes))}}));
  return Unit{};
}

Status ServedConsole::write(std::string_view bytes) {
  has_output_ = true;
  const Command& command = arguments().operation();
  const bool prints_errors = command.name == "verify" || command.name == "recovery list" ||
                             command.name == "projection status";
  if (!prints_errors) return emit_pieces(FrameKind::kOutput, bytes);
  return emit_pieces(FrameKind::kOutput, without_server_path(std::string(bytes)));
}

void ServedConsole::message(std::string_view text) {
  static_cast<void>(emit({FrameKind::kMessage, {without_server_path(std::string(text))}}));
}

void ServedConsole::show_progress(std::string_view text) {
  static_cast<void>(emit({FrameKind::kProgress, {std::string(text)}}));
}

std::int64_t ServedConsole::steady_ns() const { return env::real_env().clock.steady_ns(); }

bool ServedConsole::pause(std::uint32_t milliseconds) {
  is_interrupted_ = !push() || !call_.exchange().pause(milliseconds);
  return !is_interrupted_;
}

Result<std::uint64_t> ServedConsole::folder_bytes(const char* folder) {
  BRAID_TRY(call_.authorise({.action = Action::kAdmin}));
  return ops::bytes_below(env::real_env().files, env::join(call_.served().path, folder));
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
