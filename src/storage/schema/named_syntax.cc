// SPDX-License-Identifier: Apache-2.0
#include "storage/schema/named_syntax.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "storage/schema/load_declaration.h"
#include "storage/schema/printer.h"
#include "storage/schema/search_annotations.h"
#include "storage/schema/token_reader.h"

namespace braid::schema {
namespace {

// In the order of their enumerations. These words are stored.
constexpr std::array<std::string_view, 11> kNamedKindWords = {
    "unique", "key",   "required", "type",     "merge", "range",
    "text",   "point", "lookup",   "fulltext", "vector"};
constexpr std::array<std::string_view, 11> kValueTypeWords = {
    "Bool", "String",        "Integer",  "Float",    "Date", "LocalTime",
    "Time", "LocalDateTime", "DateTime", "Duration", "Point"};
constexpr std::array<std::string_view, 2> kMetricWords = {"l2", "cosine"};
constexpr std::array<std::string_view, 2> kElementWords = {"node", "edge"};
constexpr std::array<std::string_view, 1> kOnWord = {"on"};

/// Returns the index of the next token in `words`.
Result<std::size_t> read_choice(TokenReader& tokens, std::span<const std::string_view> words) {
  BRAID_ASSIGN(const Token token, tokens.next());
  const auto found = std::ranges::find(words, token.text);
  if (token.kind == TokenKind::string || found == words.end()) {
    return expected(token,
                    fmt::format("{}{}", words.size() > 1 ? "one of " : "", fmt::join(words, ", ")));
  }
  return static_cast<std::size_t>(found - words.begin());
}

Result<Token> read_quotable(TokenReader& tokens, std::string_view what) {
  BRAID_ASSIGN(Token token, tokens.next());
  if (token.kind != TokenKind::identifier && token.kind != TokenKind::type_name &&
      token.kind != TokenKind::string)
    return expected(token, what);
  return token;
}

Result<std::vector<std::string>> read_quotables(TokenReader& tokens, std::string_view separator,
                                                std::string_view what) {
  std::vector<std::string> names;
  for (bool has_more = true; has_more;) {
    BRAID_ASSIGN(Token name, read_quotable(tokens, what));
    names.push_back(std::move(name.text));
    BRAID_ASSIGN(has_more, tokens.take_symbol(separator));
  }
  return names;
}

Status read_value_types(TokenReader& tokens, NamedDeclaration& out) {
  std::set<ValueType> types;
  for (bool has_more = true; has_more;) {
    BRAID_ASSIGN(const bool is_list, tokens.take_symbol("["));
    BRAID_ASSIGN(const std::size_t kind, read_choice(tokens, kValueTypeWords));
    if (is_list) BRAID_TRY(tokens.expect_symbol("]", "\"]\""));
    types.insert({is_list, static_cast<ValueType::Kind>(kind)});
    BRAID_ASSIGN(has_more, tokens.take_symbol("|"));
  }
  out.types.assign(types.begin(), types.end());
  return Unit{};
}

Status read_search_settings(TokenReader& tokens, NamedDeclaration& out) {
  const bool is_text = out.kind == NamedDeclaration::Kind::fulltext;
  if (is_text) out.analyzer = kDefaultAnalyzer;
  BRAID_ASSIGN(const bool has_settings, tokens.take_symbol("("));
  if (!has_settings) return Unit{};
  if (is_text) {
    BRAID_ASSIGN(Token analyzer, read_quotable(tokens, "an analyzer such as \"english\""));
    out.analyzer = std::move(analyzer.text);
  } else {
    BRAID_ASSIGN(const std::size_t metric, read_choice(tokens, kMetricWords));
    out.metric = static_cast<Metric>(metric);
    BRAID_ASSIGN(const bool has_dimensions, tokens.take_symbol(","));
    if (has_dimensions) {
      Place place;
      BRAID_ASSIGN(const std::uint64_t count,
                   tokens.expect_integer(place, "the number of dimensions"));
      if (count == 0 || count > kIndexDimensionsMax) {
        return Error(ErrorCode::parse_error,
                     fmt::format("a vector index has 1 to {} dimensions", kIndexDimensionsMax))
            .at(place.span);
      }
      out.dimensions = static_cast<std::uint32_t>(count);
    }
  }
  BRAID_TRY(tokens.expect_symbol(")", "\")\""));
  return Unit{};
}

Status read_embed(TokenReader& tokens, NamedDeclaration& out) {
  BRAID_ASSIGN(const bool has_embed, tokens.next_is(TokenKind::identifier, "embed"));
  if (!has_embed) return Unit{};
  BRAID_TRY(tokens.next());
  BRAID_TRY(tokens.expect_symbol("(", "\"(\" and the property with the text"));
  BRAID_ASSIGN(Token source, read_quotable(tokens, "the property with the text"));
  if (source.text.empty()) return expected(source, "the property with the text");
  out.embed_source = std::move(source.text);
  BRAID_ASSIGN(const bool has_model, tokens.take_symbol(","));
  if (has_model) {
    BRAID_ASSIGN(Token model, read_quotable(tokens, "a model's name"));
    out.embed_model = std::move(model.text);
  }
  BRAID_TRY(tokens.expect_symbol(")", "\")\""));
  BRAID_ASSIGN(out.is_given, tokens.next_is(TokenKind::identifier, "given"));
  if (out.is_given) BRAID_TRY(tokens.next());
  BRAID_ASSIGN(const bool has_record, tokens.next_is(TokenKind::identifier, "recorded"));
  if (!has_record) return Unit{};
  BRAID_TRY(tokens.next());
  BRAID_TRY(tokens.expect_symbol("(", "\"(\" and a model's name"));
  BRAID_ASSIGN(Token recorded, read_quotable(tokens, "a model's name"));
  out.recorded_model = std::move(recorded.text);
  BRAID_TRY(tokens.expect_symbol(")", "\")\""));
  return Unit{};
}

std::string quoted_if_needed(const std::string& name) {
  return base::is_identifier(name) && name != "lookup" ? name : string_literal(name);
}

std::string quotables_text(const std::vector<std::string>& names, std::string_view separator) {
  std::string out;
  for (const std::string& name : names)
    out.append(out.empty() ? "" : separator).append(quoted_if_needed(name));
  return out;
}

}  // namespace

Result<NamedDeclaration> parse_named(TokenReader& tokens, bool is_constraint) {
  using Kind = NamedDeclaration::Kind;
  NamedDeclaration out;
  BRAID_ASSIGN(Token name, read_quotable(tokens, "a name"));
  out.name = std::move(name.text);
  out.span = name.span;
  BRAID_TRY(read_choice(tokens, kOnWord));
  BRAID_ASSIGN(const std::size_t element, read_choice(tokens, kElementWords));
  out.is_edge = element == 1;
  BRAID_ASSIGN(const bool is_lookup, tokens.next_is(TokenKind::identifier, "lookup"));
  if (!is_lookup) {
    BRAID_ASSIGN(const bool has_any_label, tokens.take_symbol("*"));
    if (!has_any_label) {
      BRAID_ASSIGN(out.labels, read_quotables(tokens, "|", "a label or edge type"));
    }
    BRAID_TRY(tokens.expect_symbol("(", "\"(\" and the names of properties"));
    BRAID_ASSIGN(out.properties, read_quotables(tokens, ",", "a property's name"));
    BRAID_TRY(tokens.expect_symbol(")", "\",\" and another property, or \")\""));
  }
  constexpr auto kFirstIndex = static_cast<std::size_t>(Kind::range);
  const std::span<const std::string_view> words(kNamedKindWords);
  BRAID_ASSIGN(
      const std::size_t kind,
      read_choice(tokens, is_constraint ? words.first(kFirstIndex) : words.subspan(kFirstIndex)));
  out.kind = static_cast<Kind>(is_constraint ? kind : kFirstIndex + kind);
  if (out.kind == Kind::type) BRAID_TRY(read_value_types(tokens, out));
  if (out.kind == Kind::merge) {
    BRAID_ASSIGN(const std::size_t rule, read_choice(tokens, kMergeRuleWords));
    out.rule = static_cast<MergeRule>(rule);
  }
  if (out.kind == Kind::fulltext || out.kind == Kind::vector)
    BRAID_TRY(read_search_settings(tokens, out));
  if (out.kind == Kind::vector) BRAID_TRY(read_embed(tokens, out));
  return out;
}

Result<NamedDeclaration> parse_load(TokenReader& tokens) {
  // A table may have 16,384 columns, and a plan several clauses for each.
  constexpr std::size_t kClausesMax = 131'072;
  BRAID_ASSIGN(const std::size_t element, read_choice(tokens, kElementWords));
  BRAID_ASSIGN(const Token label, read_quotable(tokens, "a label or edge type"));
  NamedDeclaration out = load_declaration(element == 1, label.text);
  out.span = label.span;
  BRAID_TRY(tokens.expect_symbol("{", "\"{\""));
  std::set<std::pair<std::string, std::string>> subjects;
  for (;;) {
    BRAID_ASSIGN(const bool is_complete, tokens.take_symbol("}"));
    if (is_complete) return out;
    BRAID_ASSIGN(const Token word, read_quotable(tokens, "a clause such as key(id), or \"}\""));
    LoadClause clause{word.text};
    BRAID_ASSIGN(const bool has_arguments, tokens.take_symbol("("));
    if (has_arguments) {
      BRAID_ASSIGN(clause.arguments, read_quotables(tokens, ",", "a name, or text in quotes"));
      BRAID_TRY(tokens.expect_symbol(")", "\",\" or \")\""));
    }
    std::string problem = problem_of(clause, out.is_edge);
    if (out.clauses.size() == kClausesMax) problem = "too many clauses; remove some";
    const bool is_new =
        !clause.arguments.empty() && subjects.emplace(clause.word, clause.arguments.front()).second;
    // In the printed order, a word that has occurred twice needs no search of the earlier clauses.
    const std::size_t count = out.clauses.size();
    if (problem.empty() && is_new && count > 1 && out.clauses[count - 2].word == clause.word &&
        out.clauses.back().word == clause.word) {
      out.clauses.push_back(std::move(clause));
    } else if (problem.empty() && !add_clause(out, std::move(clause))) {
      problem = "an earlier clause decides the same; keep one";
    }
    if (!problem.empty()) return Error(ErrorCode::parse_error, problem).at(word.span);
  }
}

std::string print(const NamedDeclaration& declaration) {
  if (declaration.is_plan()) {
    std::string text = heading_of(declaration) + " {";
    for (const auto& [word, arguments] : declaration.clauses)
      text +=
          "\n  " + word + (arguments.empty() ? "" : '(' + quotables_text(arguments, ", ") + ')');
    return text + "\n}";
  }
  using Kind = NamedDeclaration::Kind;
  std::string out = heading_of(declaration) + (declaration.is_edge ? " on edge " : " on node ");
  if (!declaration.labels.empty() || !declaration.properties.empty()) {
    out += fmt::format("{} ({}) ",
                       declaration.labels.empty() ? "*" : quotables_text(declaration.labels, " | "),
                       quotables_text(declaration.properties, ", "));
  }
  out += name_of(declaration.kind);
  if (declaration.kind == Kind::type) out += " " + types_text(declaration.types);
  if (declaration.kind == Kind::merge) out.append(" ").append(word_of(declaration.rule));
  if (declaration.kind == Kind::fulltext) out += "(" + string_literal(declaration.analyzer) + ")";
  if (declaration.kind == Kind::vector) {
    out += fmt::format("({}", kMetricWords[static_cast<std::size_t>(declaration.metric)]);
    out += declaration.dimensions == 0 ? ")" : fmt::format(", {})", declaration.dimensions);
  }
  if (declaration.computes_vectors()) {
    const std::string& model = declaration.embed_model;
    out += fmt::format(" embed({}{})", quoted_if_needed(declaration.embed_source),
                       model.empty() ? "" : ", " + string_literal(model));
    if (declaration.is_given) out += " given";
    if (!declaration.recorded_model.empty())
      out += " recorded(" + string_literal(declaration.recorded_model) + ")";
  }
  return out;
}

std::string heading_of(const NamedDeclaration& declaration) {
  if (declaration.is_plan())
    return load_declaration(declaration.is_edge, quoted_if_needed(declaration.labels.front())).name;
  return (declaration.is_constraint() ? "constraint " : "index ") +
         quoted_if_needed(declaration.name);
}

std::string subject_of(const NamedDeclaration& declaration) {
  if (declaration.labels.empty()) return declaration.is_edge ? "Edge" : "Node";
  return fmt::format("{}", fmt::join(declaration.labels, "|"));
}

std::string types_text(std::span<const ValueType> types) {
  std::string out;
  for (const ValueType& type : types) {
    const std::string_view word = kValueTypeWords[static_cast<std::size_t>(type.kind)];
    if (!out.empty()) out += " | ";
    out += type.is_list ? fmt::format("[{}]", word) : std::string(word);
  }
  return out;
}

std::string_view name_of(NamedDeclaration::Kind kind) {
  if (kind == NamedDeclaration::Kind::load) return "load";
  return kNamedKindWords[static_cast<std::size_t>(kind)];
}

}  // namespace braid::schema
