// SPDX-License-Identifier: Apache-2.0
// Decides which tables are edges. The rules run in the order of their certainty, because a table of
// edges is no endpoint, and an endpoint is no table of edges.
#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "formats/input/tabular/infer/edge_list.h"
#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/keys.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/hints.h"

namespace braid::tabular::infer {
namespace {

class Classifier {
 public:
  explicit Classifier(Survey& survey) : survey_(survey), types_(survey.types) {}

  Status run() {
    for (TypeSurvey& type : types_) {
      if (type.is_undecided) BRAID_TRY(check_matrix(type));
    }
    for_undecided(&Classifier::check_declarations);
    for_undecided(&Classifier::try_usual_names);
    for (const TypeSurvey& type : types_) keep_endpoints_as_nodes(type);
    for_undecided(&Classifier::check_header);
    for_undecided(&Classifier::try_triples);
    const bool are_all_lists = std::ranges::all_of(types_, [&](TypeSurvey& type) {
      return type.is_edge || (type.is_undecided && is_plain_list(type));
    });
    if (!are_all_lists) {
      // A table whose first column is unique by chance must not become the endpoint of another.
      for (TypeSurvey& type : types_) {
        if (type.is_undecided && type.key != nullptr) try_foreign_keys(type);
      }
      for_undecided(&Classifier::try_foreign_keys);
      for_undecided(&Classifier::try_matching_values);
    }
    for_undecided(&Classifier::try_edge_list);
    for_undecided(&Classifier::doubt_nodes);
    return Unit{};
  }

 private:
  static constexpr std::uint64_t kRelationsMax = 500;
  static constexpr double kMostValues = 0.9;

  void for_undecided(void (Classifier::*rule)(TypeSurvey&)) {
    for (TypeSurvey& type : types_) {
      if (type.is_undecided && survey_.poll()) (this->*rule)(type);
    }
  }

  static EndpointSurvey endpoint_of(const ColumnSurvey& column) {
    return {.column = column.field.column, .file = column.file};
  }

  std::vector<Match> matches(const TypeSurvey& type, const ColumnPair& pair, bool is_from) const {
    const ColumnSurvey& column = is_from ? *pair.from : *pair.to;
    return matching_keys(survey_, type, endpoint_of(column), column.values, is_from);
  }

  /// An edge list that is not rather a table of nodes and their classes.
  bool is_plain_list(TypeSurvey& type) const {
    const std::optional<ColumnPair> pair = as_edge_list(survey_, type);
    return pair && (pair->names != ColumnPair::Names::kAny || pair->from->values.has_duplicates() ||
                    pair->to->values.distinct() * 2 > type.rows);
  }

  /// Returns true if the table is to be read again, with a type for each value of the column.
  bool split_by_relation(const TypeSurvey& type, const ColumnPair& pair) {
    const ColumnSurvey& relation = *pair.relation;
    if (!type.is_named_by_file || relation.spellings.size() != type.tables.size()) return false;
    std::uint64_t count = 0;  // files such as train.txt and test.txt must be treated alike
    for (const TypeSurvey& other : types_) {
      for (const ColumnSurvey& column : other.columns) {
        if (column.field.key == relation.field.key && other.columns.size() == type.columns.size())
          count = std::max(count, column.values.distinct());
      }
    }
    const bool is_directed = direction_of(pair.from->field.name, pair.to->field.name) != 0;
    if (is_directed || pair.names == ColumnPair::Names::kUsual || count > kRelationsMax) {
      survey_.warn("edge_types",
                   fmt::format("the column stays a property; {} makes an edge type of each value",
                               rename_hint(relation.field.column, ":TYPE")),
                   relation.file, relation.field.column);
      return false;
    }
    for (const auto& [table, spelling] : relation.spellings) {
      InputOptions& options = survey_.revise(table);
      options.rename.emplace_back(spelling, ":TYPE");
      options.from_column = pair.from->field.column;
      options.to_column = pair.to->field.column;
    }
    survey_.revisions.warnings.push_back(
        {"triples",
         "the rows were read as triples, with an edge type for each value of this column; <type> "
         "gives them one type, and keeps the column as a property"_refs,
         relation.file, 0, relation.field.column});
    return true;
  }

