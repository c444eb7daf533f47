// SPDX-License-Identifier: Apache-2.0
// Chooses the keys, decides which tables are edges, and finds their endpoint types.
#include <algorithm>
#include <optional>
#include <tuple>

#include <fmt/format.h>

#include "formats/input/tabular/infer/survey.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace {

/// The least key_name_rank() of a name that means nothing but a key.
constexpr int kCertainKeyRank = 3;

class TypeConnector {
 public:
  explicit TypeConnector(Survey& survey) : survey_(survey), types_(survey.types) {}

  Status run() {
    for (TypeSurvey& type : types_) {
      if (!type.is_edge) choose_key(type);
    }
    if (std::all_of(types_.begin(), types_.end(),
                    [&](const TypeSurvey& type) { return is_edge_list(type); })) {
      connect_edge_lists();
      return Unit{};
    }
    for (TypeSurvey& type : types_) {
      if (type.is_undecided) try_named_endpoints(type);
    }
    for (const TypeSurvey& type : types_) keep_endpoints_as_nodes(type);
    for (TypeSurvey& type : types_) {
      if (type.is_undecided) check_header(type);
      if (type.is_undecided && !type.is_key_fixed && try_matching_values(type))
        keep_endpoints_as_nodes(type);
    }
    for (TypeSurvey& type : types_) BRAID_TRY(connect(type));
    for (TypeSurvey& type : types_) check_ids(type);
    for (const TypeSurvey& type : types_) keep_header_warning(type);
    return Unit{};
  }

 private:
  /// A way to read the values of an endpoint.
  struct Match {
    std::size_t type = 0;
    /// nullptr: the type's ids.
    const ColumnSurvey* key = nullptr;
    const ValueSet* values = nullptr;
    std::size_t missing = 0;
    /// 2 if the column's name has the type's name, 1 if the file's name has.
    int hint = 0;
  };

  void warn(std::string kind, std::string message, const std::string& file,
            const std::string& column) {
    survey_.proposal.warnings.push_back({std::move(kind), std::move(message), file, 0, column});
  }

  static bool is_complete(const TypeSurvey& type, const ColumnSurvey& column) {
    const columnar::PropertyType held = column.profile.type();
    return column.is_tracked && column.is_property && column.profile.value_count() == type.rows &&
           held.shape == columnar::Shape::scalar &&
           (held.kind == columnar::ScalarKind::string || columnar::is_integer(held.kind) ||
            (held.kind == columnar::ScalarKind::date && !type.has_records));
  }

  static bool can_be_key(const TypeSurvey& type, const ColumnSurvey& column) {
    return is_complete(type, column) && !column.values.has_duplicates();
  }

  static bool is_text(const ColumnSurvey& column) {
    return column.profile.type() == columnar::PropertyType();
  }

  /// In records, a string `id` in "data" can be the row's id and no property.
  static void take_record_ids(TypeSurvey& type) {
    for (ColumnSurvey& column : type.columns) {
      if (column.field.name != "id" || !is_text(column) || column.values.has_duplicates()) continue;
      const auto copies = std::count_if(
          type.columns.begin(), type.columns.end(),
          [&](const ColumnSurvey& other) { return other.values.is_same_sequence(column.values); });
      if (column.profile.is_blank() || (can_be_key(type, column) && copies == 1)) continue;
      column.is_property = false;
      type.ids = std::move(column.values);
    }
  }

  static void choose_key(TypeSurvey& type) {
    if (type.has_records && type.ids.count() == 0) take_record_ids(type);
    type.is_key_fixed = type.ids.count() > 0;
    int best = 0;
    for (const ColumnSurvey& column : type.columns) {
      if (!can_be_key(type, column)) continue;
      int rank = key_name_rank(type, column.field);
      if (type.is_key_fixed) {
        rank = column.values.is_same_sequence(type.ids) ? rank + 1 : 0;
      } else if (&column == &type.columns.front()) {
        if (is_text(column) || column.field.key.ends_with("id")) rank = std::max(rank, 1);
      } else if (rank == 1) {
        rank = 0;
      }
      if (rank <= best) continue;
      best = rank;
      type.key = &column;
    }
  }

