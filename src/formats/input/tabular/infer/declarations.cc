// SPDX-License-Identifier: Apache-2.0
// Writes what later loads must know of a survey as `load` declarations. Those that the graph has
// only gain columns and references.
#include <algorithm>
#include <iterator>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/survey.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "formats/input/tabular/row_ids.h"
#include "storage/schema/named_syntax.h"

namespace braid::tabular::infer {
namespace {

using Declaration = schema::NamedDeclaration;

bool is_declarable(const std::string& text) {
  return !text.empty() && text.find('\0') == std::string::npos &&
         base::utf8_end(text) == text.size();
}

bool is_valid_clause(const schema::LoadClause& clause, bool is_edge) {
  return std::ranges::all_of(clause.arguments, is_declarable) &&
         schema::problem_of(clause, is_edge).empty();
}

std::string type_word_of(const ColumnSurvey& column) {
  const columnar::PropertyType type = column.profile.type();
  if (column.profile.has_only_empty_lists() || column.field.declared == "point") return "any";
  std::string word = column.profile.declaration();
  if (!word.empty()) return word;
  if (column.profile.is_blank() || type.shape != columnar::Shape::scalar) return "any";
  if (columnar::is_numeric(type.kind)) return columnar::is_integer(type.kind) ? "long" : "double";
  if (type.kind == columnar::ScalarKind::date) return "date";
  if (type.kind == columnar::ScalarKind::date_time) return "datetime";
  return column.is_text() ? "string" : "any";
}

void erase_clauses(Declaration& plan, std::string_view word,
                   const std::set<std::string>& subjects) {
  std::erase_if(plan.clauses, [&](const schema::LoadClause& each) {
    return each.word == word && subjects.contains(each.arguments.front());
  });
}

class DeclarationWriter {
 public:
  explicit DeclarationWriter(Survey& survey)
      : survey_(survey),
        stored_(survey.context.plan),
        typed_(stored_.graph != nullptr && !stored_.graph->is_schemaless() ? stored_.graph
                                                                           : nullptr) {
    if (typed_ != nullptr && survey.catalog) typed_ = &survey.catalog->schema();
  }

  void run() {
    for (const TypeSurvey& type : survey_.types) {
      if (!is_declarable(label_of(type)) || type.has_records ||
          (type.is_stored && type.tables.empty()))
        continue;
      if (type.is_edge && add_stated_reference(type)) continue;
      Declaration& plan = plan_of(type.is_edge, label_of(type));
      const bool is_first = !schema::describes_table(
          schema::find_plan(stored_.declarations, type.is_edge, label_of(type)));
      if (is_first && type.former_key.empty())
        type.is_edge ? describe_edges(type, plan) : describe_nodes(type, plan);
      if (type.tables.empty()) continue;
      if (is_first) describe_files(type, plan);
      describe_facts(type, plan);
      if (!type.former_key.empty()) describe_key_change(type, plan);
      if (!survey_.table_of(type).key_columns.empty() &&
          (type.is_edge || schema::find_clause(&plan, "match") != nullptr))
        declare_clause(plan, "confirmed");
      if (!survey_.table_of(type).key_columns.empty() &&
          schema::find_clause(&plan, "match") != nullptr) {
        std::erase_if(plan.clauses, [](const auto& clause) { return clause.word == "match"; });
        declare_clause(plan, "match", identity_of(type));
      }
      std::vector<schema::LoadClause> references;
      for (const Reference& each : type.references) add_reference(each, plan, references);
      declare_clauses(plan, std::move(references));
      if (!survey_.is_schemaless || survey_.table_of(type).has_row_types ||
          survey_.table_of(type).states_ids)
        continue;
      describe_columns(type, plan);
    }
    for (const TypeSurvey& type : survey_.types) {
      if (type.is_stored || type.tables.empty() || type.plan != nullptr) continue;
      if (type.is_named_by_file) compare_columns(type);
      if (type.key != nullptr && (survey_.is_schemaless || is_added(type)))
        add_stored_references(type);
    }
    for (const auto& [type, notes] : survey_.notes)
      declare_clauses(plan_of(type.first, type.second), notes);
    SchemaProposal& proposal = survey_.proposal;
    for (const Declaration& plan : plans_) {
      if (!plan.clauses.empty()) proposal.declarations += schema::print(plan) + '\n';
    }
    if (stored_.graph == nullptr && !survey_.is_schemaless && !proposal.declarations.empty())
      proposal.schema += '\n' + proposal.declarations;
  }

