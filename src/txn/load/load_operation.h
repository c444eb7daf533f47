// SPDX-License-Identifier: Apache-2.0
// Graph::load(), and loads inside a transaction.
// Threads: any.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "braid/graph_types.h"
#include "braid/progress.h"
#include "txn/load/load_schema.h"
#include "txn/write/gateway.h"

namespace braid::write {

class RefreshLoad;

/// `stages` reports the work that follows the reading. If `sources` are the steps of a plan,
/// `requested` has the sources that it was made from. They identify the request, because a retry
/// finds another graph and may make another plan. A retry may also have no steps.
/// LoadOptions::schema needs `open_schema`.
Result<Receipt> commit_load(const Writer& writer, std::vector<LoadSource> sources,
                            const LoadOptions& given, const ProgressFunction& stages = {},
                            std::vector<LoadSource> requested = {},
                            OpenLoadSchema open_schema = nullptr, RefreshLoad* refresh = nullptr);

/// The transaction that a load is part of.
struct EnclosingTransaction {
  /// With its earlier writes, and under its row rules.
  const table::Image& image;
  std::shared_ptr<const schema::Catalog> catalog;
  /// Its size limit.
  std::uint64_t bytes_max = 0;
  /// Its error ends the load. Any thread may call it.
  std::function<Status()> go_on;
};

/// Reads and checks the rows as commit_load() does, but builds them in memory and commits nothing.
/// Sets `request`. Requires: the caller is authorised.
Result<table::BuiltChanges> build_load(const Writer& writer, std::vector<LoadSource> sources,
                                       LoadOptions options, const EnclosingTransaction& transaction,
                                       base::Digest& request);
/// The `request` of build_load(), without parsing anything.
Result<base::Digest> digest_of_load(const Writer& writer, std::vector<LoadSource> sources,
                                    const LoadOptions& options);

}  // namespace braid::write
