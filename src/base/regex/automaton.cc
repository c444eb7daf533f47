// SPDX-License-Identifier: Apache-2.0
#include "base/regex/automaton.h"

#include <algorithm>
#include <string>
#include <utility>

#include "base/regex/tokens.h"
#include "base/util/ascii.h"
#include "base/util/utf8.h"

namespace braid::regex {
namespace {

using Opcode = Instruction::Kind;

constexpr std::size_t kStepsBetweenPolls = std::size_t{1} << 15U;
constexpr std::size_t kInstructionsMax = std::size_t{1} << 20U;
constexpr std::size_t kPathSlotsMax = std::size_t{1} << 22U;
constexpr std::size_t kCachedBytesMax = std::size_t{4} << 20U;
constexpr std::size_t kEntryBytes = 128;
constexpr std::size_t kUnset = SIZE_MAX;

bool may_be_empty(const std::vector<Instruction>& code) {
  std::vector<bool> is_reached(code.size() + 1);
  is_reached[0] = true;
  for (std::size_t at = 0; at < code.size(); ++at) {
    const auto [kind, value] = code[at];
    if (!is_reached[at] || kind == Opcode::kCharacter) continue;
    if (kind != Opcode::kJump) is_reached[at + 1] = true;
    if (kind >= Opcode::kJump && value > 0) is_reached[at + static_cast<std::size_t>(value)] = true;
  }
  return is_reached.back();
}

/// Jumps are relative, so that a part of the code can be moved and copied.
class Assembler {
 public:
  explicit Assembler(const RE2::Options& options) {
    groups_.push_back({.flags = std::string(options.case_sensitive() ? "" : "i") +
                                (options.dot_nl() ? "s" : "")});
    open(/*captures=*/true);
  }

  /// False if the token is not supported, or the code is too large.
  bool add(const Token& token) {
    using enum Token::Kind;
    if (token.kind == kLiteral || token.kind == kClass || token.kind == kAnchor) add_atom(token);
    if (token.kind == kRepeat && !repeat(token)) return false;
    if (token.kind == kOr) add_alternative();
    if (token.kind == kGroup || token.kind == kCapture) open(token.kind == kCapture);
    if (token.kind == kGroup || token.kind == kFlags) set_flags(token.text);
    if (token.kind == kClose) close();
    return token.text != "\\C" && code.size() <= kInstructionsMax;
  }

  void close() {
    const Group& group = groups_.back();
    for (const int jump : group.exits) code[static_cast<std::size_t>(jump)].value = size() - jump;
    if (group.slot) code.push_back({Opcode::kSave, *group.slot + 1});
    last_ = group.begin;
    groups_.pop_back();
  }

  std::vector<Instruction> code;
  /// As patterns.
  std::vector<std::string> classes;
  bool has_empty_loop = false;

 private:
  struct Group {
    std::string flags;
    int begin = 0;
    int alternative = 0;
    std::optional<int> slot = {};
    std::vector<int> exits = {};
  };

  int size() const { return static_cast<int>(code.size()); }
  bool has_flag(char flag) const { return groups_.back().flags.find(flag) != std::string::npos; }

  void set_flags(std::string_view text) {
    for (const char flag : {'i', 'm', 's', 'U'}) {
      const std::size_t at = text.rfind(flag);
      if (at == std::string_view::npos) continue;
      std::erase(groups_.back().flags, flag);
      if (at < text.find('-')) groups_.back().flags += flag;
    }
  }

  void open(bool captures) {
    groups_.push_back({groups_.back().flags, size()});
    if (captures) code.push_back({Opcode::kSave, groups_.back().slot.emplace(2 * captures_++)});
    groups_.back().alternative = size();
  }

  void add_alternative() {
    Group& group = groups_.back();
    code.insert(code.begin() + group.alternative,
                {Opcode::kJumpLast, size() - group.alternative + 2});
    group.exits.push_back(size());
    code.push_back({Opcode::kJump});
    group.alternative = size();
  }

  void add_atom(const Token& token) {
    last_ = size();
    std::string text(token.text);
    if (token.kind == Token::Kind::kAnchor) {
      if (text.size() == 1 && !has_flag('m')) text[0] = text[0] == '^' ? 'A' : 'z';
      code.push_back({Opcode::kAnchor, static_cast<unsigned char>(text.back())});
      return;
    }
    if (token.kind == Token::Kind::kLiteral) text = RE2::QuoteMeta(text);
    const auto [entry, is_new] = numbers_.try_emplace(
        "(?" + groups_.back().flags + ':' + text + ')', static_cast<int>(classes.size()));
    if (is_new) classes.push_back(entry->first);
    code.push_back({Opcode::kCharacter, entry->second});
  }