  LinkSurvey& make_edge(TypeSurvey& type, const ColumnPair& pair) {
    const bool is_split = pair.relation != nullptr && split_by_relation(type, pair);
    if (!is_split && pair.names == ColumnPair::Names::kAny &&
        survey_.table_of(type).info.foreign_keys.empty()) {
      survey_.warn(
          "endpoint_columns",
          fmt::format("the rows were read as edges from \"{}\" to \"{}\"; <from_column> and "
                      "<to_column> set the endpoints, and <id_column @row> makes them nodes"_refs,
                      excerpt_of(pair.from->field.column), excerpt_of(pair.to->field.column)),
          type.file);
    }
    type.is_edge = true;
    type.is_undecided = false;
    type.key = nullptr;
    LinkSurvey& link = type.links[{TypeSurvey::kAllTables, ""}];
    for (std::size_t side = 0; side < 2; ++side) {
      ColumnSurvey& column = side == 0 ? *pair.from : *pair.to;
      column.is_property = false;
      link[side] = endpoint_of(column);
      link[side].values = column.values;
      for (const auto& [table, spelling] : column.spellings)
        survey_.tables[table].endpoint_columns[side] = spelling;
    }
    return link;
  }

  void check_declarations(TypeSurvey& type) {
    const TableSurvey& own = survey_.table_of(type);
    for (const auto& [names, target] : own.options.references) {
      for (const ColumnSurvey& column : type.columns) {
        if (std::ranges::count(split_keys(names, ','), column.field.column) > 0)
          type.is_undecided = false;
      }
    }
    if (own.role == FileRole::kNodes && type.key != nullptr) type.is_undecided = false;
    for (const TableSurvey& table : survey_.tables) {
      for (const ForeignKey& key : table.info.foreign_keys) {
        if (table.source == own.source && key.table == own.info.name) type.is_undecided = false;
      }
    }
    if (type.is_undecided && !own.info.foreign_keys.empty()) try_foreign_keys(type);
    // An endpoint is one column.
    for (const ForeignKey& key : own.info.foreign_keys) {
      if (key.columns.size() > 1) type.is_undecided = false;
    }
  }

  void try_usual_names(TypeSurvey& type) {
    const std::vector<ColumnPair> pairs = column_pairs(type);
    if (pairs.empty() || pairs.front().names != ColumnPair::Names::kUsual) return;
    const ColumnPair& pair = pairs.front();
    const auto list = as_edge_list(survey_, type);
    const bool is_list = list && list->names == ColumnPair::Names::kUsual;
    const bool has_nodes = pair.from->is_tracked && pair.to->is_tracked &&
                           !matches(type, pair, true).empty() &&
                           !matches(type, pair, false).empty();
    if (!has_nodes && (!is_list || has_own_key(survey_, type, pair))) return;
    type.may_create_nodes = is_list;
    make_edge(type, pair);
  }

  /// A table must hold nodes if no other fits an endpoint as well.
  void keep_endpoints_as_nodes(const TypeSurvey& edge) {
    for (const auto& [name, link] : edge.links) {
      for (const EndpointSurvey& end : link) {
        const auto found = matching_keys(survey_, edge, end, end.values, &end == link.data());
        if (found.size() == 1 || (found.size() > 1 && found[1].share < found[0].share))
          types_[found[0].type].is_undecided = false;
      }
    }
  }

  /// The type whose key has the name of the column as a value.
  const TypeSurvey* owner_of_name(const ColumnSurvey& column) const {
    ValueSet name;
    name.add(column.field.column);
    const auto found = std::ranges::find_if(types_, [&](const TypeSurvey& other) {
      return !other.is_edge && name.count_shared(other.id_values()) > 0;
    });
    return found == types_.end() ? nullptr : &*found;
  }

  /// The columns of an adjacency matrix are named after nodes.
  Status check_matrix(TypeSurvey& type) {
    if (type.columns.size() < 4) return Unit{};
    for (std::size_t i = 1; i < type.columns.size(); ++i) {
      const ColumnSurvey& column = type.columns[i];
      if (column.is_text() || owner_of_name(column) == nullptr) return Unit{};
    }
    type.is_undecided = false;
    const std::string remedy =
        "for edges, write one row for each, or save it as Matrix Market; <id_column> confirms "
        "nodes"_refs;
    if (survey_.table_of(type).role != FileRole::kEdges) {
      survey_.warn("matrix", "the rows became nodes, but look like an adjacency matrix; " + remedy,
                   type.file);
      return Unit{};
    }
    return Error(ErrorCode::unsupported, "the table is an adjacency matrix, not a list of edges")
        .with("file", type.file)
        .with("remedy", remedy);
  }

  /// A small file of triples may show its shape only through the relations of a larger one.
  void try_triples(TypeSurvey& type) {
    const std::optional<ColumnPair> pair = as_edge_list(survey_, type);
    if (!pair || type.columns.size() != 3 || pair->relation != &type.columns[1] ||
        pair->from != &type.columns.front())
      return;
    for (TypeSurvey& other : types_) {
      if (!other.is_undecided || other.columns.size() != 3 ||
          other.columns[1].field.key != pair->relation->field.key ||
          other.columns[1].values.count_shared(pair->relation->values) == 0)
        continue;
      other.may_create_nodes = true;
      make_edge(other, {&other.columns[0], &other.columns[2], pair->names, &other.columns[1]});
    }
  }

