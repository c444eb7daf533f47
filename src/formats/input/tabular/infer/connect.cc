// SPDX-License-Identifier: Apache-2.0
// Finds the endpoint types of edges and the foreign keys of nodes, which settles the keys.
#include <algorithm>

#include <fmt/format.h>

#include "formats/input/tabular/infer/edge_list.h"
#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/keys.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/hints.h"

namespace braid::tabular::infer {
namespace {

class TypeConnector {
 public:
  explicit TypeConnector(Survey& survey) : survey_(survey), types_(survey.types) {}

  Status run() {
    const std::size_t count = types_.size();  // the types of created nodes follow
    for (std::size_t i = 0; i < count; ++i) {
      BRAID_TRY(survey_.poll());
      if (types_[i].is_edge) BRAID_TRY(connect(types_[i]));
    }
    report_endpoints();
    for (TypeSurvey& type : types_) type.references = find_references(survey_, type);
    // A key changes only if nothing refers to the present one.
    for (const TypeSurvey& type : types_) {
      for (const Reference& reference : type.references) {
        TypeSurvey& target = types_[reference.type];
        if (reference.key == target.key && reference.evidence != Reference::Evidence::kChance)
          target.is_key_fixed = true;
      }
    }
    for (std::size_t i = 0; i < count; ++i) {
      TypeSurvey& type = types_[i];
      BRAID_TRY(survey_.poll());
      report_declared_keys(type);
      std::vector<Reference> accepted;
      for (Reference& each : type.references) {
        if (accept(type, each)) accepted.push_back(std::move(each));
      }
      type.references = std::move(accepted);
    }
    for (TypeSurvey& type : types_) {
      const bool needs_key = !type.references.empty() && type.key == nullptr && !type.is_key_fixed;
      if (needs_key && type.columns.front().field.is_unnamed &&
          can_be_key(type, type.columns.front()))
        type.key = &type.columns.front();
    }
    for (std::size_t i = 0; i < count; ++i) check_ids(types_[i]);
    return Unit{};
  }

 private:
  /// The node type for an endpoint that no table has. It is added if it is new.
  std::size_t created_type(const EndpointSurvey& end) {
    std::string name = end.type.empty() ? end.space : end.type;
    if (name.empty()) name = "Node";
    std::size_t index = 0;
    while (index < types_.size() &&
           !(types_[index].tables.empty() && types_[index].is_called(name)))
      ++index;
    const bool is_new = index == types_.size();
    TypeSurvey& type = is_new ? types_.emplace_back() : types_[index];
    if (is_new) {
      type.source_name = name;
      type.is_key_fixed = true;
      type.key = &type.columns.emplace_back();
    }
    if (type.is_stored) return index;
    ColumnSurvey& key = type.columns.front();
    key.values.unite(end.values);
    key.field = {
        .name = "id", .key = "id", .declared = key.values.has_only_integers() ? "long" : "string"};
    key.profile = {};
    key.profile.declare(key.field, {});
    if (!end.space.empty()) type.spaces.insert(end.space);
    return index;
  }

  /// Finds the fewest node types that have the endpoint's values, greedily. Leaves the other
  /// values.
  void find_types(const TypeSurvey& edge, EndpointSurvey& end, bool is_from) {
    while (end.found.empty() || end.values.size() > 0) {
      std::vector<Match> found = matching_keys(survey_, edge, end, end.values, is_from);
      std::erase_if(found, [&](const Match& match) {
        // Where two types share ids, a load could not tell which of them an edge means.
        return std::ranges::any_of(end.found, [&](std::size_t other) {
          return other == match.type || types_[other].space != types_[match.type].space ||
                 (!edge.has_records && match.values->count_shared(types_[other].id_values()) > 0);
        });
      });
      if (found.empty()) return;
      const Match& best = found.front();
      TypeSurvey& type = types_[best.type];
      if (found.size() > 1 && found[1].type != best.type && found[1].share >= 1 &&
          found[1].hint == best.hint) {
        survey_.warn(
            "endpoint_type",
            fmt::format("the values are keys of both {0} and {1}; name the node type of this "
                        "endpoint with <{2}_type>"_refs,
                        excerpt_of(type.source_name), excerpt_of(types_[found[1].type].source_name),
                        is_from ? "from" : "to"),
            end.file, end.column);
      }
      type.key = best.key;
      type.is_key_fixed = true;
      end.found.insert(best.type);
      end.values = end.values.without(*best.values);
    }
  }

  /// Edges may refer to the index that a data frame wrote before its nodes, which a load skips.
  bool try_index_column(const EndpointSurvey& end) {
    for (std::size_t i = 0; i < survey_.tables.size() && end.values.has_only_integers(); ++i) {
      TableSurvey& table = survey_.tables[i];
      if (table.index_column.empty() || !table.id_column.empty() ||
          !table.endpoint_columns[0].empty() || end.values.distinct() > table.rows)
        continue;
      InputOptions& options = survey_.revise(i);
      options.rename.emplace_back(table.index_column, "index");
      options.id_column = table.id_column = table.index_column;
    }
    return survey_.revisions.is_pending;
  }

