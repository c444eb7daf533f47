// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/console.h"

#include <atomic>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/env/terminal.h"

namespace braid::cli {
namespace {

constexpr std::size_t kBufferBytes = std::size_t{64} << 10U;

bool is_dumb_terminal() { return env::environment_variable("TERM") == "dumb"; }

bool may_colour() {
  const auto refused = env::environment_variable("NO_COLOR");
  return env::is_terminal(env::StandardStream::error) && (!refused || refused->empty()) &&
         !is_dumb_terminal();
}

class StandardConsole final : public Console {
 public:
  Status write(std::string_view bytes) override {
    buffer_ += bytes;
    if (buffer_.size() < kBufferBytes) return Unit{};
    return flush();
  }

  Status flush() override {
    // Emptied first: after a failure (K1) nothing is written twice.
    const std::string bytes = std::exchange(buffer_, {});
    return env::write_standard(env::StandardStream::output, bytes);
  }

  void message(std::string_view text) override {
    // A lost connection leaves a server's last line of progress behind.
    if (shows_progress_) show_progress("");
    static_cast<void>(env::write_standard(env::StandardStream::error, text));
  }

  void show_progress(std::string_view text) override {
    if (!env::is_terminal(env::StandardStream::error)) return;
    if (is_dumb_terminal() || env::environment_variable("BRAID_PROGRESS") == "0") return;
    shows_progress_ = !text.empty();
    static_cast<void>(
        env::write_standard(env::StandardStream::error, fmt::format("\r{}\x1b[K", text)));
  }

  bool pause(std::uint32_t milliseconds) override {
    return !env::is_output_closed(static_cast<int>(milliseconds));
  }

  std::int64_t steady_ns() const override { return env::real_env().clock.steady_ns(); }

  Result<std::size_t> read(char* out, std::size_t size) override {
    return env::read_standard_input(out, size);
  }

  env::FileSystem& files() override { return env::real_env().files; }
  bool prints_to_terminal() const override { return env::is_terminal(env::StandardStream::output); }
  bool can_ask() const override {
    return env::is_terminal(env::StandardStream::input) &&
           env::is_terminal(env::StandardStream::error);
  }
  bool colours_messages() const override { return colours_messages_; }

 private:
  std::string buffer_;
  std::atomic<bool> shows_progress_ = false;
  bool colours_messages_ = may_colour();
};

}  // namespace

std::unique_ptr<Console> standard_console() {
  env::ignore_output_signals();
  return std::make_unique<StandardConsole>();
}

Surroundings process_surroundings() {
  Surroundings out;
  out.graph = env::environment_variable("BRAID_GRAPH");
  if (out.graph && out.graph->empty()) out.graph.reset();
  out.user = env::user_name();
  return out;
}

Status confirm(Console& console, const std::string& question) {
  if (!console.can_ask()) {
    return Error(ErrorCode::confirmation_required, question).with("remedy", "add --yes");
  }
  console.message(question + ". Continue? [y/N] ");
  std::string answer;
  char next = 0;
  for (;;) {
    BRAID_ASSIGN(const std::size_t got, console.read(&next, 1));
    if (got == 0 || next == '\n') break;
    answer.push_back(next);
  }
  if (answer == "y" || answer == "Y" || answer == "yes") return Unit{};
  return Error(ErrorCode::cancelled, "cancelled; no changes were made");
}

}  // namespace braid::cli
