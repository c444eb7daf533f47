// SPDX-License-Identifier: Apache-2.0
// Notes which types of a typed graph are guesses, and revises them for the files of a later load.
#include <algorithm>
#include <variant>

#include <fmt/format.h>

#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/survey.h"
#include "formats/input/tabular/mapping/binding.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/guessed_types.h"
#include "formats/input/tabular/mapping/plan_index.h"
#include "formats/input/tabular/mapping/type_lookup.h"
#include "storage/schema/evolution.h"
#include "storage/schema/printer.h"

namespace braid::tabular::infer {
namespace {

using columnar::PropertyType;

const schema::RecordType* record_named(const schema::Schema& schema, bool is_edge,
                                       const std::string& name) {
  if (is_edge) return find_edge_type(schema, name);
  return find_node_type(schema, name);
}

/// Requires: the document declares it.
template <class Declared>
std::size_t position_of(const schema::Document& document, const std::string& name) {
  return std::ranges::find_if(document.declarations,
                              [&](const schema::Declaration& each) {
                                const auto* const own = std::get_if<Declared>(&each);
                                return own != nullptr && own->name.text == name;
                              })
      .index();
}

/// The second argument of `guessed`.
std::string guess_for(const ColumnSurvey& column) {
  const ColumnProfile& profile = column.profile;
  if (profile.has_only_empty_lists()) return std::string(schema::kEmptyListsGuess);
  if (!column.is_text() || !profile.is_blank()) return schema::guess_word(profile.type());
  return std::string(profile.value_count() == 0 ? schema::kEmptyGuess : schema::kBlankGuess);
}

class SchemaGrower {
 public:
  explicit SchemaGrower(Survey& survey)
      : survey_(survey),
        plan_(survey.context.plan.declarations),
        proposed_(survey.catalog->schema()),
        graph_(survey.context.plan.graph) {}

  Status run() {
    if (graph_ == nullptr) {
      for (const TypeSurvey& type : survey_.types) note_new_type(type);
      return Unit{};
    }
    document_ = graph_->document();
    find_new_types();
    for (const TypeSurvey& type : survey_.types) {
      if (new_.contains(&type)) {
        add_type(type);
      } else if (const auto* const stored = record_named(*graph_, type.is_edge, type.name)) {
        BRAID_TRY(revise_type(type, *stored));
      }
    }
    for (const TypeSurvey& type : survey_.types) BRAID_TRY(add_foreign_keys(type));
    list_references();
    while (!text_keys_.empty()) {
      const Change key = text_keys_.back();
      text_keys_.pop_back();
      widen_foreign_keys(key);
    }
    survey_.proposal.schema = document_ == graph_->document() ? "" : schema::print(document_);
    if (survey_.proposal.schema.empty()) {
      survey_.catalog.reset();
      return Unit{};
    }
    auto grown = schema::make_catalog(survey_.proposal.schema);
    if (!grown) {
      return Error(grown.error().code(), "cannot extend the schema: " + grown.error().message())
          .with("remedy", "change it with \"<@schema apply>\", or use <skip_column>"_refs);
    }
    survey_.catalog = *std::move(grown);
    return Unit{};
  }

 private:
  struct Change {
    bool is_edge = false;
    const schema::RecordType& type;
    std::size_t property = 0;
    std::string file;
    std::string column;
  };

  /// What is looked up for each column of a stored type.
  struct Lookups {
    const schema::NamedDeclaration* plan = nullptr;
    PlanIndex clauses;
    PropertyIndex properties;
    /// The position of each property in the type's declaration in `document_`.
    std::map<std::string, std::size_t> declared = {};
  };

  Lookups& lookups_of(bool is_edge, const schema::RecordType& type) {
    if (const auto found = lookups_.find(&type); found != lookups_.end()) return found->second;
    const auto* const plan = schema::find_plan(plan_, is_edge, type.name);
    return lookups_.emplace(&type, Lookups{plan, PlanIndex(plan), PropertyIndex(&type)})
        .first->second;
  }

  std::map<std::string, std::size_t>& declared_in(bool is_edge, const schema::RecordType& type) {
    std::map<std::string, std::size_t>& positions = lookups_of(is_edge, type).declared;
    const auto& all = properties_of(is_edge, type.name);
    for (std::size_t i = positions.size(); i < all.size(); ++i) positions[all[i].name.text] = i;
    return positions;
  }

