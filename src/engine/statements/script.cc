// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/script.h"

#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/util/ascii.h"
#include "base/util/error_reason.h"
#include "base/util/utf8.h"
#include "braid/statement.h"
#include "engine/core/vector_warnings.h"
#include "engine/statements/branch_statement.h"
#include "engine/statements/front_end.h"
#include "engine/statements/language.h"
#include "engine/statements/query_run.h"
#include "engine/statements/script_scanner.h"
#include "query/lang/cypher/errors.h"
#include "query/lang/cypher/parser.h"
#include "query/lang/cypher/writing_procedures.h"
#include "query/lang/gq/lexer.h"
#include "query/lang/gq/syntax_parser.h"
#include "query/lang/sql/statement_text.h"
#include "txn/write/key_limit.h"

namespace braid::engine {
namespace {

std::string gq_type_of(const Value& value) {
  if (value.is_null()) return "String?";
  if (value.tag() == Value::Tag::kLocalDateTime || value.tag() == Value::Tag::kZonedDateTime)
    return "DateTime";
  if (value.is<std::string>()) return "String";
  if (value.is<Blob>()) return "Blob";
  if (value.is<bool>()) return "Bool";
  if (value.is<std::int64_t>()) return "I64";
  if (value.is<std::uint64_t>()) return "U64";
  if (value.is<double>()) return "F64";
  if (value.is<Date>()) return "Date";
  if (value.is<DateTime>()) return "DateTime";
  const auto* const list = value.as<Value::List>();
  if (list == nullptr) return "Json";
  std::string element = "String";
  for (const Value& each : *list) {
    if (each.is_null() || each.is<Value::List>() || each.is<Value::Object>()) return "Json";
    const std::string own = gq_type_of(each);
    if (element != "F64" && (element != "U64" || own != "I64")) element = own;
  }
  return "[" + element + "]";
}

std::string gq_declarations(std::string_view text, const Parameters& parameters) {
  std::string out;
  if (parameters.empty()) return out;
  const auto tokens = gq::tokenize(text);
  if (!tokens) return out;
  std::set<std::string_view> declared;
  for (const gq::Token& token : *tokens) {
    if (token.kind != gq::TokenKind::variable) continue;
    const auto found = parameters.find(text.substr(token.span.byte + 1, token.span.length - 1));
    if (found == parameters.end() || !declared.insert(found->first).second) continue;
    out +=
        fmt::format("{}${}: {}", out.empty() ? "" : ", ", found->first, gq_type_of(found->second));
  }
  return out;
}

/// A position behind the text is at its last word.
Error placed_at(const Error& error, std::string_view text, std::size_t byte, std::size_t before) {
  byte = std::min(byte, text.find_last_not_of(" \t\r\n") + 1);
  const SourceSpan start = braid::sql::span_at(text, byte);
  return error.at({start.line, start.column, before + byte,
                   std::min(error.span()->length, text.size() - byte)});
}

std::string statement_key(const std::string& key, std::size_t i) {
  return i == 0 || key.empty() ? key : fmt::format("{}#{}", key, i + 1);
}

/// A retry of a script under the key of one statement would apply the earlier ones again.
Error with_script_key(const Error& error, const std::string& key) {
  if (error.detail("key") == nullptr || error.code() == ErrorCode::idempotency_conflict)
    return error;
  return base::without_detail(error, "key").with("key", key);
}

/// Bolt's idempotency digests depend on this rule, which also takes the label in `:Id(name)`.
bool is_id_call(const cypher::Token& name, const cypher::Token& next) {
  return name.text.size() == 2 && name.is_name() && next.is("(") &&
         base::lower_case(name.text) == "id";
}

void add_to_shape(const cypher::Clause& clause, StatementShape& shape) {
  using Kind = cypher::Clause::Kind;
  constexpr std::array<std::string_view, 4> kSchemaGraphs = {
      "db.schema.visualization", "apoc.meta.graph", "apoc.meta.graphSample", "apoc.meta.subGraph"};
  if (!clause.batching.empty()) shape.has_batches = !shape.is_explained;
  if (!clause.batching.empty() || clause.writes()) shape.has_writing_clause = true;
  if (clause.kind != Kind::procedure && clause.kind != Kind::show) return;
  if (std::ranges::count(kSchemaGraphs, clause.name) > 0) shape.has_schema_graph = true;
  if (cypher::is_command_procedure(clause.name)) shape.has_command = !shape.is_explained;
  if (clause.name == "apoc.util.validate" || clause.name == "TERMINATE TRANSACTIONS")
    shape.has_guard = true;
}

/// A branch or a tag is created or deleted without a commit.
bool has_effect(const QueryText& query, const Receipt& receipt) {
  if (receipt.commit || query.language != Language::kCypher) return receipt.commit.has_value();
  const Result<StatementShape> shape = inspect_cypher(query.text);
  return shape && shape->has_command;
}

}  // namespace

void add_receipt(Receipt& all, Receipt next) {
  for (const auto count :
       {&Receipt::nodes_inserted, &Receipt::nodes_updated, &Receipt::nodes_deleted,
        &Receipt::edges_inserted, &Receipt::edges_updated, &Receipt::edges_deleted,
        &Receipt::vectors_missing})
    next.*count += all.*count;
  next.results.insert(next.results.begin(), all.results.begin(), all.results.end());
  if (!next.commit) next.commit = all.commit;
  next.key_valid_until_ms = all.key_valid_until_ms;
  next.replayed = next.replayed && all.replayed;
  all = std::move(next);
}

Error placed_in_script(const Error& error, const SourceSpan& statement) {
  if (!error.span()) return error;
  SourceSpan span = *error.span();
  if (span.line == 1) span.column += statement.column - 1;
  span.line += statement.line - 1;
  span.byte += statement.byte;
  return error.at(span);
}

Result<StatementShape> inspect_cypher(std::string_view statement) {
  BRAID_ASSIGN(auto tokens, cypher::tokenize(statement));
  StatementShape shape{.calls_id = std::ranges::adjacent_find(tokens, is_id_call) != tokens.end()};
  cypher::SyntaxTree tree;
  BRAID_TRY(cypher::Parser(statement, std::move(tokens), tree).parse_statement());
  shape.is_schema_command = tree.root == nullptr;
  shape.ends_in_return = tree.root != nullptr && cypher::returns_rows(*tree.root);
  shape.is_explained = tree.mode == algebra::Statement::Mode::explain;
  shape.is_profiled = tree.mode == algebra::Statement::Mode::profile;
  shape.has_guard = std::ranges::any_of(tree.terms, [](const cypher::Term& term) {
    return term.kind == cypher::Term::Kind::call && term.name == "apoc.util.validatepredicate";
  });
  for (const cypher::Query& query : tree.queries) {
    for (const cypher::Clauses& clauses : query.branches) {
      for (const cypher::Clause& clause : clauses) add_to_shape(clause, shape);
    }
  }
  shape.writes = shape.is_schema_command || (shape.has_writing_clause && !shape.is_explained);
  return shape;
}

Result<Script> Script::of(const SentText& sent, const Parameters& parameters) {
  Script script(sent, sent.language ? *sent.language : detect_language(sent.text, sent.usual));
  if (script.language_ == Language::kGq) script.complete_gq(parameters);
  if (has_scripts(script.language_)) BRAID_TRY(script.split());
  if (script.language_ == Language::kGraphql) {  // its parser takes no final semicolon
    const std::string_view inner = trimmed(sent.text, Language::kGraphql);
    const auto end = static_cast<std::size_t>(inner.end() - sent.text.begin());
    if (inner.ends_with('}') && sent.text.find(';', end) != std::string_view::npos)
      script.text_ = sent.text.substr(0, end);
  }
  return script;
}

Status Script::split() {
  const std::size_t semicolon = text_.find(';');
  if (semicolon == std::string_view::npos || semicolon == text_.find_last_not_of(" \t\r\n"))
    return Unit{};
  // The parser refuses these.
  if (text_.size() > cypher::kTextBytesMax || base::utf8_end(text_) != text_.size()) return Unit{};
  ScriptScanner scanner(language_);
  scanner.scan(text_);
  const std::vector<SourceSpan> spans = scanner.statements();
  if (spans.size() == 1) {
    // The whole text keeps its positions and digests, but Cypher takes one semicolon, at its end.
    const std::size_t end = spans[0].byte + spans[0].length;
    const bool has_more = semicolon < spans[0].byte || text_.find(';', end) != text_.rfind(';');
    if (language_ == Language::kCypher && has_more && !inspect_cypher(text_))
      parts_.push_back({spans[0]});
    return Unit{};
  }
  for (const SourceSpan& span : spans) parts_.push_back({span});
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    const Result<bool> found = writes(i);
    if (!found) return placed(found.error(), i);
    parts_[i].writes = *found;
  }
  return Unit{};
}

