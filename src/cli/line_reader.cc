// SPDX-License-Identifier: Apache-2.0
// Lines of a person by libedit, through its interface like readline's, which has one state for the
// whole process; of a file or pipe as they come.
#include "cli/line_reader.h"

#include <cstdlib>
#include <cstring>
#include <utility>

#include <editline/readline.h>

#include "base/line_ends.h"
#include "env/terminal.h"

namespace braid::cli {
namespace {

/// What complete_to() was told last: the library's callbacks take no context.
std::vector<std::string>& known_words() {
  static std::vector<std::string> words;
  return words;
}

char* next_match(const char* beginning, int state) {
  static std::size_t at = 0;
  if (state == 0) at = 0;
  const std::vector<std::string>& words = known_words();
  while (at < words.size()) {
    const std::string& word = words[at++];
    if (word.starts_with(beginning)) return strdup(word.c_str());  // the library frees it
  }
  return nullptr;
}

class PersonReader final : public LineReader {
 public:
  PersonReader() {
    rl_initialize();
    rl_completion_entry_function = next_match;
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
  void complete_to(std::vector<std::string> words) override { known_words() = std::move(words); }

 private:
  std::string history_;
};

class InputReader final : public LineReader {
 public:
  explicit InputReader(Console& console) : console_(console) {}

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
  void complete_to(std::vector<std::string>) override {}

 private:
  Console& console_;
  std::string buffer_;
  /// The last line ended in a CR. The LF of a CRLF may arrive with a later read.
  bool follows_cr_ = false;
};

}  // namespace

std::unique_ptr<LineReader> make_line_reader(Console& console) {
  if (console.can_ask()) return std::make_unique<PersonReader>();
  return std::make_unique<InputReader>(console);
}

}  // namespace braid::cli