  /// The CSV reader takes a first row of nothing but text to be the header.
  void check_header(TypeSurvey& type) {
    const TableSurvey& table = survey_.table_of(type);
    if (type.columns.empty() || table.header.empty() || table.is_headerless) return;
    const TypeSurvey* const owner = owner_of_name(type.columns.front());
    if (owner == nullptr) return;
    const auto holds_keys = [&](const ColumnSurvey& column) {
      const TypeSurvey* const other = owner_of_name(column);
      return other != nullptr && other != &type && column.values.share_in(other->id_values()) >= 1;
    };
    const CsvOptions& csv = table.options.csv;
    if (type.columns.size() > 1 && !csv.has_header.has_value() && csv.columns.empty() &&
        holds_keys(type.columns[0]) && holds_keys(type.columns[1])) {
      survey_.revise(*type.tables.begin()).csv.has_header = false;
      survey_.revisions.warnings.push_back({"no_header",
                                            "the first row is data, because it holds keys of other "
                                            "files; pass <no_header> or <header>"_refs,
                                            type.file});
      type.is_undecided = false;
      return;
    }
    survey_.warn("header",
                 "the name of the column is a key of " + excerpt_of(owner->source_name) +
                     "; if the first row is data, pass <no_header>"_refs,
                 type.file, type.columns.front().field.column);
  }

  std::vector<Reference> likely_references(TypeSurvey& type) const {
    std::vector<Reference> found = find_references(survey_, type, /*is_for_edges=*/true);
    std::erase_if(found, [&](const Reference& each) {
      return each.evidence == Reference::Evidence::kChance || each.is_list ||
             &types_[each.type] == &type;
    });
    return found;
  }

  /// A table without a key of its own joins the two types that it refers to. So does one with a
  /// third foreign key, if the two are the same type.
  void try_foreign_keys(TypeSurvey& type) {
    std::vector<Reference> found = likely_references(type);
    if (found.size() < 2) return;
    const std::vector<Reference> all = found;
    if (found.size() == 3) {
      std::erase_if(found, [&](const Reference& each) {
        return std::ranges::count(all, each.type, &Reference::type) == 1;
      });
    }
    const bool is_told = survey_.table_of(type).role == FileRole::kEdges;
    if (found.size() != 2 && is_told) return;
    type.is_undecided = false;
    if (found.size() != 2) return;
    if (direction_of(found[0].column->field.name, found[1].column->field.name) < 0)
      std::swap(found[0], found[1]);
    ColumnPair pair{found[0].column, found[1].column};
    if (has_own_key(survey_, type, pair) && !is_told) return;
    for (const ColumnPair& named : column_pairs(type)) {
      if (named.from == pair.from && named.to == pair.to && named.names <= pair.names) pair = named;
    }
    const auto is_filled = [&](const Reference& each) {
      const std::uint64_t count = each.column->profile.value_count();
      return count == type.rows || (found[0].type == found[1].type && count * 10 >= type.rows * 9);
    };
    if (!std::ranges::all_of(found, is_filled) ||
        (found[0].type == found[1].type && found[0].key != found[1].key))
      return;
    LinkSurvey& link = make_edge(type, pair);
    for (std::size_t side = 0; side < 2; ++side) {
      if (found[side].evidence >= Reference::Evidence::kName || !found[side].column->is_text())
        link[side].type = types_[found[side].type].source_name;
      types_[found[side].type].is_undecided = false;
    }
  }

  /// Whether the tables of nodes have nearly all values of the column.
  bool refers(const TypeSurvey& type, const ColumnPair& pair, bool is_from) const {
    const ColumnSurvey& column = is_from ? *pair.from : *pair.to;
    const std::vector<Match> found = matches(type, pair, is_from);
    if (found.empty() || !may_hold_ids(column)) return false;
    if (found.front().hint >= 2) return true;
    if (column.is_text()) {
      ValueSet rest = column.values;
      for (const Match& match : found) rest = rest.without(*match.values);
      return rest.distinct() * 3 <= column.values.distinct();
    }
    // A user_id is no movie_id, whatever its values.
    const Match& best = found.front();
    const std::string& name = column.field.name;
    if (pair.names == ColumnPair::Names::kAny && is_id_name(name) &&
        !are_of_one_kind(pair.from->field.name, pair.to->field.name) &&
        !names_a_person_of(name, types_[best.type].source_name)) {
      const std::string owner = best.key == nullptr ? "" : stem_of(best.key->field.name);
      const bool is_chosen = !types_[best.type].tables.empty() || stem_of(name).empty();
      return is_chosen && best.share >= 1 && stem_of(name).ends_with(owner);
    }
    return best.share >= kMostValues &&
           (pair.names != ColumnPair::Names::kAny || is_id_name(column.field.name) ||
            type.columns.size() == 2 || survey_.table_of(type).role == FileRole::kEdges);
  }

