// SPDX-License-Identifier: Apache-2.0
// Compares the names in a policy with the graphs, schemas and identities that it is used with.
// Each warning begins with its place in the file.
// Layer: policy. Threads: any.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "braid/graph.h"
#include "server/policy/policy.h"

namespace braid::policy {

using Warnings = std::vector<std::string>;

/// What is doubtful about the file itself.
const Warnings& warnings_of(const Policy& bound);
/// The attributes of identities that the policy uses, in order.
std::vector<std::string> attributes_of(const Policy& bound);
/// `graphs` has every name of every graph under the policy.
Warnings unmatched_graphs(const Policy& bound, const std::vector<std::string>& graphs);
/// Actors, groups, tenants and attributes that no identity has.
Warnings unmatched_identities(const Policy& bound, const identity::KnownNames& known);
/// The comparisons in row rules that this `.pg` schema shows can never match.
Warnings impossible_comparisons(const Policy& bound, std::string_view graph,
                                std::string_view schema);
/// For a typed graph, impossible_comparisons(). For a schemaless one, the labels and properties of
/// row rules that no row has, unless it takes too long to find out.
Warnings row_rule_warnings(const Policy& bound, std::string_view graph, const Snapshot& snapshot);

/// One error for each row rule of the graph that does not fit this `.pg` schema.
Result<std::vector<Error>> unfit_rules(const Policy& bound, std::string_view graph,
                                       std::string_view schema);
/// Fails if a row rule fits no schema that the graph has had, and so is not merely outdated, or
/// if it has a slip (slips.h).
Status check_rules_ever_fit(const Policy& bound, std::string_view name, const Graph& graph);
/// `schema_conflict` if a row rule fits the earlier schema, and would then fail, read another
/// property, or have a further comparison that can never match.
Status check_transition(const Policy& bound, std::string_view graph,
                        const SchemaTransition& transition);

}  // namespace braid::policy