 private:
  /// Empty if the graph has no such type.
  std::string label_of(const TypeSurvey& type) const {
    if (typed_ == nullptr) return type.name;
    const schema::RecordType* found = find_node_type(*typed_, type.name);
    if (type.is_edge) found = find_edge_type(*typed_, type.name);
    return found == nullptr ? "" : found->name;
  }

  Declaration& plan_of(bool is_edge, const std::string& label) {
    for (Declaration& plan : plans_) {
      if (plan.is_edge == is_edge && plan.labels.front() == label) return plan;
    }
    const Declaration* const stored = schema::find_plan(stored_.declarations, is_edge, label);
    Declaration& plan =
        plans_.emplace_back(stored != nullptr ? *stored : schema::load_declaration(is_edge, label));
    // They would replace those that another commit stores meanwhile.
    std::erase_if(plan.clauses, schema::is_note);
    return plan;
  }

  void describe_columns(const TypeSurvey& type, Declaration& plan) const {
    const PlanIndex stored(&plan);
    std::vector<schema::LoadClause> clauses;
    std::set<std::string> replaced;
    for (const ColumnSurvey& column : type.columns) {
      if (!column.is_property && !is_edge_id(type, column)) continue;
      const std::string& name = column.field.name;
      const std::string word = type_word_of(column);
      if (word == "boolean" && stored.find("column", name) == nullptr)
        clauses.push_back({"guessed", {name, "Bool"}});
      if (column.field.is_requested) replaced.insert(name);
      // It lets the new type replace the stored one, and is not stored itself (with_plan()).
      const schema::LoadClause* const earlier = stored.find("column", name);
      if (column.field.is_requested && earlier != nullptr && earlier->arguments[1] != word)
        clauses.push_back({"rename", {name, name + ':' + word}});
      clauses.push_back({"column", {name, word}});
    }
    erase_clauses(plan, "column", replaced);
    declare_clauses(plan, std::move(clauses));
  }

  /// Whether a table of this load names the nodes in these edges by their new key.
  bool has_new_endpoints(const std::string& label, const TypeSurvey& nodes) const {
    const ValueSet& former = nodes.former_key.front()->values;
    const auto has_former = [&](const auto& link) {
      return std::ranges::any_of(link.second, [&](const EndpointSurvey& end) {
        return end.values.count_shared(former) > 0;
      });
    };
    return std::ranges::any_of(survey_.types, [&](const TypeSurvey& each) {
      return each.is_edge && label_of(each) == label && !each.tables.empty() &&
             nodes.former_key.size() == 1 && std::ranges::none_of(each.links, has_former);
    });
  }

  bool may_have_endpoint(const Declaration& edges, const std::string& label) const {
    const auto may_be = [&](const char* word) {
      const auto end = schema::arguments_of(&edges, word);
      return end.empty() || end[1] == "*" || end[1] == label;
    };
    return edges.is_edge && schema::describes_table(&edges) && (may_be("from") || may_be("to"));
  }

  /// The tables that refer to the nodes keep the columns of the former key.
  void describe_key_change(const TypeSurvey& type, Declaration& plan) {
    declare_new_key(type, plan);
    const std::string& label = plan.labels.front();
    const auto with_former = [&](const std::string& first) {
      std::vector<std::string> arguments{first};
      for (const ColumnSurvey* column : type.former_key) arguments.push_back(column->field.name);
      return arguments;
    };
    for (const Declaration& other : stored_.declarations) {
      const std::string& own = other.labels.front();
      if (may_have_endpoint(other, label) && !has_new_endpoints(own, type))
        declare_clause(plan_of(true, own), "endpoint_key", with_former(label));
      for (const auto& [word, arguments] : other.clauses) {
        if (word == "reference" && arguments[1] == label)
          declare_clause(plan_of(false, own), "target", with_former(arguments[0]));
      }
    }
  }

  /// Whether the load adds the nodes to the schema of a typed graph.
  bool is_added(const TypeSurvey& type) const {
    return typed_ != nullptr && !type.is_edge && typed_->node_type(type.name) != nullptr &&
           stored_.graph->node_type(type.name) == nullptr;
  }

