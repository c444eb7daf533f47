// SPDX-License-Identifier: Apache-2.0
// The file formats of RDF and of SPARQL results.
// Layer: sparql.
#pragma once

#include <cstdint>

namespace braid {

enum class RdfSyntax : std::uint8_t { kTurtle, kNTriples, kNQuads, kTrig };

/// For the results of SELECT and ASK.
enum class SparqlFormat : std::uint8_t { kJson, kXml, kCsv, kTsv };

}  // namespace braid
