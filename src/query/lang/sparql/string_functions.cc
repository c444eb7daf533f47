// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <cmath>
#include <cstring>

#include <fmt/format.h>
#include <openssl/evp.h>
#include <re2/re2.h>

#include "base/regex/regex.h"
#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/util/utf8.h"
#include "query/datum/functions/unicode.h"
#include "query/lang/sparql/functions.h"

namespace braid::sparql {
namespace {

using base::starts_character;
Value like_first(const Call& call, std::string text) {
  return Value::string(std::move(text), call[0].term().language);
}

bool has_room(const Call& call, std::size_t bytes) {
  Runtime& runtime = call.state.runtime;
  return runtime.step() && runtime.check(runtime.budget().admit(bytes));
}

Value call_substr(const Call& call) {
  const double begin = std::floor(call[1].to_double() + 0.5);
  const double end =
      call.arguments.size() == 3 ? begin + std::floor(call[2].to_double() + 0.5) : HUGE_VAL;
  std::string out;
  double position = 0;
  for (const char c : call[0].text()) {
    if (starts_character(c)) ++position;
    if (position >= begin && position < end) out += c;
  }
  return like_first(call, std::move(out));
}

Value call_case(const Call& call) {
  const std::string& text = call[0].text();
  if (!has_room(call, 3 * text.size())) return {};
  return like_first(
      call, call.name == "UCASE" ? functions::upper_case(text) : functions::lower_case(text));
}

Value call_search(const Call& call) {
  if (call[1].type == Type::kLangString &&
      base::lower_case(call[0].term().language) != base::lower_case(call[1].term().language))
    return {};
  const std::string& text = call[0].text();
  const std::string& part = call[1].text();
  if (call.name == "STRSTARTS") return Value::boolean(text.starts_with(part));
  if (call.name == "STRENDS") return Value::boolean(text.ends_with(part));
  // Unlike std::string::find, memmem takes linear time.
  const auto* found =
      static_cast<const char*>(memmem(text.data(), text.size(), part.data(), part.size()));
  if (call.name == "CONTAINS") return Value::boolean(found != nullptr);
  if (found == nullptr) return Value::string("");
  const auto at = static_cast<std::size_t>(found - text.data());
  return like_first(call,
                    call.name == "STRBEFORE" ? text.substr(0, at) : text.substr(at + part.size()));
}

Value call_encode(const Call& call) {
  if (!has_room(call, 3 * call[0].text().size())) return {};
  return Value::string(base::percent_encode(call[0].text()));
}

Value call_concat(const Call& call) {
  std::string out;
  std::string language = call.arguments.empty() ? "" : call[0].term().language;
  for (const Value& part : call.arguments) {
    if (!has_room(call, out.size() + part.text().size())) return {};
    out += part.text();
    if (base::lower_case(part.term().language) != base::lower_case(language)) language.clear();
  }
  return Value::string(std::move(out), std::move(language));
}

Value call_langmatches(const Call& call) {
  if (call[1].text() == "*") return Value::boolean(!call[0].text().empty());
  return Value::boolean(
      base::lower_case(call[0].text() + '-').starts_with(base::lower_case(call[1].text() + '-')));
}

Value call_digest(const Call& call) {
  unsigned char digest[EVP_MAX_MD_SIZE];
  std::size_t size = 0;
  const std::string& text = call[0].text();
  if (EVP_Q_digest(nullptr, std::string(call.name).c_str(), nullptr, text.data(), text.size(),
                   digest, &size) != 1)
    return {};
  std::string out;
  for (std::size_t i = 0; i < size; ++i) out += fmt::format("{:02x}", digest[i]);
  return Value::string(std::move(out));
}

/// XPath's \d and \w cover all of Unicode, and its `x` flag removes spaces outside brackets.
std::string to_re2_syntax(std::string_view pattern, bool ignores_space) {
  std::string out;
  bool in_class = false;
  for (std::size_t i = 0; i < pattern.size(); ++i) {
    const char c = pattern[i];
    if (c == '[' || c == ']') in_class = c == '[';
    if (ignores_space && !in_class && (c == ' ' || c == '\t' || c == '\r' || c == '\n')) continue;
    if (c != '\\') {
      out += c;
      continue;
    }
    const std::string_view escape = pattern.substr(i++, 2);
    if (escape == "\\w" || escape == "\\W") {
      const std::string set = escape == "\\w" ? R"(\pL\pM\pN\pS)" : R"(\pP\pZ\pC)";
      out += in_class ? set : fmt::format("[{}]", set);
    } else if (escape == "\\d" || escape == "\\D") {
      out += escape == "\\d" ? "\\p{Nd}" : "\\P{Nd}";
    } else {
      out += escape;
    }
  }
  return out;
}

const regex::Regex* compiled_pattern(const Call& call, std::size_t flags_position) {
  constexpr std::size_t kCachedMax = 32;
  constexpr std::size_t kPatternBytesMax = 65'536;
  const std::string& pattern = call[1].text();
  const std::string flags =
      call.arguments.size() > flags_position ? call[flags_position].text() : "";
  if (flags.find_first_not_of("imsxq") != std::string::npos ||
      pattern.size() + flags.size() > kPatternBytesMax)
    return nullptr;
  if (call.state.expressions.size() > kCachedMax) call.state.expressions.clear();
  auto& cached = call.state.expressions[{pattern, flags}];
  if (!cached) {
    const auto has = [&](char flag) { return flags.find(flag) != std::string::npos; };
    RE2::Options options(RE2::Quiet);
    options.set_case_sensitive(!has('i'));
    options.set_dot_nl(has('s'));
    options.set_literal(has('q'));
    const std::string mode = has('m') ? "(?m)" : "";
    const std::string source = has('q') ? pattern : mode + to_re2_syntax(pattern, has('x'));
    if (const auto cost = regex::compile_cost_us(source); !cost && !has('q')) {
      call.state.runtime.check(cost.error());
      return nullptr;
    }
    cached = std::make_shared<const regex::Regex>(source, options);
    call.state.runtime.check(call.state.runtime.budget().poll());
  }
  return cached->program().ok() ? cached.get() : nullptr;
}

/// Searches the first argument. A failure ends the query.
bool find_match(const Call& call, const regex::Regex& pattern, std::size_t from,
                regex::Groups groups) {
  Runtime& runtime = call.state.runtime;
  const auto poll = [&runtime] { return runtime.budget().poll(); };
  const Result<bool> is_found = pattern.find(call[0].text(), from, groups, poll);
  return is_found ? *is_found : runtime.check(is_found.error());
}

Value call_regex(const Call& call) {
  const regex::Regex* pattern = compiled_pattern(call, 2);
  return pattern == nullptr ? Value() : Value::boolean(find_match(call, *pattern, 0, {}));
}

bool append_replacement(const Call& call, std::span<const re2::StringPiece> groups,
                        std::string& out) {
  const std::string& text = call[2].text();
  const auto digit = [&](std::size_t at) { return static_cast<std::size_t>(text[at] - '0'); };
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '\\') {
      ++i;
      if (text[i] != '\\' && text[i] != '$') return false;
    } else if (text[i] == '$') {
      std::size_t group = digit(++i);
      if (group > 9) return false;
      while (digit(i + 1) <= 9 && (group * 10) + digit(i + 1) < groups.size())
        group = (group * 10) + digit(++i);
      if (group < groups.size()) out.append(groups[group].begin(), groups[group].end());
      if (!has_room(call, out.size())) return false;
      continue;
    }
    out += text[i];
  }
  return true;
}

