// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/shell/command_console.h"

#include <algorithm>

#include "base/env/pager.h"
#include "base/env/terminal.h"
#include "engine/operations/text/text.h"

namespace braid::cli {
namespace {

bool exceeds_screen(std::string_view text) {
  const auto screen = env::screen_size();
  if (!screen) return false;
  std::size_t rows = 2;  // the row count and the prompt
  while (!text.empty() && rows <= screen->rows) {
    const std::string_view line = text.substr(0, text.find('\n'));
    rows += 1 + (std::max<std::size_t>(ops::display_width(line), 1) - 1) / screen->columns;
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return rows > screen->rows;
}

}  // namespace

Status CommandConsole::release(bool may_page) {
  for (const Piece& piece : std::exchange(held_, {})) {
    if (piece.is_message) {
      inner_.message(piece.text);
    } else if (!may_page || !exceeds_screen(piece.text) || !env::run_pager(piece.text)) {
      BRAID_TRY(inner_.write(piece.text));
      BRAID_TRY(inner_.flush());
    }
  }
  return Unit{};
}

Status CommandConsole::write(std::string_view bytes) {
  // The receipt of a write that Ctrl-C came too late for is still printed.
  constexpr std::size_t kAlwaysPrintedBytes = 4096;
  if (output_bytes_ > kAlwaysPrintedBytes && cancellation_.is_cancelled())
    return Error(ErrorCode::cancelled, "the output was cancelled");
  output_bytes_ += bytes.size();
  if (!holds_output_) return inner_.write(bytes);
  if (held_.empty() || held_.back().is_message) held_.push_back({false, {}});
  held_.back().text += bytes;
  return Unit{};
}

void CommandConsole::message(std::string_view text) {
  if (holds_output_) {
    held_.push_back({true, std::string(text)});
  } else {
    inner_.message(text);
  }
}

bool CommandConsole::pause(std::uint32_t milliseconds) {
  return inner_.pause(milliseconds) && !cancellation_.is_cancelled();
}

Result<std::size_t> CommandConsole::read(char* out, std::size_t size) {
  constexpr int kPollMs = 100;
  BRAID_TRY(release(false));  // shows the question
  while (!cancellation_.is_cancelled()) {
    if (env::is_input_waiting(kPollMs)) return inner_.read(out, size);
  }
  return std::size_t{0};
}

}  // namespace braid::cli
