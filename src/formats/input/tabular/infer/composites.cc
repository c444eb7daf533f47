// SPDX-License-Identifier: Apache-2.0
// Finds what identifies the rows that have no key of one column, and the foreign keys to them.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/keys.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular::infer {
namespace {

using ColumnList = std::vector<const ColumnSurvey*>;

/// Empty unless the type has all of them.
template <class Names>
Tuple tuple_named(const TypeSurvey& type, const Names& names) {
  Tuple tuple;
  for (const auto& name : names) {
    const auto found = std::ranges::find_if(type.columns, [&](const ColumnSurvey& column) {
      return column.field.column == name ||
             (!column.field.key.empty() && column.field.key == match_key(name));
    });
    if (found == type.columns.end()) return {};
    tuple.push_back(static_cast<std::size_t>(found - type.columns.begin()));
  }
  return tuple;
}

ColumnList columns_in(const TypeSurvey& type, const Tuple& tuple) {
  ColumnList columns;
  for (const std::size_t i : tuple) columns.push_back(&type.columns[i]);
  return columns;
}

std::vector<std::string> identity_names(const TypeSurvey& type) {
  std::vector<std::string> names;
  for (const ColumnSurvey* column : type.identity.value_or(ColumnList()))
    names.push_back(column->field.column);
  return names;
}

Reference& add_reference(TypeSurvey& type, const Tuple& tuple, std::size_t target,
                         Reference::Evidence evidence) {
  return type.references.emplace_back(
      Reference{.column = &type.columns[tuple.front()],
                .type = target,
                .evidence = evidence,
                .further = columns_in(type, {tuple.begin() + 1, tuple.end()})});
}

/// When something happened, as opposed to how long it holds or when its row was written.
bool is_time_of_event(const ColumnSurvey& column) {
  const columnar::ScalarKind kind = column.profile.type().kind;
  return (kind == columnar::ScalarKind::date || kind == columnar::ScalarKind::date_time ||
          column.has_times_as_text()) &&
         std::ranges::none_of(lower_words(column.field.name), [](const std::string& word) {
           return is_one_of(word, {"since", "until", "to", "end", "last", "update", "updated",
                                   "modified", "changed"});
         });
}

class CompositeFinder {
 public:
  explicit CompositeFinder(Survey& survey) : survey_(survey), types_(survey.types) {}

  void run() {
    for (std::size_t i = 0; i < types_.size(); ++i) {
      const TypeSurvey& type = types_[i];
      if (type.tables.empty() || type.has_records) continue;
      const bool has_given_key = !survey_.table_of(type).key_columns.empty();
      if (type.is_edge ? type.plan != nullptr && !has_given_key
                       : type.plan != nullptr || has_given_key)
        continue;
      if (type.is_edge) {
        identify_edges(i);
      } else if (type.key == nullptr && !type.has_composite_key &&
                 !survey_.table_of(type).states_ids) {
        identify_nodes(i);
      }
    }
    for (std::size_t i = 0; i < types_.size(); ++i) {
      if (types_[i].tables.empty() || !survey_.poll()) continue;
      const TableSurvey& table = survey_.table_of(types_[i]);
      for (const ForeignKey& key : table.info.foreign_keys) {
        if (key.columns.size() > 1) add_declared(types_[i], key);
      }
      if (types_[i].is_edge || !table.info.foreign_keys.empty() || types_[i].has_records ||
          table.has_row_types)
        continue;
      for (std::size_t target = 0; target < types_.size(); ++target) add_guessed(i, target);
    }
  }

 private:
  static constexpr std::size_t kMembersMax = 4;

  /// Null if the sources must be read again for it.
  const ValueSet* values_of(std::size_t type, const Tuple& tuple) {
    if (const auto found = types_[type].tuples.find(tuple); found != types_[type].tuples.end())
      return &found->second;
    if (survey_.revisions.tuples[type].insert(tuple).second) survey_.revisions.is_pending = true;
    return nullptr;
  }

