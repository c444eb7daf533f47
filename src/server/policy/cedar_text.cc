// SPDX-License-Identifier: Apache-2.0
#include "server/policy/cedar_text.h"

#include <algorithm>
#include <initializer_list>
#include <optional>
#include <span>
#include <utility>

#include "base/util/ascii.h"

namespace braid::policy {
namespace {

struct CedarToken {
  /// A string includes its quotes.
  std::string_view text;
  std::size_t offset = 0;
  std::size_t line = 1;

  /// A string with escapes is not interpreted.
  bool is_plain_string() const {
    return text.size() >= 2 && text.front() == '"' && text.back() == '"' &&
           text.find('\\') == std::string_view::npos;
  }
  std::string value() const { return std::string(text.substr(1, text.size() - 2)); }
};
using CedarTokens = std::span<const CedarToken>;

std::size_t token_size(std::string_view rest) {
  if (rest.starts_with("//")) return std::min(rest.find_first_of("\r\n"), rest.size());
  if (rest.starts_with("::") || rest.starts_with("==") || rest.starts_with("!=")) return 2;
  std::size_t size = 1;
  if (rest.front() == '"') {
    while (size < rest.size() && rest[size] != '"') size += rest[size] == '\\' ? 2U : 1U;
    return std::min(size + 1, rest.size());
  }
  while (base::is_word_byte(rest.front()) && size < rest.size() && base::is_word_byte(rest[size]))
    ++size;
  return size;
}

std::vector<CedarToken> cedar_tokens(std::string_view text) {
  std::vector<CedarToken> tokens;
  std::size_t line = 1;
  for (std::size_t at = 0; at < text.size();) {
    const std::string_view piece = text.substr(at, token_size(text.substr(at)));
    // Outside strings and comments, Cedar accepts a character beyond ASCII only as white space.
    const auto first = static_cast<unsigned char>(piece.front());
    if (first > ' ' && first < 0x80 && !piece.starts_with("//"))
      tokens.push_back({piece, at, line});
    line += static_cast<std::size_t>(std::ranges::count(piece, '\n'));
    at += piece.size();
  }
  return tokens;
}

bool begins_with(CedarTokens tokens, std::initializer_list<std::string_view> words) {
  return tokens.size() >= words.size() &&
         std::ranges::equal(tokens.first(words.size()), words, {}, &CedarToken::text);
}

bool ends_with(CedarTokens tokens, std::initializer_list<std::string_view> words) {
  return tokens.size() >= words.size() && begins_with(tokens.last(words.size()), words);
}

/// The tokens before the first `word`. They and the word are removed from `rest`.
CedarTokens take_until(CedarTokens& rest, std::string_view word) {
  const auto count =
      static_cast<std::size_t>(std::ranges::find(rest, word, &CedarToken::text) - rest.begin());
  const CedarTokens taken = rest.first(count);
  rest = rest.subspan(std::min(count + 1, rest.size()));
  return taken;
}

/// Whether it is `VARIABLE == TYPE::"id"`, or the same with `in`.
bool names_one_entity(CedarTokens part) {
  return part.size() == 5 && (part[1].text == "==" || part[1].text == "in") &&
         part[3].text == "::" && part[4].is_plain_string();
}

CedarTokens without_annotations(CedarTokens tokens) {
  while (tokens.size() > 2 && tokens.front().text == "@") {
    tokens = tokens.subspan(2);
    if (tokens.front().text == "(") take_until(tokens, ")");
  }
  return tokens;
}

/// `tokens` begin with the effect.
void read_scope(CedarTokens tokens, CedarStatement& statement) {
  take_until(tokens, "(");
  CedarTokens scope = take_until(tokens, ")");
  if (std::ranges::count(scope, std::string_view("("), &CedarToken::text) > 0)
    return;  // that was not its end
  if (const CedarTokens principal = take_until(scope, ","); names_one_entity(principal))
    statement.principal = std::string(principal[2].text) + "::" + principal[4].value();
  const CedarTokens actions = take_until(scope, "resource");
  if (begins_with(actions, {"action", "=="}) || begins_with(actions, {"action", "in"})) {
    for (const CedarToken& token : actions) {
      if (token.is_plain_string()) {
        statement.actions.push_back(token.value());
      } else if (token.text.front() == '"') {
        statement.actions.clear();
        break;
      }
    }
  }
  const CedarTokens resource = take_until(scope, ",");
  if ((begins_with(resource, {"==", "Graph", "::"}) ||
       begins_with(resource, {"in", "Graph", "::"})) &&
      resource.size() == 4 && resource[3].is_plain_string())
    statement.graph = resource[3].value();
}

void read_named_actions(CedarTokens tokens, CedarStatement& statement) {
  for (; tokens.size() > 2; tokens = tokens.subspan(1)) {
    if (!begins_with(tokens, {"Action", "::"})) continue;
    if (tokens[2].is_plain_string()) {
      statement.named_actions.push_back(tokens[2].value());
    } else {
      statement.has_escaped_action = true;
    }
  }
}

std::optional<NameKind> kind_of_field(CedarTokens field) {
  if (begins_with(field, {"resource", ".", "name"})) return NameKind::kGraph;
  if (begins_with(field, {"context", ".", "domain"})) return NameKind::kDomain;
  for (const std::string_view name : {"branch", "target_branch", "affected_branch"}) {
    if (begins_with(field, {"context", ".", name})) return NameKind::kBranch;
  }
  return std::nullopt;
}

/// Of the string between these tokens.
std::optional<NameKind> kind_of_literal(CedarTokens before, CedarTokens after) {
  if (ends_with(before, {"Graph", "::"})) return NameKind::kGraph;
  if (ends_with(before, {"Actor", "::"})) return NameKind::kActor;
  if (ends_with(before, {"Group", "::"})) return NameKind::kGroup;
  if (ends_with(before, {"Tenant", "::"})) return NameKind::kTenant;
  if (ends_with(before, {"hasTag", "("})) return NameKind::kAttribute;
  if (ends_with(before, {"own_patterns", ".", "contains", "("})) return NameKind::kOwnPattern;
  if (before.size() >= 4 &&
      (ends_with(before, {"=="}) || ends_with(before, {"!="}) || ends_with(before, {"like"})))
    return kind_of_field(before.last(4));
  if (begins_with(after, {"=="}) || begins_with(after, {"!="}))
    return kind_of_field(after.subspan(1));
  if (!ends_with(before, {"["}) && !ends_with(before, {","})) return std::nullopt;
  constexpr std::size_t kListTokensMax = 4096;  // keeps the scan linear
  after = after.first(std::min(after.size(), kListTokensMax));
  while (after.size() > 2 && after[0].text == "," && after[1].text.front() == '"')
    after = after.subspan(2);
  if (!begins_with(after, {"]", ".", "contains", "("})) return std::nullopt;
  return kind_of_field(after.subspan(4));
}

bool has_negation(CedarTokens tokens) {
  for (; !tokens.empty(); tokens = tokens.subspan(1)) {
    const std::string_view word = tokens.front().text;
    if (word == "unless" || word == "!" || word == "if" || word == "false" ||
        (word == "!=" && !begins_with(tokens, {"!=", R"("")"})))
      return true;
  }
  return false;
}

void read_names(CedarTokens tokens, std::vector<CedarName>& names) {
  const bool only_grants = begins_with(tokens, {"permit"}) && !has_negation(tokens);
  for (std::size_t i = 0; i < tokens.size(); ++i) {
    const CedarToken& token = tokens[i];
    if (token.text == "is_protected")
      names.push_back({NameKind::kProtection, {}, false, only_grants, token.offset, token.line});
    // An empty name stands for all values.
    if (!token.is_plain_string() || token.text.size() == 2) continue;
    if (const auto kind = kind_of_literal(tokens.first(i), tokens.subspan(i + 1))) {
      names.push_back({*kind, token.value(), ends_with(tokens.first(i), {"like"}), only_grants,
                       token.offset + 1, token.line});
    }
  }
}

bool reads_context(CedarTokens tokens) {
  return std::ranges::count(tokens, std::string_view("context"), &CedarToken::text) > 0;
}

std::string text_between(CedarTokens tokens) {
  if (tokens.empty()) return {};
  return {tokens.front().text.begin(), tokens.back().text.end()};
}

/// Removes a condition and its closing brace from `rest`. Returns the operands of its outermost
/// `&&`, or else the whole condition.
std::vector<CedarTokens> take_conjuncts(CedarTokens& rest) {
  std::vector<CedarTokens> parts;
  bool is_conjunction = true;
  std::size_t begin = 0;
  std::size_t end = 0;
  for (int depth = 0; end < rest.size(); ++end) {
    const std::string_view word = rest[end].text;
    if (word == "(" || word == "[" || word == "{") ++depth;
    if ((word == ")" || word == "]" || word == "}") && --depth < 0) break;
    if (depth > 0) continue;
    if (word == "|" || word == "if") is_conjunction = false;
    if (!begins_with(rest.subspan(end), {"&", "&"})) continue;
    parts.push_back(rest.subspan(begin, end - begin));
    begin = ++end + 1;
  }
  parts.push_back(rest.subspan(begin, end - begin));
  if (!is_conjunction) parts = {rest.first(end)};
  rest = rest.subspan(std::min(end + 1, rest.size()));
  return parts;
}

/// `tokens` begin with the effect.
std::string widest_policy(CedarTokens tokens) {
  if (!reads_context(tokens)) return text_between(tokens) + ";";
  if (!begins_with(tokens, {"permit"})) return {};
  std::string out;
  while (!tokens.empty()) {
    const CedarTokens head = take_until(tokens, "{");
    if (head.empty()) break;
    out += text_between(head.first(head.size() - 1));  // the scope
    const CedarTokens clause = tokens;
    std::vector<CedarTokens> parts = take_conjuncts(tokens);
    const bool is_when = head.back().text == "when";
    if (!is_when && clause.size() > tokens.size())
      parts = {clause.first(clause.size() - tokens.size() - 1)};
    for (const CedarTokens part : parts) {
      if (!reads_context(part))
        out += (is_when ? " when {" : " unless {") + text_between(part) + "}";
    }
  }
  return out + ";";
}

}  // namespace

CedarOutline outline_of(std::string_view cedar) {
  const std::vector<CedarToken> all = cedar_tokens(cedar);
  CedarOutline outline;
  for (CedarTokens rest = all; !rest.empty();) {
    const std::size_t begin = rest.front().offset;
    const CedarTokens tokens = without_annotations(take_until(rest, ";"));
    const std::size_t end = rest.empty() ? cedar.size() : rest.front().offset;
    CedarStatement statement{begin, end - begin};
    read_scope(tokens, statement);
    statement.denies = begins_with(tokens, {"forbid"});
    read_named_actions(tokens, statement);
    statement.widest = widest_policy(tokens);
    outline.statements.push_back(std::move(statement));
    read_names(tokens, outline.names);
  }
  return outline;
}

}  // namespace braid::policy
