// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/remote/client.h"

#include <memory>
#include <utility>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/util/quoting.h"
#include "clients/cli/reject_files.h"
#include "clients/cli/remote/endpoint.h"
#include "clients/cli/remote/upload.h"
#include "engine/api/command_request.h"
#include "engine/local/file_export.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/words.h"
#include "engine/statements/session/session.h"
#include "engine/statements/stored_rows.h"

namespace braid::cli::remote {
namespace {

constexpr std::uint32_t kBusyPauseMs = 100;

bool takes_generated_key(const Command& command) {
  return command.access.writes() && command.find(ops::kKey.name) != nullptr &&
         !command.takes_leases;
}

Result<std::optional<Endpoint>> endpoint_of(const Arguments& arguments) {
  const std::string graph = ops::graph_of(arguments);
  if (!arguments.operation().is_served()) return std::optional<Endpoint>();
  if (ops::is_server_url(graph)) {
    BRAID_ASSIGN(Endpoint endpoint, endpoint_of_url(arguments));
    BRAID_TRY(endpoint.resolve_name());
    return std::optional(std::move(endpoint));
  }
  // These need no lock. A follower outlives the server, and the others need the directory.
  const bool reads_directory = arguments.has(api::kFollowOption) || arguments.has(ops::kUpTo) ||
                               arguments.operation().needs_signature;
  if (reads_directory || (arguments.session != nullptr && arguments.session->has_writer()))
    return std::optional<Endpoint>();
  if (auto server = Endpoint::of_directory(graph)) return server;
  return endpoint_of_holder(arguments);
}

class RemoteCommand {
 public:
  /// `captured` receives the output, unless it is null.
  RemoteCommand(Context& context, Endpoint endpoint, std::string* captured)
      : context_(context),
        console_(context.console()),
        arguments_(context.arguments()),
        endpoint_(std::move(endpoint)),
        writes_(arguments_.operation().access.writes()),
        captured_(captured) {}

  Result<std::optional<int>> run() {
    BRAID_TRY(prepare());
    const std::int64_t wait_ms = ops::milliseconds_of(arguments_, ops::kWait).value_or(0);
    const std::int64_t deadline_ns = console_.steady_ns() + wait_ms * 1'000'000;
    for (;;) {
      const Result<int> status = attempt();
      response_.reset();
      if (question_ && !arguments_.has(ops::kYes)) {
        BRAID_TRY(confirm(console_, *question_));
        arguments_.set(ops::kYes);
        continue;
      }
      if (status) return std::optional(*status);
      if (writes_ && may_have_run_ && !has_ended_) return unknown_outcome(status.error());
      if (has_received_) return status.error();
      const ErrorCode code = status.error().code();
      // The local server is stopping, and has done nothing.
      if (code == ErrorCode::unavailable && endpoint_.directory != nullptr &&
          !upload_.has_streams())
        return std::optional<int>();
      if (code != ErrorCode::busy || console_.steady_ns() >= deadline_ns ||
          !console_.pause(kBusyPauseMs))
        return status.error();
    }
  }

 private:
  Status prepare() {
    if (endpoint_.directory == nullptr && !arguments_.is_actor_stated)
      arguments_.erase(ops::kActor);
    if (context_.is_confirmed()) arguments_.set(ops::kYes);
    if (!arguments_.has(ops::kKey) && takes_generated_key(arguments_.operation())) {
      const env::Env& machine = env::real_env();
      arguments_.set(ops::kKey, {std::string(engine::kGeneratedKeyPrefix) +
                                 env::make_ulid(machine.clock, machine.random).to_string()});
    }
    BRAID_ASSIGN(upload_, Upload::prepare(context_, arguments_));
    if (!arguments_.has(api::kRejectsOption)) return Unit{};
    local::Parts inputs;
    for (const ops::FileGroup& group : arguments_.file_groups)
      inputs.insert(inputs.end(), group.files.begin(), group.files.end());
    rejects_ = std::make_unique<RejectFiles>(console_.files(), arguments_.text(api::kRejectsOption),
                                             inputs);
    return rejects_->check();
  }

  Error unknown_outcome(const Error& cause) const {
    const Error error =
        Error(ErrorCode::outcome_unknown,
              "the request ended before the server's answer; the write may have been committed")
            .with("cause", cause.message());
    if (!arguments_.has(ops::kKey)) return error.with("remedy", "repeat the command");
    return error.with("key", arguments_.text(ops::kKey))
        .with("remedy", fmt::format("repeat the command with --key {}",
                                    base::shell_word(arguments_.text(ops::kKey))));
  }

  std::string body_digest() {
    base::Sha256 hash;
    std::string piece(local::kPieceBytes, '\0');
    upload_.start(arguments_, console_);
    while (!upload_.is_complete())
      hash.update({piece.data(), upload_.read(piece.data(), piece.size())});
    return std::string(base::as_view(hash.finish()));
  }

  Status poll() {
    if (arguments_.has(api::kFollowOption) && !console_.pause(0)) is_unfollowed_ = true;
    if (is_unfollowed_ || (arguments_.cancellation && arguments_.cancellation->is_cancelled()))
      return Error(ErrorCode::cancelled, "the command was cancelled");
    return Unit{};
  }

