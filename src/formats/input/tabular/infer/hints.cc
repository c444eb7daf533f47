// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/hints.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::infer {
namespace {

constexpr std::pair<std::string_view, std::string_view> kPairedWords[] = {{"1", "2"},
                                                                          {"0", "1"},
                                                                          {"a", "b"},
                                                                          {"u", "v"},
                                                                          {"i", "j"},
                                                                          {"s", "o"},
                                                                          {"h", "t"},
                                                                          {"one", "two"},
                                                                          {"first", "second"},
                                                                          {"left", "right"},
                                                                          {"head", "tail"},
                                                                          {"tail", "head"},
                                                                          {"subject", "object"},
                                                                          {"subj", "obj"},
                                                                          {"parent", "child"},
                                                                          {"child", "parent"},
                                                                          {"winner", "loser"},
                                                                          {"home", "away"},
                                                                          {"ego", "alter"},
                                                                          {"out", "in"}};

std::vector<std::string> stem_words(std::string_view name) {
  std::vector<std::string> words = lower_words(name);
  if (!is_id_name(name)) return words;
  std::string& last = words.back();
  if (last.size() > 4 && last.ends_with("id")) {
    last.resize(last.size() - 2);
  } else if (last.size() > 3 && last.ends_with("key")) {
    last.resize(last.size() - 3);
  } else {
    words.pop_back();
  }
  return words;
}

bool has_word(std::string_view name, std::initializer_list<std::string_view> wanted) {
  return std::ranges::any_of(stem_words(name),
                             [&](const std::string& word) { return is_one_of(word, wanted); });
}

}  // namespace

bool is_id_name(std::string_view name) {
  const std::vector<std::string> words = lower_words(name);
  if (words.empty()) return false;
  const std::string& last = words.back();
  if (is_one_of(last, {"id", "uid", "uuid", "guid", "code", "no", "num", "number", "ref", "fk"}))
    return true;
  return last.ends_with("key") ||
         (last.size() > 4 && last.ends_with("id") &&
          !is_one_of(last, {"valid", "invalid", "unpaid", "prepaid", "hybrid", "liquid", "humid"}));
}

std::string stem_of(std::string_view name) { return join_words(stem_words(name)); }

bool are_paired_names(std::string_view first, std::string_view second) {
  const std::vector<std::string> one = lower_words(first);
  const std::vector<std::string> other = lower_words(second);
  if (one.size() != other.size()) return false;
  const auto [left, right] = std::ranges::mismatch(one, other);
  if (left == one.end() || !std::equal(left + 1, one.end(), right + 1)) return false;
  if (*left == "x" && *right == "y") return is_id_name(first);
  const std::pair<std::string_view, std::string_view> words(*left, *right);
  return std::ranges::find(kPairedWords, words) != std::end(kPairedWords);
}

bool are_of_one_kind(std::string_view first, std::string_view second) {
  const auto is_peer = [](std::string_view name) {
    return names_own_table(name) ||
           has_word(name, {"friend", "follows", "following", "neighbor", "neighbour", "contact",
                           "other", "related", "similar", "peer", "partner", "child", "reference",
                           "cites", "depends", "dependency", "prerequisite"});
  };
  const std::string one = stem_of(first);
  const std::string other = stem_of(second);
  return are_paired_names(first, second) || direction_of(first, second) != 0 || is_peer(first) ||
         is_peer(second) || (!one.empty() && other.ends_with(one)) ||
         (!other.empty() && one.ends_with(other));
}

bool names_own_table(std::string_view name) {
  return !names_an_attribute(name) &&
         (has_word(name, {"parent", "manager", "mgr", "boss", "supervisor", "mentor", "father",
                          "mother", "spouse", "predecessor", "successor"}) ||
          is_one_of(match_key(stem_of(name)),
                    {"reportsto", "replyto", "replyof", "inreplyto", "referredby", "partof"}));
}

bool names_a_person_of(std::string_view name, std::string_view type) {
  const std::vector<std::string> words = lower_words(type);
  const std::string kind = words.empty() ? "" : singular_of(words.back());
  if (is_one_of(stem_of(name), {"user", "customer", "client"}))
    return is_one_of(kind, {"user", "customer", "client", "person", "member"});
  if (has_word(name, {"rep", "manager", "agent", "salesperson"}))
    return is_one_of(kind, {"employee", "staff", "user", "person"});
  return is_one_of(kind, {"user", "person", "member", "account", "employee", "staff"}) &&
         has_word(name, {"author", "owner", "creator", "assignee", "reporter", "reviewer", "editor",
                         "buyer", "seller", "sender", "receiver", "recipient", "director", "actor",
                         "by"});
}

bool names_a_link(std::string_view name) {
  const std::vector<std::string> words = stem_words(name);
  if (words.size() < 2) return false;
  const std::string& first = words.front();
  return has_word(name, {"to", "by", "in", "of", "at", "on", "via", "for", "from", "is"}) ||
         first.ends_with("of") || first.ends_with("edin") ||
         (first.starts_with("has") && !first.starts_with("hash"));
}

bool names_a_row_number(std::string_view name) {
  return is_one_of(stem_of(name),
                   {"key",    "row",      "rec",    "record",  "index", "idx",       "line",
                    "seq",    "sequence", "serial", "s",       "sl",    "sr",        "obs",
                    "object", "auto",     "unique", "primary", "pk",    "surrogate", "internal"});
}

std::string singular_name(std::string_view name) {
  std::vector<std::string> words = lower_words(name);
  if (words.size() > 1 && words.back() == "list") words.pop_back();
  if (!words.empty()) words.back() = words.back() == "ids" ? "id" : singular_of(words.back());
  return join_words(words);
}

bool names_a_relation(std::string_view name) {
  return is_one_of(match_key(name),
                   {"predicate", "pred", "relation", "rel", "relationship", "relationtype",
                    "reltype", "relationshiptype", "edgetype", "p", "r"});
}

bool names_an_attribute(std::string_view name) {
  if (is_id_name(name)) return false;
  const std::string key = match_key(name);
  return (key.size() > 1 && base::is_digits(key)) ||
         is_one_of(key, {"x", "y", "z", "w", "firstname", "lastname", "surname", "givenname"}) ||
         has_word(name,
                  {"age",         "year",  "month",     "week",   "day",    "hour",   "minute",
                   "date",        "time",  "timestamp", "count",  "total",  "amount", "quantity",
                   "qty",         "price", "cost",      "score",  "goals",  "points", "rating",
                   "rank",        "value", "weight",    "width",  "height", "length", "size",
                   "min",         "max",   "sex",       "gender", "status", "type",   "text",
                   "description", "phone", "q"});
}

std::string edge_name_of(std::string_view column, const std::string& type) {
  std::vector<std::string> words = stem_words(column);
  if (words.size() > 1 &&
      (words.front().size() == 1 || words.front() == "id" || words.front() == "fk"))
    words.erase(words.begin());
  std::string name = type_name_of(join_words(words));
  if (name.empty()) return "Has" + type_name_of(type);
  return names_a_link(column) ? name : "Has" + name;
}

}  // namespace braid::tabular::infer
