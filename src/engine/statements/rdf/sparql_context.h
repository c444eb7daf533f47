// SPDX-License-Identifier: Apache-2.0
// What a SPARQL request gets from outside its text: parameters, its dataset, LOAD and SERVICE.
// Threads: one at a time.
#pragma once

#include <map>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/rdf.h"
#include "engine/statements/rdf/remote_fetch.h"
#include "query/lang/sparql/sparql.h"

namespace braid::engine {

/// For a request without BASE.
inline constexpr std::string_view kSparqlBase = "urn:braid:base/";

/// The Braid graphs that an update uses as named graphs (multi_graph::kIriPrefix), sorted.
std::vector<std::string> spanned_graphs(const sparql::Request& update,
                                        const sparql::Bindings& bindings,
                                        const SparqlDataset& dataset);
/// `bad_request` {participant}.
Error not_a_participant(const std::string& name);

/// A value is a literal, {"iri": TEXT} is an IRI, and null leaves the variable unbound.
Result<sparql::Bindings> sparql_bindings(const Parameters& parameters);
/// A `bad_request` {parameter, variable} for each parameter that names no variable, and may be
/// meant for one that no parameter binds. `others` are the texts that are given the same
/// parameters.
std::vector<Error> misnamed_parameters(const sparql::Request& request, const Parameters& parameters,
                                       std::span<const std::string_view> others = {});
/// `bad_request` if a parameter is misnamed, or is null and so would widen a pattern.
Status check_update_parameters(const sparql::Request& update, const Parameters& parameters,
                               std::span<const std::string_view> others = {});

/// Keeps what it fetches, so that an update that is run again sends no request twice.
class SparqlInputs {
 public:
  SparqlInputs(sparql::Bindings parameters, SparqlDataset dataset)
      : parameters_(std::move(parameters)), dataset_(std::move(dataset)) {}

  /// The result refers to this object and to the arguments.
  sparql::Context context(rdf::QuadStore& store, datum::Budget& budget, env::Random& random);

 private:
  Result<const FetchedDocument*> fetch(env::HttpRequest request, datum::Budget& budget);

  sparql::Bindings parameters_;
  SparqlDataset dataset_;
  /// By URL and request body.
  std::map<std::pair<std::string, std::string>, FetchedDocument> fetched_;
};

}  // namespace braid::engine