  bool may_create(const TypeSurvey& edge, const EndpointSurvey& end) const {
    if (creates_nodes(survey_, edge)) return true;
    if (edge.has_records) return false;
    const TableSurvey& own = survey_.table_of(edge);
    const bool is_named =
        !end.type.empty() && (edge.may_create_nodes || end.type == own.options.from_type ||
                              end.type == own.options.to_type);
    return is_named || std::ranges::none_of(types_, [&](const TypeSurvey& type) {
             if (type.is_edge || type.tables.empty()) return false;
             const TableSurvey& table = survey_.table_of(type);
             return !(edge.may_create_nodes || own.has_row_types) || table.states_ids ||
                    (table.role == FileRole::kNodes && table.family == own.family);
           });
  }

  void create_nodes(const TypeSurvey& edge, std::size_t link_table, const EndpointSurvey& end) {
    for (const std::size_t index : edge.tables) {
      if (link_table != TypeSurvey::kAllTables && index != link_table) continue;
      creating_.insert(index);
      const InputOptions& options = survey_.tables[index].options;
      if (options.create_nodes) continue;
      const bool is_named = !options.from_type.empty() && !options.to_type.empty();
      survey_.warn(
          "created_nodes",
          fmt::format("no file has the nodes of type {}, so they come from the endpoints{}",
                      excerpt_of(types_[*end.found.begin()].source_name),
                      is_named ? "" : "; <from_type> and <to_type> name their types"_refs),
          survey_.tables[index].name);
    }
  }

  /// Deals with the values that no table has.
  Status settle(const TypeSurvey& edge, std::size_t table, EndpointSurvey& end) {
    if (end.found.empty() && try_index_column(end)) return Unit{};
    if (end.found.empty() && !may_create(edge, end)) {
      return column_error(ErrorCode::type_error,
                          "no file has the nodes that the edges of " +
                              excerpt_of(edge.source_name) + " refer to",
                          end.column,
                          "add the node files and name their keys with <id_column>, or pass "
                          "<create_nodes>"_refs)
          .with("file", end.file);
    }
    if (end.found.empty()) end.found.insert(created_type(end));
    const TypeSurvey& first = types_[*end.found.begin()];
    const bool extends_list =
        first.is_called("Node") && may_create(edge, end) && end.values.size() > 0;
    if (first.tables.empty() && (!first.is_stored || extends_list)) {
      create_nodes(edge, table, end);
    } else if (end.values.size() > 0) {
      auto& [values, column] = dangling_[end.file];
      values.unite(end.values);
      if (column.empty()) column = end.column;
    }
    return Unit{};
  }

  Status connect(TypeSurvey& edge) {
    // An export of an edge type with several pairs and no rows.
    if (edge.links.empty()) edge.links[{TypeSurvey::kAllTables, ""}].fill({.file = edge.file});
    for (auto& [name, link] : edge.links) {
      find_types(edge, link[0], true);
      find_types(edge, link[1], false);
      for (EndpointSurvey& end : link) BRAID_TRY(settle(edge, name.first, end));
      for (const std::size_t source : link[0].found) {
        for (const std::size_t target : link[1].found) edge.pairs.emplace(source, target);
      }
    }
    return Unit{};
  }

  void report_endpoints() {
    for (const std::size_t table : creating_) survey_.tables[table].options.create_nodes = true;
    for (const TableSurvey& table : survey_.tables) {
      if (table.endpoint_columns[0].empty()) continue;
      const auto entry = dangling_.extract(table.name);
      if (entry.empty()) continue;
      const char* const remedy =
          survey_.context.may_skip_rows
              ? "<rejects> loads the other edges, and <create_nodes> adds the nodes"_refs
              : "correct them, or add the nodes with <create_nodes>"_refs;
      survey_.warn(
          "dangling_endpoints",
          fmt::format("no node was found for {} of the values; {}", entry.mapped().first.distinct(),
                      table.options.create_nodes ? "these nodes are created" : remedy),
          table.name, entry.mapped().second);
    }
  }

