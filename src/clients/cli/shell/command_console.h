// SPDX-License-Identifier: Apache-2.0
// The console of one command in the shell. It stops long output and waits on Ctrl-C, and can hold
// output back until the graph is unlocked.
// Layer: cli.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/query_types.h"
#include "clients/cli/console.h"

namespace braid::cli {

class CommandConsole final : public Console {
 public:
  CommandConsole(Console& inner, Cancellation cancellation, bool holds_output)
      : inner_(inner), cancellation_(std::move(cancellation)), holds_output_(holds_output) {}

  std::size_t output_bytes() const { return output_bytes_; }
  /// Prints what was held back. With `may_page`, output that exceeds the screen goes to the pager.
  Status release(bool may_page);

  Status write(std::string_view bytes) override;
  Status flush() override { return inner_.flush(); }
  void message(std::string_view text) override;
  bool pause(std::uint32_t milliseconds) override;
  Result<std::size_t> read(char* out, std::size_t size) override;
  void show_progress(std::string_view text) override { inner_.show_progress(text); }
  std::int64_t steady_ns() const override { return inner_.steady_ns(); }
  env::FileSystem& files() override { return inner_.files(); }
  bool can_ask() const override { return inner_.can_ask(); }
  bool prints_to_terminal() const override { return inner_.prints_to_terminal(); }
  bool colours_messages() const override { return inner_.colours_messages(); }

 private:
  struct Piece {
    bool is_message = false;
    std::string text;
  };

  Console& inner_;
  const Cancellation cancellation_;
  const bool holds_output_;
  std::vector<Piece> held_;
  std::size_t output_bytes_ = 0;
};

}  // namespace braid::cli
