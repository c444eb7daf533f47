// SPDX-License-Identifier: Apache-2.0
// string.* and apoc.text.*.
#include <algorithm>
#include <numeric>

#include "base/util/utf8.h"
#include "query/datum/functions/apoc_integers.h"
#include "query/datum/functions/java_pattern.h"
#include "query/datum/functions/registry.h"
#include "query/datum/functions/unicode.h"

namespace braid::functions {
namespace {

using MatchGroups = std::span<const std::string_view>;

Status append_admitted(const Call& call, std::string& out, std::string_view more) {
  BRAID_TRY(call.budget().admit(out.size() + more.size()));
  out += more;
  return call.budget().step();
}

template <bool SkipsNull>
Result<Datum> join_texts(const Call& call) {
  BRAID_TRY(call.check_elements(0, kString | type_set(Type::null)));
  std::string out;
  std::string_view separator;
  for (const Datum& part : call.list(0)) {
    if (SkipsNull && part.is_null()) continue;
    BRAID_TRY(append_admitted(call, out, std::exchange(separator, call.text(1))));
    BRAID_TRY(append_admitted(call, out, part.is_null() ? "null" : part.text()));
  }
  return Datum::string(std::move(out));
}

Result<Datum> position_of_text(const Call& call) {
  const std::string_view text = call.text(0);
  const std::size_t at = find_text(text, call.text(1));
  return Datum::integer(at == std::string_view::npos ? -1 : count_characters(text.substr(0, at)));
}

/// Calls `visit(text_before, groups)` for the matches of the second argument in the
/// first. Returns the text after them.
Result<std::string_view> for_each_match(
    const Call& call, const std::function<Status(std::string_view, MatchGroups)>& visit) {
  const std::string_view text = call.text(0).empty() ? "" : call.text(0);
  BRAID_ASSIGN(const JavaPattern* const pattern, compiled_pattern(call.text(1), call.budget()));
  BRAID_TRY(pattern->check_searchable(text));
  const auto poll = [&call] { return call.budget().poll(); };
  std::size_t end = 0;
  for (std::size_t from = 0; from <= text.size();) {
    BRAID_TRY(call.budget().step(text.size() - from));
    BRAID_ASSIGN(const std::vector<std::string_view> groups, pattern->find(text, from, poll));
    if (groups.empty()) break;
    const auto begin = static_cast<std::size_t>(groups[0].data() - text.data());
    from = begin + std::max<std::size_t>(groups[0].size(), 1);
    // RE2 also finds an empty match inside a character.
    if (begin < text.size() && !starts_character(text[begin])) continue;
    BRAID_TRY(visit(text.substr(end, begin - end), groups));
    end = begin + groups[0].size();
  }
  return text.substr(end);
}

/// `$1` is a group, and a backslash quotes the next character.
Status append_replacement(const Call& call, MatchGroups groups, std::string& out) {
  const auto digit = [](char c) {
    return static_cast<std::size_t>(static_cast<unsigned char>(c - '0'));
  };
  for (std::string_view rest = call.text(2); !rest.empty();) {
    std::size_t size = rest[0] == '\\' || rest[0] == '$' ? 2 : 1;
    if (size > rest.size() ||
        (rest[0] == '$' && digit(rest[1]) >= std::min<std::size_t>(groups.size(), 10))) {
      return temporal::invalid(
          "in a replacement, the number of a group must follow `$`, and a character must follow a "
          "backslash");
    }
    std::string_view part = rest.substr(size - 1, 1);
    if (rest[0] == '$') {
      std::size_t group = digit(rest[1]);
      while (size < rest.size() && digit(rest[size]) < 10 &&
             group * 10 + digit(rest[size]) < groups.size())
        group = group * 10 + digit(rest[size++]);
      part = groups[group];
    }
    BRAID_TRY(append_admitted(call, out, part));
    rest.remove_prefix(size);
  }
  return Unit{};
}

Result<Datum> replace_matches(const Call& call) {
  std::string out;
  const auto replace = [&](std::string_view before, MatchGroups groups) {
    return append_replacement(call, groups, out.append(before));
  };
  BRAID_ASSIGN(const std::string_view rest, for_each_match(call, replace));
  return Datum::string(std::move(out.append(rest)));
}

Result<Datum> split_at_matches(const Call& call) {
  if (call.text(0).empty()) return Datum::list({call[0]});
  const std::int64_t limit = call.integer(2, 0);
  Datum::List out;
  std::string_view rest = call.text(0);
  const auto cut = [&](std::string_view before, MatchGroups groups) -> Status {
    if ((out.empty() && before.empty() && groups[0].empty()) || std::ssize(out) + 1 == limit)
      return Unit{};
    rest.remove_prefix(before.size() + groups[0].size());
    return out.emplace_back(Datum::string(std::string(before))).charge(call.budget());
  };
  BRAID_TRY(for_each_match(call, cut));
  out.push_back(Datum::string(std::string(rest)));
  while (limit == 0 && !out.empty() && out.back().text().empty()) out.pop_back();
  return Datum::list(std::move(out));
}

Result<Datum> groups_of_matches(const Call& call) {
  Datum::List out;
  const auto keep = [&](std::string_view /*before*/, MatchGroups groups) -> Status {
    Datum::List texts;
    for (const std::string_view group : groups) {
      texts.push_back(group.data() == nullptr ? Datum() : Datum::string(std::string(group)));
      BRAID_TRY(texts.back().charge(call.budget()));
    }
    return out.emplace_back(Datum::list(std::move(texts))).charge(call.budget());
  };
  if (call.has(0) && call.has(1)) BRAID_TRY(for_each_match(call, keep));
  return Datum::list(std::move(out));
}

std::u32string code_points_of(std::string_view text) {
  std::u32string out;
  for (; !text.empty(); text.remove_prefix(prefix_bytes(text, 1)))
    out += base::decode_utf8(text).value;
  return out;
}

template <bool AsSimilarity>
Result<Datum> edit_distance(const Call& call) {
  BRAID_TRY(call.budget().admit(call.text(0).size() + call.text(1).size(), 16));
  const std::u32string a = code_points_of(call.text(0));
  const std::u32string b = code_points_of(call.text(1));
  std::vector<std::int64_t> costs(b.size() + 1);
  std::iota(costs.begin(), costs.end(), 0);
  for (const char32_t letter : a) {
    BRAID_TRY(call.budget().step(costs.size()));
    std::int64_t diagonal = costs[0]++;
    for (std::size_t i = 0; i < b.size(); ++i) {
      const std::int64_t least =
          std::min({diagonal + (letter == b[i] ? 0 : 1), costs[i] + 1, costs[i + 1] + 1});
      diagonal = std::exchange(costs[i + 1], least);
    }
  }
  if (!AsSimilarity) return Datum::integer(costs.back());
  const double longest = std::max(1.0, static_cast<double>(std::max(a.size(), b.size())));
  return Datum::real((longest - static_cast<double>(costs.back())) / longest);
}

}  // namespace

Result<Datum> replace_first_texts(const Call& call) {
  BRAID_TRY(temporal::check_range("the limit", clamped(call[3]), 0, INT64_MAX));
  const std::string_view search = call.text(1);
  std::string_view rest = call.text(0);
  std::string out;
  for (std::int64_t done = 0; done < clamped(call[3]) && (done == 0 || !rest.empty()); ++done) {
    const std::size_t at =
        search.empty() && done > 0 ? prefix_bytes(rest, 1) : find_text(rest, search);
    if (at == std::string_view::npos) break;
    BRAID_TRY(append_admitted(call, out.append(rest.substr(0, at)), call.text(2)));
    rest.remove_prefix(at + search.size());
  }
  return Datum::string(std::move(out.append(rest)));
}

void add_text_functions(Registry& registry) {
  registry.scalar("string.indexOf", {kString, kString}, kInteger, position_of_text);
  registry.scalar("string.join", {kList, kString}, kString, join_texts<true>, kDeep);
  registry.scalar("apoc.text.join", {kList, kString}, kString, join_texts<false>, kDeep);
  for (const char* name : {"string.regexReplace", "apoc.text.replace", "apoc.text.regreplace"})
    registry.scalar(name, {kString, kString, kString}, kString, replace_matches);
  registry.scalar("apoc.text.split", {kString, kString, kNumber}, kList,
                  with_integers(split_at_matches), {.optional = 1});
  registry.scalar("apoc.text.regexGroups", {kString, kString}, kList, groups_of_matches,
                  {.takes_null = true});
  for (const char* name : {"apoc.text.distance", "apoc.text.levenshteinDistance"})
    registry.scalar(name, {kString, kString}, kInteger, edit_distance<false>);
  registry.scalar("apoc.text.levenshteinSimilarity", {kString, kString}, kReal,
                  edit_distance<true>);
}

}  // namespace braid::functions
