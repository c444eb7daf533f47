// SPDX-License-Identifier: Apache-2.0
// Lines that somebody types, put together until they are a statement.
// Layer: cli. Threads: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "braid/graph_types.h"
#include "engine/operations/text/error_text.h"
#include "engine/statements/script_scanner.h"

namespace braid::cli {

class Statement {
 public:
  /// `line` is counted from 1, in what places of errors refer to. Without a `stated` language, it
  /// is detected. Text that can only be .gq is always .gq.
  explicit Statement(std::uint32_t line, std::optional<Language> stated = {},
                     Language usual = Language::kGq)
      : first_line_(line), stated_(stated), usual_(usual), language_(stated.value_or(usual)) {}

  /// Adds a line without its end. A semicolon ends .gq. Returns the number of bytes that were used.
  std::size_t add(std::string_view line);

  Language language() const { return language_; }
  /// Nothing but blanks and whole comments so far.
  bool is_empty() const { return scanner_.is_empty(); }
  /// It ends in a semicolon.
  bool is_terminated() const { return !is_empty() && scanner_.is_terminated(); }
  /// Nothing is missing: .gq is whole, though more may follow as `limit 5` does, or wrong before
  /// its end. Cypher is complete as one line that ends in RETURN. Others need a semicolon.
  bool is_complete() const;
  /// Whether `line` is no part of it, in input that does not pause after each statement.
  bool ends_before(std::string_view line) const;
  /// False if it has a syntax error.
  bool writes() const;

  std::string text() const;
  /// .gq takes only those that it mentions.
  Parameters parameters(const Parameters& available) const;
  /// What errors are to show.
  ops::Source source(std::string name) const {
    return {.name = std::move(name), .text = text_, .first_line = first_line_};
  }

 private:
  Language choose_language() const;

  std::string text_;
  std::uint32_t first_line_;
  std::optional<Language> stated_;
  Language usual_;
  Language language_;
  engine::ScriptScanner scanner_{language_};
  std::size_t lines_ = 0;
};

}  // namespace braid::cli