  /// The load would record these too, but a proposal shows them.
  void describe_facts(const TypeSurvey& type, Declaration& plan) const {
    const auto is_undirected = [&](std::size_t index) {
      const TableSurvey& table = survey_.tables[index];
      return table.options.is_undirected.value_or(table.info.is_undirected.value_or(false));
    };
    if (stored_.graph == nullptr && type.is_edge && std::ranges::all_of(type.tables, is_undirected))
      declare_clause(plan, "undirected");
    const std::string& label = plan.labels.front();
    const PlanIndex stored(schema::find_plan(stored_.declarations, type.is_edge, label));
    const schema::RecordType* record = typed_ == nullptr ? nullptr : typed_->node_type(label);
    if (typed_ != nullptr && type.is_edge) record = typed_->edge_type(label);
    const PropertyIndex properties(record);
    std::vector<schema::LoadClause> units;
    for (const ColumnSurvey& column : type.columns) {
      const std::string unit = column.profile.unit();
      if (unit.empty() || (stored_.graph != nullptr && !column.is_new)) continue;
      std::string name = survey_.is_schemaless ? column.field.name : column.property;
      if (typed_ != nullptr) {
        const auto index = properties.find(column.field.name);
        if (!index || !columnar::is_numeric(record->properties[*index].type.kind)) continue;
        name = record->properties[*index].name;
      }
      if (stored.find("unit", name) == nullptr) units.push_back({"unit", {name, unit}});
    }
    declare_clauses(plan, std::move(units));
  }

  void describe_files(const TypeSurvey& type, Declaration& plan) const {
    const bool states_options = !survey_.context.is_for_load;
    // The rows name their types, and the first of these has the options of the file.
    const auto has_table = [&](const TypeSurvey& each) {
      return each.tables.contains(*type.tables.begin());
    };
    if (!describes_table(type) && (!survey_.table_of(type).options.rename.empty() ||
                                   &*std::ranges::find_if(survey_.types, has_table) != &type))
      return;
    const std::size_t count = plan.clauses.size();
    describe_selection(survey_, type, plan);
    if (states_options) describe_given_options(survey_, type, plan);
    if (describes_table(type) || plan.clauses.size() > count) describe_file_names(type, plan);
  }

  /// Of the types in a table of triples, the first says how to read it.
  bool describes_table(const TypeSurvey& type) const {
    if (type.tables.empty()) return false;
    const TableSurvey& table = survey_.table_of(type);
    const auto has_table = [&](const TypeSurvey& each) {
      return each.tables.contains(*type.tables.begin());
    };
    const auto gives_type = [](const auto& names) { return names.second == ":TYPE"; };
    return !table.has_row_types ||
           (type.plan == nullptr && std::ranges::any_of(table.options.rename, gives_type) &&
            &*std::ranges::find_if(survey_.types, has_table) == &type);
  }

  bool is_edge_id(const TypeSurvey& type, const ColumnSurvey& column) const {
    return type.is_edge && !column.is_property && column.field.name == "id" &&
           std::ranges::count(survey_.table_of(type).endpoint_columns, column.field.column) == 0;
  }

  static std::vector<std::string> identity_of(const TypeSurvey& type) {
    if (type.key != nullptr) return {type.key->field.name};
    std::vector<std::string> names;
    if (type.is_edge)
      names.assign(std::begin(schema::kPlanEndpoints), std::end(schema::kPlanEndpoints));
    if (type.identity) {
      for (const ColumnSurvey* column : *type.identity) names.push_back(column->field.name);
      return names;
    }
    for (const ColumnSurvey& column : type.columns) {
      if (column.is_property) names.push_back(column.field.name);
    }
    return names;
  }

  void describe_nodes(const TypeSurvey& type, Declaration& plan) const {
    const bool has_key = type.key != nullptr || type.has_composite_key;
    if (typed_ != nullptr ? typed_->node_type(label_of(type))->is_keyed()
                          : has_key && !survey_.is_schemaless)
      return;
    std::string space = type.space;
    if (space.empty() && survey_.is_schemaless && type.spaces.size() == 1)
      space = *type.spaces.begin();
    if (space.empty() && survey_.is_schemaless && type.has_composite_key) space = '~' + type.name;
    declare_clause(plan, "id_space", {space});
    if (!type.tables.empty() &&
        (survey_.table_of(type).states_ids || survey_.table_of(type).has_row_types))
      return;
    const bool gives_ids = survey_.is_schemaless || type.has_stored_keys;
    declare_clause(plan, has_key && gives_ids ? "key" : "match", identity_of(type));
  }

