// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/mapping/planned_input.h"

#include <algorithm>

#include <fmt/format.h>
#include <fnmatch.h>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/input_mapper.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/type_lookup.h"

namespace braid::tabular {
namespace {

using Declaration = schema::NamedDeclaration;

/// 2 if the plan names the table exactly, 1 if their names are alike, and otherwise 0.
int fit_of(const Declaration& plan, const schema::Schema& graph, const std::string& file,
           const InputOptions& options) {
  const std::string& label = plan.labels.front();
  if (!plan.is_edge && has_edge_options(options)) return 0;
  if (!graph.is_schemaless() &&
      (plan.is_edge ? graph.edge_type(label) == nullptr : graph.node_type(label) == nullptr))
    return 0;
  const std::string words = join_words(file_words(file));
  const auto names_file = [&](const schema::LoadClause& clause) {
    return clause.word == "file" &&
           (fnmatch(clause.arguments[0].c_str(), file_stem(file).c_str(), FNM_CASEFOLD) == 0 ||
            is_same_type_name(clause.arguments[0], words));
  };
  if (options.type.empty() && !is_graph_table(file) &&
      std::ranges::any_of(plan.clauses, names_file))
    return 2;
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

std::size_t planned_column(const TableHeader& header, const std::string& name) {
  for (std::size_t i = 0; i < header.fields.size(); ++i) {
    if (header.fields[i].name == name || header.fields[i].column == name ||
        name == fmt::format("#{}", i + 1))
      return i;
  }
  return match_key(name).empty() ? kNoColumn : header.find(match_key(name));
}

void add_planned_names(const Declaration& plan, const TableHeader& header, InputOptions& options) {
  for (const auto& [word, arguments] : plan.clauses) {
    if (!is_one_of(word, {"rename", "skip", "column"})) continue;
    const std::size_t at = planned_column(header, arguments[0]);
    if (at == kNoColumn) continue;
    const HeaderField& field = header.fields[at];
    const auto renames_it = [&](const auto& names) {
      return names.first == field.column || planned_column(header, names.first) == at;
    };
    if (std::ranges::any_of(options.rename, renames_it) ||
        std::ranges::count(options.skip, arguments[0]) > 0)
      continue;
    if (word == "skip") options.skip.push_back(arguments[0]);
    if (word == "rename" && (arguments[1] != ":TYPE" || options.type.empty()))
      options.rename.emplace_back(arguments[0], arguments[1]);
    // Another spelling of a header fills the same property.
    if (word == "column" && field.role == ColumnRole::kProperty &&
        (field.is_unnamed || schema::find_clause(&plan, word, field.name) == nullptr))
      options.rename.emplace_back(field.column, arguments[0]);
  }
}

Status add_planned_endpoints(const Declaration& plan, const schema::Schema& graph,
                             TableHeader& header, InputOptions& options) {
  const auto from = schema::arguments_of(&plan, "from");
  const auto to = schema::arguments_of(&plan, "to");
  if (from.empty() || to.empty()) return Unit{};
  const std::size_t source = planned_column(header, from[0]);
  const std::size_t target = planned_column(header, to[0]);
  if ((header.from != kNoColumn && header.from != source) ||
      (header.to != kNoColumn && header.to != target))
    return Unit{};
  if (source != kNoColumn && target != kNoColumn) {
    options.from_column = from[0];
    options.to_column = to[0];
  } else if (graph.is_schemaless() && !header.find_endpoints()) {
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

/// The plan is of a file without a header, and this one may have one.
Status check_first_row(const Declaration& plan, Chunk& first) {
  const auto names = schema::arguments_of(&plan, "columns");
  if (names.empty() || !first.rewind()) return Unit{};
  Row row;
  BRAID_ASSIGN(const bool has_row, first.next(row));
  const auto is_name = [&](const Cell& cell) {
    return std::ranges::count(names, match_key(cell.text), match_key) > 0;
  };
  const bool is_header =
      has_row && !row.fault && std::ranges::count_if(row.cells, is_name) * 2 > std::ssize(names);
  first.rewind();
  if (!is_header) return Unit{};
  return Error(ErrorCode::type_error, "the plan expects no header, but the first row is one")
      .with("line", row.line)
      .with("remedy", "pass <header>"_refs);
}

template <class Enum, std::size_t N>
void adopt_word(const std::string_view (&words)[N], const std::string& word, Enum& option) {
  if (option == Enum{}) option = static_cast<Enum>(std::ranges::find(words, word) - words + 1);
}

}  // namespace

void InputPlan::add_value_options(const std::string& file, InputOptions& options) const {
  const Declaration* const plan = declaration_for(*this, file, options);
  if (plan == nullptr) return;
  ValueOptions& values = options.values;
  const bool has_nulls = !values.null_values.empty();
  for (const auto& [word, arguments] : plan->clauses) {
    if (word == "columns" && !options.csv.has_header.has_value() && options.csv.columns.empty()) {
      options.csv.has_header = false;
      options.csv.columns = arguments;
    }
    if (word == "null" && !has_nulls) values.null_values.push_back(arguments[0]);
    if (word == "list_delimiter" && values.list_delimiter == ValueOptions().list_delimiter)
      values.list_delimiter = arguments[0].front();
    if (word == "time_unit") adopt_word(schema::kTimeUnitWords, arguments[0], values.time_unit);
    if (word == "date_order") adopt_word(schema::kDateOrderWords, arguments[0], values.date_order);
  }
}

Result<const Declaration*> InputPlan::add_column_options(const std::string& file, Chunk& first,
                                                         InputOptions& options) const {
  const Declaration* const plan = declaration_for(*this, file, options);
  if (plan == nullptr || first.columns().empty()) return nullptr;
  load::Warnings repeated_later;
  BRAID_ASSIGN(TableHeader header, TableHeader::of(first, options, repeated_later));
  if (header.has_row_types() || header.is_schemaless_export() ||
      (!plan->is_edge && header.has_endpoints()) ||
      (options.type.empty() && is_generic_file_name(file) && header.find("type") != kNoColumn))
    return nullptr;
  BRAID_TRY(check_first_row(*plan, first));
  add_planned_names(*plan, header, options);
  BRAID_ASSIGN(header, TableHeader::of(first, options, repeated_later));
  if (!header.has_row_types()) options.type = plan->labels.front();
  if (plan->is_edge) BRAID_TRY(add_planned_endpoints(*plan, *graph, header, options));
  const auto key = schema::arguments_of(plan, "key");
  if (graph->is_schemaless() && key.size() == 1 && options.id_column.empty() &&
      std::min(header.id, header.identity) == kNoColumn &&
      planned_column(header, key[0]) != kNoColumn)
    options.id_column = key[0];
  return plan;
}

bool has_columns_of(const Declaration& plan, const std::vector<std::string>& columns,
                    bool may_have_more) {
  std::vector<std::string> planned;
  for (const auto& [word, arguments] : plan.clauses) {
    if (is_one_of(word, {"column", "from", "to"})) planned.push_back(arguments[0]);
  }
  const auto has = [&](const std::string& name) { return std::ranges::count(columns, name) > 0; };
  return may_have_more ? std::ranges::all_of(planned, has)
                       : std::ranges::is_permutation(planned, columns);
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

LoadWarning same_columns_warning(const std::string& type, const std::string& other,
                                 const std::string& file) {
  return {
      "same_columns",
      fmt::format(
          "the rows became {0}, but have the columns of {1}; <type '{1}'> makes them one type"_refs,
          type, other),
      file};
}

std::vector<std::string_view> split_keys(std::string_view text, char separator) {
  const auto unwrap = [](std::string_view part, std::initializer_list<std::string_view> marks) {
    part = base::trim_blanks(part);
    const bool is_wrapped =
        part.size() > 1 && is_one_of(std::string{part.front(), part.back()}, marks);
    return is_wrapped ? part.substr(1, part.size() - 2) : part;
  };
  std::vector<std::string_view> keys;
  for (text = unwrap(text, {"[]", "{}"}); !text.empty();) {
    const std::string_view part = text.substr(0, text.find(separator));
    if (const std::string_view key = unwrap(part, {"''", "\"\""}); !key.empty())
      keys.push_back(key);
    text.remove_prefix(std::min(part.size() + 1, text.size()));
  }
  return keys;
}

}  // namespace braid::tabular
