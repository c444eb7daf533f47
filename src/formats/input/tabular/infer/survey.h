// SPDX-License-Identifier: Apache-2.0
// The steps of inference, and what they know about the tables in the files.
// Layer: input.
// Threads: one at a time.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <unordered_map>
#include <utility>
#include <vector>

#include "braid/infer.h"
#include "formats/input/tabular/infer/inference.h"
#include "formats/input/tabular/mapping/column_profile.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/table_set.h"
#include "formats/input/warnings.h"
#include "storage/schema/catalog.h"

namespace braid::tabular::infer {

/// A file, or one table of a file.
struct TableSurvey {
  std::size_t source = 0;
  std::string name;
  /// Its name is empty unless the file has several tables.
  TableInfo info;
  InputOptions options;
  FileRole role = FileRole::kNone;
  /// The name without the word for its role: X-nodes.csv and X-edges.csv have the same.
  std::string family;
  std::uint64_t rows = 0;
  /// The names in a CSV header; empty for other formats.
  std::vector<std::string> header;
  /// The layout of a CSV file. Of a sheet, only the header.
  Findings found;
  /// The columns of an `id_column` that has several.
  std::vector<std::string> key_columns;
  /// The columns to which the header or an option gives a role, as an option names them.
  std::string id_column, index_column;
  std::array<std::string, 2> endpoint_columns;
  /// The names of the columns that `rename` and `skip` give by their numbers.
  std::map<std::string, std::string> numbered_columns;
  /// Some of the labels that are not the first of their node.
  std::set<std::string> further_labels;
  bool has_records = false;
  bool has_row_types = false;
  bool is_headerless = false;
  /// The header has `@id`, `:ID` or the like.
  bool states_ids = false;
  /// It comes from a schemaless graph, and its rows were only counted.
  bool is_opaque = false;
};

struct ColumnSurvey {
  /// From the first file that has the column.
  HeaderField field;
  std::string file;
  /// How an option names the column, by the index of each table that has it.
  std::map<std::size_t, std::string> spellings;
  /// Every value so far is the text of a date or a time.
  bool has_only_written_times = true;
  /// The stored property, if its type is a guess, and the first value that does not fit it.
  const schema::Property* guessed = nullptr;
  std::string misfit;
  /// One thread may write it and the members above, while another writes those below.
  ColumnProfile profile;
  /// Only of a column that may be a key, or refer to one.
  ValueSet values;
  bool is_tracked = false;
  /// It would be tracked, but its file declares a type that is_bulky().
  bool is_passed_over = false;
  /// A table has left it unread, so `profile` may be blank although it has values.
  bool is_unread = false;
  /// Those in the cells that look like lists, and what separates them there.
  ValueSet elements;
  char separator = 0;
  /// TypeSurvey::rows when it last had a value.
  std::uint64_t last_row = 0;
  /// The rows in which it repeats the value of the first column.
  std::uint64_t copies = 0;
  /// False for an endpoint or a row's id.
  bool is_property = true;
  /// Set by write_schema(): its name there.
  std::string property;
  /// The graph has no value of it.
  bool is_new = false;
  /// An export of the graph has it as text.
  bool is_exported = false;