  void note(bool is_edge, const std::string& type, schema::LoadClause clause) {
    survey_.notes[{is_edge, type}].push_back(std::move(clause));
  }
  void report(std::string message, const std::string& file, const std::string& column = {}) {
    survey_.warn("schema_change", std::move(message), file, column);
  }

  /// Text holds every value, so it needs no note. Neither does a type that the user has stated.
  void note_guess(const TypeSurvey& type, const ColumnSurvey& column, const std::string& owner,
                  const std::string& property) {
    if (!column.field.declared.empty() && !type.tables.empty()) return;
    if (column.is_text() && (!column.profile.is_blank() || type.tables.empty())) return;
    note(type.is_edge, owner, {"guessed", {property, guess_for(column)}});
  }

  void note_new_type(const TypeSurvey& type) {
    note(type.is_edge, type.name, {"inferred"});
    for (const ColumnSurvey& column : type.columns) {
      if (!column.property.empty()) note_guess(type, column, type.name, column.property);
    }
  }

  /// Empty if the graph neither has the nodes nor gains them.
  std::string label_of(std::size_t index) const {
    const TypeSurvey& type = survey_.types[index];
    if (new_.contains(&type)) return type.name;
    const schema::NodeType* const stored = find_node_type(*graph_, type.name);
    return stored == nullptr ? "" : stored->name;
  }

  void find_new_types() {
    if (!has_inferred_types(plan_)) return;
    // A plan without its type shows that the user has removed or renamed the type.
    const auto is_new = [&](const TypeSurvey& type) {
      return find_types(*graph_, type.name).empty() &&
             schema::find_plan(plan_, type.is_edge, type.name) == nullptr;
    };
    for (const TypeSurvey& type : survey_.types) {
      if (type.tables.empty() || !is_new(type)) continue;
      const auto lacks = [&](std::size_t index) {
        return !is_new(survey_.types[index]) && label_of(index).empty();
      };
      if (std::ranges::any_of(type.pairs, [&](const auto& pair) {
            return lacks(pair.first) || lacks(pair.second);
          }))
        continue;
      new_.insert(&type);
      for (const auto& [from, to] : type.pairs) {
        for (const std::size_t end : {from, to}) {
          if (is_new(survey_.types[end])) new_.insert(&survey_.types[end]);
        }
      }
    }
  }

  template <class Declared>
  Declared& edit(const std::string& name) {
    return std::get<Declared>(document_.declarations.edit(position_of<Declared>(document_, name)));
  }
  template <class Declared>
  const Declared& proposed(const std::string& name) const {
    const schema::Document& document = proposed_.document();
    return std::get<Declared>(document.declarations[position_of<Declared>(document, name)]);
  }
  std::vector<schema::PropertyDeclaration>& properties_of(bool is_edge, const std::string& name) {
    return is_edge ? edit<schema::EdgeDeclaration>(name).properties
                   : edit<schema::NodeDeclaration>(name).properties;
  }

  void add_type(const TypeSurvey& type) {
    note_new_type(type);
    report(fmt::format("added the {} type {} to the schema", type.is_edge ? "edge" : "node",
                       type.name),
           type.file);
    if (!type.is_edge) {
      document_.declarations.emplace_back(proposed<schema::NodeDeclaration>(type.name));
      return;
    }
    auto edge = proposed<schema::EdgeDeclaration>(type.name);
    edge.endpoints.clear();
    for (const auto& [from, to] : type.pairs)
      edge.endpoints.push_back({{label_of(from), {}}, {label_of(to), {}}});
    document_.declarations.emplace_back(std::move(edge));
  }

  void add_pair(const std::string& name, const std::string& from, const std::string& to,
                const std::string& file, const std::string& column = {}) {
    if (from.empty() || to.empty() || find_edge_table(*graph_, name, from, to) != nullptr) return;
    const schema::EdgeType* const stored = find_edge_type(*graph_, name);
    const std::string& own = stored == nullptr ? name : stored->name;
    if (stored == nullptr && added_edges_.insert(own).second)
      std::get<schema::EdgeDeclaration>(
          document_.declarations.emplace_back(schema::EdgeDeclaration()))
          .name.text = own;
    std::vector<schema::Endpoints>& pairs = edit<schema::EdgeDeclaration>(own).endpoints;
    const schema::Endpoints pair{{from, {}}, {to, {}}};
    if (std::ranges::count(pairs, pair) > 0) return;
    pairs.push_back(pair);
    report(fmt::format("added \"edge {}: {} -> {}\" to the schema", own, from, to), file, column);
  }