void Script::complete_gq(const Parameters& parameters) {
  if (text_.size() <= gq::kTextBytesMax && text_.find(';') != std::string_view::npos) {
    const std::string_view inner = trimmed(text_, Language::kGq);
    const auto end = static_cast<std::size_t>(inner.end() - text_.begin());
    if (gq::first_token(text_.substr(end)) == ";") text_ = text_.substr(0, end);
  }
  if (!is_bare_gq(text_)) return;
  mark_bytes_ = base::mark_bytes(text_);
  text_.remove_prefix(mark_bytes_);
  completed_ =
      fmt::format("{}{}) {{\n{}\n}}", kBareGqHead, gq_declarations(text_, parameters), text_);
}

void Script::keep() {
  kept_ = std::make_shared<const std::string>(std::string(text_).append(name_));
  name_ = std::string_view(*kept_).substr(text_.size());
  text_ = std::string_view(*kept_).substr(0, text_.size());
  if (size() == 1) prepared_ = std::make_shared<const PreparedCore>(statement(0));
}

QueryText Script::statement(std::size_t i) const {
  if (prepared_ != nullptr) return prepared_->query();
  if (!completed_.empty()) return {completed_, name_, language_};
  return {parts_.empty() ? text_ : text_.substr(parts_[i].span.byte, parts_[i].span.length), name_,
          language_};
}