  void describe_edges(const TypeSurvey& type, Declaration& plan) const {
    const TableSurvey& table = survey_.table_of(type);
    if (std::ranges::any_of(type.columns,
                            [&](const ColumnSurvey& each) { return is_edge_id(type, each); })) {
      if (survey_.is_schemaless) declare_clause(plan, "match", {"id"});
    } else if (!table.states_ids) {
      declare_clause(plan, "match", identity_of(type));
    }
    const auto has_same_endpoints = [&](std::size_t other) {
      return survey_.tables[other].endpoint_columns == table.endpoint_columns;
    };
    if (!describes_table(type) || is_graph_table(table.name) || type.pairs.empty() ||
        !std::ranges::all_of(type.tables, has_same_endpoints) ||
        parse_header_field(table.endpoint_columns[0]).role != ColumnRole::kProperty)
      return;
    std::array<std::set<std::string>, 2> labels;
    for (const TypeSurvey& each : survey_.types) {
      if (!each.tables.contains(*type.tables.begin())) continue;
      for (const auto& [from, to] : each.pairs) {
        labels[0].insert(label_of(survey_.types[from]));
        labels[1].insert(label_of(survey_.types[to]));
      }
    }
    for (std::size_t side = 0; side < 2; ++side)
      declare_clause(
          plan, side == 0 ? "from" : "to",
          {table.endpoint_columns[side], labels[side].size() == 1 ? *labels[side].begin() : "*"});
    if (table.options.create_nodes) declare_clause(plan, "create_nodes");
  }

  void describe_file_names(const TypeSurvey& type, Declaration& plan) const {
    constexpr std::size_t kFilesMax = 4;
    for (const std::size_t index : type.tables) {
      const std::string& file = survey_.tables[index].name;
      const bool is_shared = std::ranges::any_of(survey_.tables, [&](const TableSurvey& other) {
        return &other != &survey_.tables[index] && !other.options.foreign_key &&
               file_stem(other.name) == file_stem(file);
      });
      if (type.tables.size() > kFilesMax) break;
      if (!is_shared && !is_graph_table(file) && !is_placeholder_name(file) &&
          !file_stem(file).empty() &&
          !is_same_type_name(join_words(file_words(file)), plan.labels.front()))
        declare_clause(plan, "file", {file_stem(file)});
    }
  }

  void add_reference(const Reference& reference, const Declaration& plan,
                     std::vector<schema::LoadClause>& out) const {
    const std::string target = label_of(survey_.types[reference.type]);
    if (typed_ != nullptr &&
        find_edge_table(*typed_, reference.name, plan.labels.front(), target) == nullptr)
      return;
    const ColumnSurvey& column = *reference.column;
    std::vector<std::string> arguments = {reference.name, target, column.field.name};
    for (const ColumnSurvey* each : reference.further) arguments.push_back(each->field.name);
    out.push_back({"reference", std::move(arguments)});
    if (reference.is_by_column)
      out.push_back({"target", {reference.name, reference.key->field.name}});
    if (reference.is_list && column.is_text())
      out.push_back({"split", {column.field.name, std::string(1, column.separator)}});
  }

  /// A file of nodes that was named again with --foreign-key.
  bool add_stated_reference(const TypeSurvey& edge) {
    const TableSurvey& table = survey_.table_of(edge);
    if (!table.options.foreign_key || !edge.columns.empty() || edge.pairs.size() != 1) return false;
    const std::array ends = {edge.pairs.begin()->first, edge.pairs.begin()->second};
    for (std::size_t side = 0; side < 2; ++side) {
      const TypeSurvey& owner = survey_.types[ends[side]];
      if (owner.tables.empty() || survey_.table_of(owner).name != table.name ||
          !is_declarable(label_of(owner)) ||
          table.endpoint_columns[side] !=
              (owner.key != nullptr ? owner.key->field.column : std::string(kRowIdColumn)))
        continue;
      for (const ColumnSurvey& column : owner.columns) {
        if (column.field.column != table.endpoint_columns[1 - side]) continue;
        Declaration& plan = plan_of(false, label_of(owner));
        declare_clause(
            plan, "reference",
            {label_of(edge), label_of(survey_.types[ends[1 - side]]), column.field.name});
        if (side == 1) declare_clause(plan, "reverse", {label_of(edge)});
        return true;
      }
    }
    return false;
  }

  /// The orders were loaded before their customers. Only the plainest name counts, as the values
  /// are not known here.
  void add_stored_references(const TypeSurvey& target) {
    for (const auto& [owner, column] : waiting_references(survey_, target)) {
      const std::string name = edge_name_of(column, target.name);
      if (typed_ != nullptr && find_edge_table(*typed_, name, owner, target.name) == nullptr)
        continue;
      Declaration& plan = plan_of(false, owner);
      if (is_planned_column(&plan, column)) continue;
      declare_clause(plan, "reference", {name, target.name, column});
      const TableSurvey& table = survey_.table_of(target);
      survey_.proposal.plan.push_back(
          {table.source,
           {.type = name, .from_type = owner, .to_type = target.name},
           table.name,
           LoadStep::Role::kForeignKey,
           {name},
           0,
           fmt::format("{}: edges {}, from the stored {} ({}), a foreign key by its name",
                       table.name, name, owner, column)});
    }
  }