  bool is_text() const { return profile.type() == columnar::PropertyType(); }
  /// As in a frame whose reader has not parsed its dates.
  bool has_times_as_text() const {
    return has_only_written_times && is_text() && !profile.is_blank();
  }
};

struct EndpointSurvey {
  /// The node type that an option, a column or the file name states.
  std::string type = {};
  std::string space = {};
  std::string column = {};
  std::string file = {};
  ValueSet values = {};
  /// Set by connect_types(): indexes into Survey::types.
  std::set<std::size_t> found = {};
};
using LinkSurvey = std::array<EndpointSurvey, 2>;

/// A column that holds the keys of a node type.
struct Reference {
  ColumnSurvey* column = nullptr;
  std::size_t type = 0;
  /// nullptr: the type's ids.
  const ColumnSurvey* key = nullptr;
  enum class Evidence : std::uint8_t { kChance, kValues, kName, kDeclared };
  Evidence evidence = Evidence::kChance;
  /// The name of its edge type.
  std::string name = {};
  /// Of a composite key: the columns after `column`.
  std::vector<const ColumnSurvey*> further = {};
  bool is_list = false;
  /// `key` is a unique column other than the key of its type.
  bool is_by_column = false;
  /// An option states it.
  bool is_given = false;
};

/// Indexes into TypeSurvey::columns. None: the endpoints that a header or an option states.
using Tuple = std::vector<std::size_t>;

/// The rows of one or more tables that have the same name and similar columns.
struct TypeSurvey {
  /// As the option, label or file name spells it.
  std::string source_name;
  /// Without words that say nothing about it, as "orders" for raw_orders. Empty if it has none.
  std::string short_name;
  std::string file;
  bool is_named_by_file = false;
  bool is_edge = false;
  /// Nothing but their values can tell whether the rows are nodes or edges.
  bool is_undecided = true;
  /// Some rows are Braid's records, whose names must match exactly.
  bool has_records = false;
  std::uint64_t rows = 0;
  /// Indexes into Survey::tables. Empty for nodes that are only stored or created.
  std::set<std::size_t> tables;
  std::deque<ColumnSurvey> columns;
  /// Indexes into `columns`, of those that tables have. The first has the first column of a name.
  std::unordered_map<std::string, std::size_t> column_by_name;
  std::unordered_map<std::string, Tuple> columns_by_key;
  /// The values of `:ID`, `_id` or `@id`, and their ID spaces.
  ValueSet ids;
  std::set<std::string> spaces;
  /// The rows that have labels other than the type's name, and the most in one row.
  std::uint64_t labelled_rows = 0;
  std::size_t labels_max = 0;
  /// By table, or kAllTables, and stated pair of endpoint types.
  std::map<std::pair<std::size_t, std::string>, LinkSurvey> links;
  static constexpr std::size_t kAllTables = SIZE_MAX;

  const ColumnSurvey* key = nullptr;
  /// The header or an edge type depends on `key`.
  bool is_key_fixed = false;
  /// The columns of the graph's key, if an option replaces that.
  std::vector<const ColumnSurvey*> former_key;
  /// The graph has nodes of this type. Their ids are among id_values().
  bool is_stored = false;
  /// Those ids are values of a key, and were not generated.
  bool has_stored_keys = false;
  /// The declaration of the graph that its tables follow.
  const schema::NamedDeclaration* plan = nullptr;
  /// The combinations of values, of the rows that have all of them.
  std::map<Tuple, ValueSet> tuples;
  /// Without `key`: the columns that identify a row, of an edge together with its endpoints. Only a
  /// composite key must be unique. Nothing: all of them.
  std::optional<std::vector<const ColumnSurvey*>> identity;
  bool has_composite_key = false;
  /// In a schemaless graph, the ID space that the plan gives it.
  std::string space;
  /// Of edges: they need no table of their nodes.
  bool may_create_nodes = false;
  /// Indexes into Survey::types.
  std::set<std::pair<std::size_t, std::size_t>> pairs;
  /// Of nodes: the foreign keys that become edges.
  std::vector<Reference> references;
  /// Set by name_types().
  std::string name;

  /// Empty if no valid name can be made of `source_name`.
  std::string valid_name() const;
  /// Whether the text refers to this type, ignoring case, punctuation and a plural.
  bool is_called(std::string_view text) const;
  const ValueSet& id_values() const { return key != nullptr ? key->values : ids; }
};

/// What earlier passes over the sources have found out.
struct Revisions {
  /// By source and TableInfo::name. Only those of a whole file reach its reader.
  std::map<std::pair<std::size_t, std::string>, InputOptions> options;
  /// The same before their first revision.
  std::map<std::pair<std::size_t, std::string>, OptionList> first_options;
  /// The sources that came without an InputOptions::origin.
  std::set<std::size_t> without_origin;
  std::vector<load::Warning> warnings;
  /// The TypeSurvey::tuples to collect, by the index of the type.
  std::map<std::size_t, std::set<Tuple>> tuples;
  /// A declared type has not sufficed, so every value is read and tried.
  bool doubts_declared_types = false;
  /// The sources must be read again.
  bool is_pending = false;

  void doubt_declared_types() {
    if (!std::exchange(doubts_declared_types, true)) is_pending = true;
  }
};

struct Survey {
  Survey(Revisions& earlier, const Context& given) : revisions(earlier), context(given) {}

