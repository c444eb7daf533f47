// SPDX-License-Identifier: Apache-2.0
#include "query/lang/graphql/syntax.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "query/lang/graphql/lexer.h"

namespace braid::graphql {
namespace {

class Parser {
 public:
  explicit Parser(std::vector<Token> tokens) : tokens_(std::move(tokens)) {}

  Result<Document> document() {
    Document out;
    while (out.operations.empty() || peek().kind != Token::Kind::kEnd)
      BRAID_TRY(take("fragment") ? fragment(out) : operation(out));
    if (out.operations.size() > 1 && out.operations.contains(""))
      return invalid(out.operations[""].body.span,
                     "an operation needs a name if there are several");
    return out;
  }

 private:
  const Token& peek() const { return tokens_[next_]; }

  bool take(std::string_view text) {
    if (peek().text != text) return false;
    ++next_;
    return true;
  }

  Error expected(std::string_view what) const {
    std::string_view found = peek().text;
    if (peek().kind == Token::Kind::kEnd) found = "the end of the document";
    if (peek().kind == Token::Kind::kScalar) found = "a value";
    return Error(ErrorCode::parse_error, fmt::format("expected {}, found {}", what, found))
        .at(peek().span);
  }

  Status expect(std::string_view text) {
    if (take(text)) return Unit{};
    return expected(fmt::format("`{}`", text));
  }

  Result<std::string> name() {
    if (peek().kind != Token::Kind::kName) return expected("a name");
    return std::string(tokens_[next_++].text);
  }

  Result<std::string> type() {
    const bool is_list = take("[");
    BRAID_ASSIGN(std::string out, is_list ? type() : name());
    if (is_list) {
      BRAID_TRY(expect("]"));
      out = fmt::format("[{}]", out);
    }
    if (take("!")) out += '!';
    return out;
  }

  Status members(std::string_view close, Literal& out) {
    std::map<std::string, Literal> sorted;
    while (!take(close)) {
      const SourceSpan span = peek().span;
      BRAID_ASSIGN(const std::string key, name());
      if (sorted.contains(key)) return invalid(span, key + " is given twice");
      BRAID_TRY(expect(":"));
      BRAID_TRY(literal(sorted[key]));
      sorted[key].name = key;
    }
    for (auto& entry : sorted) out.items.push_back(std::move(entry.second));
    return Unit{};
  }

  Status literal(Literal& out) {
    using enum Literal::Kind;
    const Token& token = peek();
    out.span = token.span;
    if (take("{")) return members("}", out);
    if (take("[")) {
      out.kind = kList;
      while (!take("]")) BRAID_TRY(literal(out.items.emplace_back()));
    } else if (take("null")) {
      out.kind = kNull;
    } else if (take("true") || take("false")) {
      out.kind = kScalar;
      out.value = token.text == "true";
    } else if (token.kind == Token::Kind::kScalar) {
      out.kind = kScalar;
      out.value = std::move(tokens_[next_++].value);
    } else if (token.kind == Token::Kind::kName || (!is_constant_ && take("$"))) {
      out.kind = token.text == "$" ? kVariable : kEnum;
      BRAID_ASSIGN(out.value, name());
    } else {
      return expected(is_constant_ ? "a constant value" : "a value");
    }
    return Unit{};
  }

  Status arguments(Literal& out) {
    out.span = tokens_[next_ - 1].span;
    if (!take("(")) return Unit{};
    if (peek().text == ")") return expected("an argument");
    return members(")", out);
  }

  Status directives(std::vector<Directive>& out) {
    while (take("@")) {
      BRAID_ASSIGN(out.emplace_back().name, name());
      BRAID_TRY(arguments(out.back().arguments));
    }
    return Unit{};
  }

  Status body(Selection& out) {
    BRAID_TRY(directives(out.directives));
    if (out.kind == Selection::Kind::kField && peek().text != "{") return Unit{};
    BRAID_TRY(expect("{"));
    while (out.selections.empty() || !take("}"))
      BRAID_TRY(selection(out.selections.emplace_back()));
    return Unit{};
  }

