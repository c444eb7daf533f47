// SPDX-License-Identifier: Apache-2.0
// What the English names of columns suggest. The values must agree before a hint counts.
// Layer: input.
// Threads: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace braid::tabular::infer {

/// Whether the name ends in a word such as "id" or "code".
bool is_id_name(std::string_view name);
/// The name without that word, in lower case: "SupportRepId" gives "support_rep".
std::string stem_of(std::string_view name);
/// Whether the names suggest the two ends of an edge, like "node_1" and "node_2".
bool are_paired_names(std::string_view first, std::string_view second);
/// Whether they suggest two things of one kind, like "user_id" and "friend_id".
bool are_of_one_kind(std::string_view first, std::string_view second);
/// Like "parent_id" and "reportsTo".
bool names_own_table(std::string_view name);
/// Like "author_id" and "users".
bool names_a_person_of(std::string_view name, std::string_view type);
/// Like "created_by" and "ispartof_country": a phrase with a verb or a preposition.
bool names_a_link(std::string_view name);
/// Like "row_id" and "key_id", which say nothing about the table.
bool names_a_row_number(std::string_view name);
/// "tagIds" gives "tag_id".
std::string singular_name(std::string_view name);
/// Like "predicate".
bool names_a_relation(std::string_view name);
/// Like "age", "start_year" and "last_name": a value that identifies no node.
bool names_an_attribute(std::string_view name);
/// "customer_id" gives "HasCustomer", "reportsTo" gives "ReportsTo", and "id" gives Has + `type`.
std::string edge_name_of(std::string_view column, const std::string& type);

}  // namespace braid::tabular::infer
