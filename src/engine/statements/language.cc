// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/language.h"

#include <algorithm>
#include <array>
#include <functional>
#include <initializer_list>

#include "base/util/ascii.h"
#include "base/util/line_ends.h"
#include "base/util/similar_name.h"
#include "base/util/utf8.h"
#include "engine/statements/front_end.h"
#include "engine/statements/script.h"
#include "query/lang/cypher/lexer.h"
#include "query/lang/gq/lexer.h"

namespace braid::engine {
namespace {

using enum Language;

/// A word, a quoted text or one other character. Empty at the end of the text.
struct Word {
  std::string_view text;

  static bool is_letter(char c) { return base::is_letter(c) || c == '_' || (c & 0x80) != 0; }

  /// In any case; `wanted` is in lower case.
  bool is(std::string_view wanted) const { return base::same_name(text, wanted); }
  bool is_any(std::initializer_list<std::string_view> wanted) const {
    return std::ranges::any_of(wanted, [this](std::string_view each) { return is(each); });
  }
  bool is_name() const { return !text.empty() && (is_letter(text[0]) || text[0] == '"'); }
  bool is_constant() const { return is_any({"null", "true", "false"}) || text.starts_with('"'); }
  bool is_type_name() const { return !text.empty() && base::is_upper(text[0]); }
  bool touches(Word next) const { return text.end() == next.text.begin(); }
};

/// Reads words, and skips the blanks and comments of every language.
class WordReader {
 public:
  explicit WordReader(std::string_view text) : rest_(text) {}

  Word next() {
    skip_blanks();
    std::size_t size = 0;
    while (size < rest_.size() && (Word::is_letter(rest_[size]) || base::is_digit(rest_[size])) &&
           ((rest_[size] & 0x80) == 0 || space_at(size) == 0))
      ++size;
    if (rest_.starts_with('"') || rest_.starts_with('\'') || rest_.starts_with('`')) {
      for (size = 1; size < rest_.size() && rest_[size] != rest_[0]; ++size)
        size += rest_[0] == '"' && rest_[size] == '\\' ? 1U : 0U;
      ++size;
    }
    const Word word{rest_.substr(0, std::max<std::size_t>(size, 1))};
    rest_.remove_prefix(word.text.size());
    return word;
  }
  template <std::size_t kCount>
  std::array<Word, kCount> peek() const {
    std::array<Word, kCount> words;
    std::ranges::generate(words, [ahead = *this]() mutable { return ahead.next(); });
    return words;
  }
  /// Moves behind the parenthesis that closes the one just read.
  void skip_parentheses() {
    for (int depth = 1; depth > 0 && !rest_.empty();) {
      const Word word = next();
      depth += static_cast<int>(word.is("(")) - static_cast<int>(word.is(")"));
    }
  }
  bool is_at_colon() const { return rest_.starts_with(':') && !rest_.starts_with("::"); }
  /// Whether an IRI or a variable of SPARQL follows.
  bool is_at_term() const {
    const auto [first, second] = peek<2>();
    return first.is_any({"<", ":", "?"}) ||
           (first.is_name() && !first.is_constant() && second.is(":") && first.touches(second));
  }

 private:
  std::size_t space_at(std::size_t at) const {
    if (rest_[at] >= ' ' && rest_[at] <= '~') return rest_[at] == ' ' ? 1 : 0;
    const auto [code, size] = base::decode_utf8(rest_.substr(at));
    return cypher::is_space(code) ? size : 0;
  }

  void skip_blanks() {
    while (rest_.starts_with(' ')) rest_.remove_prefix(1);
    while (!rest_.empty() && (rest_[0] <= '/' || rest_[0] > '~')) {
      std::size_t size = space_at(0);
      if (rest_[0] == '#' || rest_.starts_with("//") || rest_.starts_with("--"))
        size = base::find_line_end(rest_);
      if (rest_.starts_with("/*")) size = std::min(rest_.find("*/", 2), rest_.size()) + 2;
      if (size == 0) return;
      rest_.remove_prefix(std::min(size, rest_.size()));
    }
  }

