// SPDX-License-Identifier: Apache-2.0
// Finds the stored options with which a table is read: those of its source, or else those on which
// the sources of its type agree (docs/inputs/plans.md#how-files-are-read).
// Layer: input.
// Threads: pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "formats/input/tabular/stored_options.h"
#include "storage/schema/named_declaration.h"

namespace braid::tabular {

struct Input;

/// One location of a source.
struct KnownSource {
  StoredOptions options;
  std::string location;
  /// The types of its rows. It is empty if they say nothing about how a table of theirs is read.
  std::set<std::string> types = {};
  /// header_hash() of its last version. It is 0 unless the source is one table.
  std::uint64_t header = 0;
};

struct KnownSources {
  std::vector<KnownSource> all = {};
  /// Finds the source of an input by its InputOptions::origin.
  std::function<std::optional<KnownSource>(const InputOptions&)> find = {};
};

struct StoredReading {
  /// The section that the table gets. It lacks the options that the caller replaces.
  TableOptions table = {};
  /// Those of its options that count as given, because `source set` has just stored them.
  OptionList confirmed = {};
  /// The head of the table's source. It is absent if the source is new.
  std::optional<OptionList> head = {};
  /// KnownSource::header of that source.
  std::uint64_t header = 0;
  /// A load has stored all the options, so they have the exact names of columns.
  bool is_exact = false;
  /// The table needs a section even if it has no options, because others would apply to it.
  bool needs_section = false;
};

/// A table that is about to be read.
struct TableToRead {
  const std::string& file;
  const InputOptions& options;
  /// The type whose options apply, and its declaration. They may be empty and null.
  std::string type;
  const schema::NamedDeclaration* plan = nullptr;
  /// Only the options of its own source apply to an export of the graph.
  bool is_export = false;
};
/// `sources` may be null.
StoredReading stored_reading(const KnownSources* sources, const TableToRead& table);
/// The reading clauses of a declaration that apply to the file. `plan` may be null.
OptionList options_in_plan(const schema::NamedDeclaration* plan, const std::string& file);
/// The options of a source that has no sections. `planned` are those of the plan.
OptionList options_without_section(StoredOptions stored, const OptionList& planned);

/// Gives the input the options that the caller leaves open. Those that yield to what the file shows
/// become Input::planned.
void apply_stored_reading(StoredReading stored, Input& input);

}  // namespace braid::tabular