  Status revise_type(const TypeSurvey& type, const schema::RecordType& stored) {
    const bool may_grow = is_inferred(plan_, type.is_edge, stored.name);
    for (const ColumnSurvey& column : type.columns) {
      if (column.property.empty() || type.tables.empty()) continue;
      if (const auto index = lookups_of(type.is_edge, stored).properties.find(column.field.name)) {
        BRAID_TRY(revise_property(type, column, stored, *index));
      } else if (may_grow && needs_property(type, column, stored)) {
        add_property(type, column, stored);
      }
    }
    for (const auto& [from, to] : type.pairs) {
      if (may_grow) add_pair(stored.name, label_of(from), label_of(to), type.file);
    }
    if (!type.former_key.empty() && stored.is_keyed()) drop_key(type, stored);
    return Unit{};
  }

  /// The ids of the stored nodes stay, so a `@key` gives way to a key in the plan.
  void drop_key(const TypeSurvey& type, const schema::RecordType& stored) {
    auto& node = edit<schema::NodeDeclaration>(stored.name);
    std::erase_if(node.constraints, [](const schema::Constraint& each) {
      return each.kind == schema::ConstraintKind::key;
    });
    for (schema::PropertyDeclaration& each : node.properties) {
      const auto index = stored.property_index(each.name.text);
      if (!index || !stored.is_key_member(*index)) continue;
      each.type.nullable = true;
      std::erase_if(each.annotations,
                    [](const schema::Annotation& one) { return one.name.text == "key"; });
    }
    const auto plan =
        std::ranges::find(document_.named, schema::load_declaration(false, stored.name).name,
                          &schema::NamedDeclaration::name);
    declare_new_key(type, document_.named.edit(plan.index()));
  }

  /// The load has another use for some columns that match no property.
  static bool needs_property(const TypeSurvey& type, const ColumnSurvey& column,
                             const schema::RecordType& stored) {
    const HeaderField& field = column.field;
    if (field.is_unnamed || field.is_index) return false;
    if (type.is_edge && is_one_of(field.key, {"fromtype", "totype"})) return false;
    if (field.key == "id")
      return type.key != nullptr && stored.is_keyed() && column.is_tracked &&
             column.values.share_in(type.key->values) < 1 &&
             type.key->profile.type().kind != columnar::ScalarKind::date;
    ValueSet name;
    name.add(stored.name);
    name.compact();
    return !is_one_of(field.key, {"type", "edge"}) || column.values.size() != 1 ||
           column.values.count_shared(name) == 0;
  }

  void add_property(const TypeSurvey& type, const ColumnSurvey& column,
                    const schema::RecordType& stored) {
    const auto& candidates = type.is_edge ? proposed<schema::EdgeDeclaration>(type.name).properties
                                          : proposed<schema::NodeDeclaration>(type.name).properties;
    // The proposal has no interfaces, so its properties stand in the order of their declarations.
    const schema::RecordType* record = proposed_.node_type(type.name);
    if (type.is_edge) record = proposed_.edge_type(type.name);
    schema::PropertyDeclaration added = candidates[*record->property_index(column.property)];
    added.type.nullable = true;
    std::erase_if(added.annotations,
                  [](const schema::Annotation& each) { return each.name.text == "key"; });
    const auto& taken = declared_in(type.is_edge, stored);
    for (int number = 2; taken.contains(added.name.text); ++number)
      added.name.text = column.property + '_' + std::to_string(number);
    if (added.name.text != column.property && added.annotations.empty()) {
      schema::Annotation& description = added.annotations.emplace_back();
      description.name.text = "description";
      description.argument = schema::Literal(column.field.name);
    }
    note_guess(type, column, stored.name, added.name.text);
    report(fmt::format("added {}.{} to the schema, as {}", stored.name, added.name.text,
                       schema::guess_word(column.profile.type())),
           column.file, column.field.column);
    properties_of(type.is_edge, stored.name).push_back(std::move(added));
  }