  std::string_view rest_;
};

/// A text behind its first keyword. Each function decides for one keyword.
struct Opening {
  std::string_view text;
  Language usual;
  WordReader words;
  /// Of the keyword; .gq has no other case.
  bool is_lower_case;

  Language query() {
    const Word name = words.next();
    const Word opening = name.is("{") ? name : words.next();
    Word word = opening.is("{") ? opening : words.next();
    if (opening.is("(") && word.is(")")) return kGq;
    while (!word.text.empty() && !word.is("{")) word = words.next();
    const auto [first, second] = words.peek<2>();
    if (!first.is_name() && !first.is(".")) return kGq;
    if (name.is_name() && opening.is("(") && !second.is_any({"(", ":"}) &&
        first.is_any({"match", "insert", "update", "delete", "explain", "profile"}))
      return kGq;
    // GraphQL has variables and values only in parentheses.
    for (; !word.text.empty(); word = words.next()) {
      if (word.is("(")) words.skip_parentheses();
      if (word.is("$") || word.text[0] == '"' || base::is_digit(word.text[0])) return kGq;
    }
    return kGraphql;
  }

  Language match() {
    const Word word = words.next();
    if (word.text.empty() && is_lower_case) return usual;
    return word.is_any({"{", "$"}) ? kGq : kCypher;
  }

  Language with() {
    if (words.is_at_term()) return kSparql;
    const auto [first, second] = words.peek<2>();
    if (first.is("recursive") && second.is_name() && !second.is("as")) return kSql;
    const Word name = words.next();
    if (!name.is_name()) return kCypher;
    if (second.is("(")) {
      words.next();
      const auto [inner, behind] = words.peek<2>();
      if (inner.is("select") && !behind.is_any({"=", "in"})) return kSql;
      words.skip_parentheses();
    }
    const auto [as, next, last] = words.peek<3>();
    const bool is_table = next.is("(") || (next.is("materialized") && last.is("(")) ||
                          (next.is("not") && last.is("materialized")) ||
                          (next.is("select") && !second.is("(") && !name.is_constant());
    return as.is("as") && is_table ? kSql : kCypher;
  }

  Language merge() {
    const auto [first, second] = words.peek<2>();
    return first.is("into") && second.is_name() ? kSql : kCypher;
  }

  /// Whether the object of a command is one that Neo4j's administration commands have.
  bool is_administration() const {
    const auto [first, second, third] = words.peek<3>();
    const Word object = first.is("or")                                 ? third
                        : first.is_any({"current", "default", "home"}) ? second
                                                                       : first;
    return usual != kSql && object.is_any({"database", "databases", "composite", "alias", "aliases",
                                           "user", "users", "role", "roles", "privileges"});
  }

  Language use() { return usual == kGq && inspect_cypher(text).ok() ? kCypher : usual; }

  /// Also DROP.
  Language create() {
    const auto [first, second, third, fourth] = words.peek<4>();
    if (!first.is_name() || second.is("=")) return kCypher;
    if (first.is_any({"graph", "silent", "default", "named", "all"})) return kSparql;
    if (first.is("unique")) return second.is("index") ? kSql : kCypher;
    if (first.is("index")) return third.is("on") && fourth.is_name() ? kSql : kCypher;
    if (second.is_any({"(", ")", "{", ":"}) || is_administration()) return kCypher;
    const bool is_of_cypher = first.is_any({"range", "btree", "constraint", "text", "fulltext",
                                            "vector", "point", "lookup", "database"});
    return is_of_cypher ? kCypher : kSql;
  }

  Language insert() {
    const auto [first, second] = words.peek<2>();
    if (first.is("{")) return kSparql;
    if (first.is("(")) return kCypher;
    if (first.is("data")) {  // .gq may have a type of this name
      if (!is_lower_case || !first.is_type_name()) return kSparql;
      const auto script = Script::of({text, {}, kGq}, {});
      if (script && script->writes(0).ok()) return kGq;
      return first.text == "Data" && !front_end_writes({text, {}, kSparql}).ok() ? kGq : kSparql;
    }
    if (second.is("{")) return kGq;
    return first.is_any({"into", "or"}) || !is_lower_case ? kSql : kGq;
  }