  static int hint_for(const TypeSurvey& type, const EndpointSurvey& end, bool is_from) {
    const std::string name = singular_of(match_key(type.source_name));
    if (match_key(end.column).find(name) != std::string::npos) return 2;
    const std::vector<std::string> words = file_words(end.file);
    return !words.empty() && type.is_called(is_from ? words.front() : words.back()) ? 1 : 0;
  }

  static bool is_stated(const TypeSurvey& type, const EndpointSurvey& end) {
    if (!end.type.empty()) return type.is_called(end.type);
    return !end.space.empty() && (type.spaces.contains(end.space) || type.is_called(end.space));
  }

  /// The keys that have some of `values`, best first.
  std::vector<Match> matches(const TypeSurvey& edge, const EndpointSurvey& end,
                             const ValueSet& values, bool is_from) const {
    std::vector<Match> found;
    for (std::size_t i = 0; i < types_.size(); ++i) {
      const TypeSurvey& type = types_[i];
      const bool stated = is_stated(type, end);
      if (type.is_edge || &type == &edge || (!stated && !(end.type.empty() && end.space.empty())))
        continue;
      const auto consider = [&](const ColumnSurvey* key, const ValueSet& ids) {
        const std::size_t missing = values.without(ids).size();
        if (missing == 0 || stated || values.count_shared(ids) > 0)
          found.push_back({i, key, &ids, missing, hint_for(type, end, is_from)});
      };
      consider(type.key, type.key != nullptr ? type.key->values : type.ids);
      for (const ColumnSurvey& column : type.columns) {
        if (!type.is_key_fixed && &column != type.key && can_be_key(type, column) &&
            (is_text(column) || type.key == nullptr || key_name_rank(type, column.field) > 0))
          consider(&column, column.values);
      }
    }
    // A column that is named after a type refers to it even if some of its values dangle.
    const auto order = [&](const Match& match) {
      return std::tuple(match.hint < 2, match.missing, -match.hint,
                        match.key != types_[match.type].key, match.values->count(), match.type);
    };
    std::sort(found.begin(), found.end(),
              [&](const Match& left, const Match& right) { return order(left) < order(right); });
    return found;
  }

  static EndpointSurvey endpoint_of(const ColumnSurvey& column) {
    return {"", "", column.field.column, column.file, {}};
  }

  static void make_edge(TypeSurvey& type, ColumnSurvey& from, ColumnSurvey& to) {
    type.is_edge = true;
    type.is_undecided = from.is_property = to.is_property = false;
    type.key = nullptr;
    LinkSurvey& link = type.links[{}] = {endpoint_of(from), endpoint_of(to)};
    link[0].values = std::move(from.values);
    link[1].values = std::move(to.values);
  }

  bool creates_nodes(const TypeSurvey& type) const {
    return std::any_of(type.inputs.begin(), type.inputs.end(), [&](std::size_t input) {
      return survey_.proposal.options[input].create_nodes;
    });
  }

  /// The columns with the usual names of endpoints, or else the first two. Requires: two columns.
  static std::pair<std::size_t, std::size_t> likely_endpoints(const TypeSurvey& type) {
    TableHeader header;
    for (const ColumnSurvey& column : type.columns) header.fields.push_back(column.field);
    if (header.find_endpoints()) return {header.from, header.to};
    if (direction_of(header.fields[0].name, header.fields[1].name) < 0) return {1, 0};
    return {0, 1};
  }