  static bool can_be_member(const TypeSurvey& type, const ColumnSurvey& column) {
    return column.profile.value_count() == type.rows &&
           (may_hold_ids(column) || is_time_of_event(column));
  }

  void identify_edges(std::size_t index) {
    TypeSurvey& type = types_[index];
    const TableSurvey& table = survey_.table_of(type);
    ColumnList members = columns_in(type, tuple_named(type, table.info.primary_key));
    if (!table.key_columns.empty()) {
      // The endpoints are among the columns only if inference has found them.
      members.clear();
      for (const std::string& name : table.key_columns) {
        for (const std::size_t column : tuple_named(type, std::array{name}))
          members.push_back(&type.columns[column]);
      }
    } else if (members.empty() && std::ranges::any_of(type.columns, &ColumnSurvey::is_property)) {
      Tuple endpoints;
      if (type.links.begin()->first.first == TypeSurvey::kAllTables)
        endpoints = tuple_named(type, table.endpoint_columns);
      std::ranges::sort(endpoints);
      const ValueSet* const pairs = values_of(index, endpoints);
      if (pairs == nullptr || pairs->has_duplicates()) return;
      for (const ColumnSurvey& column : type.columns) {
        if (is_time_of_event(column) ||
            (names_period(column.field.key) && column.profile.value_count() == type.rows))
          members.push_back(&column);
      }
    }
    std::erase_if(members, [](const ColumnSurvey* column) { return !column->is_property; });
    type.identity = std::move(members);
  }

  bool suggests_identity(const TypeSurvey& type, const ColumnSurvey& column) const {
    const auto has_it = [&](const TypeSurvey& other) {
      return &other != &type && !tuple_named(other, std::array{column.field.name}).empty();
    };
    return is_id_name(column.field.name) || is_time_of_event(column) || numbers_lines(column) ||
           names_period(column.field.key) ||
           is_one_of(column.field.key, {"line", "seq", "position", "version"}) ||
           std::ranges::count(type.references, &column, &Reference::column) > 0 ||
           (!names_an_attribute(column.field.name) && !column.field.is_unnamed &&
            std::ranges::any_of(types_, has_it));
  }

  /// A frame that has these times as text gets them as its key.
  bool identifies_series(const TypeSurvey& type, const ColumnSurvey& time) const {
    return is_time_of_event(time) && time.is_tracked && !time.values.has_duplicates() &&
           type.columns.size() > 1 && type.references.empty() &&
           is_time_series(survey_, type, time);
  }

  void identify_nodes(std::size_t index) {
    TypeSurvey& type = types_[index];
    const ColumnList declared =
        columns_in(type, tuple_named(type, survey_.table_of(type).info.primary_key));
    if (declared.size() > 1) {
      type.identity = declared;
      type.has_composite_key = !type.is_key_fixed && type.tables.size() == 1 &&
                               std::ranges::all_of(declared, [&](const auto* each) {
                                 return can_be_member(type, *each);
                               });
      return;
    }
    // All leading columns that may identify a row: fewer of them could be unique by chance.
    Tuple tuple;
    for (const ColumnSurvey& column : type.columns) {
      if (tuple.size() == kMembersMax || !can_be_member(type, column) ||
          !suggests_identity(type, column))
        break;
      tuple.push_back(tuple.size());
      if (tuple.size() > 1 && numbers_parts(column.field.name)) break;
    }
    if (tuple.size() == 1 && identifies_series(type, type.columns.front())) {
      type.identity = columns_in(type, tuple);
      return;
    }
    const ValueSet* const values = tuple.size() > 1 ? values_of(index, tuple) : nullptr;
    if (values != nullptr && !values->has_duplicates()) {
      type.identity = columns_in(type, tuple);
    } else if (values != nullptr || tuple.size() < 2) {
      identify_lines(index);
      if (!type.identity) identify_panel(index);
      if (!type.identity) identify_by_later_id(type);
    }
  }

  static bool is_period(const ColumnSurvey& column) {
    return names_period(column.field.key) || is_time_of_event(column);
  }

