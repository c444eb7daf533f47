// SPDX-License-Identifier: Apache-2.0
// Writes RDF documents and SPARQL results. Literals keep their lexical forms.
// Layer: sparql. Threads: one at a time for a writer.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "braid/rdf_formats.h"
#include "query/lang/sparql/rdf/statement.h"

namespace braid::rdf {

/// As in N-Triples.
std::string term_text(const Term& term);

/// Each method returns the next part of the document.
class DocumentWriter {
 public:
  explicit DocumentWriter(RdfSyntax syntax)
      : is_terse_(syntax == RdfSyntax::kTurtle || syntax == RdfSyntax::kTrig) {}
  std::string begin() const;
  /// Requires: a graph only if the syntax has named graphs.
  std::string add(const Statement& statement);
  std::string end();

 private:
  bool is_terse_;
  // Of the open statement.
  std::string graph_;
  std::string subject_;
  std::string predicate_;
};

/// The same for the solutions of SELECT.
class SolutionWriter {
 public:
  SolutionWriter(SparqlFormat format, std::vector<std::string> variables)
      : format_(format), variables_(std::move(variables)) {}
  std::string begin() const;
  /// Null is unbound. `unsupported` for a character that XML cannot express.
  Result<std::string> add(std::span<const Term* const> row);
  std::string end() const;

 private:
  SparqlFormat format_;
  std::vector<std::string> variables_;
  bool has_rows_ = false;
};

/// The whole result of ASK.
std::string boolean_result(SparqlFormat format, bool answer);

}  // namespace braid::rdf
