// SPDX-License-Identifier: Apache-2.0
// The terms by which readers and writers of a schemaless table detect conflicts. They are never
// stored. Equal values have equal terms; a collision only causes a needless conflict.
// Layer: table. Threads: pure functions.
#pragma once

#include <string_view>

#include "storage/table/change_builder.h"

namespace braid::table {

/// Of a label or an edge type.
Term label_term(TableId table, std::string_view label);
Term text_term(TableId table, std::string_view property, std::string_view text);
Term number_term(TableId table, std::string_view property, double number);
/// Values other than strings and numbers share one term, so a large list costs nothing.
Term other_term(TableId table, std::string_view property);
/// Of a key of a footprint, on whichever branch.
Term key_term(std::string_view key);
/// Of the edges with this label_term() among those of a node, given by key_term(). An update or a
/// removal reports no type, because the earlier one is not at hand.
Term edges_term(Term edges, std::optional<Term> type);

/// `labels`: RowHash::labels() of all the changes. A large change reports no values, nor does one
/// that moves an edge.
WrittenTerms written_terms(const std::set<Term>& labels, const BuiltChanges& built,
                           const schema::Schema& schema);

}  // namespace braid::table