  bool names_another_kind(const ColumnSurvey& column, const Match& match) const {
    const std::string& name = column.field.name;
    return is_id_name(name) && !stem_of(name).empty() &&
           !names_a_person_of(name, types_[match.type].source_name);
  }

  void try_matching_values(TypeSurvey& type) {
    const bool is_told = survey_.table_of(type).role == FileRole::kEdges;
    for (const ColumnPair& pair : column_pairs(type)) {
      if (type.rows == 0 || (has_own_key(survey_, type, pair) && !is_told) ||
          !refers(type, pair, true) || !refers(type, pair, false))
        continue;
      const Match from = matches(type, pair, true).front();
      const Match to = matches(type, pair, false).front();
      // The values of user_id may well occur among those of movie_id.
      const bool is_chance = !pair.from->is_text() &&
                             ((from.hint == 2) != (to.hint == 2) ||
                              (from.hint < 2 && names_another_kind(*pair.from, from) &&
                               names_another_kind(*pair.to, to))) &&
                             !are_of_one_kind(pair.from->field.name, pair.to->field.name);
      if (from.type == to.type && (from.key != to.key || is_chance)) continue;
      make_edge(type, pair);
      keep_endpoints_as_nodes(type);
      return;
    }
  }

  void try_edge_list(TypeSurvey& type) {
    const std::optional<ColumnPair> pair = as_edge_list(survey_, type);
    if (!pair || !survey_.table_of(type).info.foreign_keys.empty()) return;
    const std::vector<Reference> found = likely_references(type);
    const bool is_guess = pair->names == ColumnPair::Names::kAny && !pair->is_bipartite;
    if (is_guess && found.size() == 1 && !pair->from->values.has_duplicates() &&
        !is_plain_list(type))
      return;
    type.may_create_nodes = true;
    LinkSurvey& link = make_edge(type, *pair);
    for (std::size_t side = 0; pair->is_bipartite && side < 2; ++side) {
      const ColumnSurvey* const column = side == 0 ? pair->from : pair->to;
      const auto reference = std::ranges::find(found, column, &Reference::column);
      const std::string stem = stem_of(column->field.name);
      link[side].type = reference != found.end()     ? types_[reference->type].source_name
                        : type_name_of(stem).empty() ? stem
                                                     : node_type_name_of(stem);
    }
  }

  void doubt_nodes(TypeSurvey& type) {
    const std::vector<Reference> found = find_references(survey_, type);
    const bool is_told = survey_.table_of(type).role == FileRole::kEdges;
    for (const ColumnPair& pair : column_pairs(type)) {
      const auto is_used = [&](const Reference& each) {
        return each.evidence != Reference::Evidence::kChance &&
               (each.column == pair.from || each.column == pair.to);
      };
      const bool is_plausible =
          pair.names == ColumnPair::Names::kUsual || is_told ||
          (pair.names == ColumnPair::Names::kPaired
               ? overlap_of(pair) > 0
               : type.key == nullptr && pair.from->values.has_duplicates() &&
                     pair.from->values.distinct() > 1 &&
                     (type.columns.size() <= 3 || (pair.from->is_text() && overlap_of(pair) > 0) ||
                      (is_id_name(pair.from->field.name) && is_id_name(pair.to->field.name))));
      if (!is_plausible || std::ranges::any_of(found, is_used)) continue;
      survey_.warn(
          "no_endpoints",
          fmt::format("the rows became nodes; if they are edges, pass <from_column '{}'> and "
                      "<to_column '{}'>, or add the file of their nodes"_refs,
                      base::hint_name(pair.from->field.column),
                      base::hint_name(pair.to->field.column)),
          type.file, pair.from->field.column);
      return;
    }
  }

  Survey& survey_;
  std::deque<TypeSurvey>& types_;
};

}  // namespace

Status classify_types(Survey& survey) {
  // Only the columns that were left unread can tell whether a row without other values is blank.
  for (const TypeSurvey& type : survey.types) {
    const auto has_gaps = [&](const ColumnSurvey& column) {
      return column.is_unread ||
             column.profile.value_count() < type.rows + column.values.empty_count();
    };
    if (!type.is_edge && type.ids.count() < type.rows &&
        std::ranges::any_of(type.columns, &ColumnSurvey::is_unread) &&
        std::ranges::all_of(type.columns, has_gaps))
      survey.revisions.doubt_declared_types();
  }
  return survey.revisions.is_pending ? Unit{} : Classifier(survey).run();
}

}  // namespace braid::tabular::infer