  Language update() {
    const auto ahead = words.peek<6>();
    if (ahead[1].is("{") || ahead[2].is("{")) return kGq;
    const bool sets = std::ranges::any_of(ahead, [](Word word) { return word.is("set"); });
    return sets || !is_lower_case ? kSql : kGq;
  }

  Language remove() {
    const auto [first, second] = words.peek<2>();
    if (is_lower_case && first.is_type_name() && !first.is("null") &&
        second.is_any({"", ";", "where", "insert", "update", "delete"}))
      return kGq;
    if (first.is("from")) return kSql;
    if (first.is_any({"data", "where"}) && second.is("{")) return kSparql;
    if (usual == kCypher && inspect_cypher(text).ok()) return kCypher;
    if (first.is("{")) return kSparql;
    return is_lower_case && first.is_name() ? kGq : usual;
  }

  Language select() {
    for (Word last, word = words.next(); !word.text.empty(); last = word, word = words.next()) {
      const bool begins_term = last.is("?") || (last.is("<") && words.is_at_colon());
      if (begins_term && last.touches(word) && word.is_name()) return kSparql;
      if (last.is("$") && word.is("$")) return kSql;
      if (word.is("from") && !last.is("$")) {
        if (words.peek<1>()[0].is("named")) words.next();
        return words.is_at_term() ? kSparql : kSql;
      }
      // Any other brace begins a structure of SQL.
      if (word.is("{") && (last.is_any({"where", "*"}) || words.peek<1>()[0].is_any({"?", "$"})))
        return kSparql;
    }
    return kSql;
  }

  Language describe() {
    return words.is_at_term() || words.next().is_any({"$", "*"}) ? kSparql : kSql;
  }

  /// COPY and LOAD.
  Language transfer() {
    if (words.is_at_term()) return kSparql;
    const Word word = words.next();
    if (word.is("csv")) return kCypher;
    return word.is_any({"silent", "graph", "default"}) ? kSparql : kSql;
  }

  Language show() {
    if (is_administration()) return kCypher;
    const auto [first, second] = words.peek<2>();
    const bool is_of_cypher = std::ranges::any_of(words.peek<4>(), [](Word word) {
      return word.is_any({"index", "indexes", "constraint", "constraints", "function", "functions",
                          "procedure", "procedures"});
    });
    return first.is("tables") || second.is("tables") ? kSql : is_of_cypher ? kCypher : usual;
  }

  /// A field of GraphQL may have the name of a clause.
  Language brace() {
    const Word word = words.next();
    if (!word.is_any({"{", "match", "optional", "return", "with", "unwind", "for", "let", "call",
                      "when", "create", "insert", "merge", "foreach", "load"}))
      return kGraphql;
    const auto script = Script::of({text, {}, kGraphql}, {});
    return script && script->writes(0).ok() ? kGraphql : kCypher;
  }