  Revisions& revisions;
  const Context& context;
  std::deque<TableSurvey> tables;
  std::deque<TypeSurvey> types;
  bool is_schemaless = false;
  bool skips_bad_rows = false;
  SchemaProposal proposal;
  /// The proposal gets these two lists when it is complete.
  std::vector<load::Warning> warnings;
  std::vector<load::Warning> input_warnings;
  /// That of SchemaProposal::schema. After grow_schema(), only of a typed graph.
  std::optional<schema::Catalog> catalog;
  /// The notes for the plan, by whether the type is of edges and by its name.
  std::map<std::pair<bool, std::string>, std::vector<schema::LoadClause>> notes;

  /// Calls InferOptions::progress. survey_sources() sets it.
  std::function<Status()> report = {};

  /// Fails once the inference must stop, and at each later call. So a step that returns no status
  /// may just end early.
  Status poll() const;
  /// Requires: the type has a table.
  const TableSurvey& table_of(const TypeSurvey& type) const { return tables[*type.tables.begin()]; }
  /// It ignores a repetition.
  void warn(base::WarningCode kind, std::string message, const std::string& file,
            const std::string& column = {});
  /// Returns the options for the table's next reading. The change must not be called for again.
  InputOptions& revise(std::size_t table);
  /// `reason` completes "the graph is schemaless, because".
  void require_schemaless(const std::string& reason, const std::string& file);

 private:
  /// The message, file and column of the first `indexed_warnings_` of `warnings`.
  std::set<std::tuple<std::string, std::string, std::string>> warned_;
  std::size_t indexed_warnings_ = 0;
  mutable Status polled_ = Unit{};
};

/// Reads all rows.
Status survey_sources(std::vector<LoadSource> sources, const InferOptions& options, Survey& survey);
/// Reads those of the last of Survey::tables. `names`: those of all inputs, which may be node
/// types.
Status survey_table(TableSource& table, const InferOptions& options, std::vector<std::string> names,
                    load::Warnings& warnings, const std::function<Status()>& after_chunk,
                    Survey& survey);
/// Decides which tables are edges. Requires: choose_key() has seen the others.
Status classify_types(Survey& survey);
/// Finds the endpoint types of the edges, and the foreign keys of the nodes.
Status connect_types(Survey& survey);
/// Sets TypeSurvey::identity, and adds the foreign keys of several columns.
void find_composites(Survey& survey);
/// Adds those of InputOptions::references. Errors: `bad_request`.
Status add_given_references(Survey& survey);
/// The match keys of the columns for which the graph's plan says what they refer to, or that they
/// refer to nothing.
std::set<std::string> planned_column_keys(const schema::NamedDeclaration* plan);
bool is_planned_column(const schema::NamedDeclaration* plan, const std::string& column);
void name_types(Survey& survey);
/// Sets SchemaProposal::declarations. Requires: write_plan().
void write_declarations(Survey& survey);
/// Sets the text of the proposal.
Status write_schema(Survey& survey);
/// Notes the guesses in it. For a graph that exists, it becomes that graph's schema with what the
/// files need. Errors: `type_error` if a guess cannot be widened.
Status grow_schema(Survey& survey);
/// The labels and columns of stored nodes that are named like foreign keys to this new type.
std::vector<std::pair<std::string, std::string>> waiting_references(const Survey& survey,
                                                                    const TypeSurvey& target);
/// Adds the clause `table`, if only some tables of a file were selected.
void describe_selection(const Survey& survey, const TypeSurvey& type,
                        schema::NamedDeclaration& plan);
/// Adds the reading options that all tables of the type were given, for the sources of a new graph.
void describe_given_options(const Survey& survey, const TypeSurvey& type,
                            schema::NamedDeclaration& plan);
/// Adds the clause if it is valid, and the plan does not yet decide its matter.
void declare_clause(schema::NamedDeclaration& plan, std::string word,
                    std::vector<std::string> arguments = {});
/// The same for each of them in order, with a few searches of the plan in all. Requires: those with
/// arguments may occur once for each first argument.
void declare_clauses(schema::NamedDeclaration& plan, std::vector<schema::LoadClause> clauses);
/// Requires: the nodes have a former key. It replaces that in their plan.
void declare_new_key(const TypeSurvey& type, schema::NamedDeclaration& plan);
/// Sets its steps.
void write_plan(Survey& survey);

}  // namespace braid::tabular::infer