  /// `x{1,3}` is `x(xx?)?`, and `x*` is `(x+)?`.
  bool repeat(const Token& token) {
    const std::vector<Instruction> body(code.begin() + last_, code.end());
    const int length = size() - last_;
    const int loops = token.count_max == kUnbounded ? 1 : 0;
    const int copies = std::max({token.count_min, token.count_max, loops});
    if (body.size() * static_cast<std::size_t>(copies) > kInstructionsMax) return false;
    has_empty_loop = has_empty_loop || (loops != 0 && may_be_empty(body));
    const bool is_lazy = token.is_lazy != has_flag('U');
    code.resize(code.size() - body.size());
    for (int i = 0; i < copies; ++i) {
      if (i >= token.count_min)
        code.push_back({is_lazy ? Opcode::kJumpFirst : Opcode::kJumpLast,
                        ((copies - i) * (length + 1)) + loops});
      code.insert(code.end(), body.begin(), body.end());
    }
    if (loops != 0) code.push_back({is_lazy ? Opcode::kJumpLast : Opcode::kJumpFirst, -length});
    return true;
  }

  std::vector<Group> groups_;
  std::map<std::string, int> numbers_;
  int captures_ = 0;
  /// Where the code begins to which a count applies.
  int last_ = 0;
};

}  // namespace

Result<std::unique_ptr<Automaton>> Automaton::of(const RE2& pattern, const Poll& poll) {
  Assembler assembler(pattern.options());
  Tokens tokens(pattern.pattern(), pattern.options().literal());
  while (const std::optional<Token> token = tokens.next()) {
    if (assembler.code.size() > kStepsBetweenPolls) BRAID_TRY(poll());
    if (!assembler.add(*token)) return too_complex();
  }
  assembler.close();
  assembler.code.push_back({Opcode::kMatch});
  RE2::Options options(RE2::Quiet);
  options.set_max_mem(8 * options.max_mem());  // a set has no fallback if its states do not fit
  auto classes = std::make_unique<RE2::Set>(options, RE2::ANCHOR_BOTH);
  for (const std::string& each : assembler.classes) {
    if (classes->Add(each, nullptr) < 0) return too_complex();
  }
  if (!classes->Compile()) return too_complex();
  auto made = std::make_unique<Automaton>(std::move(assembler.code), std::move(classes));
  made->has_empty_loop_ = assembler.has_empty_loop;
  return made;
}

Automaton::Automaton(std::vector<Instruction> code, std::unique_ptr<RE2::Set> classes)
    : code_(std::move(code)), classes_(std::move(classes)), reached_in_(code_.size()) {}

bool Automaton::holds(int anchor, Side before, Side after) {
  switch (anchor) {
    case 'A': return before == Side::kNothing;
    case 'z': return after == Side::kNothing;
    case '^': return before <= Side::kLineEnd;
    case '$': return after <= Side::kLineEnd;
    default: return ((before == Side::kWord) != (after == Side::kWord)) == (anchor == 'b');
  }
}

Automaton::State Automaton::start(std::string_view text, std::size_t at) {
  if (at == 0) return {Side::kNothing};
  const char c = text[at - 1];
  if (base::is_word_byte(c)) return {Side::kWord};
  return {c == '\n' ? Side::kLineEnd : Side::kOther};
}

const Automaton::NumberedSymbol& Automaton::classify(std::string_view character) {
  Symbol symbol{start(character, character.size()).before};
  classes_->Match({character.data(), character.size()}, &symbol.classes);
  std::ranges::sort(symbol.classes);
  steps_ += kEntryBytes + symbol.classes.size();
  const auto [entry, is_new] = symbols_.try_emplace(std::move(symbol), symbols_.size());
  cached_bytes_ += kEntryBytes + (is_new ? entry->first.classes.size() * sizeof(int) : 0);
  return *entry;
}

inline const Automaton::NumberedSymbol& Automaton::read(std::string_view text, std::size_t& at) {
  constexpr char32_t kEndOfText = 0x110000;
  text.remove_prefix(at);
  base::CodePoint point{text.empty() ? kEndOfText : char32_t{static_cast<unsigned char>(text[0])},
                        1};
  const bool is_ascii = point.value < ascii_symbols_.size();
  if (!is_ascii && !text.empty()) point = base::decode_utf8(text);
  if (point.size == 0) point = {kEndOfText + 1, 1};  // a search may begin inside a character
  const NumberedSymbol*& known =
      is_ascii ? ascii_symbols_[point.value] : other_symbols_[point.value];
  if (known == nullptr) known = &classify(text.substr(0, point.size));
  at += point.size;
  return *known;
}

Automaton::Node* Automaton::node_of(State state) {
  const auto [entry, is_new] = nodes_.try_emplace(std::move(state));
  if (is_new) cached_bytes_ += kEntryBytes + (entry->first.paths.capacity() * sizeof(int));
  entry->second.state = &entry->first;
  return &entry->second;
}

void Automaton::clear_cache() {
  nodes_.clear();
  symbols_.clear();
  other_symbols_.clear();
  ascii_symbols_ = {};
  cached_bytes_ = 0;
}

void Automaton::follow(int first, Side before, const Symbol& symbol, State& to, Slots& slots) {
  pending_.assign(1, {first, 0});
  for (; !pending_.empty() && !to.follows_match; ++steps_) {
    const auto [at, saved] = pending_.back();
    pending_.pop_back();
    if (at < 0) path_slots_[static_cast<std::size_t>(-1 - at)] = saved;
    if (at < 0 || std::exchange(reached_in_[static_cast<std::size_t>(at)], round_) == round_)
      continue;
    const auto [kind, value] = code_[static_cast<std::size_t>(at)];
    switch (kind) {
      case Opcode::kCharacter:
        if (!std::ranges::binary_search(symbol.classes, value)) break;
        to.paths.push_back(at + 1);
        if (slots.of_paths.size() <= kPathSlotsMax)
          slots.of_paths.insert(slots.of_paths.end(), path_slots_.begin(), path_slots_.end());
        break;
      case Opcode::kAnchor:
        if (holds(value, before, symbol.side)) pending_.emplace_back(at + 1, 0);
        break;
      case Opcode::kSave:
        if (const auto slot = static_cast<std::size_t>(value); slot < path_slots_.size())
          pending_.emplace_back(-1 - value, std::exchange(path_slots_[slot], slots.position));
        pending_.emplace_back(at + 1, 0);
        break;
      case Opcode::kMatch:
        to.follows_match = !to.needs_whole_text || symbol.side == Side::kNothing;
        slots.of_match = path_slots_;
        break;
      default:
        if (kind == Opcode::kJumpFirst) pending_.emplace_back(at + 1, 0);
        pending_.emplace_back(at + value, 0);
        if (kind == Opcode::kJumpLast) pending_.emplace_back(at + 1, 0);
    }
  }
}

// A match drops the paths after its own, which are less preferred.
Automaton::State Automaton::advance(const State& from, const Symbol& symbol, Slots& slots) {
  State to{symbol.side, from.needs_whole_text};
  ++round_;
  const std::vector<std::size_t> earlier = std::exchange(slots.of_paths, {});
  steps_ += earlier.size();
  auto own = earlier.begin();
  for (const int path : from.paths) {
    path_slots_.assign(own, own + std::ssize(slots.of_match));
    own += std::ssize(slots.of_match);
    follow(path, from.before, symbol, to, slots);
  }
  path_slots_.assign(slots.of_match.size(), kUnset);
  if (from.starts_path) follow(0, from.before, symbol, to, slots);
  to.starts_path = from.starts_path && !to.needs_whole_text && !to.follows_match;
  return to;
}

Result<std::optional<Automaton::Window>> Automaton::search(std::string_view text, std::size_t from,
                                                           Goal goal, const Poll& poll) {
  Node* node = node_of({start(text, from).before, goal == Goal::kWholeText});
  std::optional<Window> found;
  for (std::size_t at = from; at <= text.size();) {
    if (++steps_ >= kStepsBetweenPolls) {
      steps_ = 0;
      if (cached_bytes_ > kCachedBytesMax) {
        State kept = *node->state;
        clear_cache();
        node = node_of(std::move(kept));
      }
      BRAID_TRY(poll());
    }
    if (node->state->paths.empty()) {
      if (!node->state->starts_path) break;
      from = at;
    }
    const std::size_t position = at;
    const auto& [symbol, number] = read(text, at);
    if (number >= node->next.size()) {
      steps_ += symbols_.size();
      cached_bytes_ += (symbols_.size() - node->next.size()) * sizeof(void*);
      node->next.resize(symbols_.size());
    }
    if (node->next[number] == nullptr) {
      Slots none;
      node->next[number] = node_of(advance(*node->state, symbol, none));
    }
    node = node->next[number];
    if (!node->state->follows_match) continue;
    found = {from, position};
    if (goal == Goal::kAnyMatch) break;
  }
  return found;
}

Status Automaton::capture(std::string_view text, Window window, Groups groups, const Poll& poll) {
  State state = start(text, window.begin);
  Slots slots{.of_match = std::vector(2 * groups.size(), kUnset)};
  for (std::size_t at = window.begin; at <= window.end;) {
    if (steps_ >= kStepsBetweenPolls) {
      steps_ = 0;
      if (cached_bytes_ > kCachedBytesMax) clear_cache();
      BRAID_TRY(poll());
    }
    slots.position = at;
    state = advance(state, read(text, at).first, slots);
    if (slots.of_paths.size() > kPathSlotsMax) return too_complex();
  }
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const std::size_t begin = slots.of_match[2 * i];
    groups[i] = {};
    if (begin != kUnset) groups[i] = {text.data() + begin, slots.of_match[(2 * i) + 1] - begin};
  }
  return Unit{};
}

}  // namespace braid::regex