  /// Whether a table holds edges even if no file has their nodes.
  bool is_edge_list(const TypeSurvey& type) const {
    if (type.is_edge) return !type.links.empty() && (!type.has_records || creates_nodes(type));
    if (!type.is_undecided || type.columns.size() < 2) return false;
    const auto ends = likely_endpoints(type);
    const ColumnSurvey& from = type.columns[ends.first];
    const ColumnSurvey& to = type.columns[ends.second];
    const bool is_named = direction_of(from.field.name, to.field.name) > 0;
    const bool is_usual = is_endpoint_name(from.field.key) && is_endpoint_name(to.field.key);
    if (creates_nodes(type) && (is_usual || types_.size() == 1))
      return is_usual || from.field.is_unnamed || type.columns.size() == 2 || is_named;
    if (!is_complete(type, from) || !is_complete(type, to) ||
        from.profile.type().kind == columnar::ScalarKind::date)
      return false;
    const bool overlaps = from.values.count_shared(to.values) > 0;
    if (is_usual) return overlaps || type.key == nullptr || type.key == &from || type.key == &to;
    if (!from.field.is_unnamed) return is_named && overlaps;
    return type.columns.size() <= 3 && from.profile.type() == to.profile.type() &&
           (overlaps || from.values.has_duplicates());
  }

  /// The node type for an endpoint of an edge list. It is added if it is new.
  std::size_t created_type(const EndpointSurvey& end) {
    std::string name = end.type.empty() ? end.space : end.type;
    if (name.empty()) name = "Node";
    std::size_t index = 0;
    while (index < types_.size() &&
           !(types_[index].has_created_nodes && types_[index].is_called(name)))
      ++index;
    const bool is_new = index == types_.size();
    TypeSurvey& type = is_new ? types_.emplace_back() : types_[index];
    if (is_new) {
      type.source_name = name;
      type.has_created_nodes = true;
      type.key = &type.columns.emplace_back();
    }
    if (is_new || !end.values.has_only_integers()) {
      ColumnSurvey& key = type.columns.front();
      key.field = {.name = "id",
                   .key = "id",
                   .declared = end.values.has_only_integers() ? "long" : "string"};
      key.profile.declare(key.field, {});
    }
    return index;
  }

  void connect_edge_lists() {
    const std::size_t count = types_.size();
    for (std::size_t i = 0; i < count; ++i) {
      TypeSurvey& edge = types_[i];
      if (!edge.is_edge) {
        const auto [from, to] = likely_endpoints(edge);
        make_edge(edge, edge.columns[from], edge.columns[to]);
      }
      for (const auto& [name, link] : edge.links) {
        const std::size_t source = created_type(link[0]);
        edge.pairs.emplace(source, created_type(link[1]));
      }
      check_ids(edge);
      if (!creates_nodes(edge))
        warn("created_nodes",
             "the rows were read as edges, and no file has their nodes; the nodes come from the "
             "endpoints, as with \"braid load --create-nodes\"",
             edge.file, "");
      for (const std::size_t input : edge.inputs)
        survey_.proposal.options[input].create_nodes = true;
    }
  }

  /// A load does not doubt a header whose names have become properties, so the proposal must.
  void keep_header_warning(const TypeSurvey& type) {
    if (type.is_edge || type.columns.empty() || type.columns.front().field.is_unnamed) return;
    SchemaProposal& proposal = survey_.proposal;
    const auto found = std::find_if(proposal.input_warnings.begin(), proposal.input_warnings.end(),
                                    [&](const LoadWarning& warning) {
                                      return warning.kind == "header" && warning.file == type.file;
                                    });
    if (found == proposal.input_warnings.end()) return;
    proposal.warnings.push_back(*found);
    proposal.input_warnings.erase(found);
  }

  void try_named_endpoints(TypeSurvey& type) {
    TableHeader header;
    for (const ColumnSurvey& column : type.columns) header.fields.push_back(column.field);
    if (!header.find_endpoints()) return;
    for (const std::size_t index : {header.from, header.to}) {
      const ColumnSurvey& column = type.columns[index];
      if (!matches(type, endpoint_of(column), column.values, index == header.from).empty())
        continue;
      warn("no_endpoints",
           "the rows became nodes, because no other file has these values in a unique column; if "
           "they are edges, add or correct the file of their nodes",
           column.file, column.field.column);
      return;
    }
    make_edge(type, type.columns[header.from], type.columns[header.to]);
  }