  Result<int> attempt() {
    question_.reset();
    has_received_ = false;
    const std::string digest = endpoint_.signs() ? body_digest() : "";
    upload_.start(arguments_, console_);
    auto opened = endpoint_.open(
        {.method = "POST",
         .url = "/graphs/" + endpoint_.graph_name + api::command_path(arguments_.operation()),
         .headers = {{"content-type", std::string(local::kFramesType)}},
         .timeout_ms = 0,
         .poll = [this] { return poll(); },
         .read_body = [this](char* out, std::size_t size) { return upload_.read(out, size); }},
        digest);
    may_have_run_ = upload_.is_complete();
    BRAID_ASSIGN(response_, std::move(opened));
    const env::HttpResponse& head = response_->head();
    const auto type = head.headers.find("content-type");
    if (type == head.headers.end() || type->second != local::kFramesType) {
      const Error refusal = refusal_in(*response_);
      if (refusal.code() == ErrorCode::outcome_unknown) return refusal;
      // Otherwise only the failure of a proxy leaves the outcome open.
      if (head.status < 500 || refusal.detail("http_status") == nullptr) may_have_run_ = false;
      return refusal;
    }
    const Result<int> status = receive();
    return is_unfollowed_ ? Result<int>(0) : status;
  }

  Result<local::Frame> next_frame() {
    return local::read_frame([this](char* out, std::size_t size) -> Result<std::size_t> {
      if (!response_->has_buffered_bytes()) BRAID_TRY(check_printed(console_.flush()));
      return response_->read(out, size);
    });
  }

  /// A write goes on without its output, so that its outcome can be reported.
  Status check_printed(const Status& printed) {
    if (printed_) printed_ = printed;
    return writes_ ? Status(Unit{}) : printed;
  }

  Result<int> receive() {
    for (;;) {
      BRAID_ASSIGN(const local::Frame frame, next_frame());
      has_received_ = true;
      if (frame.kind == local::FrameKind::kEnd) return end(frame);
      if (frame.kind == local::FrameKind::kQuestion) {
        question_ = frame.part(0);
        return local::malformed_frames("the server asks for a confirmation that it has");
      }
      BRAID_TRY(take(frame));
    }
  }

  Result<int> end(const local::Frame& frame) {
    has_ended_ = true;
    char extra = 0;
    static_cast<void>(response_->read(&extra, 1));  // makes the connection reusable
    const auto status = static_cast<std::uint8_t>(ops::count_of(frame.part(0)).value_or(1));
    if (captured_ != nullptr && status != 0) return local::error_in(frame, 1);
    if (!held_messages_.empty()) console_.message(held_messages_);
    BRAID_TRY(check_printed(console_.flush()));
    if (printed_ || status != 0) return int{status};
    return ops::unprinted_commit({{"key"}, {arguments_.text(ops::kKey)}}, printed_.error());
  }

  Status take(const local::Frame& frame) {
    const std::string& text = frame.part(0);
    switch (frame.kind) {
      case local::FrameKind::kOutput:
        if (captured_ == nullptr) return check_printed(console_.write(text));
        *captured_ += text;
        return Unit{};
      case local::FrameKind::kMessage:
        BRAID_TRY(check_printed(console_.flush()));
        if (captured_ == nullptr) console_.message(text);
        if (captured_ != nullptr) held_messages_ += text;
        return Unit{};
      case local::FrameKind::kProgress: console_.show_progress(text); return Unit{};
      case local::FrameKind::kBadRow:
      case local::FrameKind::kBadRowsEnd: return take_rejected(frame);
      case local::FrameKind::kDirectory:
        BRAID_TRY(local::check_output_path(arguments_.text(api::kOutputOption), text));
        return files_.create_directory(text);
      case local::FrameKind::kFile:
        BRAID_TRY(local::check_output_path(arguments_.text(api::kOutputOption), text));
        return files_.write(text, [this](const ExportSink& sink) {
          return local::receive_file([this] { return next_frame(); }, sink);
        });
      case local::FrameKind::kPublish: return files_.publish();
      default: return local::malformed_frames("a frame has an unknown kind");
    }
  }

  Status take_rejected(const local::Frame& frame) {
    if (rejects_ == nullptr) return local::malformed_frames("rejected rows were not requested");
    if (frame.kind == local::FrameKind::kBadRow) {
      return rejects_->add({local::error_in(frame, 3), ops::count_of(frame.part(0)).value_or(0),
                            frame.part(1), frame.part(2)});
    }
    rejects_->finish(context_);
    return Unit{};
  }

  Context& context_;
  Console& console_;
  Arguments arguments_;
  const Endpoint endpoint_;
  const bool writes_;
  std::string* const captured_;
  Upload upload_;
  std::unique_ptr<env::HttpStream> response_;
  std::unique_ptr<RejectFiles> rejects_;
  engine::OutputFiles files_{env::real_env(), ops::graph_of(arguments_)};
  std::optional<std::string> question_;
  std::string held_messages_;
  Status printed_ = Unit{};
  bool may_have_run_ = false;
  bool has_received_ = false;
  bool has_ended_ = false;
  bool is_unfollowed_ = false;
};

Result<std::optional<int>> send_command(Context& context, std::string* captured) {
  BRAID_ASSIGN(std::optional<Endpoint> endpoint, endpoint_of(context.arguments()));
  if (!endpoint) return std::optional<int>();
  return RemoteCommand(context, *std::move(endpoint), captured).run();
}

}  // namespace

Result<std::optional<int>> run_in_server(Context& context) {
  return send_command(context, nullptr);
}

Result<std::optional<std::string>> capture(const Arguments& arguments, Console& console) {
  Context context(arguments, console);
  std::string output;
  BRAID_ASSIGN(const std::optional<int> status, send_command(context, &output));
  return status ? std::optional(std::move(output)) : std::nullopt;
}

}  // namespace braid::cli::remote
