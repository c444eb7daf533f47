// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/planned_input.h"

#include <algorithm>

#include <fmt/format.h>
#include <fnmatch.h>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "formats/input/tabular/mapping/binding.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/header_index.h"
#include "formats/input/tabular/mapping/hints.h"
#include "formats/input/tabular/mapping/input_mapper.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/mapping/stored_names.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/tabular/row_ids.h"
#include "formats/input/tabular/row_mapper.h"

namespace braid::tabular {
namespace {

using Declaration = schema::NamedDeclaration;

/// Whether the clause names a table such as "shop.db/orders".
bool names_table(const schema::LoadClause& clause, const std::string& path) {
  const std::size_t slash = path.rfind('/');
  return clause.word == "table" && slash != std::string::npos &&
         std::ranges::count(std::span(clause.arguments).subspan(1), path.substr(slash + 1)) > 0 &&
         is_planned_set(clause.arguments[0], path.substr(0, slash));
}

bool names_file(const Declaration& plan, const std::string& file) {
  const std::string words = join_words(file_words(file));
  return std::ranges::any_of(plan.clauses, [&](const schema::LoadClause& clause) {
    return clause.word == "file" &&
           (fnmatch(clause.arguments[0].c_str(), file_stem(file).c_str(), FNM_CASEFOLD) == 0 ||
            is_same_type_name(clause.arguments[0], words));
  });
}

/// 3 if the plan names the table and its file, 2 if it names the table exactly, 1 if their names
/// are alike, and otherwise 0.
int fit_of(const Declaration& plan, const schema::Schema& graph, const std::string& file,
           const InputOptions& options) {
  const std::string& label = plan.labels.front();
  if (!schema::describes_table(&plan) || (!plan.is_edge && has_edge_options(options))) return 0;
  if (!graph.is_schemaless() &&
      (plan.is_edge ? graph.edge_type(label) == nullptr : graph.node_type(label) == nullptr))
    return 0;
  if (options.type.empty() && std::ranges::any_of(plan.clauses, [&](const auto& clause) {
        return names_table(clause, file);
      }))
    return 3;
  const std::string words = join_words(file_words(file));
  if (options.type.empty() && !is_graph_table(file) && names_file(plan, file)) return 2;
  if (graph.is_schemaless() && options.type == label) return 2;
  // A type in lower case, such as a key of a dictionary of frames, counts as a file name.
  if (graph.is_schemaless() && options.type != base::lower_case(options.type)) return 0;
  if (graph.is_schemaless())
    return int{is_same_type_name(options.type.empty() ? words : options.type, label)};
  const NamedTypes types =
      options.type.empty() ? types_of_file(graph, file) : find_types(graph, options.type);
  if (types.node != nullptr && types.edge != nullptr && !has_edge_options(options)) return 0;
  return int{plan.is_edge ? types.edge != nullptr && types.edge->name == label
                          : types.node != nullptr && types.node->name == label};
}

/// Null unless one fits best.
const Declaration* declaration_for(const InputPlan& plan, const std::string& file,
                                   const InputOptions& options) {
  const Declaration* best = nullptr;
  int best_fit = 0;
  for (const Declaration& each : plan.declarations) {
    const int fit = options.foreign_key ? 0 : fit_of(each, *plan.graph, file, options);
    if (fit >= best_fit) best = fit > best_fit ? &each : nullptr;
    best_fit = std::max(fit, best_fit);
  }
  return best;
}

/// Another spelling of a header fills the same property.
void add_planned_names(const Declaration& plan, const TableHeader& header, InputOptions& options) {
  const HeaderIndex index(header.fields);
  const PlanIndex clauses(&plan);
  std::set<std::size_t> renamed;
  for (const auto& [name, target] : options.rename) renamed.insert(index.of_option(name));
  for (const auto& [word, arguments] : plan.clauses) {
    const std::size_t at = word == "column" ? index.of_clause(arguments[0]) : kNoColumn;
    if (at == kNoColumn || !renamed.insert(at).second) continue;
    const HeaderField& field = header.fields[at];
    if (field.role == ColumnRole::kProperty &&
        (field.is_unnamed || clauses.find(word, field.name) == nullptr))
      options.rename.emplace_back(field.column, arguments[0]);
  }
}

/// Whether the columns of a table may be named after other node types than those of the plan.
bool may_join_others(const Declaration& plan, const schema::Schema& graph, const std::string& file,
                     const InputOptions& options) {
  if (graph.is_schemaless()) return false;
  return graph.edge_type(plan.labels.front())->table_count > 1 || !options.from_type.empty() ||
         !options.to_type.empty() || types_of_file(graph, file).from != nullptr;
}

Status add_planned_endpoints(const Declaration& plan, const schema::Schema& graph,
                             const std::string& file, TableHeader& header, InputOptions& options) {
  const auto from = schema::arguments_of(&plan, "from");
  const auto to = schema::arguments_of(&plan, "to");
  if (from.empty() || to.empty()) return Unit{};
  const HeaderIndex index(header.fields);
  const std::size_t source = index.of_clause(from[0]);
  const std::size_t target = index.of_clause(to[0]);
  if ((header.from != kNoColumn && header.from != source) ||
      (header.to != kNoColumn && header.to != target))
    return Unit{};
  if (source != kNoColumn && target != kNoColumn) {
    options.from_column = from[0];
    options.to_column = to[0];
  } else if (!header.find_endpoints() && (graph.is_schemaless() || !header.is_headerless) &&
             !may_join_others(plan, graph, file, options)) {
    return column_error(
        ErrorCode::type_error,
        fmt::format("the table lacks a column that the plan of {} has as an endpoint",
                    plan.labels.front()),
        source == kNoColumn ? from[0] : to[0],
        "name the endpoints with <from_column> and <to_column>"_refs);
  }
  const schema::EdgeType* const table = find_edge_table(graph, plan.labels.front(), from[1], to[1]);
  if (graph.is_schemaless() || (table != nullptr && table->table_count == 1)) {
    if (options.from_type.empty() && from[1] != "*") options.from_type = from[1];
    if (options.to_type.empty() && to[1] != "*") options.to_type = to[1];
  }
  if (schema::find_clause(&plan, "create_nodes") != nullptr) options.create_nodes = true;
  return Unit{};
}

/// The header without the stored columns, unless it needs them to give each role one column.
Result<TableHeader> header_with(const StoredReading& stored, Chunk& first, InputOptions options) {
  load::Warnings repeated_later;
  Result<TableHeader> header = TableHeader::of(first, options, repeated_later);
  if (header) return header;
  BRAID_TRY(add_stored_columns(stored, first.columns(), nullptr, options));
  return TableHeader::of(first, options, repeated_later);
}

/// The stored options are those of a sheet without a header, and this one may have one.
Status check_first_row(const OptionList& stored, Chunk& first) {
  if (!has_option(stored, "columns") || !has_option(stored, "no_header") || !first.rewind())
    return Unit{};
  const std::vector<std::string> names = names_in(option_in(stored, "columns"));
  Row row;
  BRAID_ASSIGN(const bool has_row, first.next(row));
  std::set<std::string> keys;
  for (const std::string& name : names) keys.insert(match_key(name));
  const auto is_name = [&](const Cell& cell) { return keys.contains(match_key(cell.text)); };
  const bool is_header =
      has_row && !row.fault && std::ranges::count_if(row.cells, is_name) * 2 > std::ssize(names);
  first.rewind();
  if (!is_header) return Unit{};
  return Error(ErrorCode::type_error,
               "the stored options expect no header, but the first row is one")
      .with("line", row.line)
      .with("remedy", "pass <header>"_refs);
}

/// A sheet whose title rows have changed would lose its first rows.
Status check_stored_header(const OptionList& stored, const Chunk& first, const TableHeader& header,
                           const InputOptions& options) {
  if (!has_option(stored, "skip_lines") || !has_option(stored, kHeaderNames) || first.is_json() ||
      options.csv.skip_lines || !options.csv.columns.empty() || !options.rename.empty() ||
      has_option(stored, "columns"))
    return Unit{};
  const std::vector<std::string> names = names_in(option_in(stored, kHeaderNames));
  const HeaderIndex index(header.fields);
  const auto is_present = [&](const std::string& name) {
    return index.of_clause(name) != kNoColumn;
  };
  if (std::ranges::any_of(names, is_present)) return Unit{};
  return Error(ErrorCode::type_error, "the header has none of the columns of the earlier files")
      .with("expected", excerpt_of(join_words(names, ", ")))
      .with("remedy", "give the number of lines above the header with <skip_lines>"_refs);
}

/// The name of a column that the plan does not know; empty if there is none.
std::string unplanned_column(const Declaration& plan, const schema::Schema& graph,
                             const TableHeader& header) {
  const schema::RecordType* type = graph.node_type(plan.labels.front());
  if (plan.is_edge) type = graph.edge_type(plan.labels.front());
  const PlanIndex clauses(graph.is_schemaless() ? &plan : nullptr);
  const PropertyIndex properties(type);
  for (const HeaderField& field : header.fields) {
    if (field.role == ColumnRole::kProperty &&
        (graph.is_schemaless() ? clauses.find("column", field.name) == nullptr
                               : !properties.find(field.name)))
      return field.column;
  }
  return {};
}

void warn_of_missing_columns(const Declaration& plan, const schema::Schema& graph,
                             const OptionList& stored, const TableHeader& header,
                             const InputOptions& options, load::Warnings& warnings) {
  const std::string other = unplanned_column(plan, graph, header);
  // JSON objects omit the members that have no value.
  if (header.is_headerless || (header.is_json && other.empty())) return;
  const schema::NodeType* const type =
      plan.is_edge || graph.is_schemaless() ? nullptr : graph.node_type(plan.labels.front());
  const HeaderIndex index(header.fields);
  const PropertyIndex properties(type);
  const std::set<std::string_view> skipped(options.skip.begin(), options.skip.end());
  std::set<std::optional<std::size_t>> filled;
  const auto check = [&](const std::string& name, const std::string& use, bool is_doubt = true) {
    if (index.of_clause(name) != kNoColumn || skipped.contains(name) ||
        std::ranges::count(schema::kPlanEndpoints, name) > 0)
      return;
    if (filled.empty()) {
      for (const HeaderField& field : header.fields) filled.insert(properties.find(field.name));
    }
    if (const auto property = properties.find(name); property && filled.contains(property)) return;
    if (!is_doubt) {
      warnings.add({.kind = "absent_reference",
                    .message = "the table lacks this column, " + use,
                    .column = name});
      return;
    }
    warnings.add(
        {.kind = "missing_column",
         .message = fmt::format("the table lacks this column, {}; if it was renamed, pass {}, and "
                                "otherwise <skip_column '{}'>"_refs,
                                use, rename_hint(other.empty() ? "COLUMN" : other, name),
                                base::hint_name(name, "COLUMN")),
         .column = name});
  };
  for (const auto& [word, arguments] : plan.clauses) {
    for (std::size_t i = 0; i < arguments.size(); ++i) {
      if (word == "reference" && i >= 2)
        check(arguments[i], "so new rows get no " + arguments[0] + " edges", !other.empty());
      if (word == "match") check(arguments[i], "by which a row finds its stored version");
    }
  }
  for (const auto& [name, value] : stored) {
    const auto names = name == "rename" ? name_pair_of(value) : std::nullopt;
    if (!names || other.empty() || index.of_option(names->first) != kNoColumn) continue;
    const HeaderField target = parse_header_field(names->second);
    if (!target.name.empty())
      check(target.name, "which a stored option fills from " + excerpt_of(names->first));
  }
}

}  // namespace

bool is_planned_set(const std::string& pattern, const std::string& file) {
  const std::string stem = file_stem(file);
  return pattern == (stem.empty() ? "-" : stem) ||
         fnmatch(pattern.c_str(), stem.c_str(), FNM_CASEFOLD) == 0 ||
         is_same_type_name(join_words(file_words(pattern)), join_words(file_words(file)));
}

bool is_usual_file(const Declaration& plan, const std::string& file) {
  return is_placeholder_name(file) || names_file(plan, file) ||
         is_same_type_name(join_words(file_words(file)), plan.labels.front());
}

const schema::RecordType* InputPlan::type_of(const std::string& file,
                                             const InputOptions& options) const {
  if (graph == nullptr || graph->is_schemaless()) return nullptr;
  if (const Declaration* const plan = declaration_for(*this, file, options)) {
    if (plan->is_edge) return graph->edge_type(plan->labels.front());
    return graph->node_type(plan->labels.front());
  }
  const NamedTypes types =
      options.type.empty() ? types_of_file(*graph, file) : find_types(*graph, options.type);
  if (types.node == nullptr || has_edge_options(options)) return types.edge;
  return types.node;
}

StoredReading InputPlan::stored_for(const std::string& file, const InputOptions& options,
                                    bool is_export) const {
  // A file that is named again for a foreign key is read like its nodes.
  const InputOptions nodes{.type = options.from_type};
  const InputOptions& own = options.foreign_key ? nodes : options;
  TableToRead table{file, options, own.type, declaration_for(*this, file, own), is_export};
  if (table.plan != nullptr) {
    table.type = table.plan->labels.front();
  } else if (const schema::RecordType* const type = type_of(file, own)) {
    table.type = type->name;
  }
  return stored_reading(sources.get(), table);
}

bool InputPlan::add_reading(Input& input, bool is_export) const {
  input.plans = is_export || (declarations.empty() && sources == nullptr) ? nullptr : this;
  apply_stored_reading(stored_for(input.name, input.options, is_export), input);
  const bool has_any = !input.planned.stored.table.options.empty();
  if (has_any) input.plans = this;
  const Declaration* const plan =
      is_export ? nullptr : declaration_for(*this, input.name, input.options);
  for (std::size_t i = 0; plan != nullptr && i < plan->clauses.size(); ++i) {
    const auto& [word, arguments] = plan->clauses[i];
    if (word == "column") input.planned.typed_columns.push_back(arguments[0]);
  }
  return has_any;
}

std::vector<std::string> InputPlan::tables_of(const std::string& file,
                                              const InputOptions& options) const {
  std::vector<std::string> names;
  if (!options.table.empty()) return names;
  const Declaration* const named = declaration_for(*this, file, options);
  for (const Declaration& plan : declarations) {
    for (const auto& [word, arguments] : plan.clauses) {
      if (word == "table" &&
          (options.type.empty() ? is_planned_set(arguments[0], file) : &plan == named))
        names.insert(names.end(), arguments.begin() + 1, arguments.end());
    }
  }
  return names;
}

bool InputPlan::describes(const std::string& file, const InputOptions& options) const {
  return declaration_for(*this, file, options) != nullptr;
}

bool InputPlan::knows(const std::string& table) const {
  return declaration_for(*this, table, {}) != nullptr ||
         (!graph->is_schemaless() && !types_of_file(*graph, table).empty());
}

std::vector<std::string> composite_id_columns(Chunk& first, const InputOptions& options,
                                              const Declaration* plan) {
  const auto match = schema::arguments_of(plan, "match");
  const bool may_be_one = !match.empty() && !plan->is_edge && !options.id_column.empty() &&
                          options.id_column != kRowIdColumn &&
                          (match.size() > 1 || schema::find_clause(plan, "confirmed") != nullptr);
  if (!may_be_one && options.id_column.find(',') == std::string::npos) return {};
  InputOptions others = options;
  others.id_column.clear();
  load::Warnings repeated_later;
  const Result<TableHeader> header = TableHeader::of(first, others, repeated_later);
  const auto is_whole = [&](const HeaderField& field) {
    return field.column == options.id_column || field.name == options.id_column;
  };
  if (!header) return {};
  if (const auto whole = std::ranges::find_if(header->fields, is_whole);
      whole != header->fields.end())
    return may_be_one && !whole->is_index ? std::vector{whole->name} : std::vector<std::string>();
  const HeaderIndex index(header->fields);
  std::vector<std::string> names;
  for (const std::string_view part : split_keys(options.id_column, ',')) {
    std::size_t at = index.of_clause(std::string(part));
    if (at == kNoColumn) at = index.of_clause('#' + std::string(part));
    if (at == kNoColumn) return {};
    if (std::ranges::count(names, header->fields[at].name) == 0)
      names.push_back(header->fields[at].name);
  }
  return may_be_one || names.size() > 1 ? names : std::vector<std::string>();
}

Status InputPlan::drop_composite_id(const std::string& file, Chunk& first,
                                    InputOptions& options) const {
  if (options.id_column.empty()) return Unit{};
  const Declaration* const plan = declaration_for(*this, file, options);
  std::vector<std::string> given = composite_id_columns(first, options, plan);
  if (given.empty()) return Unit{};
  std::vector<std::string> key;
  for (const std::string& name :
       schema::arguments_of(plan, schema::find_clause(plan, "key") != nullptr ? "key" : "match")) {
    if (std::ranges::count(schema::kPlanEndpoints, name) == 0) key.push_back(name);
  }
  const schema::NodeType* type = nullptr;
  if (!graph->is_schemaless())
    type = options.type.empty() ? types_of_file(*graph, file).node
                                : find_node_type(*graph, options.type);
  if (plan != nullptr && !graph->is_schemaless() && !plan->is_edge)
    type = graph->node_type(plan->labels.front());
  const bool is_keyed = type != nullptr && type->is_keyed();
  if (is_keyed) key.clear();
  for (std::size_t i = 0; is_keyed && i < type->key.size(); ++i)
    key.push_back(type->properties[type->key[i].property].name);
  const PropertyIndex properties(type);
  const auto comparable = [&](const std::string& name) {
    const auto index = properties.find(name);
    return match_key(index ? type->properties[*index].name : name);
  };
  if (plan != nullptr && plan->is_edge) {
    InputOptions others = options;
    others.id_column.clear();
    load::Warnings repeated_later;
    BRAID_ASSIGN(TableHeader header, TableHeader::of(first, others, repeated_later));
    BRAID_TRY(add_planned_endpoints(*plan, *graph, file, header, others));
    BRAID_ASSIGN(header, TableHeader::of(first, others, repeated_later));
    header.find_endpoints();
    for (const std::size_t end : {header.from, header.to}) {
      if (end != kNoColumn) std::erase(given, header.fields[end].name);
    }
  }
  if (std::ranges::is_permutation(given, key, {}, comparable, comparable)) {
    options.id_column.clear();
    return Unit{};
  }
  const bool is_fixed = is_keyed || schema::find_clause(plan, "key") != nullptr;
  return column_error(
      ErrorCode::bad_request,
      is_fixed ? "these nodes have another key: " + join_words(key, ", ")
               : "the plan does not identify the rows by these columns",
      options.id_column,
      is_fixed ? "remove <id_column>"_refs : "pass <infer> to store this key in the plan"_refs);
}

Result<const Declaration*> InputPlan::add_column_options(const std::string& file, Chunk& first,
                                                         InputOptions& options,
                                                         load::Warnings& warnings) const {
  const Declaration* const plan = declaration_for(*this, file, options);
  if ((plan == nullptr && sources == nullptr) || first.columns().empty()) return nullptr;
  const bool is_export = is_exported_table(first.columns(), file, options, *this);
  const StoredReading stored = stored_for(file, options, is_export);
  if (plan == nullptr && !stored.head && stored.table.options.empty()) return nullptr;
  load::Warnings repeated_later;
  BRAID_ASSIGN(TableHeader header, header_with(stored, first, options));
  const bool has_other_shape =
      header.has_row_types() || header.is_schemaless_export() ||
      (plan != nullptr && !plan->is_edge && header.has_endpoints()) ||
      (options.type.empty() && is_generic_file_name(file) && header.find("type") != kNoColumn);
  if (has_other_shape && plan != nullptr && !stored.head) return nullptr;
  BRAID_TRY(check_first_row(stored.table.options, first));
  BRAID_TRY(check_stored_header(stored.table.options, first, header, options));
  BRAID_TRY(add_stored_columns(stored, first.columns(), type_of(file, options), options));
  if (has_other_shape || plan == nullptr) return nullptr;
  BRAID_ASSIGN(header, TableHeader::of(first, options, repeated_later));
  if (!is_export) add_planned_names(*plan, header, options);
  BRAID_ASSIGN(header, TableHeader::of(first, options, repeated_later));
  if (!header.has_row_types()) options.type = plan->labels.front();
  if (plan->is_edge) BRAID_TRY(add_planned_endpoints(*plan, *graph, file, header, options));
  const auto key = schema::arguments_of(plan, "key");
  if (graph->is_schemaless() && key.size() == 1 && options.id_column.empty() &&
      std::min(header.id, header.identity) == kNoColumn &&
      HeaderIndex(header.fields).of_clause(key[0]) != kNoColumn)
    options.id_column = key[0];
  BRAID_ASSIGN(header, TableHeader::of(first, options, repeated_later));
  if (plan->is_edge) header.find_endpoints();
  warn_of_missing_columns(*plan, *graph, stored.table.options, header, options, warnings);
  return plan;
}

bool has_columns_of(const Declaration& plan, const std::vector<std::string>& columns,
                    bool may_have_more) {
  std::multiset<std::string_view> planned;
  for (const auto& [word, arguments] : plan.clauses) {
    if (is_one_of(word, {"column", "from", "to"})) planned.insert(arguments[0]);
  }
  const std::multiset<std::string_view> present(columns.begin(), columns.end());
  const auto has = [&](std::string_view name) { return present.contains(name); };
  return may_have_more ? std::ranges::all_of(planned, has) : planned == present;
}

bool may_be_parts(std::string_view type, std::string_view other) {
  const auto rest_of = [](std::string_view name) {
    std::vector<std::string> words = lower_words(name);
    std::erase_if(words, [](const std::string& word) {
      constexpr std::string_view kMonths =
          " january february march april may june july august september october november december";
      return is_plain_integer('1' + word) || word.size() == 1 ||
             (word.size() > 2 && kMonths.find(' ' + word) != std::string_view::npos) ||
             is_one_of(word, {"new", "old", "next", "latest", "copy", "update", "delta", "more",
                              "final", "extra", "week", "batch", "north", "south", "east", "west"});
    });
    return join_words(words);
  };
  return type != other && is_same_type_name(rest_of(type), rest_of(other));
}

load::Warning same_columns_warning(const std::string& type, const std::string& other,
                                   const std::string& file) {
  return {
      "same_columns",
      fmt::format(
          "the rows became {0}, but have the columns of {1}; <type '{1}'> makes them one type"_refs,
          type, other),
      file};
}

}  // namespace braid::tabular