  /// A table must hold nodes if no other fits an endpoint as well.
  void keep_endpoints_as_nodes(const TypeSurvey& edge) {
    for (const auto& [name, link] : edge.links) {
      for (const EndpointSurvey& end : link) {
        const std::vector<Match> found = matches(edge, end, end.values, &end == link.data());
        if (found.size() == 1 || (found.size() > 1 && found[1].missing > found[0].missing))
          types_[found[0].type].is_undecided = false;
      }
    }
  }

  /// Reads the header as data from now on, if its first two names are keys of other types.
  bool drop_header(const TypeSurvey& type) {
    CsvOptions& csv = survey_.proposal.options[*type.inputs.begin()].csv;
    if (type.columns.size() < 2 || csv.has_header.has_value() || !csv.columns.empty()) return false;
    for (std::size_t i = 0; i < 2; ++i) {
      ValueSet name;
      name.add(type.columns[i].field.column);
      if (std::none_of(types_.begin(), types_.end(), [&](const TypeSurvey& other) {
            return &other != &type && other.key != nullptr &&
                   name.count_shared(other.key->values) > 0 &&
                   type.columns[i].values.without(other.key->values).size() == 0;
          }))
        return false;
    }
    csv.has_header = false;
    survey_.proposal.is_provisional = true;
    warn(
        "no_header",
        "the first row is data, because it holds keys of other files; pass --no-header or --header",
        type.file, "");
    return true;
  }

  /// The CSV reader takes a first row of nothing but text to be the header.
  void check_header(const TypeSurvey& type) {
    if (type.columns.empty()) return;
    const ColumnSurvey& column = type.columns.front();
    ValueSet name;
    name.add(column.field.column);
    for (const TypeSurvey& other : types_) {
      if (other.key == nullptr || name.count_shared(other.key->values) == 0) continue;
      if (drop_header(type)) return;
      warn("header",
           "the name of the column is a key of " + excerpt_of(other.source_name) +
               "; if the first row is data, pass --no-header",
           column.file, column.field.column);
      return;
    }
  }

  bool try_matching_values(TypeSurvey& type) {
    if (type.rows == 0 ||
        (type.key != nullptr && key_name_rank(type, type.key->field) >= kCertainKeyRank))
      return false;
    std::vector<std::pair<ColumnSurvey*, Match>> ends;
    for (ColumnSurvey& column : type.columns) {
      std::vector<Match> found;
      if (is_complete(type, column))
        found = matches(type, endpoint_of(column), column.values, ends.empty());
      // Small integers, such as quantities, occur among integer keys by chance.
      const bool refers =
          !found.empty() &&
          (found.front().hint == 2 ||
           (found.front().missing == 0 &&
            (is_text(column) || column.field.key.ends_with("id") || type.columns.size() == 2)));
      if (!refers && (&column == type.key || column.field.is_unnamed)) return false;
      if (refers) ends.emplace_back(&column, found.front());
      if (ends.size() == 2) break;
    }
    if (ends.size() < 2 ||
        (ends[0].second.type == ends[1].second.type && ends[0].second.key != ends[1].second.key))
      return false;
    if (direction_of(ends[0].first->field.name, ends[1].first->field.name) < 0)
      std::swap(ends[0], ends[1]);
    make_edge(type, *ends[0].first, *ends[1].first);
    return true;
  }

