// SPDX-License-Identifier: Apache-2.0
// Finds the keys of tables, and the keys that a column's values refer to.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <string_view>
#include <vector>

#include "formats/input/tabular/infer/survey.h"

namespace braid::tabular::infer {

/// The least key_name_rank() of a name that means nothing but a key.
inline constexpr int kCertainKeyRank = 3;

/// How strongly a column's name suggests that it is the key of the type; 0 if it does not.
int key_name_rank(const TypeSurvey& type, const HeaderField& field);
/// Whether a column's match_key() is like "season", whether its values are 2025 or "2025/26".
bool names_period(std::string_view key);
/// Whether the values are text or integers.
bool may_hold_ids(const ColumnSurvey& column);
/// Whether the cell is a list with a float that cannot be a key.
bool has_fraction(const Cell& cell);
/// Whether the column may hold ids or endpoints, whatever the type of its values.
bool may_have_role(const HeaderField& field);
/// Whether it holds the row numbers that are left in a filtered data frame.
bool is_frame_index(const ColumnSurvey& column);
bool can_be_key(const TypeSurvey& type, const ColumnSurvey& column);
/// Whether a foreign key can refer to it. Unlike a key, it may have missing values.
bool can_be_target(const TypeSurvey& type, const ColumnSurvey& column);
/// Whether at least nine in ten rows have a value of their own.
bool is_nearly_complete(const TypeSurvey& type, const ColumnSurvey& column);
/// A unique column that is named like an id and is not the first, such as `placeid`. May be null.
const ColumnSurvey* later_id_of(const TypeSurvey& type);
/// Whether all other columns are measures, so that no second row can be expected for a time.
bool is_time_series(const Survey& survey, const TypeSurvey& type, const ColumnSurvey& time);
void choose_key(const Survey& survey, TypeSurvey& type);

/// A way to read the values of an endpoint.
struct Match {
  std::size_t type = 0;
  /// nullptr: the type's ids.
  const ColumnSurvey* key = nullptr;
  const ValueSet* values = nullptr;
  /// The part of the endpoint's distinct values that the key has.
  double share = 0;
  /// 3 if the files are a pair, 2 if the column's name has the type's name, 1 if the file's has.
  /// The edge type HasCustomer gives Customer 1 as its target, and -1 as its source.
  int hint = 0;
};

/// The keys that have some of `values`, best first.
std::vector<Match> matching_keys(const Survey& survey, const TypeSurvey& edge,
                                 const EndpointSurvey& end, const ValueSet& values, bool is_from);

/// The best reading of each column that may be a foreign key, in the order of the columns.
/// `is_for_edges`: the table's own key may refer to a table of the same size.
std::vector<Reference> find_references(const Survey& survey, TypeSurvey& type,
                                       bool is_for_edges = false);

/// Forgets the values of a column that can be no key.
void stop_tracking(ColumnSurvey& column);
/// Does so if the column has floats that are not all whole.
void stop_tracking_floats(ColumnSurvey& column);

}  // namespace braid::tabular::infer
