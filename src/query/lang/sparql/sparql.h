// SPDX-License-Identifier: Apache-2.0
// SPARQL 1.1 Query and Update over an rdf::QuadStore (docs/languages/sparql.md).
// Layer: sparql. Threads: a Request is immutable; each run belongs to one thread.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/random.h"
#include "braid/result.h"
#include "query/datum/budget.h"
#include "query/lang/sparql/rdf/quad_store.h"
#include "query/lang/sparql/rdf/statement.h"

namespace braid::sparql {

struct Syntax;

enum class Form : std::uint8_t { kSelect, kAsk, kConstruct, kDescribe, kUpdate };

struct Request {
  Form form = Form::kUpdate;
  /// The variables of SELECT, without `?`.
  std::vector<std::string> columns = {};
  /// The text starts with EXPLAIN.
  bool is_explain = false;
  std::shared_ptr<const Syntax> syntax = {};
};

/// A query or an update. rdf::kPredeclaredPrefixes apply. Errors have a span.
Result<Request> parse(std::string_view text, std::string_view base = {});

using Bindings = std::vector<std::pair<std::string, rdf::Term>>;

struct Context {
  rdf::QuadStore& store;
  datum::Budget& budget;
  env::Random& random;
  Bindings parameters = {};
  /// If either has an IRI, they replace FROM. With USING or WITH they are a `bad_request`.
  std::vector<std::string> default_graphs = {};
  std::vector<std::string> named_graphs = {};
  /// Reads the document for LOAD. Empty: `denied`. Blank nodes are relabelled by the caller.
  std::function<Status(const std::string& iri, const rdf::StatementSink&)> load = {};
  /// Sends a SELECT query for SERVICE. Empty: `denied`.
  std::function<Result<std::vector<Bindings>>(const std::string& iri, const std::string& query)>
      service = {};
};

/// A term for each column, null if unbound. The terms live as long as the store.
using SolutionSink = std::function<Status(std::span<const rdf::Term* const>)>;

// Each requires a request of its form.
Status select(const Request& request, const Context& context, const SolutionSink& sink);
Result<bool> ask(const Request& request, const Context& context);
/// CONSTRUCT and DESCRIBE. The triples are distinct.
Status construct(const Request& request, const Context& context, const rdf::StatementSink& sink);
/// Changes the store; the caller then writes its rows. A missing graph is `not_found`.
Status update(const Request& request, const Context& context);
/// The plan of a query, one operator on each line.
Result<std::string> explain(const Request& request, const Context& context);

}  // namespace braid::sparql