  void compare_columns(const TypeSurvey& type) {
    const auto names_of = [](const TypeSurvey& each) {
      std::vector<std::string> names;
      names.reserve(each.columns.size());
      for (const ColumnSurvey& column : each.columns) names.push_back(column.field.name);
      std::ranges::sort(names);
      return names;
    };
    std::string other;
    for (const TypeSurvey& earlier : survey_.types) {
      if (&earlier == &type || !other.empty()) break;
      if (may_be_parts(type.name, earlier.name) && names_of(type) == names_of(earlier))
        other = earlier.name;
    }
    for (const Declaration& stored : stored_.declarations) {
      if (may_be_parts(type.name, stored.labels.front()) &&
          has_columns_of(stored, names_of(type), true))
        other = stored.labels.front();
    }
    for (std::size_t i = 0; is_added(type) && i < stored_.graph->node_types().size(); ++i) {
      const schema::NodeType& stored = stored_.graph->node_types()[i];
      const PropertyIndex properties(&stored);
      const auto has_it = [&](const std::string& name) {
        return properties.find(name).has_value();
      };
      if (may_be_parts(type.name, stored.name) && std::ranges::all_of(names_of(type), has_it))
        other = stored.name;
    }
    if (!other.empty())
      survey_.warnings.push_back(same_columns_warning(type.name, other, type.file));
  }

  Survey& survey_;
  const InputPlan& stored_;
  /// Null unless the rows are for a typed graph that exists.
  const schema::Schema* typed_;
  std::deque<Declaration> plans_;
};

}  // namespace

void declare_clause(schema::NamedDeclaration& plan, std::string word,
                    std::vector<std::string> arguments) {
  schema::LoadClause clause{std::move(word), std::move(arguments)};
  if (is_valid_clause(clause, plan.is_edge)) schema::add_clause(plan, std::move(clause));
}

void declare_clauses(schema::NamedDeclaration& plan, std::vector<schema::LoadClause> clauses) {
  using Matter = std::pair<std::string, std::string>;
  const auto matter_of = [](const schema::LoadClause& each) {
    return Matter(each.word, each.arguments.empty() ? "" : each.arguments.front());
  };
  if (clauses.empty()) return;
  std::set<Matter> decided;
  for (const schema::LoadClause& each : plan.clauses) decided.insert(matter_of(each));
  std::map<std::string, std::vector<schema::LoadClause>> by_word;
  for (schema::LoadClause& each : clauses) {
    if (is_valid_clause(each, plan.is_edge) && decided.insert(matter_of(each)).second)
      by_word[each.word].push_back(std::move(each));
  }
  // add_clause() finds the place of the first clause of each word, and the others follow it.
  for (auto& [word, added] : by_word) {
    if (!schema::add_clause(plan, added.front())) continue;
    plan.clauses.insert(std::ranges::find(plan.clauses, added.front()) + 1,
                        std::make_move_iterator(added.begin() + 1),
                        std::make_move_iterator(added.end()));
  }
}

void declare_new_key(const TypeSurvey& type, schema::NamedDeclaration& plan) {
  const auto planned = schema::arguments_of(&plan, "key");
  std::vector<std::string> former(planned.begin(), planned.end());
  std::vector<std::string> key;
  for (const ColumnSurvey* column : type.identity.value_or(type.former_key))
    key.push_back(column->field.name);
  for (std::size_t i = former.size(); i < type.former_key.size(); ++i)
    former.push_back(type.former_key[i]->field.name);
  std::erase_if(plan.clauses, [](const schema::LoadClause& clause) {
    return clause.word == "key" || clause.word == "former_key";
  });
  declare_clause(plan, "key", std::move(key));
  declare_clause(plan, "former_key", std::move(former));
}

std::set<std::string> planned_column_keys(const schema::NamedDeclaration* plan) {
  std::set<std::string> keys;
  if (plan == nullptr) return keys;
  for (const auto& [word, arguments] : plan->clauses) {
    if (word == "plain" || (word == "reference" && arguments.size() == 3))
      keys.insert(match_key(arguments.back()));
  }
  return keys;
}

bool is_planned_column(const schema::NamedDeclaration* plan, const std::string& column) {
  return planned_column_keys(plan).contains(match_key(column));
}

void write_declarations(Survey& survey) { DeclarationWriter(survey).run(); }

}  // namespace braid::tabular::infer
