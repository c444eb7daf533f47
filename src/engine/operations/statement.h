// SPDX-License-Identifier: Apache-2.0
// Lines that somebody types, put together until they are a statement.
// Layer: operations.
// Threads: one thread.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph_types.h"
#include "engine/operations/cypher_script.h"
#include "engine/operations/text/error_text.h"

namespace braid::ops {

class Statement {
 public:
  /// `line` is counted from 1, in what places of errors refer to.
  explicit Statement(std::uint32_t line, Language language = Language::kGq)
      : first_line_(line), language_(language), script_(language) {}

  /// Adds a line without its end.
  void add(std::string_view line) { scan(line, false); }
  /// As add(), but a semicolon ends a .gq statement. Returns the number of bytes that were used.
  std::size_t add_until_semicolon(std::string_view line) { return scan(line, true); }
  /// Returns the parameters that the statement mentions. query() then declares them, with the types
  /// of their values, unless the statement has its own declarations.
  Parameters bind(const Parameters& available);
  /// All lines of a text.
  void add_all(std::string_view text);
  /// Nothing but blanks and whole comments so far.
  bool is_empty() const {
    if (language_ != Language::kGq && language_ != Language::kCypher)
      return script_.statements().empty();
    return !first_token_ && inside_ == Inside::nothing;
  }
  /// Nothing is missing: it is whole, though more may follow as `limit 5` does, or wrong before its
  /// end. Parses only where all brackets, texts and comments are closed, so that a long one is not
  /// read again and again. Cypher is complete with a semicolon, or as one line that ends in RETURN.
  bool is_complete() const;
  /// Its first word is one that statements begin with, and nothing else does where one is complete.
  bool begins_anew() const;
  /// It brings its own `query name() { … }`, or is a branch statement, which needs none.
  bool is_query() const { return first_word() == "query" || first_word() == "branch"; }
  /// It is in the chosen language, which is not .gq. Text that can only be .gq is always .gq.
  bool is_script() const {
    return language_ != Language::kGq &&
           (!is_query() || (language_ == Language::kGraphql && first_word() == "query"));
  }
  /// It ends in a semicolon.
  bool is_terminated() const { return is_script() ? script_.is_terminated() : has_semicolon_; }
  /// Whether `line` is no part of it, in input that does not pause after each statement.
  bool ends_before(std::string_view line) const;
  /// False if it has a syntax error.
  bool writes() const;

  /// The text of a query: its own, or one made around it.
  std::string query() const;
  /// What errors of that text are to show.
  Source source(std::string name) const;

 private:
  enum class Inside : std::uint8_t { nothing, text, comment };

  std::size_t scan(std::string_view line, bool stops_at_semicolon);
  /// The language takes the whole text as one request; its last semicolon only ends the input.
  bool is_document() const {
    return is_script() && (language_ == Language::kGraphql || language_ == Language::kSparql);
  }
  /// Empty if it does not begin with one.
  std::string_view first_word() const;

  std::string text_;
  /// A whole line, so that positions in the statement keep their columns.
  std::string head_ = "query shell() {\n";
  /// The positions of "$" outside the strings and comments of .gq.
  std::vector<std::size_t> variables_;
  bool has_semicolon_ = false;
  std::uint32_t first_line_;
  Language language_;
  ScriptScanner script_;
  std::optional<std::size_t> first_token_;
  Inside inside_ = Inside::nothing;
  /// Brackets that are open.
  int depth_ = 0;
};

}  // namespace braid::ops
