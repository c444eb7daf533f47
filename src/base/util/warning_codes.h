// SPDX-License-Identifier: Apache-2.0
// The table of all warnings. docs/reference/warnings.md is generated from it.
// Layer: util. Threads: constants.
#pragma once

#include <cstdint>
#include <string_view>

namespace braid::base::warning_codes {

enum Class : std::uint8_t {
  /// The result is right and complete.
  kNote,
  /// The warning is a note although something is not stored, as refusal would stop ordinary files.
  kException,
  /// Something would be lost, changed, doubled or disclosed, so raising the warning fails.
  kDoubt,
  /// The warning is a doubt that Braid cannot settle yet. It is reported, and the write goes on.
  kOpenDoubt,
};

/// Bolt reports a warning with these.
struct Neo4j {
  std::string_view category = "GENERIC";
  /// The name follows `Neo.ClientNotification.`. It is empty if Neo4j has no such warning.
  std::string_view name = {};
};

struct Row {
  std::string_view code;
  Class kind;
  /// The field that settles or confirms the reading. It is empty if the input must be corrected.
  std::string_view option;
  std::string_view summary;
  Neo4j neo4j = {};
};

inline constexpr Row kRows[] = {
    // The reading of a file.
    {"backslash_quotes", kNote, "quotes", "A backslash inside quotes was read as an escape."},
    {"comment_rows", kNote, "", "Comment rows were skipped."},
    {"delimiter", kNote, "delimiter", "Several delimiters fit the file."},
    {"entry_count", kNote, "", "A matrix has more entries than it announces, and all were loaded."},
    {"formula_results", kDoubt, "", "A workbook was saved without the results of its formulas."},
    {"header", kNote, "header", "The first row could be a header or data."},
    {"header_rows", kNote, "skip_lines", "Merged cells join several rows into one header."},
    {"hidden_rows", kNote, "", "The hidden rows of a sheet were loaded."},
    {"index_column", kNote, "skip_column", "The index of a data frame was skipped."},
    {"matrix_header", kNote, "", "The header of a matrix is missing, or differs from its entries."},
    {"matrix_size", kNote, "", "The size of a matrix was taken from a comment."},
    {"merged_cells", kNote, "", "The value of a merged cell was loaded in each of its rows."},
    {"no_header", kNote, "no_header", "The first row was read as data."},
    {"quotes", kNote, "quotes", "A quote that encloses no field was read as text."},
    {"repeated_header", kNote, "header", "Rows that repeat the header were skipped."},
    {"row_names", kNote, "columns", "The first field of each row was read as its name."},
    {"short_row", kNote, "", "The fields that a short row lacks were read as null."},
    {"skipped_column", kException, "", "A generated or nameless column was left out."},
    {"skipped_table", kException, "table",
     "A part of the file that is not a table of the load was left out."},
    {"sqlite_wal", kException, "",
     "An uploaded database may lack the changes in its write-ahead log."},
    {"stored_option", kNote, "", "A file proves that a stored option no longer applies to it."},
    {"title_rows", kNote, "skip_lines", "Titles or comments above the table were skipped."},
    {"total_row", kNote, "total_row", "A row of totals was skipped, or a similar row is data."},
    {"unused_column", kException, "skip_column",
     "A column has a role that does not apply to these rows."},
    {"wrapped_json", kNote, "", "One JSON object was read as one row, or as the rows inside it."},
    // The values of a load.
    {"attribute_type", kNote, "rename", "An attribute of an unsupported type was read as text."},
    {"date_order", kNote, "date_order",
     "The order of day and month was taken from the form of the dates."},
    {"date_serial", kNote, "", "Numbers that may be the dates of a spreadsheet stay numbers."},
    {"decimal_mark", kNote, "decimal_mark",
     "The decimal mark was taken from the form of the file."},
    {"declared_type", kNote, "", "Values that do not fit their declared type were read as stored."},
    {"doubtful_number", kNote, "rename",
     "A column stays text, because a value may be a version or a list."},
    {"dynamic_values", kNote, "", "Values that change over time were loaded as lists."},
    {"error_cells", kNote, "null", "The error cells of a sheet were read as null."},
    {"float_precision", kException, "", "A number has more digits than its type holds."},
    {"large_integer", kNote, "", "Integers beyond 64 bits were read as text."},
    {"leading_zero", kNote, "", "A property that is declared as a number lost a leading zero."},
    {"list_delimiter", kNote, "list_delimiter",
     "A value with a separator was read as a list of one element."},
    {"missing_value", kNote, "", "The points of a series that have no value were skipped."},
    {"missing_values", kNote, "null", "A word for a missing value was read as null."},
    {"mixed_values", kNote, "rename", "A column has values of several types, and all were kept."},
    {"null_word", kNote, "null", "A word may or may not stand for a missing value."},
    {"outer_spaces", kNote, "spaces", "A value or a name has spaces around it."},
    {"planned_type", kNote, "rename",
     "A value does not have the type that the plan has for its column."},
    {"stored_as_text", kNote, "rename", "Values that the file stores as text stay text."},
    {"time_precision", kException, "truncate_times", "A time is more precise than its type."},
    {"time_unit", kNote, "time_unit", "Numbers look like dates, or are the Julian days of SQLite."},
    {"undeclared_attribute", kNote, "", "An attribute without a declaration was read as text."},
    // The nodes and edges of a load.
    {"absent_reference", kNote, "skip_column",
     "A table lacks a foreign key of its plan, and has no column that could be it."},
    {"bipartite_matrix", kNote, "", "The rows and columns of a matrix became separate nodes."},
    {"created_nodes", kNote, "from_type", "Nodes were made from the endpoints of edges."},
    {"dangling", kNote, "", "A foreign key names no node, so it stays a property without an edge."},
    {"dangling_endpoints", kNote, "", "Some endpoints name no node of the files."},
    {"duplicate_ids", kNote, "", "Some nodes have the same id."},
    {"edge_types", kNote, "rename", "A column could give the types of the edges."},
    {"endpoint_columns", kNote, "from_column",
     "The order of two columns gave the direction of the edges."},
    {"endpoint_ids", kNote, "id_column", "The endpoints of a graph file can be read in two ways."},
    {"endpoint_type", kDoubt, "from_type", "The endpoints of the edges fit two types of node."},
    {"extra_labels", kDoubt, "skip_column", "A node has a label that its type cannot store."},
    {"guessed_foreign_key", kNote, "columns",
     "Only its integers suggest that a column is a foreign key."},
    {"ids", kDoubt, "ids", "A key of several columns can be read in two orders."},
    {"label_property", kNote, "schemaless", "The further labels of a node became a property."},
    {"left_out", kException, "", "Parts of a graph file that are no nodes or edges were left out."},
    {"matrix", kNote, "", "A table of nodes looks like an adjacency matrix."},
    {"missing_column", kDoubt, "rename",
     "A table lacks a key of its plan, which may have been renamed."},
    {"missing_nodes", kNote, "", "Nodes that a graph file does not declare were added."},
    {"nested_graphs", kNote, "", "Nested nodes were loaded with the id of their parent."},
    {"no_endpoints", kNote, "from_column", "Rows that may be edges became nodes."},
    {"not_a_foreign_key", kNote, "", "A foreign key stays a property without edges."},
    {"not_a_key", kNote, "", "A column is not the key, because its values repeat or are missing."},
    {"renamed_attribute", kNote, "rename", "An attribute was loaded under another name."},
    {"repeated_edge_ids", kNote, "", "The ids of edges repeat, so they were loaded as a property."},
    {"same_columns", kNote, "type", "Two types have the same columns."},
    {"sampled", kNote, "memory", "Keys and endpoints were determined from a sample."},
    {"schema_change", kNote, "", "The load added to the schema, or widened a type."},
    {"schemaless", kNote, "", "The files need a schemaless graph."},
    {"several_graphs", kNote, "", "The graphs of one file were loaded as one."},
    {"skipped_foreign_key", kNote, "",
     "A foreign key refers to something that the database lacks."},
    {"triples", kNote, "type", "The rows were read as triples."},
    {"unconnected_rows", kDoubt, "infer",
     "The load makes none of the edges that stored rows of its type have."},
    {"undirected_edges", kNote, "undirected", "A graph file has directed and undirected edges."},
    {"unidentified_node", kDoubt, "from_type",
     "A skipped row has no readable id, so its edges may join other nodes."},
    // The identity of the inputs and rows of a load.
    {"doubled_rows", kOpenDoubt, "mode", "Rows without a key were added again."},
    {"doubtful_version", kOpenDoubt, "accept",
     "A version that a refresh previews or proposes looks damaged."},
    {"empty_table", kOpenDoubt, "allow_empty", "A table without rows deleted nothing."},
    {"matched_rows", kOpenDoubt, "mode", "Rows without a key were matched by their values."},
    {"planned_key", kOpenDoubt, "rename",
     "Some rows lack their key, so each load adds them again."},
    {"erased_rows", kNote, "", "A refresh has kept out rows whose keys were erased."},
    {"unknown_source", kOpenDoubt, "previous",
     "A refresh does not know which source supplied some rows, or where a source is."},
    // Statements.
    {"already_declared",
     kNote,
     "",
     "An equal index or constraint exists.",
     {"SCHEMA", "Schema.IndexOrConstraintAlreadyExists"}},
    {"deleted_nodes", kNote, "", "A projection has nodes that the graph no longer has."},
    {"foreign_key", kNote, "", "A statement has changed a foreign key, and its edges stay."},
    {"other_type", kNote, "", "An answer is empty, and a property is compared with another type."},
    {"replayed", kNote, "", "The idempotency key is committed, so the write was not run again."},
    {"reversed_arrow", kNote, "", "No edge of a type leads in the direction of the pattern."},
    {"rows_not_computed", kNote, "", "A change is committed, but the clauses after it failed."},
    {"rows_unavailable", kNote, "", "A retry has its receipt, but not the rows of the first run."},
    {"skipped_batch", kNote, "", "A batch failed, and `ON ERROR` let the statement succeed."},
    {"skipped_index",
     kNote,
     "",
     "A schemaless graph has the index without its declaration.",
     {"SCHEMA"}},
    {"unknown_label",
     kNote,
     "",
     "No node has a label of the statement.",
     {"UNRECOGNIZED", "Statement.UnknownLabelWarning"}},
    {"unknown_property",
     kNote,
     "",
     "No row has a property of the statement.",
     {"UNRECOGNIZED", "Statement.UnknownPropertyKeyWarning"}},
    {"unknown_type",
     kNote,
     "",
     "No edge has a type of the statement.",
     {"UNRECOGNIZED", "Statement.UnknownRelationshipTypeWarning"}},
    {"unused_parameter",
     kNote,
     "",
     "A parameter of a SPARQL query names no variable.",
     {"UNRECOGNIZED"}},
    // Merges and review.
    {"picked_refresh", kOpenDoubt, "",
     "A cherry-picked refresh follows one that the branch lacks."},
    {"unverified_names", kNote, "", "The labels and properties of a check were not looked up."},
    // Commands.
    {"derived_file", kNote, "", "`verify` found a problem that loses no rows."},
    {"empty_schema", kNote, "", "The schema declares no node types."},
    {"erasure_traces", kNote, "", "The named rows are erased, and related data remains."},
    {"expired_history", kNote, "", "A list of changes begins where the retained history does."},
    {"formula_text", kNote, "format", "A spreadsheet would run some text as a formula."},
    {"idle_rule", kNote, "", "A part of a policy has no effect, which grants nothing more."},
    {"lease_versions", kNote, "", "The bucket keeps a version of each lease renewal."},
    {"next_step", kNote, "", "The message says how to go on."},
    {"no_tls", kNote, "", "The connection to PostgreSQL is not encrypted.", {"SECURITY"}},
    {"not_copied", kNote, "", "A copy lacks an index, or fails because it lacks a constraint."},
    {"nothing_to_do", kNote, "", "The command found nothing to act on."},
    {"postponed", kNote, "", "A later command finishes the work that the message names."},
    {"rejected_rows", kNote, "rejects", "Bad rows were skipped, as the caller asked."},
    {"repaired", kNote, "", "Damage was repaired without a loss."},
    {"replica", kNote, "read_only",
     "A clone cannot write, because its origin has refused it a branch."},
    {"skipped_damage", kNote, "", "A damaged file of a graph or backup was not used."},
    {"source_changed", kNote, "", "The source has commits that are later than its copy."},
    {"unverified_commits", kNote, "", "`verify` did not see the commits just before a crash."},
    {"wrong_clock", kNote, "accept_clock", "The clock differs from the times of the last writes."},
    // Vectors.
    {"missing_vectors", kNote, "", "A text has no vector yet."},
};

}  // namespace braid::base::warning_codes
