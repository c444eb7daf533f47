// SPDX-License-Identifier: Apache-2.0
// What an RDF write adds to its footprint (docs/formats/footprints.md).
// Layer: sparql. Threads: one.
#pragma once

#include <vector>

#include "query/lang/sparql/rdf/mapping.h"

namespace braid::rdf {

/// A triple pattern. A null pointer stands for any term.
struct TriplePattern {
  const Term* subject = nullptr;
  const Term* predicate = nullptr;
  const Term* object = nullptr;
};

/// The write relies on all triples that match. Without `reads_value`, it does not rely on their
/// literals.
void record_match(const Mapping& mapping, const TriplePattern& pattern, bool reads_value,
                  table::FootprintBuilder& uses);

/// The write has replaced a literal of this subject and predicate by one that it computed.
void record_computed(const Mapping& mapping, const Term& subject, const Term& predicate,
                     table::FootprintBuilder& uses);

/// The write has inserted these quads of one node, which were stored already.
Status record_restated(const Mapping& mapping, const NodeName& node,
                       const std::vector<Statement>& quads, table::FootprintBuilder& uses);

}  // namespace braid::rdf