  Status revise_property(const TypeSurvey& type, const ColumnSurvey& column,
                         const schema::RecordType& stored, std::size_t index) {
    const Lookups& lookups = lookups_of(type.is_edge, stored);
    const schema::Guess guess = lookups.clauses.guess_of(stored, index);
    const Change change{type.is_edge, stored, index, column.file, column.field.column};
    if (guess == schema::Guess::kEmpty) return revise_empty(change, column, lookups);
    if (const Status fits = check_stated_type(lookups.plan, stored, index, column.field); !fits)
      return naming_file(fits.error(), column.file);
    const schema::Property& property = stored.properties[index];
    if (guess == schema::Guess::kNone || column.profile.is_blank() ||
        (column.profile.has_only_empty_lists() && property.type.shape == columnar::Shape::list))
      return Unit{};
    const PropertyType own = column.profile.type();
    const std::string word = schema::guess_word(property.type);
    if (schema::guess_word(own) == word && column.misfit.empty()) return Unit{};
    // The rows were not compared if the name of their type was settled later.
    const bool needs_change = column.guessed == &property
                                  ? !column.misfit.empty() || column.profile.has_versions()
                                  : schema::guess_word(wider_type(property.type, own)) != word;
    if (!needs_change && (!type.is_stored || stored.is_key_member(index))) return Unit{};
    BRAID_TRY(survey_.poll());
    BRAID_ASSIGN(const bool has_values, survey_.context.has_values(stored, type.is_edge, index));
    if (!has_values && schema::guess_word(own) != word &&
        (!stored.is_key_member(index) || own.kind == columnar::ScalarKind::string ||
         own.kind == columnar::ScalarKind::date || columnar::is_integer(own.kind))) {
      apply(change, own, "it had no value");
      return Unit{};
    }
    if (!needs_change) return Unit{};
    return widen(change, own, column.misfit.empty() ? "its new values" : column.misfit);
  }

  /// The property is text only because its column had no value, or its lists no element.
  Status revise_empty(const Change& change, const ColumnSurvey& column, const Lookups& lookups) {
    const schema::Property& property = change.type.properties[change.property];
    const std::string& was = lookups.clauses.find("guessed", property.name)->arguments[1];
    const std::string word = schema::guess_word(property.type);
    const std::string own = guess_for(column);
    const auto settle = [&](const std::string& guess) -> Status {
      note(change.is_edge, change.type.name, {"guessed", {property.name, guess}});
      return Unit{};
    };
    if (own == schema::kBlankGuess && was == schema::kEmptyGuess) return settle(own);
    if (column.profile.is_blank() || own == was) return Unit{};
    if (own == word || column.is_exported) return settle(word);
    BRAID_TRY(survey_.poll());
    BRAID_ASSIGN(const bool has_values,
                 survey_.context.has_values(change.type, change.is_edge, change.property));
    if (!has_values) {
      apply(change, column.profile.type(), "it had no value", own);
      return Unit{};
    }
    if (was == schema::kEmptyListsGuess)
      return widen(change, column.profile.type(), "values that are not lists of text");
    if (was == schema::kBlankGuess) {
      const auto problem =
          empty_guess_problem(lookups.clauses, change.type, change.property, column.field);
      return column_error(ErrorCode::type_error, problem.message, change.column, problem.remedy)
          .with("file", change.file);
    }
    const Status fits = check_stated_type(lookups.plan, change.type, change.property, column.field);
    if (!fits) return naming_file(fits.error(), change.file);
    survey_.warn("mixed_values",
                 fmt::format("the values are stored as text, because {}.{} already holds text",
                             change.type.name, property.name),
                 change.file, change.column);
    return settle(word);
  }

  /// The position of the changed property among those that a `reference` refers to.
  static std::optional<std::size_t> referred_member(const Change& key,
                                                    const schema::LoadClause* target) {
    if (target != nullptr) {
      if (property_of_column(key.type, target->arguments[1]) == key.property) return 0;
      return std::nullopt;
    }
    for (std::size_t i = 0; i < key.type.key.size(); ++i) {
      if (key.type.key[i].property == key.property) return i;
    }
    return std::nullopt;
  }

