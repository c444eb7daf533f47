// SPDX-License-Identifier: Apache-2.0
// The snapshot that a statement reads, with the caches and indexes that serve it.
// Layer: runtime. Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>

#include "query/runtime/views.h"
#include "storage/index/secondary.h"
#include "storage/table/image.h"

namespace braid {
struct DomainRequest;
struct QueryResult;
struct StatementOrigin;
}  // namespace braid
namespace braid::search {
class SegmentCache;
}  // namespace braid::search
namespace braid::index {
class Closure;
}  // namespace braid::index

namespace braid::runtime {

struct Source {
  const table::Image& image;
  /// Of this image.
  exec::ImageViews& views;
  index::IndexStore& indexes;
  /// Keeps the image readable while its views are built in the background. If null, the statement
  /// builds the views that it needs.
  std::shared_ptr<const void> keeps_image = nullptr;
  /// Null for a statement that cannot search.
  search::SegmentCache* segments = nullptr;
  /// The stored closure of a transitive edge type in this image, or null. Empty for a statement
  /// that writes, which must record the edges that it reads.
  std::function<Result<std::shared_ptr<const index::Closure>>(const schema::EdgeType&)> closure_of =
      {};
  /// Snapshot::read() at the image's position. Empty for a statement that cannot read domains.
  std::function<Result<QueryResult>(const DomainRequest&)> read_domain = {};
  /// For the engine's procedures (engine/core/origin.h). May be empty.
  std::function<Result<StatementOrigin>()> origin = {};
  /// The id of the node that has absorbed the one with this table::alias_hash(). May be empty.
  std::function<Result<std::optional<std::string>>(TableId, std::uint64_t alias)> successor_of = {};
};

}  // namespace braid::runtime
