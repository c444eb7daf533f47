// SPDX-License-Identifier: Apache-2.0
// The three steps of schema inference, and what they know about the types in the files.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "braid/infer.h"
#include "formats/input/tabular/infer/value_set.h"
#include "formats/input/tabular/mapping/column_profile.h"

namespace braid::tabular {

struct ColumnSurvey {
  /// From the first file that has the column.
  HeaderField field;
  std::string file;
  ColumnProfile profile;
  /// Only of a column that may be a key or an endpoint.
  ValueSet values;
  bool is_tracked = false;
  /// False for an endpoint or a row's id.
  bool is_property = true;
};

struct EndpointSurvey {
  /// The node type that an option, a column or the file name states.
  std::string type;
  std::string space;
  std::string column;
  std::string file;
  ValueSet values;
};
using LinkSurvey = std::array<EndpointSurvey, 2>;

struct TypeSurvey {
  /// As the option, label or file name spells it.
  std::string source_name;
  std::string file;
  bool is_named_by_file = false;
  bool is_edge = false;
  /// Nothing but their values can tell whether the rows are nodes or edges.
  bool is_undecided = true;
  /// Some rows are Braid's records, whose names must match exactly.
  bool has_records = false;
  std::uint64_t rows = 0;
  /// The indexes of the sources that have its rows.
  std::set<std::size_t> inputs;
  std::deque<ColumnSurvey> columns;
  /// The values of `:ID`, `_id` or `@id`, and their ID spaces.
  ValueSet ids;
  std::set<std::string> spaces;
  /// The rows that have labels other than the type's name, and the most in one row.
  std::uint64_t labelled_rows = 0;
  std::size_t labels_max = 0;
  /// One for each input and stated pair of endpoint types.
  std::map<std::pair<std::size_t, std::string>, LinkSurvey> links;

  // Set by connect_types().
  const ColumnSurvey* key = nullptr;
  /// The header or an edge type depends on `key`.
  bool is_key_fixed = false;
  /// The load creates nodes of this type that have only a key.
  bool has_created_nodes = false;
  /// Indexes into Survey::types.
  std::set<std::pair<std::size_t, std::size_t>> pairs;

  /// Empty if no valid name can be made of `source_name`.
  std::string valid_name() const;
  /// Whether `name` refers to this type, ignoring case, punctuation and a plural.
  bool is_called(std::string_view name) const;
};

struct Survey {
  std::deque<TypeSurvey> types;
  /// The files are records or exports of a schemaless graph.
  bool is_schemaless = false;
  SchemaProposal proposal;
};

/// Reads all rows.
Status survey_sources(std::vector<LoadSource> sources, const InferOptions& options, Survey& survey);
/// Chooses the keys, decides which tables are edges, and finds their endpoint types.
Status connect_types(Survey& survey);
/// Sets the text of the proposal.
Status write_proposal(Survey& survey);

/// How strongly a column's name suggests that it is the key of the type; 0 if it does not.
int key_name_rank(const TypeSurvey& type, const HeaderField& field);

}  // namespace braid::tabular
