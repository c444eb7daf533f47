// SPDX-License-Identifier: Apache-2.0
// Any bytes as JSON, as YAML, as a cluster.yaml and as a stored Cypher query.
#include <cstddef>
#include <cstdint>
#include <string>
#include <tuple>

#include "base/util/assert.h"
#include "formats/json/json.h"
#include "server/cluster/declaration.h"
#include "server/cluster/stored_query.h"
#include "server/config/document.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace cluster = braid::cluster;
  namespace config = braid::config;
  namespace json = braid::json;
  const std::string text(reinterpret_cast<const char*>(data), size);
  if (const auto value = json::parse(text)) BRAID_ASSERT(json::parse(json::to_text(*value)).ok());
  if (const auto yaml = config::Node::parse(text, "a.yaml"))
    BRAID_ASSERT(json::parse(json::to_text(yaml->value())).ok());
  const char* schema = "node A { n: I32 }";
  auto files = cluster::SourceFiles::from_bundle(
      json::object({{"a.yaml", text}, {"a.pg", schema}, {"q/a.cypher", "RETURN 1"}}));
  std::ignore = cluster::read_declaration(*files, "a.yaml", "default");
  std::ignore = cluster::compile_queries({{"a.cypher", text}}, schema);
  return 0;
}
