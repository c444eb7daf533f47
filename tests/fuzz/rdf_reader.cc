// SPDX-License-Identifier: Apache-2.0
// Whatever is read as RDF can be written and read again, and has a name or a value in a graph.
#include <cstddef>
#include <cstdint>
#include <string>

#include "base/util/assert.h"
#include "query/lang/sparql/rdf/literals.h"
#include "query/lang/sparql/rdf/naming.h"
#include "query/lang/sparql/rdf/reader.h"
#include "query/lang/sparql/rdf/writer.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace rdf = braid::rdf;
  using braid::RdfSyntax, braid::Status;
  const auto check = [](const rdf::Statement& quad) -> Status {
    if (quad.object.is_literal())
      BRAID_ASSERT(rdf::literal_of(rdf::value_of(quad.object)).is_literal());
    if (quad.subject.is_iri()) {
      const std::string id = rdf::name_of_iri(rdf::kNodeNamespace, quad.subject.value);
      BRAID_ASSERT(rdf::iri_of_name(rdf::kNodeNamespace, id) == quad.subject.value);
    }
    const auto compare = [&](const rdf::Statement& again) -> Status {
      BRAID_ASSERT(again.object.is_blank() || again.object == quad.object);
      return braid::Unit{};
    };
    const std::string line = rdf::DocumentWriter(RdfSyntax::kNQuads).add(quad);
    BRAID_ASSERT(rdf::read_document(line, {RdfSyntax::kNQuads}, compare).ok());
    return braid::Unit{};
  };
  for (const RdfSyntax syntax :
       {RdfSyntax::kTurtle, RdfSyntax::kNTriples, RdfSyntax::kNQuads, RdfSyntax::kTrig}) {
    static_cast<void>(
        rdf::read_document(std::string(data, data + size), {syntax, "x:/a/b"}, check).ok());
  }
  return 0;
}