  /// Returns whether the foreign key becomes edges.
  bool accept(const TypeSurvey& type, Reference& reference) {
    const ColumnSurvey& column = *reference.column;
    TypeSurvey& target = types_[reference.type];
    const bool is_given = std::ranges::any_of(survey_.tables, [&](const TableSurvey& table) {
      return table.name == column.file &&
             std::ranges::count(table.endpoint_columns, column.field.column) > 0;
    });
    const bool has_own_table = std::ranges::any_of(types_, [&](const TypeSurvey& edge) {
      return edge.is_edge && edge.is_called(edge_name_of(column.field.name, target.source_name)) &&
             std::ranges::any_of(edge.pairs,
                                 [&](const auto& pair) { return &types_[pair.first] == &type; });
    });
    const bool is_stated = std::ranges::any_of(
        survey_.table_of(type).options.references,
        [&](const auto& given) { return match_key(given.first) == column.field.key; });
    // The plan was made from the same types, and a few more rows are no reason to change it.
    constexpr std::uint64_t kTellingRows = 20;
    const bool is_settled =
        type.plan != nullptr && target.is_stored && !column.is_new &&
        reference.evidence <
            (type.rows < kTellingRows ? Reference::Evidence::kName : Reference::Evidence::kValues);
    if (is_given || has_own_table || is_stated || is_settled) return false;
    const std::string name = excerpt_of(target.source_name);
    std::string problem;
    if (reference.evidence == Reference::Evidence::kChance) {
      if (type.is_edge || target.tables.empty() ||
          (column.is_text() && !is_id_name(column.field.name)))
        return false;
      problem = fmt::format("its values occur in {}, perhaps by chance; {} makes edges of them",
                            name, reference_hint(column.field.column, target.source_name));
    } else if (type.is_edge) {
      problem = "it refers to " + name +
                ", but the rows are edges; <id_column @row> makes them nodes, with an edge for "
                "each foreign key"_refs;
    } else if (reference.key == nullptr && target.key != nullptr && target.is_key_fixed) {
      problem =
          "it refers to a column of " + name + " other than the key; <id_column> sets the key"_refs;
    }
    if (!problem.empty()) {
      survey_.warn("not_a_foreign_key", "the column gives no edges: " + problem, column.file,
                   column.field.column);
      return false;
    }
    if (column.field.is_unnamed && !column.is_text()) {
      survey_.warn("guessed_foreign_key",
                   "only its integers suggest that the column refers to " + name +
                       "; if it does not, name the columns with <columns>"_refs,
                   column.file, column.field.column);
    }
    const bool has_gaps = reference.key != nullptr && !can_be_key(target, *reference.key);
    reference.is_by_column = reference.key != target.key && (target.is_key_fixed || has_gaps);
    if (!reference.is_by_column) target.key = reference.key;
    if (!reference.is_by_column || !has_gaps) target.is_key_fixed = true;
    return true;
  }

  void report_declared_keys(const TypeSurvey& type) {
    if (type.tables.empty()) return;
    const TableSurvey& table = survey_.table_of(type);
    for (const ForeignKey& key : table.info.foreign_keys) {
      const std::string name = join_words(key.columns, ", ");
      const auto is_it = [&](const Reference& each) { return each.column->field.column == name; };
      if (key.columns.size() > 1 || is_planned_column(type.plan, name) ||
          std::ranges::any_of(type.references, is_it) ||
          std::ranges::count(table.endpoint_columns, name) > 0)
        continue;
      survey_.warn(
          "not_a_foreign_key",
          fmt::format("the foreign key gives no edges: it must refer to one unique column of "
                      "text or integers in {}; create the edges with MATCH and CREATE",
                      excerpt_of(key.table)),
          table.name, name);
    }
  }

  void check_ids(TypeSurvey& type) {
    if (!type.is_edge && !type.tables.empty() && type.id_values().has_duplicates()) {
      survey_.warn("duplicate_ids",
                   survey_.context.may_skip_rows
                       ? "some nodes have the same id; <rejects> sets such rows aside"_refs
                       : "some nodes have the same id; give each its own",
                   type.file);
    }
    for (ColumnSurvey& column : type.columns) {
      if (type.ids.count() > 0 || !column.is_property) continue;
      if (type.is_edge) {
        if (column.field.name == "id" && column.is_tracked && !column.values.has_duplicates() &&
            (!type.has_records || column.is_text()))
          column.is_property = false;
      } else if (type.plan == nullptr && key_name_rank(type, column.field) > kCertainKeyRank &&
                 &column != type.key && !can_be_key(type, column)) {
        survey_.warn(
            "not_a_key",
            column.values.has_duplicates() && !can_be_target(type, column)
                ? "the column is not the key, because some of its values repeat"
                : "the column is not the key, because some of its values are missing, or are "
                  "neither text nor integers",
            column.file, column.field.column);
      }
    }
  }

  Survey& survey_;
  std::deque<TypeSurvey>& types_;
  /// The tables whose endpoints become nodes.
  std::set<std::size_t> creating_;
  /// By file: the endpoints without a node, and a column that has one.
  std::map<std::string, std::pair<ValueSet, std::string>> dangling_;
};

}  // namespace

Status connect_types(Survey& survey) { return TypeConnector(survey).run(); }

}  // namespace braid::tabular::infer
