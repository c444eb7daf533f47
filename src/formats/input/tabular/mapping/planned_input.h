// SPDX-License-Identifier: Apache-2.0
// Finds the `load` declaration and the stored options of a table, and turns them into input
// options.
// Layer: input.
// Threads: the const methods from any.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/load_types.h"
#include "formats/input/tabular/open_input.h"
#include "formats/input/warnings.h"
#include "storage/schema/column_names.h"
#include "storage/schema/load_declaration.h"

namespace braid::tabular {

/// The options that the caller gave always take precedence.
struct InputPlan {
  /// Null only if there are no declarations and no sources.
  const schema::Schema* graph = nullptr;
  schema::NamedList declarations = {};
  /// Null if no source has stored options.
  std::shared_ptr<const KnownSources> sources = nullptr;

  StoredReading stored_for(const std::string& file, const InputOptions& options,
                           bool is_export = false) const;
  /// Adds what the reader of the file needs. Returns false if no option is stored for it.
  bool add_reading(Input& input, bool is_export = false) const;
  /// The type of the table in a typed graph. Null if its name and options do not tell.
  const schema::RecordType* type_of(const std::string& file, const InputOptions& options) const;
  /// The tables of this file that earlier loads have selected. Empty if they have read all.
  std::vector<std::string> tables_of(const std::string& file, const InputOptions& options) const;
  /// Whether one of the declarations applies to this table.
  bool describes(const std::string& file, const InputOptions& options) const;
  /// Whether the graph has a type for a table of this name.
  bool knows(const std::string& table) const;
  /// Adds those that name the type and the columns. Returns the declaration, or null if none
  /// applies. Errors: `type_error` if the edges lack their endpoints.
  Result<const schema::NamedDeclaration*> add_column_options(const std::string& file, Chunk& first,
                                                             InputOptions& options,
                                                             load::Warnings& warnings) const;
  /// Drops an `id_column` of several columns, which the key of the graph must have.
  /// Errors: `bad_request`.
  Status drop_composite_id(const std::string& file, Chunk& first, InputOptions& options) const;
};

/// Whether the file fits the first argument of `table` or `options`.
bool is_planned_set(const std::string& pattern, const std::string& file);
/// Whether the file has no name, that of the type, or that of a `file` clause.
bool is_usual_file(const schema::NamedDeclaration& plan, const std::string& file);

/// The columns of an `id_column` such as "order,line". Empty if it names fewer than two, unless
/// the `plan` has nodes that are matched by their values. Those keep their ids.
std::vector<std::string> composite_id_columns(Chunk& first, const InputOptions& options,
                                              const schema::NamedDeclaration* plan);

/// Whether the names differ only in a word such as a month, as OrdersJan and Order do.
bool may_be_parts(std::string_view type, std::string_view other);
bool has_columns_of(const schema::NamedDeclaration& plan, const std::vector<std::string>& columns,
                    bool may_have_more = false);
load::Warning same_columns_warning(const std::string& type, const std::string& other,
                                   const std::string& file);

using schema::split_keys;

}  // namespace braid::tabular