  /// The fewest node types that have the endpoint's values, found greedily.
  Result<std::set<std::size_t>> endpoint_types(const TypeSurvey& edge, EndpointSurvey& end,
                                               bool is_from) {
    std::set<std::size_t> chosen;
    while (chosen.empty() || end.values.size() > 0) {
      std::vector<Match> found = matches(edge, end, end.values, is_from);
      std::erase_if(found, [&](const Match& match) {
        // Where two types share ids, a load could not tell which of them an edge means.
        return std::any_of(chosen.begin(), chosen.end(), [&](std::size_t other) {
          const TypeSurvey& type = types_[other];
          return other == match.type ||
                 (!edge.has_records && match.values->count_shared(
                                           type.key != nullptr ? type.key->values : type.ids) > 0);
        });
      });
      if (found.empty()) break;
      const Match& best = found.front();
      TypeSurvey& type = types_[best.type];
      if (found.size() > 1 && found[1].type != best.type && found[1].missing == 0 &&
          found[1].hint == best.hint) {
        warn("endpoint_type",
             fmt::format("the values are keys of both {0} and {1}; {0} was chosen, and --{2}-type "
                         "sets another",
                         excerpt_of(type.source_name),
                         excerpt_of(types_[found[1].type].source_name), is_from ? "from" : "to"),
             end.file, end.column);
      }
      type.key = best.key;
      type.is_key_fixed = true;
      chosen.insert(best.type);
      end.values = end.values.without(*best.values);
    }
    if (chosen.empty()) {
      return column_error(ErrorCode::type_error,
                          "no file has the nodes that the edges of " +
                              excerpt_of(edge.source_name) + " refer to",
                          end.column, "add the node files, and name their keys with --id-column")
          .with("file", end.file);
    }
    if (end.values.size() > 0 && creates_nodes(edge)) {
      types_[*chosen.begin()].has_created_nodes = true;
    } else if (end.values.size() > 0) {
      warn("dangling_endpoints",
           fmt::format("no node was found for {} of the values; \"braid load --rejects\" loads the "
                       "other edges, and --create-nodes adds the nodes",
                       end.values.size()),
           end.file, end.column);
    }
    return chosen;
  }

  Status connect(TypeSurvey& edge) {
    for (auto& [name, link] : edge.links) {
      BRAID_ASSIGN(const auto sources, endpoint_types(edge, link[0], true));
      BRAID_ASSIGN(const auto targets, endpoint_types(edge, link[1], false));
      for (const std::size_t source : sources) {
        for (const std::size_t target : targets) edge.pairs.emplace(source, target);
      }
    }
    if (!edge.is_edge || !edge.pairs.empty()) return Unit{};
    // An export of an edge type with several pairs and no rows.
    EndpointSurvey any{"", "", "", edge.file, {}};
    BRAID_ASSIGN(const auto types, endpoint_types(edge, any, true));
    edge.pairs.emplace(*types.begin(), *types.begin());
    return Unit{};
  }

  void check_ids(TypeSurvey& type) {
    if (!type.is_edge && type.ids.has_duplicates())
      warn("duplicate_ids", "some nodes have the same id, and will not load", type.file, "");
    for (ColumnSurvey& column : type.columns) {
      if (type.ids.count() > 0 || !column.is_property) continue;
      if (type.is_edge) {
        if (column.field.name == "id" && !column.values.has_duplicates() &&
            (!type.has_records || is_text(column)))
          column.is_property = false;
      } else if (key_name_rank(type, column.field) > kCertainKeyRank && !can_be_key(type, column)) {
        warn("not_a_key",
             column.values.has_duplicates()
                 ? "the column is not the key, because some of its values repeat"
                 : "the column is not the key, because some of its values are missing, or are "
                   "neither text nor integers",
             column.file, column.field.column);
      }
    }
  }

  Survey& survey_;
  std::deque<TypeSurvey>& types_;
};

}  // namespace

int key_name_rank(const TypeSurvey& type, const HeaderField& field) {
  const std::string& key = field.key;
  if (field.role == ColumnRole::kId) return kCertainKeyRank + 3;
  if (key == "id") return kCertainKeyRank + 2;
  for (const std::string_view suffix : {"id", "key", "code", "number", "no"}) {
    if (key.ends_with(suffix) && type.is_called(key.substr(0, key.size() - suffix.size())))
      return kCertainKeyRank + 1;
  }
  if (is_one_of(key, {"key", "uuid", "guid", "uid", "slug"})) return kCertainKeyRank;
  if (is_one_of(key, {"code", "sku", "isbn", "username", "login"})) return 2;
  return is_one_of(key, {"name", "email", "title", "url"}) ? 1 : 0;
}

Status connect_types(Survey& survey) { return TypeConnector(survey).run(); }

}  // namespace braid::tabular