  Language unknown() { return usual; }
  template <Language kOnly>
  Language only() {
    return kOnly;
  }
};

struct FirstKeyword {
  std::string_view word;
  /// Null for a word that only precedes the statement.
  Language (Opening::*decide)();
};

constexpr FirstKeyword kFirstKeywords[] = {{"match", &Opening::match},
                                           {"query", &Opening::query},
                                           {"create", &Opening::create},
                                           {"merge", &Opening::merge},
                                           {"unwind", &Opening::only<kCypher>},
                                           {"return", &Opening::only<kCypher>},
                                           {"insert", &Opening::insert},
                                           {"update", &Opening::update},
                                           {"delete", &Opening::remove},
                                           {"select", &Opening::select},
                                           {"with", &Opening::with},
                                           {"branch", &Opening::only<kGq>},
                                           {"call", &Opening::only<kCypher>},
                                           {"optional", &Opening::only<kCypher>},
                                           {"foreach", &Opening::only<kCypher>},
                                           {"detach", &Opening::only<kCypher>},
                                           {"remove", &Opening::only<kCypher>},
                                           {"drop", &Opening::create},
                                           {"{", &Opening::brace},
                                           {"mutation", &Opening::only<kGraphql>},
                                           {"fragment", &Opening::only<kGraphql>},
                                           {"subscription", &Opening::only<kGraphql>},
                                           {"prefix", &Opening::only<kSparql>},
                                           {"base", &Opening::only<kSparql>},
                                           {"ask", &Opening::only<kSparql>},
                                           {"construct", &Opening::only<kSparql>},
                                           {"clear", &Opening::only<kSparql>},
                                           {"add", &Opening::only<kSparql>},
                                           {"move", &Opening::only<kSparql>},
                                           {"describe", &Opening::describe},
                                           {"copy", &Opening::transfer},
                                           {"load", &Opening::transfer},
                                           {"from", &Opening::only<kSql>},
                                           {"values", &Opening::only<kSql>},
                                           {"table", &Opening::only<kSql>},
                                           {"alter", &Opening::only<kSql>},
                                           {"truncate", &Opening::only<kSql>},
                                           {"summarize", &Opening::only<kSql>},
                                           {"pivot", &Opening::only<kSql>},
                                           {"unpivot", &Opening::only<kSql>},
                                           {"desc", &Opening::only<kSql>},
                                           {"analyze", &Opening::only<kSql>},
                                           {"pragma", &Opening::only<kSql>},
                                           {"attach", &Opening::only<kSql>},
                                           {"show", &Opening::show},
                                           {"set", &Opening::unknown},
                                           {"reset", &Opening::unknown},
                                           {"use", &Opening::use},
                                           {"as", &Opening::unknown},
                                           {"cypher", &Opening::only<kCypher>},
                                           {"terminate", &Opening::only<kCypher>},
                                           {"let", &Opening::only<kCypher>},
                                           {"for", &Opening::only<kCypher>},
                                           {"filter", &Opening::only<kCypher>},
                                           {"when", &Opening::only<kCypher>},
                                           {"finish", &Opening::only<kCypher>},
                                           {"explain", nullptr},
                                           {"profile", nullptr},
                                           {"(", nullptr},
                                           {";", nullptr}};

/// Also for a misspelt word.
const FirstKeyword* first_keyword(Word word) {
  const auto* const found = std::ranges::find_if(
      kFirstKeywords, [word](const FirstKeyword& each) { return word.is(each.word); });
  if (found != std::end(kFirstKeywords)) return found;
  const auto meant =
      base::similar_name(word.text, kFirstKeywords, std::mem_fn(&FirstKeyword::word));
  return meant && word.is_name() ? std::ranges::find(kFirstKeywords, *meant, &FirstKeyword::word)
                                 : nullptr;
}

}  // namespace

std::optional<Language> language_named(std::string_view name) {
  const auto* const found = std::ranges::find(kLanguageNames, name);
  if (found == std::end(kLanguageNames)) return std::nullopt;
  return static_cast<Language>(found - std::begin(kLanguageNames));
}

Language detect_language(std::string_view text, Language usual) {
  WordReader words(text);
  constexpr int kPrecedingWordsMax = 8;
  bool is_nested = false;
  for (int count = 0; count <= kPrecedingWordsMax; ++count) {
    const Word word = words.next();
    if (is_nested && word.is("format")) return kSql;  // EXPLAIN (FORMAT JSON)
    const FirstKeyword* const keyword = first_keyword(word);
    if (keyword == nullptr) break;
    is_nested = is_nested || word.is("(");
    if (keyword->decide == nullptr) continue;
    Opening opening{text, usual, words, !word.is_type_name()};
    const Language language = (opening.*keyword->decide)();
    return is_nested && language != kSql ? usual : language;
  }
  return usual;
}

bool is_bare_gq(std::string_view text) {
  const std::string_view word = gq::first_token(text);
  return word == "match" || word == "insert" || word == "update" || word == "delete" ||
         word == "explain" || word == "profile";
}

}  // namespace braid::engine