  Status selection(Selection& out) {
    out.span = peek().span;
    if (++selection_count_ > kSelectionsMax) return over_limit("selections", kSelectionsMax);
    if (!take("...")) {
      BRAID_ASSIGN(out.key, name());
      BRAID_ASSIGN(out.name, take(":") ? name() : Result<std::string>(out.key));
      BRAID_TRY(arguments(out.arguments));
      return body(out);
    }
    const bool has_condition = take("on");
    const bool is_spread = !has_condition && peek().kind == Token::Kind::kName;
    out.kind = is_spread ? Selection::Kind::kSpread : Selection::Kind::kFragment;
    if (has_condition || is_spread) {
      BRAID_ASSIGN(out.name, name());
    }
    return is_spread ? directives(out.directives) : body(out);
  }

  Status fragment(Document& into) {
    const SourceSpan span = peek().span;
    if (peek().text == "on") return expected("the name of the fragment");
    BRAID_ASSIGN(const std::string key, name());
    if (into.fragments.contains(key)) return invalid(span, "two fragments have this name");
    Selection& out = into.fragments[key];
    out.kind = Selection::Kind::kFragment;
    out.span = span;
    BRAID_TRY(expect("on"));
    BRAID_ASSIGN(out.name, name());
    return body(out);
  }

  Status variable(Operation& into) {
    BRAID_TRY(expect("$"));
    const SourceSpan span = peek().span;
    BRAID_ASSIGN(const std::string key, name());
    if (into.variables.contains(key)) return invalid(span, "two variables have this name");
    Variable& out = into.variables[key];
    out.span = span;
    BRAID_TRY(expect(":"));
    BRAID_ASSIGN(out.type, type());
    if (take("=")) BRAID_TRY(literal(out.fallback.emplace()));
    return directives(out.directives);
  }

  Status operation(Document& into) {
    const SourceSpan span = peek().span;
    if (take("subscription")) {
      return Error(ErrorCode::unsupported, "subscriptions are not supported; use the change feed")
          .at(span);
    }
    const bool is_mutation = take("mutation");
    if (!is_mutation && !take("query") && peek().text != "{")
      return expected("a query or a mutation");
    const std::string key(peek().kind == Token::Kind::kName ? tokens_[next_++].text : "");
    if (into.operations.contains(key)) return invalid(span, "each operation needs its own name");
    Operation& out = into.operations[key];
    out.is_mutation = is_mutation;
    out.body.kind = Selection::Kind::kFragment;
    out.body.name = std::string(is_mutation ? "Mutation" : "Query");
    out.body.span = span;
    if (take("(")) {
      is_constant_ = true;
      while (out.variables.empty() || !take(")")) BRAID_TRY(variable(out));
      is_constant_ = false;
    }
    return body(out.body);
  }

  std::vector<Token> tokens_;
  std::size_t next_ = 0;
  std::size_t selection_count_ = 0;
  bool is_constant_ = false;
};

}  // namespace

Error invalid(const SourceSpan& span, std::string message) {
  return Error(ErrorCode::type_error, std::move(message)).at(span);
}

Error over_limit(std::string_view what, std::uint64_t limit) {
  std::string words(what);
  std::replace(words.begin(), words.end(), '_', ' ');
  return Error(ErrorCode::resource_limit,
               fmt::format("the request exceeds the GraphQL limit on {} ({})", words, limit))
      .with("resource", fmt::format("graphql_{}", what))
      .with("limit", limit);
}

Result<const Operation*> Document::operation(std::string_view name) const {
  if (name.empty() && operations.size() == 1) return &operations.begin()->second;
  if (const auto found = operations.find(std::string(name)); found != operations.end())
    return &found->second;
  return Error(ErrorCode::bad_request, name.empty()
                                           ? "the document has several operations; name one of them"
                                           : "the document has no operation with this name");
}

Result<Document> parse(std::string_view text) {
  BRAID_ASSIGN(std::vector<Token> tokens, tokenize(text));
  return Parser(std::move(tokens)).document();
}

}  // namespace braid::graphql