  /// An integer would no longer equal the key that it refers to.
  void widen_foreign_keys(const Change& key) {
    for (const auto& [owner, clause] : references_) {
      const std::vector<std::string>& arguments = clause->arguments;
      if (arguments[1] != key.type.name) continue;
      const Lookups& lookups = lookups_of(false, *owner);
      const auto at = referred_member(key, lookups.clauses.find("target", arguments[0]));
      if (!at || *at + 2 >= arguments.size()) continue;
      const auto index = lookups.properties.find(arguments[*at + 2]);
      if (!index || lookups.clauses.guess_of(*owner, *index) != schema::Guess::kType) continue;
      const PropertyType& was = owner->properties[*index].type;
      if (columnar::is_integer(was.kind))
        apply({false, *owner, *index, key.file, key.column},
              {.shape = was.shape, .enum_values = {}}, "it refers to " + key.type.name);
    }
  }

  void list_references() {
    for (const schema::NamedDeclaration& plan : plan_) {
      const schema::NodeType* const owner = graph_->node_type(plan.labels.front());
      for (const schema::LoadClause& clause : plan.clauses) {
        if (clause.word == "reference" && owner != nullptr)
          references_.emplace_back(owner, &clause);
      }
    }
  }

  Status widen(const Change& change, const PropertyType& own, const std::string& cause) {
    const schema::Property& property = change.type.properties[change.property];
    const bool is_key = change.type.is_key_member(change.property);
    // As text, the stored amounts would lack their unit.
    const bool has_unit =
        lookups_of(change.is_edge, change.type).clauses.find("unit", property.name) != nullptr;
    // Only a document holds both lists and other values.
    PropertyType last;
    if (property.type.shape == columnar::Shape::list) last.kind = columnar::ScalarKind::json;
    for (const PropertyType& wider : {wider_type(property.type, own), last}) {
      const bool is_possible = is_key ? wider.kind != columnar::ScalarKind::f64 &&
                                            schema::can_widen_key(property.type, wider)
                                      : schema::can_widen(property.type, wider);
      if (has_unit && !columnar::is_numeric(wider.kind)) continue;
      if (!is_possible || schema::guess_word(wider) == schema::guess_word(property.type)) continue;
      apply(change, wider, "of " + cause);
      return Unit{};
    }
    if (schema::guess_word(property.type) == "String" || survey_.skips_bad_rows) return Unit{};
    return column_error(
               ErrorCode::type_error,
               fmt::format("{}.{} cannot be widened from {} to hold {}{}", change.type.name,
                           property.name, schema::guess_word(property.type), cause,
                           is_key ? ", because the ids of its rows would change" : ""),
               change.column,
               survey_.context.may_skip_rows
                   ? "correct the value, use <rejects>, or infer a new graph from all files"_refs
                   : "correct the value, or infer a new graph from all files")
        .with("file", change.file);
  }

  void apply(const Change& change, const PropertyType& wider, const std::string& reason,
             const std::string& guess = {}) {
    const schema::Property& property = change.type.properties[change.property];
    if (!changed_.insert(&property).second) return;
    if (!change.is_edge && wider == PropertyType()) text_keys_.push_back(change);
    const auto& declared = declared_in(change.is_edge, change.type);
    if (const auto at = declared.find(property.name); at != declared.end()) {
      schema::PropertyDeclaration& each =
          properties_of(change.is_edge, change.type.name)[at->second];
      each.type.kind = wider.kind;
      each.type.shape = wider.shape;
      each.type.vector_size = wider.vector_size;
    }
    note(change.is_edge, change.type.name,
         {"guessed", {property.name, guess.empty() ? schema::guess_word(wider) : guess}});
    report(fmt::format("changed {}.{} from {} to {}, because {}", change.type.name, property.name,
                       schema::guess_word(property.type), schema::guess_word(wider), reason),
           change.file, change.column);
  }

  /// The keys of the nodes that an edge list creates are its endpoints.
  Status widen_created_keys(const TypeSurvey& edge) {
    for (const auto& [name, link] : edge.links) {
      for (const EndpointSurvey& end : link) {
        if (end.found.size() != 1 || end.values.has_only_integers() ||
            !survey_.table_of(edge).options.create_nodes)
          continue;
        const schema::NodeType* const node = graph_->node_type(label_of(*end.found.begin()));
        if (node == nullptr || node->key.size() != 1) continue;
        const std::size_t key = node->key.front().property;
        if (columnar::is_integer(node->properties[key].type.kind) &&
            schema::guess_of(schema::find_plan(plan_, false, node->name), *node, key) !=
                schema::Guess::kNone)
          BRAID_TRY(
              widen({false, *node, key, end.file, end.column}, {}, "endpoints that are text"));
      }
    }
    return Unit{};
  }

