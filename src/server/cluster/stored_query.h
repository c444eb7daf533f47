// SPDX-License-Identifier: Apache-2.0
// Named queries with typed parameters (docs/user/interfaces/http.md).
// Layer: cluster. Threads: immutable values.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "base/value/type.h"
#include "braid/graph_types.h"
#include "server/cluster/source_files.h"

namespace braid::cluster {

struct StoredQuery {
  struct Parameter {
    std::string name;
    columnar::PropertyType type;
  };
  std::string name;
  /// A `.gq` text may hold other queries too; select this one by `name`.
  std::string text;
  Language language = Language::kGq;
  bool is_mutation = false;
  /// Its entry in the response of GET /queries.
  Value::Object description = {};
  std::vector<Parameter> parameters = {};

  /// The parameters to run it with. Checks and converts those of a Cypher query, whose types the
  /// engine does not know. `bad_request` {parameter}.
  Result<Parameters> bind(Parameters given) const;
};

using StoredQueries = std::map<std::string, StoredQuery, std::less<>>;

/// Checks every query against the `.pg` schema. Errors name the file and the position.
Result<StoredQueries> compile_queries(const std::vector<SourceFile>& files,
                                      std::string_view schema);

}  // namespace braid::cluster
