// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/infer/keys.h"

#include <algorithm>
#include <cmath>
#include <tuple>

#include "formats/input/tabular/infer/hints.h"

namespace braid::tabular::infer {
namespace {

/// In records, a string `id` in "data" can be the row's id and no property.
void take_record_ids(TypeSurvey& type) {
  for (ColumnSurvey& column : type.columns) {
    if (column.field.name != "id" || !column.is_text() || column.values.has_duplicates()) continue;
    const auto copies = std::count_if(
        type.columns.begin(), type.columns.end(),
        [&](const ColumnSurvey& other) { return other.values.is_same_sequence(column.values); });
    if (column.profile.is_blank() || (can_be_key(type, column) && copies == 1)) continue;
    column.is_property = false;
    type.ids = std::move(column.values);
  }
}

int hint_for(const Survey& survey, const TypeSurvey& edge, const TypeSurvey& type,
             const EndpointSurvey& end, bool is_from) {
  const auto is_partner = [&](std::size_t table) {
    return survey.tables[table].role == FileRole::kNodes && !survey.tables[table].has_row_types &&
           !survey.tables[table].family.empty() &&
           survey.tables[table].family == survey.table_of(edge).family;
  };
  if (std::ranges::any_of(type.tables, is_partner)) return 3;
  const std::string name =
      singular_of(match_key(type.short_name.empty() ? type.source_name : type.short_name));
  if (match_key(end.column).find(name) != std::string::npos) return 2;
  if (const std::string own = match_key(edge.source_name);
      own.starts_with("has") && own.ends_with(name))
    return is_from ? -1 : 1;
  const std::vector<std::string> words = file_words(end.file);
  return !words.empty() && type.is_called(is_from ? words.front() : words.back()) ? 1 : 0;
}

bool is_stated(const TypeSurvey& type, const EndpointSurvey& end) {
  if (!end.type.empty()) return type.is_called(end.type);
  return !end.space.empty() && (type.spaces.contains(end.space) || type.is_called(end.space));
}

/// A key in which some rows are at fault. The load reports them.
bool is_flawed_key(const TypeSurvey& type, const ColumnSurvey& column) {
  if (!may_hold_ids(column)) return false;
  if (key_name_rank(type, column.field) >= kCertainKeyRank)
    return column.values.distinct() * 2 > type.rows;
  return (&column == &type.columns.front() || (column.is_text() && can_be_target(type, column))) &&
         is_nearly_complete(type, column);
}

}  // namespace

int key_name_rank(const TypeSurvey& type, const HeaderField& field) {
  const std::string& key = field.key;
  if (field.role == ColumnRole::kId) return kCertainKeyRank + 3;
  if (key == "id") return kCertainKeyRank + 2;
  for (const std::string_view suffix : {"id", "key", "code", "number", "no"}) {
    if (key.ends_with(suffix) && type.is_called(key.substr(0, key.size() - suffix.size())))
      return kCertainKeyRank + 1;
  }
  if (key == "nodeid" || (key.starts_with("id") && type.is_called(key.substr(2))))
    return kCertainKeyRank;
  if (is_one_of(key, {"key", "uuid", "guid", "uid", "slug"})) return kCertainKeyRank;
  if (is_one_of(key, {"code", "sku", "isbn", "username", "login"})) return 2;
  return is_one_of(key, {"name", "email", "title", "url"}) ? 1 : 0;
}

bool names_period(std::string_view key) {
  return is_one_of(key, {"season", "year", "quarter", "month", "week", "day", "date", "period"});
}

bool may_hold_ids(const ColumnSurvey& column) {
  const columnar::PropertyType held = column.profile.type();
  // In pandas, integers become floats when one of them is missing.
  const std::string& name = column.field.name;
  const bool has_float_ids = held.kind == columnar::ScalarKind::f64 &&
                             (is_id_name(name) || is_endpoint_name(column.field.key) ||
                              names_own_table(name) || column.field.key.starts_with("node"));
  return column.is_tracked && column.is_property && held.shape == columnar::Shape::scalar &&
         (held.kind == columnar::ScalarKind::string || columnar::is_integer(held.kind) ||
          has_float_ids);
}

bool has_fraction(const Cell& cell) {
  if (cell.kind != Cell::Kind::kValue) return false;
  if (const auto* const vector = cell.value.as<Value::Vector>())
    return std::ranges::any_of(*vector, [](float each) { return std::floor(each) < each; });
  const auto* const list = cell.value.as<Value::List>();
  return list != nullptr && std::ranges::any_of(*list, [](const Value& each) {
           return each.is<double>() && std::floor(*each.as<double>()) < *each.as<double>();
         });
}

bool may_have_role(const HeaderField& field) {
  return field.role != ColumnRole::kProperty || field.key == "id" || is_endpoint_name(field.key);
}

bool is_frame_index(const ColumnSurvey& column) {
  return column.field.name == "index" && !column.is_text();
}

bool can_be_key(const TypeSurvey& type, const ColumnSurvey& column) {
  if (!column.is_tracked || !column.is_property || column.values.has_duplicates() ||
      column.profile.value_count() != type.rows)
    return false;
  const columnar::PropertyType held = column.profile.type();
  return may_hold_ids(column) || (held.shape == columnar::Shape::scalar &&
                                  held.kind == columnar::ScalarKind::date && !type.has_records);
}

bool can_be_target(const TypeSurvey& type, const ColumnSurvey& column) {
  if (can_be_key(type, column)) return true;
  const ValueSet& values = column.values;
  if (!may_hold_ids(column) || values.size() == 0) return false;
  // The empty string and words such as NA may repeat.
  const std::uint64_t missing = column.is_text() ? values.empty_count() : 0;
  return !values.has_duplicates() || values.size() + missing == column.profile.value_count();
}

bool is_nearly_complete(const TypeSurvey& type, const ColumnSurvey& column) {
  return column.values.distinct() * 10 >= type.rows * 9;
}

const ColumnSurvey* later_id_of(const TypeSurvey& type) {
  const auto found = std::ranges::find_if(type.columns, [&](const ColumnSurvey& column) {
    return column.field.key.ends_with("id") && is_id_name(column.field.name) &&
           can_be_key(type, column);
  });
  return found == type.columns.end() || found == type.columns.begin() ? nullptr : &*found;
}

bool is_time_series(const Survey& survey, const TypeSurvey& type, const ColumnSurvey& time) {
  return std::ranges::all_of(type.columns, [&](const ColumnSurvey& column) {
    const std::string& name = column.field.name;
    const auto is_named = [&](const TypeSurvey& other) {
      return &other != &type && other.is_called(name);
    };
    return &column == &time || (columnar::is_numeric(column.profile.type().kind) &&
                                !is_id_name(name) && std::ranges::none_of(survey.types, is_named));
  });
}

void choose_key(const Survey& survey, TypeSurvey& type) {
  if (type.has_records && type.ids.count() == 0) take_record_ids(type);
  type.is_key_fixed = type.ids.count() > 0;
  const std::vector<std::string>& declared = survey.table_of(type).info.primary_key;
  int best = 0;
  for (const ColumnSurvey& column : type.columns) {
    if (!can_be_key(type, column)) continue;
    int rank = key_name_rank(type, column.field);
    if (type.is_key_fixed) {
      rank = column.values.is_same_sequence(type.ids) ? rank + 1 : 0;
    } else if (!declared.empty()) {
      rank = declared.size() == 1 && declared.front() == column.field.column ? 1 : 0;
    } else if (&column ==
               &type.columns[is_frame_index(type.columns.front()) && type.columns.size() > 1 ? 1
                                                                                             : 0]) {
      const bool names_rows =
          column.has_times_as_text() ? is_time_series(survey, type, column) : column.is_text();
      if (names_rows || column.field.key.ends_with("id") || is_id_name(column.field.name))
        rank = std::max(rank, 1);
    } else if (rank == 1) {
      rank = 0;
    }
    if (rank <= best) continue;
    best = rank;
    type.key = &column;
  }
}

std::vector<Match> matching_keys(const Survey& survey, const TypeSurvey& edge,
                                 const EndpointSurvey& end, const ValueSet& values, bool is_from) {
  std::vector<Match> found;
  for (std::size_t i = 0; i < survey.types.size(); ++i) {
    const TypeSurvey& type = survey.types[i];
    if (type.is_edge || &type == &edge || (type.tables.empty() && !type.is_stored)) continue;
    const bool stated = is_stated(type, end);
    if (!stated && !(end.type.empty() && end.space.empty())) continue;
    const auto consider = [&](const ColumnSurvey* key, const ValueSet& ids) {
      const double share = values.share_in(ids);
      if (stated || share > 0)
        found.push_back({i, key, &ids, share, hint_for(survey, edge, type, end, is_from)});
    };
    consider(type.key, type.id_values());
    for (const ColumnSurvey& column : type.columns) {
      if (type.is_key_fixed || &column == type.key) continue;
      const bool is_named = key_name_rank(type, column.field) > 0 ||
                            is_id_name(column.field.name) || is_frame_index(column);
      if (can_be_key(type, column) ? column.is_text() || type.key == nullptr || is_named
                                   : is_flawed_key(type, column))
        consider(&column, column.values);
    }
  }
  // A column that is named after a type refers to it even if some of its values dangle.
  const auto order = [&](const Match& match) {
    return std::tuple(match.hint < 2, -match.share, -match.hint, match.values->has_duplicates(),
                      match.key != survey.types[match.type].key,
                      survey.types[match.type].tables.empty(), match.values->count(), match.type);
  };
  std::ranges::stable_sort(found, {}, order);
  return found;
}

void stop_tracking(ColumnSurvey& column) {
  column.is_tracked = false;
  column.values = {};
}

void stop_tracking_floats(ColumnSurvey& column) {
  if (column.values.has_only_integers()) return;
  const columnar::PropertyType held = column.profile.type();
  if (held.kind == columnar::ScalarKind::f64 ||
      (held.kind == columnar::ScalarKind::f32 && held.shape == columnar::Shape::scalar))
    stop_tracking(column);
}

}  // namespace braid::tabular::infer