  /// A foreign key that the stored rows could have had is one that the user has removed.
  Result<bool> is_new_reference(const TypeSurvey& type, const Reference& reference) {
    if (new_.contains(&type)) return true;
    const schema::NodeType* const stored = find_node_type(*graph_, type.name);
    if (stored == nullptr || !is_inferred(plan_, false, stored->name)) return false;
    const auto index = lookups_of(false, *stored).properties.find(reference.column->field.name);
    if (!index || new_.contains(&survey_.types[reference.type]) || reference.is_given) return true;
    if (!type.is_stored) return reference.column->is_new;
    BRAID_TRY(survey_.poll());
    BRAID_ASSIGN(const bool has_values, survey_.context.has_values(*stored, false, *index));
    return !has_values;
  }

  Status add_foreign_keys(const TypeSurvey& type) {
    if (type.is_edge) return widen_created_keys(type);
    std::size_t own = 0;
    while (&survey_.types[own] != &type) ++own;
    for (const Reference& each : type.references) {
      BRAID_ASSIGN(const bool is_new, is_new_reference(type, each));
      if (is_new)
        add_pair(each.name, label_of(own), label_of(each.type), each.column->file,
                 each.column->field.column);
    }
    if (!new_.contains(&type) || type.tables.empty() || type.key == nullptr) return Unit{};
    for (const auto& [owner, column] : waiting_references(survey_, type))
      add_pair(edge_name_of(column, type.name), owner, type.name, type.file);
    return Unit{};
  }

  Survey& survey_;
  const schema::NamedList& plan_;
  /// A copy, because Survey::catalog is replaced.
  const schema::Schema proposed_;
  /// Null for a new graph.
  const schema::Schema* graph_;
  schema::Document document_;
  std::set<const TypeSurvey*> new_;
  std::map<const schema::RecordType*, Lookups> lookups_;
  /// The `reference` clauses of the plan, each with its node type.
  std::vector<std::pair<const schema::NodeType*, const schema::LoadClause*>> references_;
  std::set<std::string> added_edges_;
  std::set<const schema::Property*> changed_;
  /// The properties that have become text, until the foreign keys to them have followed.
  std::vector<Change> text_keys_;
};

}  // namespace

std::vector<std::pair<std::string, std::string>> waiting_references(const Survey& survey,
                                                                    const TypeSurvey& target) {
  const InputPlan& stored = survey.context.plan;
  std::vector<std::pair<std::string, std::string>> found;
  for (const schema::NamedDeclaration& plan : stored.declarations) {
    if (plan.is_edge) continue;
    const std::string& label = plan.labels.front();
    std::vector<std::string> columns;
    for (const auto& [word, arguments] : plan.clauses) {
      if (word == "column" && stored.graph->is_schemaless()) columns.push_back(arguments[0]);
    }
    const schema::NodeType* const type = stored.graph->node_type(label);
    if (type != nullptr && is_inferred(stored.declarations, false, label)) {
      for (const schema::Property& property : type->properties) columns.push_back(property.name);
    }
    for (std::string& column : columns) {
      const auto is_found = [&](const TypeSurvey& each) {
        return each.name == label &&
               std::ranges::any_of(each.references, [&](const Reference& own) {
                 return own.column->field.key == match_key(column);
               });
      };
      if (is_id_name(column) && target.is_called(stem_of(column)) &&
          !is_planned_column(&plan, column) && std::ranges::none_of(survey.types, is_found))
        found.emplace_back(label, std::move(column));
    }
  }
  return found;
}

Status grow_schema(Survey& survey) {
  const schema::Schema* const graph = survey.context.plan.graph;
  if (!survey.is_schemaless) return SchemaGrower(survey).run();
  survey.catalog.reset();
  if (graph != nullptr) survey.proposal.schema.clear();
  return Unit{};
}

}  // namespace braid::tabular::infer
