// SPDX-License-Identifier: Apache-2.0
// Lines of a person by libedit, through its interface like readline's, which has one state for the
// whole process; of a file or pipe as they come.
#include "clients/cli/line_reader.h"

#include <clocale>
#include <cstdlib>
#include <cstring>
#include <utility>

#include <editline/readline.h>

#include "base/env/terminal.h"
#include "base/util/line_ends.h"

namespace braid::cli {
namespace {

/// The library's callbacks take no context.
LineHooks& terminal_hooks() {
  static LineHooks hooks;
  return hooks;
}

char* next_match(const char* word, int state) {
  static std::vector<std::string> matches;
  if (state == 0) matches = terminal_hooks().complete(word);
  const auto at = static_cast<std::size_t>(state);
  return at < matches.size() ? strdup(matches[at].c_str()) : nullptr;  // the library frees it
}

class PersonReader final : public LineReader {
 public:
  explicit PersonReader(LineHooks hooks) {
    static char word_breaks[] = " \t\n\"'`@$><=;|&{}()[],+*/";
    terminal_hooks() = std::move(hooks);
    rl_basic_word_break_characters = word_breaks;
    // In the default locale, libedit drops every character that is not ASCII.
    static_cast<void>(std::setlocale(LC_CTYPE, "C.UTF-8"));
    rl_initialize();
    rl_attempted_completion_function = [](const char* word, int /*begin*/, int /*end*/) {
      rl_attempted_completion_over = 1;  // no file names
      return rl_completion_matches(word, next_match);
    };
    if (const auto home = env::environment_variable("HOME")) {
      history_ = *home + "/.braid_history";
      read_history(history_.c_str());
    }
  }
  ~PersonReader() override {
    constexpr int kLinesMax = 1000;
    if (history_.empty()) return;
    stifle_history(kLinesMax);
    write_history(history_.c_str());
  }

  Result<std::optional<std::string>> next(const std::string& prompt) override {
    BRAID_TRY(terminal_hooks().before_waiting());
    char* const line = readline(prompt.c_str());
    if (line == nullptr) return std::optional<std::string>();
    std::string out(line);
    std::free(line);
    if (!out.empty()) ::add_history(out.c_str());
    return std::optional(std::move(out));
  }
  bool is_pause() override {
    constexpr int kBetweenPiecesMs = 10;  // of what is pasted from afar
    return !env::is_input_waiting(kBetweenPiecesMs);
  }

 private:
  std::string history_;
};

class InputReader final : public LineReader {
 public:
  InputReader(Console& console, LineHooks hooks) : console_(console), hooks_(std::move(hooks)) {}

  Result<std::optional<std::string>> next(const std::string&) override {
    constexpr std::size_t kLineBytesMax = std::size_t{64} << 20U;
    std::size_t searched = 0;
    for (;;) {
      if (buffer_.size() > kLineBytesMax) {
        return Error(ErrorCode::resource_limit, "a line of standard input is too long")
            .with("limit", kLineBytesMax);
      }
      if (!buffer_.empty() && std::exchange(follows_cr_, false) && buffer_.front() == '\n') {
        buffer_.erase(0, 1);
      }
      if (const auto end = base::find_line_end(buffer_, searched); end != std::string::npos) {
        follows_cr_ = buffer_[end] == '\r';
        std::string line = buffer_.substr(0, end);
        buffer_.erase(0, end + 1);
        return std::optional(std::move(line));
      }
      searched = buffer_.size();
      constexpr int kNextLineMs = 2;
      if (!env::is_input_waiting(kNextLineMs)) BRAID_TRY(hooks_.before_waiting());
      char part[4096];
      BRAID_ASSIGN(const std::size_t got, console_.read(part, sizeof(part)));
      if (got > 0) {
        buffer_.append(part, got);
      } else if (buffer_.empty()) {
        return std::optional<std::string>();
      } else {
        return std::optional(std::exchange(buffer_, {}));
      }
    }
  }
  bool is_pause() override { return false; }

 private:
  Console& console_;
  LineHooks hooks_;
  std::string buffer_;
  /// The last line ended in a CR. The LF of a CRLF may arrive with a later read.
  bool follows_cr_ = false;
};

}  // namespace

std::unique_ptr<LineReader> make_line_reader(Console& console, LineHooks hooks) {
  if (console.can_ask()) return std::make_unique<PersonReader>(std::move(hooks));
  return std::make_unique<InputReader>(console, std::move(hooks));
}

}  // namespace braid::cli