Result<QueryText> Script::only() const {
  if (size() == 1) return statement(0);
  return Error(ErrorCode::unsupported, "this request takes one statement")
      .with("remedy", "send each statement separately, or combine them with WITH")
      .at(parts_[1].span);
}

Result<bool> Script::writes(std::size_t i) const {
  const QueryText query = statement(i);
  if (uses_front_end(language_)) return front_end_writes(query);
  if (language_ == Language::kCypher) {
    BRAID_ASSIGN(const StatementShape shape, inspect_cypher(query.text));
    return shape.writes;
  }
  BRAID_ASSIGN(const gq::syntax::Document parsed, gq::syntax::parse(query.text));
  if (parsed.branch) return parsed.branch->writes();
  for (const gq::syntax::Query& each : parsed.queries) {
    if (each.name.text == name_) return !std::holds_alternative<gq::syntax::Read>(each.body);
  }
  return !parsed.queries.empty() &&
         !std::holds_alternative<gq::syntax::Read>(parsed.queries.front().body);
}

Error Script::placed(const Error& error, std::size_t i) const {
  if (!completed_.empty() && error.span()) {
    // Of a statement that lacks its end, the parser is to miss that, and not to find our brace.
    const std::size_t end = completed_.size() - 2;
    Error own = error;
    if (error.code() == ErrorCode::parse_error && error.span()->byte >= end) {
      const auto open = gq::syntax::parse(std::string_view(completed_).substr(0, end));
      if (!open && open.error().span()) own = open.error();
    }
    if (own.span()->line == 1) return own.at({.length = 1});
    return placed_at(own, text_, own.span()->byte + text_.size() - end, mark_bytes_);
  }
  if (parts_.empty()) {
    const bool is_at_end = error.span() && error.span()->byte == text_.size();
    return is_at_end && has_scripts(language_) ? placed_at(error, text_, text_.size(), 0) : error;
  }
  Error moved = placed_in_script(error, parts_[i].span);
  if (size() == 1) return moved;
  return (moved.span() ? moved : moved.at(parts_[i].span)).with("statement", i + 1);
}

