// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/inference.h"

#include <algorithm>
#include <memory>
#include <new>
#include <utility>

#include <fmt/format.h>

#include "base/env/file_reader.h"
#include "base/env/spool.h"
#include "formats/input/tabular/infer/keys.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/tabular/row_mapper.h"

namespace braid::tabular::infer {
namespace {

/// Database dumps write \N or NULL in text columns too. The other columns show which it is.
void revise_null_words(Survey& survey) {
  for (const std::string word : {"\\N", "NULL"}) {
    std::set<std::size_t> tables;
    const ColumnSurvey* witness = nullptr;
    for (const TypeSurvey& type : survey.types) {
      for (const ColumnSurvey& column : type.columns) {
        if (std::ranges::count(column.profile.null_words(), word) > 0) witness = &column;
      }
    }
    for (std::size_t i = 0; i < survey.tables.size() && witness != nullptr; ++i) {
      const TableSurvey& table = survey.tables[i];
      if (table.header.empty() || !table.options.values.null_values.empty()) continue;
      survey.revise(i).values.null_values.push_back(word);
      tables.insert(i);
    }
    if (tables.empty()) continue;
    survey.revisions.warnings.push_back(
        {"null_word",
         fmt::format("an unquoted {} was read as a missing value, here and in all other columns; "
                     "<null> names the words that are"_refs,
                     word),
         witness->file, 0, witness->field.column});
  }
}

/// X-nodes.csv and X-edges.csv name a graph, not its types. Other tables that have one name and
/// different columns take the whole names of their files.
void separate_names(Survey& survey) {
  std::vector<std::pair<TypeSurvey*, std::string>> changes;
  std::set<std::string> graphs;
  for (const TableSurvey& table : survey.tables) {
    if (table.role == FileRole::kNodes) graphs.insert(table.family);
  }
  for (TypeSurvey& type : survey.types) {
    if (!type.is_named_by_file) continue;
    const TableSurvey& table = survey.table_of(type);
    const bool is_part = is_graph_table(table.name);
    const bool clashes = std::ranges::any_of(survey.types, [&](const TypeSurvey& other) {
      return &other != &type && other.is_named_by_file && other.is_edge == type.is_edge &&
             other.is_called(type.source_name);
    });
    if (!clashes && !is_part) continue;
    std::string name =
        table.options.json_rows.empty() ? file_stem(table.name) : table.options.json_rows;
    if (table.role == FileRole::kNodes) name = graphs.size() == 1 ? "Node" : table.family;
    if (table.role == FileRole::kEdges && (is_part || graphs.contains(table.family)))
      name = graphs.size() <= 1 ? "Edge" : table.family + "_edge";
    if (!name.empty()) changes.emplace_back(&type, std::move(name));
  }
  for (auto& [type, name] : changes) type->source_name = std::move(name);
}

void shorten_names(Survey& survey) {
  std::map<std::string, std::size_t> counts;
  for (const TypeSurvey& type : survey.types) {
    for (const std::string& word : lower_words(type.source_name)) ++counts[word];
  }
  const auto says_nothing = [&](const std::string& word) {
    return (counts[word] > 2 && counts[word] == survey.types.size()) ||
           is_one_of(word, {"raw", "stg", "dim", "fact", "tbl", "table", "data", "dataset"});
  };
  for (TypeSurvey& type : survey.types) {
    std::vector<std::string> words = lower_words(type.source_name);
    if (type.is_named_by_file && std::erase_if(words, says_nothing) > 0)
      type.short_name = join_words(words);
  }
}

void add_stored_types(Survey& survey, const StoredTypes& stored) {
  for (const auto& entry : stored.by_label) {
    const StoredType& nodes = entry.second;
    const auto found = std::ranges::find_if(survey.types, [&](const TypeSurvey& type) {
      return !type.is_edge && !type.is_stored &&
             (type.is_named_by_file ? is_same_type_name(type.source_name, entry.first)
                                    : type.source_name == entry.first);
    });
    TypeSurvey& type = found == survey.types.end() ? survey.types.emplace_back() : *found;
    for (const ColumnSurvey& column : type.columns) {
      // A load without inference has taken its ids from this column, which may repeat one now.
      const bool has_given_ids =
          type.plan == nullptr && column.field.key == "id" && may_hold_ids(column);
      if (!type.is_key_fixed && (has_given_ids || can_be_key(type, column)) &&
          (column.is_text() || type.key == nullptr) &&
          column.values.count_shared(nodes.ids) > type.id_values().count_shared(nodes.ids) &&
          (type.key == nullptr || !type.key->is_text()) &&
          (has_given_ids || column.is_text() || &column == &type.columns.front()))
        type.key = &column;
    }
    type.has_stored_keys = type.id_values().count_shared(nodes.ids) > 0 || !nodes.space.empty() ||
                           nodes.ids.has_only_integers();
    for (ColumnSurvey& column : type.columns) {
      if (&column == type.key) column.values.unite(nodes.ids);
    }
    if (type.key == nullptr) type.ids.unite(nodes.ids);
    type.source_name = entry.first;
    type.is_stored = type.is_key_fixed = true;
    type.is_undecided = type.is_named_by_file = false;
    type.space = nodes.space;
  }
}

/// Without inference, knows.csv gives the type `knows`. Its edges must not also become `Knows`.
void keep_stored_name(TypeSurvey& type, const std::vector<std::string>& stored) {
  if (std::ranges::count(stored, type.valid_name()) > 0) return;
  const auto found = std::ranges::find_if(
      stored, [&](const std::string& name) { return is_same_type_name(type.source_name, name); });
  if (found == stored.end()) return;
  type.source_name = *found;
  type.is_named_by_file = false;
}

/// The columns of the key that the graph has for the nodes. A column that the tables lack is null.
std::vector<const ColumnSurvey*> stored_key_of(const schema::NodeType* declared,
                                               const TypeSurvey& type) {
  const bool is_keyed = declared != nullptr && declared->is_keyed();
  const auto planned = schema::arguments_of(type.plan, "key");
  std::vector<const ColumnSurvey*> key(is_keyed ? declared->key.size() : planned.size());
  const PropertyIndex properties(declared);
  for (std::size_t i = 0; i < key.size(); ++i) {
    const std::string wanted = is_keyed ? "" : match_key(planned[i]);
    for (const ColumnSurvey& column : type.columns) {
      if (is_keyed ? properties.find(column.field.name) == declared->key[i].property
                   : column.field.key == wanted)
        key[i] = &column;
    }
  }
  return key;
}

/// An `id_column` replaces a key that was inferred, if the table has that key too.
Status change_key(Survey& survey, const schema::Schema& graph, TypeSurvey& type) {
  const TableSurvey& table = survey.table_of(type);
  const schema::NodeType* const declared =
      graph.is_schemaless() ? nullptr : find_node_type(graph, type.source_name);
  const schema::NamedDeclaration* const plan =
      declared == nullptr ? type.plan
                          : schema::find_plan(graph.document().named, false, declared->name);
  if (table.options.id_column.empty() || plan == nullptr || plan->is_edge ||
      (declared != nullptr && schema::find_clause(plan, "inferred") == nullptr))
    return Unit{};
  std::vector<const ColumnSurvey*> given;
  for (const std::string& name : table.key_columns) {
    for (const ColumnSurvey& column : type.columns) {
      if (column.field.name == name) given.push_back(&column);
    }
  }
  for (const ColumnSurvey& column : type.columns) {
    if (given.empty() && column.field.role == ColumnRole::kId) given.push_back(&column);
  }
  std::vector<const ColumnSurvey*> stored = stored_key_of(declared, type);
  if (given.empty() || stored.empty() || std::ranges::count(stored, nullptr) > 0 ||
      std::ranges::is_permutation(given, stored))
    return Unit{};
  std::vector<std::string> names;
  for (const ColumnSurvey* const column : given) {
    names.push_back(column->field.name);
    if (column->profile.value_count() == type.rows) continue;
    return column_error(ErrorCode::bad_request, "some rows have no value for the new key",
                        column->field.column, "fill in the column, or name another one")
        .with("file", table.name);
  }
  survey.warn("schema_change",
              fmt::format("changed the key of {} to {}; its nodes keep their ids and edges",
                          plan->labels.front(), join_words(names, ", ")),
              table.name);
  type.former_key = std::move(stored);
  type.is_key_fixed = true;
  type.is_undecided = false;
  type.has_composite_key = given.size() > 1;
  type.key = given.size() == 1 ? given.front() : nullptr;
  type.identity = std::move(given);
  return Unit{};
}

/// A few rows may suggest another key than the graph has.
void follow_planned_key(const schema::Schema& graph, TypeSurvey& type) {
  const schema::NodeType* const declared =
      graph.is_schemaless() ? nullptr : find_node_type(graph, type.source_name);
  const bool is_keyed = declared != nullptr && declared->is_keyed();
  if ((type.plan == nullptr && !is_keyed) || type.has_records ||
      (type.is_key_fixed && type.key != nullptr) ||
      (type.plan != nullptr
           ? type.plan->is_edge
           : type.is_key_fixed || find_edge_type(graph, type.source_name) != nullptr))
    return;
  std::vector<const ColumnSurvey*> key = stored_key_of(declared, type);
  type.is_undecided = false;
  if (std::ranges::count(key, nullptr) > 0 && is_keyed) return;  // the load says what is missing
  type.is_key_fixed = true;
  type.key = key.size() == 1 ? key.front() : nullptr;
  type.has_composite_key = key.size() > 1 && std::ranges::count(key, nullptr) == 0;
  if (type.has_composite_key) type.identity = std::move(key);
}

/// Applies an `id_column` of several columns.
Status take_given_key(const Survey& survey, TypeSurvey& type) {
  const TableSurvey& table = survey.table_of(type);
  if (table.key_columns.empty()) return Unit{};
  std::vector<const ColumnSurvey*> key;
  for (const std::string& name : table.key_columns) {
    for (const ColumnSurvey& column : type.columns) {
      if (column.field.name == name) key.push_back(&column);
    }
  }
  const schema::Schema* const graph = survey.context.plan.graph;
  const schema::NodeType* const declared = graph == nullptr || graph->is_schemaless()
                                               ? nullptr
                                               : find_node_type(*graph, type.source_name);
  if ((declared != nullptr && declared->is_keyed()) ||
      schema::find_clause(type.plan, "key") != nullptr) {
    if (type.has_composite_key && type.identity && std::ranges::is_permutation(*type.identity, key))
      return Unit{};
    return column_error(ErrorCode::bad_request, "the graph has another key for these nodes",
                        table.options.id_column, "remove <id_column>"_refs)
        .with("file", table.name);
  }
  type.key = nullptr;
  type.is_key_fixed = true;
  // Stored rows keep their ids, and are only matched by the columns.
  type.has_composite_key =
      declared == nullptr && schema::find_clause(type.plan, "match") == nullptr;
  type.identity = std::move(key);
  return Unit{};
}

/// Returns early if the sources must be read again.
Status decide(Survey& survey, const StoredTypes& stored) {
  if (survey.revisions.is_pending) return Unit{};
  revise_null_words(survey);
  if (survey.revisions.is_pending) return Unit{};
  separate_names(survey);
  shorten_names(survey);
  for (TypeSurvey& type : survey.types) {
    if (type.is_edge) continue;
    BRAID_TRY(survey.poll());
    choose_key(survey, type);
    const schema::Schema* const graph = survey.context.plan.graph;
    if (graph != nullptr) BRAID_TRY(change_key(survey, *graph, type));
    if (!type.former_key.empty()) continue;
    if (graph != nullptr) follow_planned_key(*graph, type);
    BRAID_TRY(take_given_key(survey, type));
  }
  add_stored_types(survey, stored);
  BRAID_TRY(classify_types(survey));
  if (survey.revisions.is_pending) return Unit{};
  for (TypeSurvey& type : survey.types) {
    if (type.is_named_by_file && is_placeholder_name(type.file))
      type.source_name = type.is_edge ? "Edge" : "Node";
    if (type.is_edge && type.is_named_by_file) keep_stored_name(type, stored.edge_types);
  }
  // Edges may refer to the nodes that were only counted.
  if (std::ranges::none_of(survey.tables, &TableSurvey::is_opaque))
    BRAID_TRY(connect_types(survey));
  if (survey.revisions.is_pending) return Unit{};
  BRAID_TRY(survey.poll());
  find_composites(survey);
  if (survey.revisions.is_pending) return Unit{};
  BRAID_TRY(add_given_references(survey));
  name_types(survey);
  BRAID_TRY(survey.poll());
  BRAID_TRY(write_schema(survey));
  BRAID_TRY(survey.poll());
  BRAID_TRY(grow_schema(survey));
  BRAID_TRY(survey.poll());
  write_plan(survey);
  BRAID_TRY(survey.poll());
  write_declarations(survey);
  return Unit{};
}

/// The load of a plan is told what these warnings doubt, so it does not repeat them.
void keep_settled_warnings(Survey& survey) {
  std::erase_if(survey.input_warnings, [&](const load::Warning& warning) {
    const bool is_settled =
        is_one_of(warning.kind.row().code, {"header", "no_header", "delimiter", "skipped_table",
                                            "missing_column", "absent_reference"});
    if (is_settled) survey.warnings.push_back(warning);
    return is_settled;
  });
}

Result<SchemaProposal> run_passes(std::size_t count, const SourceOpener& open,
                                  const InferOptions& options, Context& context) {
  for (auto& [label, nodes] : context.stored.by_label) nodes.ids.compact();
  // Each kind of revision applies to a table once, and to all tables in the same pass.
  constexpr int kPassesMax = 12;
  Revisions revisions;
  for (int pass = 0; pass < kPassesMax; ++pass) {
    std::vector<LoadSource> sources;
    for (std::size_t i = 0; i < count; ++i) {
      const auto revised = revisions.options.find({i, ""});
      sources.push_back(revised == revisions.options.end() ? open(i)
                                                           : open(i).with(revised->second));
    }
    Survey survey(revisions, context);
    survey.is_schemaless = options.is_schemaless;
    survey.skips_bad_rows = options.skip_bad_rows;
    survey.warnings = revisions.warnings;
    BRAID_TRY(survey_sources(std::move(sources), options, survey));
    context.bad_row = nullptr;
    context.hold = Context().hold;  // a further pass needs the same memory
    const Status decided = decide(survey, context.stored);
    BRAID_TRY(survey.poll());  // a step that has ended early may have misled the next
    BRAID_TRY(decided);
    if (std::exchange(revisions.is_pending, false)) continue;
    keep_settled_warnings(survey);
    for (const load::Warning& each : survey.warnings) {
      BRAID_ASSIGN(survey.proposal.warnings.emplace_back(), load::published(each));
    }
    for (const load::Warning& each : survey.input_warnings) {
      BRAID_ASSIGN(survey.proposal.input_warnings.emplace_back(), load::published(each));
    }
    return std::move(survey.proposal);
  }
  return Error(ErrorCode::bad_request, "cannot decide how to read the files")
      .with("remedy", "describe them with <type>, <header>, <from_column> and <to_column>"_refs);
}

struct CopiedInput {
  std::shared_ptr<env::SpaceCharge> space = std::make_shared<env::SpaceCharge>();
  std::optional<env::FileHandle> handle;
};

load::ByteSource bytes_of_copy(std::shared_ptr<CopiedInput> copy) {
  return [copy = std::move(copy), offset = std::uint64_t{0}](
             char* out, std::size_t size) mutable -> Result<std::size_t> {
    BRAID_ASSIGN(const std::string bytes, copy->handle->read_at(offset, size));
    offset += bytes.size();
    return bytes.copy(out, size);
  };
}

}  // namespace

void StoredTypes::add(const std::string& label, std::string_view id, bool is_schemaless) {
  StoredType& nodes = by_label[label];
  std::string space = id.starts_with('~') ? inferred_space(label) : label;
  // A converted graph keeps its ids. With an inferred space, some may have no prefix.
  if (!(is_schemaless || id.starts_with('~')) || !id.starts_with(space + ':')) space.clear();
  if (space.size() > nodes.space.size()) {
    if (!space.starts_with('~')) nodes.ids = {};
    nodes.space = space;
  }
  if (space == nodes.space || nodes.space.starts_with('~'))
    nodes.ids.add(id.substr(space.empty() ? 0 : space.size() + 1));
}

void StoredTypes::limit(std::uint64_t bytes_max) {
  std::vector<ValueSet*> sets;
  for (auto& [label, nodes] : by_label) sets.push_back(&nodes.ids);
  limit_value_sets(sets, bytes_max);
}

Result<SchemaProposal> infer_plan(std::size_t count, const SourceOpener& open,
                                  const InferOptions& options, Context context) {
  try {
    return run_passes(count, open, options, context);
  } catch (const std::bad_alloc&) {
    return Error(ErrorCode::resource_limit, "there is no more memory").with("resource", "memory");
  }
}

Result<SourceOpener> rereadable(std::vector<LoadSource> sources) {
  std::vector<std::shared_ptr<CopiedInput>> copies(sources.size());
  for (std::size_t i = 0; i < sources.size(); ++i) {
    LoadSource& source = sources[i];
    if (!source.read)
      return Error(ErrorCode::bad_request, "the source has no read function")
          .with("file", source.name);
    if (!source.path.empty()) continue;
    CopiedInput& copy = *(copies[i] = std::make_shared<CopiedInput>());
    BRAID_ASSIGN(copy.handle, env::Spool::copy_to_file(std::exchange(source.read, {}), copy.space));
    source.path = copy.handle->path();
  }
  return SourceOpener([sources = std::move(sources),
                       copies = std::move(copies)](std::size_t index) {
    const LoadSource& source = sources[index];
    return LoadSource{source.name,
                      copies[index] ? bytes_of_copy(copies[index]) : env::file_reader(source.path),
                      source.options, source.path};
  });
}

}  // namespace braid::tabular::infer

namespace braid {

Result<SchemaProposal> infer_schema(std::vector<LoadSource> sources, const InferOptions& options) {
  const std::size_t count = sources.size();
  BRAID_ASSIGN(const SourceOpener open, tabular::infer::rereadable(std::move(sources)));
  return infer_schema(count, open, options);
}

Result<SchemaProposal> infer_schema(std::size_t count, const SourceOpener& open,
                                    const InferOptions& options) {
  return tabular::infer::infer_plan(count, open, options, {});
}

std::vector<LoadSource> planned_sources(const SchemaProposal& proposal, const SourceOpener& open) {
  std::vector<LoadSource> sources;
  sources.reserve(proposal.plan.size());
  for (const LoadStep& step : proposal.plan) {
    if (step.role != LoadStep::Role::kForeignKey || step.options.foreign_key)
      sources.push_back(open(step.source).with(step.options));
  }
  return sources;
}

}  // namespace braid
