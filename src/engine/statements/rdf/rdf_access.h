// SPDX-License-Identifier: Apache-2.0
// Opens the RDF view of a snapshot, or of a transaction.
// Threads: one for each request.
#pragma once

#include <functional>
#include <memory>

#include "engine/core/snapshot_core.h"
#include "query/lang/sparql/rdf/quad_store.h"
#include "txn/write/write_operation.h"

namespace braid::engine {

/// An rdf::JsonReader.
std::optional<Value> read_json_literal(std::string_view text, const columnar::PropertyType& type);
std::unique_ptr<rdf::Mapping> rdf_mapping_of(const table::Image& image);

using RdfWork = std::function<Status(rdf::QuadStore&, datum::Budget&)>;

/// Runs `work` under the limits of the options and the caller.
/// Requires: the read is authorised.
Status read_rdf(const SnapshotCore& snapshot, const QueryOptions& options, const RdfWork& work);

/// A transaction that commits the changes of `work`, which may run several times.
write::WriteRequest::Plan plan_rdf_write(GraphCore& core, const MutateOptions& options,
                                         std::shared_ptr<embedding::VectorTable> vectors,
                                         RdfWork work);

/// No stored blank node has a label that begins with it.
std::string fresh_blank_prefix(GraphCore& core);

}  // namespace braid::engine
