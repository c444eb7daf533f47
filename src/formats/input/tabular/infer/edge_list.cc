// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/edge_list.h"

#include <algorithm>

#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/keys.h"

namespace braid::tabular::infer {
namespace {

using Names = ColumnPair::Names;

/// A wider table describes things, unless its names say otherwise.
constexpr std::size_t kListColumnsMax = 6;
constexpr std::size_t kPairedColumnsMax = 32;
/// The overlap that is unlikely to be chance.
constexpr double kTextOverlap = 0.2;
constexpr double kIntegerOverlap = 0.5;

bool may_be_endpoint(const TypeSurvey& type, const ColumnSurvey& column) {
  return may_hold_ids(column) && column.profile.value_count() * 10 >= type.rows * 9 &&
         !names_an_attribute(column.field.name);
}

/// Whether a column is named like the id of its rows, even if some values repeat.
bool is_own_id(const TypeSurvey& type, const ColumnSurvey& column) {
  return key_name_rank(type, column.field) >= kCertainKeyRank &&
         column.values.distinct() * 10 >= type.rows * 9;
}

ColumnSurvey* relation_of(TypeSurvey& type, const ColumnPair& pair) {
  for (std::size_t i = 0; i < type.columns.size(); ++i) {
    ColumnSurvey& column = type.columns[i];
    if (&column == pair.from || &column == pair.to || !column.is_tracked || !column.is_text() ||
        column.profile.value_count() != type.rows || type.rows == 0)
      continue;
    const bool is_between = i == 1 && pair.from == &type.columns[0] && pair.to == &type.columns[2];
    if (names_a_relation(column.field.name) || (is_between && column.field.is_unnamed) ||
        (is_between && type.columns.size() == 3 && column.values.distinct() * 2 <= type.rows))
      return &column;
  }
  return nullptr;
}

void add_leading_pairs(TypeSurvey& type, std::vector<ColumnPair>& pairs) {
  std::vector<ColumnSurvey*> first;
  for (std::size_t i = 0; i < std::min<std::size_t>(type.columns.size(), 4); ++i) {
    ColumnSurvey& column = type.columns[i];
    const bool is_row_number =
        i == 0 && type.columns.size() > 2 && (is_own_id(type, column) || is_frame_index(column));
    if (may_be_endpoint(type, column) && !is_row_number) first.push_back(&column);
  }
  if (first.size() < 2) return;
  const ColumnPair adjacent{first[0], first[1]};
  if (first.size() > 2 && first[1]->is_text()) {
    const ColumnPair outer{first[0], first[2]};
    const bool are_texts = first[0]->is_text() && first[2]->is_text();
    if (names_a_relation(first[1]->field.name)) {
      pairs.push_back({first[0], first[2], Names::kPaired});
    } else if (overlap_of(outer) > overlap_of(adjacent) &&
               (are_texts || first[0]->values.has_duplicates())) {
      pairs.push_back(outer);
    }
  }
  pairs.push_back(adjacent);
}

/// Like user_id and item_id, or a file with only the columns hero and comic.
bool is_bipartite(const Survey& survey, const TypeSurvey& type, const ColumnPair& pair) {
  const std::string& from = pair.from->field.name;
  const std::string& to = pair.to->field.name;
  if (pair.from->field.is_unnamed || are_of_one_kind(from, to) || stem_of(from).empty() ||
      stem_of(to).empty() || (pair.from->is_text() && overlap_of(pair) >= kTextOverlap))
    return false;
  const bool is_told = survey.table_of(type).role == FileRole::kEdges;
  const int repeating =
      int{pair.from->values.has_duplicates()} + int{pair.to->values.has_duplicates()};
  if (repeating < (is_told ? 1 : 2)) return false;
  if ((is_id_name(from) && is_id_name(to)) || is_one_of(stem_of(from), {"user", "customer"}))
    return type.columns.size() <= kListColumnsMax && (is_id_name(to) || type.columns.size() <= 4);
  return (pair.from->is_text() || pair.to->is_text()) && (is_told || type.columns.size() == 2);
}

bool is_edge_list(const Survey& survey, const TypeSurvey& type, const ColumnPair& pair) {
  const ColumnSurvey& from = *pair.from;
  const bool is_told = survey.table_of(type).role == FileRole::kEdges;
  const std::size_t first = is_frame_index(type.columns.front()) ? 1 : 0;
  const std::size_t width = type.columns.size() - first;
  if (creates_nodes(survey, type) && (pair.names == Names::kUsual || survey.tables.size() == 1))
    return pair.names != Names::kAny || from.field.is_unnamed || width == 2;
  if (!may_hold_ids(from) || !may_hold_ids(*pair.to)) return false;
  const double overlap = overlap_of(pair);
  const bool is_keyed = has_own_key(survey, type, pair);
  if (pair.names == Names::kUsual) return overlap > 0 || !is_keyed || is_told;
  const bool is_leading = &from == &type.columns[first] || pair.to == &type.columns[first];
  if (pair.names == Names::kPaired) {
    if (is_leading && overlap > 0 && direction_of(from.field.name, pair.to->field.name) > 0)
      return true;
    if (is_told) return true;
    return !is_keyed && (is_leading || width <= kListColumnsMax) &&
           (overlap > 0 || pair.relation != nullptr ||
            (is_leading && from.field.key.size() > 1 && from.is_text() == pair.to->is_text()));
  }
  if (from.is_text() != pair.to->is_text() || pair.to->copies * 2 > type.rows) return false;
  const bool repeats = from.values.has_duplicates();
  if (is_told && (overlap >= kTextOverlap || repeats || from.field.is_unnamed)) return true;
  if (is_keyed) return false;
  if (from.field.is_unnamed && is_leading && pair.to == &type.columns[1])
    return width <= 3 ? overlap > 0 || repeats
                      : width <= kListColumnsMax && overlap >= kTextOverlap && repeats;
  if (from.is_text())
    return overlap >= kTextOverlap &&
           std::max(from.values.distinct(), pair.to->values.distinct()) > 1 &&
           width <= (repeats                    ? kListColumnsMax
                     : pair.relation != nullptr ? 3
                                                : 2);
  if (are_of_one_kind(from.field.name, pair.to->field.name) && width <= kListColumnsMax)
    return overlap > 0;
  return is_leading && repeats && overlap >= kIntegerOverlap && width <= 3 &&
         !(is_id_name(from.field.name) && is_id_name(pair.to->field.name));
}

}  // namespace

std::vector<ColumnPair> column_pairs(TypeSurvey& type) {
  std::vector<ColumnPair> pairs;
  TableHeader header;
  std::vector<ColumnSurvey*> named;
  for (ColumnSurvey& column : type.columns) {
    header.fields.push_back(column.field);
    if (!column.field.is_unnamed && named.size() < kPairedColumnsMax &&
        may_be_endpoint(type, column))
      named.push_back(&column);
  }
  if (header.find_endpoints())
    pairs.push_back({&type.columns[header.from], &type.columns[header.to], Names::kUsual});
  for (std::size_t i = 0; i < named.size(); ++i) {
    for (std::size_t j = i + 1; j < named.size(); ++j) {
      const std::string& first = named[i]->field.name;
      const std::string& second = named[j]->field.name;
      if (named[i]->is_text() != named[j]->is_text() && named.size() > 3) continue;
      const int direction = direction_of(first, second);
      if (direction > 0 || are_paired_names(first, second)) {
        pairs.push_back({named[i], named[j], Names::kPaired});
      } else if (direction < 0 || are_paired_names(second, first)) {
        pairs.push_back({named[j], named[i], Names::kPaired});
      }
    }
  }
  add_leading_pairs(type, pairs);
  const auto numbers_rows = [](const ColumnSurvey* column) {
    const HeaderField& field = column->field;
    return column->values.has_only_integers() && names_a_row_number(field.name) &&
           (!column->values.has_duplicates() || !field.key.ends_with("id"));
  };
  std::erase_if(pairs, [&](const ColumnPair& pair) {
    return pair.names == Names::kAny && (numbers_rows(pair.from) || numbers_rows(pair.to));
  });
  for (ColumnPair& pair : pairs) pair.relation = relation_of(type, pair);
  return pairs;
}

double overlap_of(const ColumnPair& pair) {
  if (pair.from->values.size() == 0 || pair.to->values.size() == 0) return 0;
  return std::max(pair.from->values.share_in(pair.to->values),
                  pair.to->values.share_in(pair.from->values));
}

bool has_own_key(const Survey& survey, const TypeSurvey& type, const ColumnPair& pair) {
  if (survey.table_of(type).info.primary_key.size() == 1) return true;
  if (type.key != nullptr && type.key != pair.from && type.key != pair.to) return true;
  if (pair.names != Names::kAny) return false;
  return is_own_id(type, type.columns.front()) ||
         (!is_id_name(pair.from->field.name) && !is_id_name(pair.to->field.name) &&
          later_id_of(type) != nullptr);
}

bool creates_nodes(const Survey& survey, const TypeSurvey& type) {
  return std::ranges::any_of(
      type.tables, [&](std::size_t table) { return survey.tables[table].options.create_nodes; });
}

std::optional<ColumnPair> as_edge_list(const Survey& survey, TypeSurvey& type) {
  for (ColumnPair& pair : column_pairs(type)) {
    pair.is_bipartite = pair.names == Names::kAny && pair.relation == nullptr &&
                        !creates_nodes(survey, type) && !has_own_key(survey, type, pair) &&
                        is_bipartite(survey, type, pair);
    if (pair.is_bipartite || is_edge_list(survey, type, pair)) return pair;
  }
  return std::nullopt;
}

}  // namespace braid::tabular::infer
