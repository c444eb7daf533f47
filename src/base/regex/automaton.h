// SPDX-License-Identifier: Apache-2.0
// A matcher that can be interrupted. It follows all paths through a pattern at once, in their order
// of preference, and caches the transitions. RE2 decides which characters a class contains.
// Layer: regex. Threads: one at a time.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include <re2/set.h>

#include "base/regex/regex.h"

namespace braid::regex {

struct Instruction {
  enum class Kind : std::uint8_t {
    kCharacter,  ///< consumes a character of the class `value`
    kAnchor,     ///< `value` is `A`, `z`, `b`, `B`, or a multiline `^` or `$`
    kSave,       ///< stores the position in the slot `value`; each group has two
    kJump,       ///< by `value` instructions
    kJumpFirst,  ///< both jumps and continues, and prefers to jump
    kJumpLast,   ///< the same, but prefers to continue
    kMatch,
  };
  Kind kind = Kind::kMatch;
  int value = 0;
};

class Automaton {
 public:
  /// Errors: those of `poll`; `resource_limit` for `\C`, or if the pattern is too large.
  static Result<std::unique_ptr<Automaton>> of(const RE2& pattern, const Poll& poll);
  Automaton(std::vector<Instruction> code, std::unique_ptr<RE2::Set> classes);

  /// Whether a loop can match the empty text. RE2 may then prefer another extent or other groups.
  bool has_empty_loop() const { return has_empty_loop_; }

  enum class Goal : std::uint8_t { kWholeText, kAnyMatch, kFirstMatch };
  /// The match ends at `end`, and begins at or after `begin`.
  struct Window {
    std::size_t begin = 0;
    std::size_t end = 0;
  };
  Result<std::optional<Window>> search(std::string_view text, std::size_t from, Goal goal,
                                       const Poll& poll);
  /// Requires: search() has found the window for Goal::kFirstMatch.
  Status capture(std::string_view text, Window window, Groups groups, const Poll& poll);

 private:
  /// What lies on one side of a position.
  enum class Side : std::uint8_t { kNothing, kLineEnd, kWord, kOther };
  /// Stands for all characters that are in the same classes.
  struct Symbol {
    Side side = Side::kNothing;
    std::vector<int> classes = {};
    friend auto operator<=>(const Symbol&, const Symbol&) = default;
  };
  using NumberedSymbol = std::pair<const Symbol, std::size_t>;
  struct State {
    Side before = Side::kNothing;
    bool needs_whole_text = false;
    bool starts_path = true;
    /// A match ended before the last character.
    bool follows_match = false;
    /// The next instruction of each path.
    std::vector<int> paths = {};
    friend auto operator<=>(const State&, const State&) = default;
  };
  struct Node {
    const State* state = nullptr;
    /// By the number of a symbol.
    std::vector<Node*> next;
  };
  struct Slots {
    std::size_t position = 0;
    std::vector<std::size_t> of_match = {};
    /// As many for each path.
    std::vector<std::size_t> of_paths = {};
  };

  static bool holds(int anchor, Side before, Side after);
  static State start(std::string_view text, std::size_t at);
  /// Moves `at` past a character, or past the end of the text.
  const NumberedSymbol& read(std::string_view text, std::size_t& at);
  const NumberedSymbol& classify(std::string_view character);
  Node* node_of(State state);
  State advance(const State& from, const Symbol& symbol, Slots& slots);
  void follow(int first, Side before, const Symbol& symbol, State& to, Slots& slots);
  void clear_cache();

  std::vector<Instruction> code_;
  bool has_empty_loop_ = false;
  std::unique_ptr<RE2::Set> classes_;
  /// Since the last poll.
  std::size_t steps_ = 0;

  std::size_t cached_bytes_ = 0;
  std::map<Symbol, std::size_t> symbols_;
  std::array<const NumberedSymbol*, 128> ascii_symbols_ = {};
  std::unordered_map<char32_t, const NumberedSymbol*> other_symbols_;
  std::map<State, Node> nodes_;

  /// For each instruction, the last call of advance() that reached it.
  std::vector<std::uint64_t> reached_in_;
  std::uint64_t round_ = 0;
  /// Instructions to follow. A negative one restores a slot of the path to the second value.
  std::vector<std::pair<int, std::size_t>> pending_;
  std::vector<std::size_t> path_slots_;
};

}  // namespace braid::regex
