// SPDX-License-Identifier: Apache-2.0
// States each decision of a survey as an input option, so that the load has nothing left to guess.
#include <algorithm>
#include <iterator>
#include <span>

#include <fmt/format.h>

#include "formats/input/tabular/infer/survey.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/row_ids.h"
#include "formats/input/tabular/row_mapper.h"

namespace braid::tabular::infer {
namespace {

std::string counted(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string listed(const std::vector<std::string>& names) {
  constexpr std::size_t kShown = 4;
  if (names.size() <= kShown + 1) return join_words(names, ", ");
  return fmt::format("{} and {} more types", join_words(std::span(names).first(kShown), ", "),
                     names.size() - kShown);
}

/// All nodes of a schemaless graph share one set of ids, so types whose ids clash get a prefix.
void choose_id_prefixes(Survey& survey) {
  std::set<std::size_t> mixed;  // one column refers to several of these
  for (const TypeSurvey& type : survey.types) {
    for (const auto& [name, link] : type.links) {
      for (const EndpointSurvey& end : link) {
        if (end.found.size() > 1 || survey.table_of(type).has_row_types)
          mixed.insert(end.found.begin(), end.found.end());
      }
    }
  }
  if (mixed.size() == 1) mixed.clear();
  for (std::size_t i = 0; i < survey.types.size(); ++i) {
    TypeSurvey& type = survey.types[i];
    const bool has_space = !type.spaces.empty() && !type.spaces.rbegin()->empty();
    if (type.is_edge || type.is_stored || type.plan != nullptr || mixed.contains(i) || has_space ||
        (!type.tables.empty() && survey.table_of(type).has_row_types))
      continue;
    const bool clashes = std::ranges::any_of(survey.types, [&](const TypeSurvey& other) {
      return &other != &type && !other.is_edge &&
             (type.id_values().count_shared(other.id_values()) > 0 ||
              other.id_values().is_sampled() || type.id_values().is_sampled());
    });
    if (clashes) type.space = inferred_space(type.name);
  }
}

/// The source of a step keeps what inference has found out about reading its table.
void complete_origin(const Revisions& revisions, const TableSurvey& table, LoadStep& step) {
  if (!step.options.origin) return;
  OptionList& options = step.options.origin->options;
  if (const auto first = revisions.first_options.find({table.source, table.info.name});
      first != revisions.first_options.end()) {
    for (Option& each : reading_options(list_options(table.options))) {
      if (std::ranges::count(first->second, each) == 0) options.push_back(std::move(each));
    }
  }
  // Each step of such a source is a source of its own.
  if (!revisions.without_origin.contains(table.source)) return;
  options =
      overlaid(options, list_options({.type = step.options.type, .table = step.options.table}));
}

class TablePlanner {
 public:
  TablePlanner(const Survey& survey, std::size_t index)
      : survey_(survey), index_(index), table_(survey.tables[index]) {
    for (const TypeSurvey& type : survey.types) {
      if (type.tables.contains(index)) (type.is_edge ? edges_ : nodes_).push_back(&type);
    }
  }

  void add_steps(std::vector<LoadStep>& plan) const {
    LoadStep step = new_step();
    step.rows = table_.rows;
    for (const auto* types : {&nodes_, &edges_}) {
      for (const TypeSurvey* type : *types) step.types.push_back(type->name);
    }
    for (const std::string& label : table_.further_labels) {
      if (survey_.is_schemaless && std::ranges::count(step.types, label) == 0)
        step.types.push_back(label);
    }
    if (table_.is_opaque || table_.has_records || nodes_.empty() == edges_.empty()) {
      step.role = LoadStep::Role::kNodesAndEdges;
      step.summary +=
          counted(step.rows, "row") + (step.types.empty() ? "" : " of " + listed(step.types));
      plan.push_back(std::move(step));
      return;
    }
    const TypeSurvey& type = *(edges_.empty() ? nodes_ : edges_).front();
    if (!table_.has_row_types && step.options.type.empty()) step.options.type = type.name;
    if (survey_.is_schemaless) declare_columns(type, step.options);
    edges_.empty() ? plan_nodes(step) : plan_edges(step);
    plan.push_back(std::move(step));
    for (const Reference& reference : type.references) {
      if (reference.column->spellings.contains(index_)) plan.push_back(step_of(type, reference));
    }
    if (type.plan == nullptr) return;
    for (const auto& [word, arguments] : type.plan->clauses) {
      if (word != "reference") continue;
      LoadStep& planned = plan.emplace_back(
          declared_step(type, arguments[0], arguments[1], std::span(arguments).subspan(2)));
      planned.summary += ", a foreign key of the plan";
      if (schema::find_clause(type.plan, "reverse", arguments[0]) == nullptr) continue;
      std::swap(planned.options.from_type, planned.options.to_type);
      planned.summary += ", in reverse";
    }
  }

 private:
  LoadStep new_step() const {
    LoadStep step{table_.source, table_.options, table_.name};
    if (!table_.info.name.empty()) step.options.table = table_.info.name;
    if (!table_.key_columns.empty()) step.options.id_column.clear();
    step.summary = table_.name + ": ";
    return step;
  }

  std::string spelling_of(const ColumnSurvey& column) const {
    const auto found = column.spellings.find(index_);
    return found == column.spellings.end() ? std::string() : found->second;
  }

  /// A load would take a first row that has the name of a property or an option for the header.
  void keep_header(InputOptions& options) const {
    if (!table_.header.empty() && table_.is_headerless) options.csv.has_header = false;
  }

  /// A schemaless load would take the types of CSV columns from the first rows.
  void declare_columns(const TypeSurvey& type, InputOptions& options) const {
    const PlanIndex clauses(type.plan);
    for (const ColumnSurvey& column : type.columns) {
      const std::string spelling = spelling_of(column);
      if (!column.is_property || spelling.empty() || column.field.role != ColumnRole::kProperty ||
          !column.field.declared.empty())
        continue;
      const std::string declared =
          table_.header.empty() || table_.has_row_types ? "" : column.profile.declaration();
      const schema::LoadClause* const planned = clauses.find("column", column.field.name);
      if (planned != nullptr && planned->arguments[1] != "any" &&
          (planned->arguments[1] != declared || column.profile.is_written()))
        continue;
      if (!declared.empty() || column.field.is_unnamed)
        options.rename.emplace_back(spelling,
                                    column.field.name + (declared.empty() ? "" : ':' + declared));
    }
  }

  /// The column by which edges refer to the rows.
  std::string id_column_of(const TypeSurvey& type) const {
    if (!table_.id_column.empty()) return table_.id_column;
    return type.key != nullptr ? spelling_of(*type.key) : std::string(kRowIdColumn);
  }

  void plan_nodes(LoadStep& step) const {
    const auto referred = std::ranges::find_if(nodes_, &TypeSurvey::is_key_fixed);
    const TypeSurvey& type = **(referred == nodes_.end() ? nodes_.begin() : referred);
    const std::string id = id_column_of(type);
    // A schemaless load would take these columns for ids or endpoints.
    const bool may_mislead = std::ranges::any_of(type.columns, [](const ColumnSurvey& column) {
      return column.field.key == "id" || is_endpoint_name(column.field.key);
    });
    const bool needs_id = type.key != nullptr
                              ? survey_.is_schemaless
                              : !type.references.empty() || (survey_.is_schemaless && may_mislead);
    if (needs_id && table_.id_column.empty() && (survey_.is_schemaless || !type.has_composite_key))
      step.options.id_column = id;
    if (survey_.is_schemaless && !type.space.empty() && id != kRowIdColumn) {
      const bool is_property = type.key != nullptr && spelling_of(*type.key) == id;
      step.options.rename.emplace_back(
          id, fmt::format("{}:ID({})", is_property ? type.key->field.name : "", type.space));
    }
    std::vector<std::string> key;
    if (type.key != nullptr) key.push_back(type.key->field.name);
    if ((type.has_composite_key || !table_.key_columns.empty()) && type.identity) {
      for (const ColumnSurvey* column : *type.identity) key.push_back(column->field.name);
    }
    step.summary += fmt::format("{} {}, {}", counted(step.rows, "node"), listed(step.types),
                                !key.empty()         ? "key " + join_words(key, ", ")
                                : id == kRowIdColumn ? "no key"
                                                     : "with the ids of the file");
  }

  /// States the type of one side, and returns it for the summary.
  std::string plan_endpoint(std::size_t side, const std::string& column,
                            const std::set<std::size_t>& found, InputOptions& options) const {
    std::vector<std::string> names;
    for (const std::size_t type : found) names.push_back(survey_.types[type].name);
    if (names.size() == 1) {
      (side == 0 ? options.from_type : options.to_type) = names.front();
      const TypeSurvey& type = survey_.types[*found.begin()];
      if (survey_.is_schemaless && !type.space.empty() && column != kRowIdColumn)
        options.rename.emplace_back(
            column, fmt::format(":{}_ID({})", side == 0 ? "START" : "END", type.space));
    }
    (side == 0 ? options.from_column : options.to_column) = column;
    const std::string start = side == 0 ? ", from " : " to ";
    if (names.empty()) return start + column;
    return start + listed(names) + (column.starts_with(':') ? "" : " (" + column + ')');
  }

  void plan_edges(LoadStep& step) const {
    step.role = table_.options.foreign_key ? LoadStep::Role::kForeignKey : LoadStep::Role::kEdges;
    step.summary += fmt::format("{} {}", counted(step.rows, "edge"), listed(step.types));
    keep_header(step.options);
    for (std::size_t side = 0; side < 2; ++side) {
      std::set<std::size_t> found;
      for (const TypeSurvey* type : edges_) {
        for (const auto& [name, link] : type->links) {
          if (name.first == index_ || name.first == TypeSurvey::kAllTables)
            found.insert(link[side].found.begin(), link[side].found.end());
        }
      }
      step.summary += plan_endpoint(side, table_.endpoint_columns[side], found, step.options);
    }
    // Most graph files number their edges from 0.
    if (survey_.is_schemaless && is_graph_table(table_.name) && !table_.has_row_types &&
        table_.id_column == "@id")
      step.options.rename.emplace_back("@id", ":ID(" + table_.family + ')');
    for (const ColumnSurvey& column : edges_.front()->columns) {
      const std::string spelling = spelling_of(column);
      if (column.field.key != "id" || spelling.empty() || !table_.id_column.empty() ||
          std::ranges::count(table_.endpoint_columns, spelling) > 0)
        continue;
      // The edges of all types share one set of ids there, and the column remains a property.
      if (survey_.is_schemaless) step.options.id_column = kRowIdColumn;
      if (!survey_.is_schemaless && !column.is_property) step.summary += ", ids from " + spelling;
    }
  }

  /// A foreign key that input options cannot state. The options only describe it.
  LoadStep declared_step(const TypeSurvey& type, const std::string& edge, const std::string& target,
                         std::span<const std::string> columns) const {
    LoadStep step = new_step();
    step.role = LoadStep::Role::kForeignKey;
    step.types = {edge};
    step.rows = table_.rows;
    step.options = {.type = edge,
                    .to_column = join_words(columns, ", "),
                    .from_type = type.name,
                    .to_type = target};
    step.summary += fmt::format("edges {}, from {} to {} ({})", edge, type.name, target,
                                step.options.to_column);
    return step;
  }

  LoadStep step_of(const TypeSurvey& type, const Reference& reference) const {
    const char* const evidence = reference.evidence == Reference::Evidence::kDeclared
                                     ? ", a declared foreign key"
                                 : reference.evidence == Reference::Evidence::kName
                                     ? ", a foreign key by its name and values"
                                     : ", a foreign key guessed from its values";
    if (reference.is_list || reference.is_by_column || !reference.further.empty() ||
        type.has_composite_key) {
      std::vector<std::string> columns = {reference.column->field.column};
      for (const ColumnSurvey* each : reference.further) columns.push_back(each->field.column);
      LoadStep declared =
          declared_step(type, reference.name, survey_.types[reference.type].name, columns);
      declared.summary += evidence;
      return declared;
    }
    LoadStep step = new_step();
    step.role = LoadStep::Role::kForeignKey;
    step.types = {reference.name};
    step.rows = type.tables.size() == 1 ? reference.column->profile.value_count() : table_.rows;
    InputOptions& options = step.options;
    options.type = reference.name;
    options.foreign_key = options.skip_dangling = true;
    options.create_nodes = false;
    options.id_column.clear();
    options.rename.clear();
    options.skip.clear();
    keep_header(options);
    const bool is_exact =
        type.tables.size() == 1 &&
        reference.column->values.share_in(survey_.types[reference.type].id_values()) >= 1;
    step.summary += fmt::format("{}{} {}", is_exact ? "" : "up to ", counted(step.rows, "edge"),
                                reference.name);
    std::size_t own = 0;
    while (&survey_.types[own] != &type) ++own;
    step.summary += plan_endpoint(0, id_column_of(type), {own}, options);
    step.summary += plan_endpoint(1, spelling_of(*reference.column), {reference.type}, options);
    step.summary += evidence;
    return step;
  }

  const Survey& survey_;
  std::size_t index_;
  const TableSurvey& table_;
  std::vector<const TypeSurvey*> nodes_;
  std::vector<const TypeSurvey*> edges_;
};

}  // namespace

void write_plan(Survey& survey) {
  if (survey.is_schemaless) choose_id_prefixes(survey);
  std::vector<LoadStep>& plan = survey.proposal.plan;
  for (std::size_t i = 0; i < survey.tables.size(); ++i) {
    const std::size_t first = plan.size();
    TablePlanner(survey, i).add_steps(plan);
    for (LoadStep& step : std::span(plan).subspan(first))
      complete_origin(survey.revisions, survey.tables[i], step);
    if (survey.tables[i].info.name.empty())
      survey.proposal.options[plan[first].source] = plan[first].options;
  }
  // An id that is not a key is known only after its node.
  std::ranges::stable_sort(plan, {}, [](const LoadStep& step) {
    if (step.role == LoadStep::Role::kForeignKey) return step.options.foreign_key ? 2 : 3;
    return int{step.role == LoadStep::Role::kEdges};
  });
}

}  // namespace braid::tabular::infer
