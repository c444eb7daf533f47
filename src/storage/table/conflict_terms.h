// SPDX-License-Identifier: Apache-2.0
// The terms by which readers and writers of a schemaless table detect conflicts. They are never
// stored. Equal values have equal terms; a collision only causes a needless conflict.
// Layer: table. Threads: pure functions.
#pragma once

#include <string_view>

#include "storage/table/footprint.h"

namespace braid::table {

/// Of a label or an edge type.
Term label_term(TableId table, std::string_view label);
Term text_term(TableId table, std::string_view property, std::string_view text);
Term number_term(TableId table, std::string_view property, double number);
/// Values other than strings and numbers share one term, so a large list costs nothing.
Term other_term(TableId table, std::string_view property);

/// `labels`: RowHash::labels() of all the changes. A large change reports no values.
WrittenTerms written_terms(const std::set<Term>& labels, const ChangeSet& changes,
                           const schema::Schema& schema);

}  // namespace braid::table