Value call_replace(const Call& call) {
  const regex::Regex* pattern = compiled_pattern(call, 3);
  if (pattern == nullptr || RE2::PartialMatch("", pattern->program())) return {};
  const std::string& text = call[0].text();
  const int count = pattern->program().NumberOfCapturingGroups() + 1;
  std::vector<re2::StringPiece> groups(static_cast<std::size_t>(count));
  std::string out;
  std::size_t at = 0;
  while (find_match(call, *pattern, at, groups)) {
    if (groups[0].empty() || !has_room(call, out.size() + call[2].text().size())) return {};
    const auto begin = static_cast<std::size_t>(groups[0].data() - text.data());
    out.append(text, at, begin - at);
    at = begin + groups[0].size();
    if (pattern->program().options().literal()) {
      out += call[2].text();
    } else if (!append_replacement(call, groups, out)) {
      return {};
    }
  }
  return like_first(call, std::move(out.append(text, at)));
}

constexpr Function kStringFunctions[] = {
    {"STRLEN", 1, 1, "s",
     [](const Call& c) {
       return Value::integer(std::ranges::count_if(c[0].text(), starts_character));
     }},
    {"SUBSTR", 2, 3, "sn", call_substr},
    {"UCASE", 1, 1, "s", call_case},
    {"LCASE", 1, 1, "s", call_case},
    {"STRSTARTS", 2, 2, "s", call_search},
    {"STRENDS", 2, 2, "s", call_search},
    {"CONTAINS", 2, 2, "s", call_search},
    {"STRBEFORE", 2, 2, "s", call_search},
    {"STRAFTER", 2, 2, "s", call_search},
    {"ENCODE_FOR_URI", 1, 1, "s", call_encode},
    {"CONCAT", 0, SIZE_MAX, "s", call_concat},
    {"LANGMATCHES", 2, 2, "p", call_langmatches},
    {"REGEX", 2, 3, "sp", call_regex},
    {"REPLACE", 3, 4, "sp", call_replace},
    {"MD5", 1, 1, "p", call_digest},
    {"SHA1", 1, 1, "p", call_digest},
    {"SHA256", 1, 1, "p", call_digest},
    {"SHA384", 1, 1, "p", call_digest},
    {"SHA512", 1, 1, "p", call_digest},
};

}  // namespace

std::span<const Function> string_functions() { return kStringFunctions; }

}  // namespace braid::sparql
