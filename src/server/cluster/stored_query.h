// SPDX-License-Identifier: Apache-2.0
// Named queries with typed parameters (docs/user/interfaces/http.md).
// Layer: cluster. Threads: immutable values; any for a QuerySlot.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/mutex.h"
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

/// The current queries of a graph. Copies share them, so a reload reaches every copy.
class QuerySlot {
 public:
  QuerySlot() = default;
  // NOLINTNEXTLINE(google-explicit-constructor): assigning queries gives a graph a slot of its own
  QuerySlot(StoredQueries queries) { replace(std::move(queries)); }

  std::shared_ptr<const StoredQueries> get() const {
    const env::Lock lock(shared_->mutex);
    return shared_->queries;
  }
  void replace(StoredQueries queries) const {
    auto next = std::make_shared<const StoredQueries>(std::move(queries));
    const env::Lock lock(shared_->mutex);
    shared_->queries.swap(next);
  }

 private:
  struct Shared {
    env::Mutex mutex;
    std::shared_ptr<const StoredQueries> queries BRAID_GUARDED_BY(mutex) =
        std::make_shared<const StoredQueries>();
  };
  std::shared_ptr<Shared> shared_ = std::make_shared<Shared>();
};

/// Checks every query against the `.pg` schema. Errors name the file and the position.
Result<StoredQueries> compile_queries(const std::vector<SourceFile>& files,
                                      std::string_view schema);

}  // namespace braid::cluster
