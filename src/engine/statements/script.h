// SPDX-License-Identifier: Apache-2.0
// The entry for statements from every interface. It chooses the language, completes bare .gq,
// splits a script and runs its statements.
// Threads: a Script is immutable.
#pragma once

#include <algorithm>
#include <cstddef>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "engine/statements/query_cache.h"

namespace braid::engine {

/// A text as the client sent it.
struct SentText {
  std::string_view text;
  /// Selects one query of a .gq or GraphQL text.
  std::string_view name = {};
  std::optional<Language> language = {};
  /// See detect_language().
  Language usual = Language::kGq;
};

constexpr bool has_scripts(Language language) {
  return language == Language::kCypher || language == Language::kSql;
}

/// One statement, or several in a language that has scripts.
class Script {
 public:
  /// The text and name outlive the script. Bare .gq declares the `parameters` that it mentions,
  /// with the types of their values. If there are several statements, checks the syntax of all.
  static Result<Script> of(const SentText& sent, const Parameters& parameters);

  /// Takes a copy of the text and name. A single statement then keeps its compiled form.
  void keep();

  Language language() const { return language_; }
  std::size_t size() const { return std::max<std::size_t>(parts_.size(), 1); }
  /// What the parser of the language is given.
  QueryText statement(std::size_t i) const;
  /// Decided from the syntax alone.
  Result<bool> writes(std::size_t i) const;
  /// An error of statement `i`, with its position in the text that was sent.
  Error placed(const Error& error, std::size_t i) const;
  /// The statement of a request that cannot take several, such as a transaction.
  Result<QueryText> only() const;

  /// Calls `run` with the number of each statement until one fails, and returns the last result.
  template <class Run>
  auto each(const Run& run) const -> decltype(run(std::size_t{0})) {
    for (std::size_t i = 0;; ++i) {
      auto result = run(i);
      if (!result) return placed(result.error(), i);
      if (i + 1 == size()) return result;
    }
  }

  struct Steps {
    /// Gets the outcome of each statement that `read` does not take.
    std::function<Status(std::size_t, const StatementResult&)> done = {};
    /// If set, it runs the statements of a script of several that only read.
    std::function<Status(std::size_t)> read = {};
    /// Whether a .gq query that only reads is run instead of refused.
    bool runs_gq_reads = false;
  };
  /// Commits each statement by itself, the Nth under the key KEY#N. The preconditions describe the
  /// branch before the first. Returns the rows of the last statement, and the receipt of the last
  /// commit with the counts of all. The language and name in `options` are ignored.
  Result<StatementResult> execute(Graph& graph, const Parameters& parameters, MutateOptions options,
                                  const Steps& steps) const;

 private:
  struct Part {
    SourceSpan span;
    bool writes = false;
  };

  Script(const SentText& sent, Language language)
      : text_(sent.text), name_(sent.name), language_(language) {}
  Status split();
  void complete_gq(const Parameters& parameters);
  Result<StatementResult> execute_one(Graph& graph, const QueryText& query,
                                      const Parameters& parameters, const MutateOptions& options,
                                      const Steps& steps) const;

  std::string_view text_;
  std::string_view name_;
  Language language_;
  /// Empty if the whole text is one statement.
  std::vector<Part> parts_;
  /// Of bare .gq: the text with a query around it.
  std::string completed_;
  /// Of a byte order mark before it, which `text_` lacks.
  std::size_t mark_bytes_ = 0;
  // Set by keep().
  std::shared_ptr<const std::string> kept_;
  std::shared_ptr<const PreparedCore> prepared_;
};

/// Begins the query around bare .gq. Stored digests cover it, so it must not change.
inline constexpr std::string_view kBareGqHead = "query shell(";

/// Moves the position of an error in one statement to its position in the script.
Error placed_in_script(const Error& error, const SourceSpan& statement);

/// Adds the receipt of a later commit of the same request.
void add_receipt(Receipt& all, Receipt next);

struct StatementShape {
  bool writes = false;
  bool ends_in_return = false;
  /// It has IN TRANSACTIONS.
  bool has_batches = false;
  /// Unlike `writes` and `has_batches`, this also holds under EXPLAIN.
  bool has_writing_clause = false;
  bool is_schema_command = false;
  bool is_explained = false;
  bool is_profiled = false;
  bool calls_id = false;
  /// It calls a procedure that describes the schema as a graph.
  bool has_schema_graph = false;
  /// It has apoc.util.validate, validatePredicate or TERMINATE, which must see every row.
  bool has_guard = false;
  /// It calls a procedure that commits by itself, such as braid.branch.create.
  bool has_command = false;
};
/// Checks the syntax of one statement.
Result<StatementShape> inspect_cypher(std::string_view statement);

}  // namespace braid::engine