  /// An id such as `placeid` that is not the first column. In a short table or in one of a period,
  /// the id of something else is often unique too.
  static void identify_by_later_id(TypeSurvey& type) {
    constexpr std::size_t kRowsMin = 100;
    const ColumnSurvey* const id = later_id_of(type);
    if (id != nullptr && type.rows >= kRowsMin && std::ranges::none_of(type.columns, is_period) &&
        std::ranges::count(type.references, id, &Reference::column) == 0)
      type.identity = ColumnList{id};
  }

  /// The leading columns before the first measure, without counters and incomplete texts.
  static Tuple dimensions_of(const TypeSurvey& type) {
    constexpr std::size_t kLeadingMax = 6;
    Tuple found;
    for (std::size_t i = 0; i < std::min(type.columns.size(), kLeadingMax); ++i) {
      const ColumnSurvey& column = type.columns[i];
      const bool is_member = can_be_member(type, column);
      if (is_frame_index(column) || (!is_member && column.is_text())) continue;
      const std::string& name = column.field.name;
      if (!is_member || !(column.is_text() || is_period(column) || is_id_name(name))) break;
      found.push_back(i);
    }
    return found;
  }

  /// A panel has one row for each combination of its dimensions, of which one is a period, as in
  /// `country, year, value`. It takes all of them, because fewer could be unique by chance.
  void identify_panel(std::size_t index) {
    TypeSurvey& type = types_[index];
    const Tuple dimensions = dimensions_of(type);
    const ColumnList columns = columns_in(type, dimensions);
    if (std::ranges::none_of(columns, [](const auto* each) { return is_period(*each); }) ||
        dimensions.back() + 1 == type.columns.size())
      return;
    // In a list of events, the dates are often unique, and the next file may repeat one.
    const auto repeats = [](const ColumnSurvey* each) { return each->values.has_duplicates(); };
    if (!std::ranges::all_of(columns, repeats)) return;
    std::vector<const ValueSet*> groups{&columns.front()->values};
    for (auto last = dimensions.begin() + 1; last != dimensions.end(); ++last)
      groups.push_back(values_of(index, {dimensions.begin(), last + 1}));
    if (std::ranges::count(groups, nullptr) > 0 || groups.back()->has_duplicates()) return;
    ColumnList members{columns.front()};
    for (std::size_t i = 1; i < columns.size(); ++i) {
      const ColumnSurvey& column = *columns[i];
      // A column that splits none of the groups is a label of the earlier ones, or their code.
      const bool is_label = !is_period(column) && groups[i - 1]->has_duplicates() &&
                            groups[i - 1]->distinct() == groups[i]->distinct() &&
                            column.values.distinct() > 1;
      if (!is_label) {
        members.push_back(&column);
      } else if (is_id_name(column.field.name) && !is_period(*members.back()) &&
                 members.back()->values.distinct() == column.values.distinct()) {
        members.back() = &column;
      }
    }
    if (members.size() > kMembersMax) return;
    type.has_composite_key = members.size() > 1 && !type.is_key_fixed;
    type.identity = std::move(members);
  }

  /// Like "Line Item". Unlike a count of lines, it starts again and again.
  static bool numbers_lines(const ColumnSurvey& column) {
    return column.values.has_only_integers() && column.values.has_duplicates() &&
           is_one_of(column.field.key,
                     {"line", "lineitem", "lineno", "linenumber", "linenum", "lineid", "orderline",
                      "orderlinenumber", "orderitem", "orderitemid", "invoiceline", "itemno",
                      "itemnumber", "pos", "position", "seq", "sequence"});
  }

  /// The number of a line, wherever it stands, with that of its order or invoice.
  void identify_lines(std::size_t index) {
    TypeSurvey& type = types_[index];
    std::optional<std::size_t> document;
    for (std::size_t i = 0; i < type.columns.size(); ++i) {
      const ColumnSurvey& column = type.columns[i];
      if (!can_be_member(type, column)) continue;
      const bool names_document =
          std::ranges::any_of(lower_words(column.field.name), [](const std::string& word) {
            return is_one_of(word,
                             {"order", "ordernumber", "orderid", "invoice", "receipt", "document"});
          });
      if (document && numbers_lines(column)) {
        const Tuple tuple{*document, i};
        const ValueSet* const values = values_of(index, tuple);
        if (values != nullptr && !values->has_duplicates()) type.identity = columns_in(type, tuple);
        return;
      }
      if (!document && names_document && may_hold_ids(column)) document = i;
    }
  }

