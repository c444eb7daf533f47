// SPDX-License-Identifier: Apache-2.0
// A graph as an RDF dataset (docs/user/data/rdf.md). For SPARQL results as plain rows, pass
// Language::kSparql to the functions of graph.h.
// Layer: statements.
// Threads: any.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "braid/rdf_formats.h"

namespace braid {

struct RdfSource {
  /// May be compressed.
  LoadSource input;
  RdfSyntax syntax = RdfSyntax::kTurtle;
  /// Resolves relative IRIs. Empty: they are an error, unless the document sets a base.
  std::string base = {};
};

struct RdfLoadOptions : MutateOptions {
  /// The named graph for the triples that name none. Empty: the default graph.
  std::string graph = {};
  /// First removes all triples from the graphs that the load writes to.
  bool replace = false;
  /// Checks the triples and counts the changes, but commits nothing.
  bool dry_run = false;
};

struct RdfLoadResult {
  Receipt receipt;
  /// Whether this call created RdfLoadOptions::graph. False for a replay.
  bool created_graph = false;
};

/// Adds the triples in one commit. The blank nodes of each source are new.
/// Errors: `parse_error` {file, line, column}; `type_error` for a triple that is outside the schema
/// of a typed graph; those of Graph::mutate().
Result<RdfLoadResult> load_rdf(Graph& graph, std::vector<RdfSource> sources,
                               const RdfLoadOptions& options = {});

struct RdfExportOptions {
  RdfSyntax syntax = RdfSyntax::kNQuads;
  /// Writes only the triples of this graph, without its name. Empty: of the default graph.
  std::optional<std::string> graph = {};
  /// Leaves out what triples cannot express, such as the properties of edges.
  bool lossy = false;
};

/// Errors: `not_found` for an unknown graph; `bad_request` if no graph is selected and the syntax
/// cannot express the dataset's named graphs; `unsupported`, before any output, for a value that
/// the triples would lack, unless the export is lossy.
Status export_rdf(const Snapshot& snapshot, const RdfExportOptions& options,
                  const ExportSink& sink);

/// If either list has an IRI, they take the place of FROM in a query and of USING in an update.
struct SparqlDataset {
  std::vector<std::string> default_graphs = {};
  std::vector<std::string> named_graphs = {};
};

struct SparqlQueryOptions : QueryOptions {
  SparqlDataset dataset = {};
  SparqlFormat format = SparqlFormat::kJson;
  /// For the results of CONSTRUCT and DESCRIBE.
  RdfSyntax syntax = RdfSyntax::kTurtle;
  /// Called before the query runs, with whether its result is a graph. Its error is returned.
  std::function<Status(bool is_graph)> begin = {};
};

/// Writes the result in a standard format. Errors: those of Snapshot::query().
Status query_sparql(const Snapshot& snapshot, std::string_view text, const Parameters& parameters,
                    const SparqlQueryOptions& options, const ExportSink& sink);

/// Commits all operations of the request together. Errors: those of Graph::mutate().
Result<Receipt> update_sparql(Graph& graph, std::string_view text,
                              const SparqlDataset& dataset = {}, const MutateOptions& options = {});

}  // namespace braid