Result<StatementResult> Script::execute_one(Graph& graph, const QueryText& query,
                                            const Parameters& parameters,
                                            const MutateOptions& options,
                                            const Steps& steps) const {
  if (language_ != Language::kGq || steps.runs_gq_reads ||
      is_branch_statement(query.text, language_)) {
    const PreparedStatement prepared(prepared_ ? prepared_
                                               : std::make_shared<const PreparedCore>(query));
    return graph.execute(prepared, parameters, options);
  }
  BRAID_ASSIGN(Receipt receipt, graph.mutate(query.text, parameters, options));
  return with_vector_warnings({std::move(receipt), {}});
}

Result<StatementResult> Script::execute(Graph& graph, const Parameters& parameters,
                                        MutateOptions options, const Steps& steps) const {
  options.language = language_;
  options.name = name_;
  auto writes_left = std::ranges::count_if(parts_, &Part::writes);
  if (writes_left > 0 && options.key.empty()) {
    options.key = env::make_ulid(env::real_env().clock, env::real_env().random).to_string();
    options.stores_rows = false;
  }
  const std::string key = options.key;
  for (std::size_t i = 0; i < parts_.size(); ++i) {
    if (parts_[i].writes) BRAID_TRY(write::check_key_length(statement_key(key, i)));
  }
  StatementResult all;
  bool has_receipt = false;
  std::uint64_t commits = 0;
  const auto run = [&](std::size_t i) -> Status {
    options.key = statement_key(key, i);
    QueryText query = statement(i);
    const bool only_reads = size() > 1 && !parts_[i].writes;
    if (only_reads && writes_left > 0) {
      // A read stores no key, so another request has.
      if (const auto use = graph.find_key(options.key, options.actor); use && *use) {
        return Error(ErrorCode::idempotency_conflict,
                     "this idempotency key was used for another request, which is applied or "
                     "under way",
                     {{"key", options.key}, {"differs", "request"}});
      }
    }
    if (only_reads && steps.read) return steps.read(i);
    if (!only_reads && --writes_left > 0) query.place = QueryText::Place::kBeforeWrite;
    BRAID_ASSIGN(StatementResult done, execute_one(graph, query, parameters, options, steps));
    if (size() > 1 && has_effect(query, done.receipt)) ++commits;
    if (done.receipt.commit) {
      if (options.if_commit) options.if_commit = done.receipt.commit;
      if (options.if_version) options.if_version = done.receipt.version;
    }
    if (steps.done) BRAID_TRY(steps.done(i, done));
    // That warning is the last, and concerns rows that this statement's result replaces.
    if (all.returned.rows_unavailable) all.returned.warnings.pop_back();
    std::vector<Warning>& warnings = done.returned.warnings;
    warnings.insert(warnings.begin(), all.returned.warnings.begin(), all.returned.warnings.end());
    add_counts(done.returned.counts, all.returned.counts);
    all.returned = std::move(done.returned);
    if (!has_receipt) {
      all.receipt = std::move(done.receipt);
    } else if (!only_reads) {
      add_receipt(all.receipt, std::move(done.receipt));
    }
    has_receipt = has_receipt || !only_reads;
    return Unit{};
  };
  if (const Status done = each(run); !done) {
    if (size() == 1) return done.error();
    return with_script_key(done.error(), key).with("statements_committed", commits);
  }
  if (size() > 1 && has_receipt && !key.empty()) all.receipt.key = key;
  return all;
}

}  // namespace braid::engine