  /// Like "line_no", which completes a key.
  static bool numbers_parts(const std::string& name) {
    return std::ranges::any_of(lower_words(name), [](const std::string& word) {
      return is_one_of(word, {"line", "seq", "no", "num", "number", "position", "version"});
    });
  }

  static bool has_planned_reference(const TypeSurvey& type,
                                    const std::vector<std::string>& columns) {
    return type.plan != nullptr &&
           std::ranges::any_of(type.plan->clauses, [&](const schema::LoadClause& each) {
             return each.word == "reference" &&
                    std::ranges::is_permutation(std::span(each.arguments).subspan(2), columns);
           });
  }

  void add_declared(TypeSurvey& type, const ForeignKey& key) {
    if (has_planned_reference(type, key.columns)) return;
    for (std::size_t i = 0; i < types_.size() && !type.is_edge; ++i) {
      const TypeSurvey& other = types_[i];
      if (!other.has_composite_key || survey_.table_of(other).info.name != key.table) continue;
      std::vector<std::string> names = identity_names(other);
      if (!std::ranges::is_permutation(names, key.referenced)) continue;
      for (std::string& name : names)
        name = key.columns[static_cast<std::size_t>(std::ranges::find(key.referenced, name) -
                                                    key.referenced.begin())];
      const Tuple tuple = tuple_named(type, names);
      if (tuple.empty()) continue;
      add_reference(type, tuple, i, Reference::Evidence::kDeclared);
      return;
    }
    survey_.warn("not_a_foreign_key",
                 fmt::format("the foreign key gives no edges: it must lead from nodes to the "
                             "primary key of {}; create the edges with MATCH and CREATE",
                             excerpt_of(key.table)),
                 survey_.table_of(type).name, join_words(key.columns, ", "));
  }

  /// Another table has the columns of the key under the same names, and nearly all its values.
  void add_guessed(std::size_t index, std::size_t target) {
    constexpr double kShare = 0.9;
    TypeSurvey& type = types_[index];
    TypeSurvey& other = types_[target];
    if (other.is_edge || (other.is_key_fixed && !other.has_composite_key)) return;
    const std::vector<std::string> names = identity_names(other);
    const Tuple tuple = tuple_named(type, names);
    if (index == target || tuple.empty() || has_planned_reference(type, names) ||
        std::ranges::is_permutation(names, identity_names(type)) ||
        (type.plan != nullptr && other.is_stored))
      return;
    // Two tables of facts about the same things share their foreign keys, and no more.
    const auto refers_elsewhere = [&](const ColumnSurvey* column) {
      return is_time_of_event(*column) || names_an_attribute(column->field.name) ||
             std::ranges::any_of(other.references,
                                 [&](const Reference& each) { return each.column == column; });
    };
    if (std::ranges::all_of(columns_in(other, tuple_named(other, names)), refers_elsewhere)) return;
    const ValueSet* const values = values_of(index, tuple);
    const ValueSet* const keys = values_of(target, tuple_named(other, names));
    if (values == nullptr || keys == nullptr || keys->has_duplicates() || values->size() == 0 ||
        values->share_in(*keys) < kShare)
      return;
    other.has_composite_key = true;
    add_reference(type, tuple, target, Reference::Evidence::kName);
  }

  Survey& survey_;
  std::deque<TypeSurvey>& types_;
};

/// Makes the columns that fit the values the key of `target`, if it has none that must stay.
bool give_key(const TypeSurvey& type, const Tuple& tuple, TypeSurvey& target) {
  if (target.is_stored) return true;
  if (tuple.size() > 1) {
    std::vector<std::string> names;
    for (const std::size_t i : tuple) names.push_back(type.columns[i].field.name);
    const Tuple same = tuple_named(target, names);
    if (!same.empty() && !target.is_key_fixed && !target.has_composite_key)
      target.identity = columns_in(target, same);
    if (identity_names(target).size() != tuple.size()) return false;
    target.key = nullptr;
    return target.has_composite_key = true;
  }
  const ValueSet& values = type.columns[tuple.front()].values;
  for (const ColumnSurvey& column : target.columns) {
    if (!target.is_key_fixed && !target.has_composite_key && &column.values != &values &&
        can_be_key(target, column) && values.count_shared(target.id_values()) == 0 &&
        values.count_shared(column.values) > 0)
      target.key = &column;
  }
  target.is_key_fixed = target.key != nullptr || target.ids.count() > 0;
  return target.is_key_fixed || std::ranges::any_of(target.columns, [&](const auto& column) {
           return &column.values != &values && !can_be_key(target, column) &&
                  can_be_target(target, column) && values.count_shared(column.values) > 0;
         });
}

Status add_given_reference(Survey& survey, TypeSurvey& type, const Tuple& tuple,
                           const std::string& name) {
  const ColumnSurvey& column = type.columns[tuple.front()];
  const auto target = std::ranges::find_if(
      survey.types, [&](const TypeSurvey& each) { return !each.is_edge && each.is_called(name); });
  if (target == survey.types.end() || !give_key(type, tuple, *target)) {
    return column_error(ErrorCode::bad_request,
                        "<reference> names "_refs + excerpt_of(name) +
                            ", which is no node type with such a key",
                        column.field.column,
                        "add the file of these nodes, and name its key with <id_column>"_refs)
        .with("file", column.file);
  }
  const auto index = static_cast<std::size_t>(target - survey.types.begin());
  if (tuple.size() == 1 &&
      (target->key == &column || is_planned_column(type.plan, column.field.name)))
    return Unit{};
  if (tuple.size() > 1 && &*target == &type && type.identity == columns_in(type, tuple))
    return Unit{};
  std::erase_if(type.references, [&](const Reference& each) {
    return each.column == &column && each.type == index;
  });
  Reference& added = add_reference(type, tuple, index, Reference::Evidence::kDeclared);
  added.is_given = true;
  if (tuple.size() > 1) return Unit{};
  const auto has_values = [&](const ValueSet& ids) {
    return column.values.count_shared(ids) + column.elements.count_shared(ids) > 0;
  };
  for (const ColumnSurvey& other : target->columns) {
    if (added.is_by_column || has_values(target->id_values()) || &other == &column ||
        (!other.is_text() && can_be_key(*target, other)) || !can_be_target(*target, other) ||
        (!other.is_text() && key_name_rank(*target, other.field) == 0) || !has_values(other.values))
      continue;
    added.key = &other;
    added.is_by_column = true;
  }
  const ValueSet& ids = added.is_by_column ? added.key->values : target->id_values();
  added.is_list = column.elements.count_shared(ids) > 0 && column.values.share_in(ids) < 1;
  return Unit{};
}

}  // namespace

void find_composites(Survey& survey) { CompositeFinder(survey).run(); }

Status add_given_references(Survey& survey) {
  std::map<std::string, bool> is_used;  // the option may apply to several files
  for (TypeSurvey& type : survey.types) {
    for (const std::size_t table : type.tables) {
      for (const auto& [columns, target] : survey.tables[table].options.references) {
        Tuple tuple = tuple_named(type, std::array{columns});
        if (tuple.empty()) tuple = tuple_named(type, split_keys(columns, ','));
        const bool applies = !tuple.empty() && !type.is_edge;
        is_used[columns] = is_used[columns] || applies;
        if (applies) BRAID_TRY(add_given_reference(survey, type, tuple, target));
      }
    }
  }
  for (const auto& [columns, is_found] : is_used) {
    if (is_found) continue;
    return column_error(ErrorCode::bad_request,
                        "<reference> names a column that no table of nodes has"_refs, columns,
                        "write the option after its file, with the name in the header");
  }
  return Unit{};
}

}  // namespace braid::tabular::infer
