// SPDX-License-Identifier: Apache-2.0
// Finds foreign keys. Small integers occur among integer keys by chance, so they need a name too.
#include <algorithm>
#include <optional>
#include <tuple>

#include "formats/input/tabular/infer/hints.h"
#include "formats/input/tabular/infer/keys.h"

namespace braid::tabular::infer {
namespace {

using Evidence = Reference::Evidence;

/// The least part of a column's distinct values that a key must have, with and without a name.
constexpr double kNamedShare = 0.5;
constexpr double kUnnamedShare = 0.9;
/// Fewer integers than this say nothing.
constexpr std::uint64_t kTellingIntegers = 20;
/// The same if they are exactly the values of a key.
constexpr std::uint64_t kTellingSet = 5;

/// A wide table may have thousands of unique columns, and each other column is compared with them.
constexpr std::size_t kTargetColumnsMax = 64;

/// For each type, its key and its first other unique columns. Those with missing values come last.
using TargetColumns = std::vector<std::vector<const ColumnSurvey*>>;

/// The endpoints of a table of edges refer to keys, which have no missing values.
TargetColumns target_columns_of(const Survey& survey, bool is_for_edges) {
  TargetColumns all;
  for (const TypeSurvey& type : survey.types) {
    std::vector<const ColumnSurvey*>& own = all.emplace_back();
    if (type.is_edge) continue;
    for (const ColumnSurvey& column : type.columns) {
      if (&column == type.key || (own.size() < kTargetColumnsMax && can_be_key(type, column)))
        own.push_back(&column);
    }
    for (const ColumnSurvey& column : type.columns) {
      if (!is_for_edges && &column != type.key && own.size() < kTargetColumnsMax &&
          !can_be_key(type, column) && can_be_target(type, column))
        own.push_back(&column);
    }
  }
  return all;
}

/// The match key without a prefix such as the "o_" of "o_custkey".
std::string unprefixed_key(const HeaderField& field) {
  const std::size_t end = field.name.find('_');
  return end > 0 && end <= 2 ? match_key(field.name.substr(end + 1)) : field.key;
}

/// Whether the last words of the name are the singular of the type: "ship_country" and "countries".
bool ends_with_type(const std::string& name, const TypeSurvey& type, bool allows_plural) {
  const std::vector<std::string> words = lower_words(name);
  for (std::size_t begin = 0; begin < words.size(); ++begin) {
    const std::string end = join_words(std::span(words).subspan(begin), "");
    if (type.is_called(end) && (allows_plural || singular_of(end) == end)) return true;
  }
  return false;
}

class ReferenceFinder {
 public:
  ReferenceFinder(const Survey& survey, const TargetColumns& targets, const TypeSurvey& type,
                  ColumnSurvey& column, bool is_for_edges)
      : survey_(survey),
        targets_(targets),
        type_(type),
        column_(column),
        name_(column.field.name),
        is_for_edges_(is_for_edges) {}

  std::optional<Reference> declared() const {
    const TableSurvey& table = survey_.table_of(type_);
    for (const ForeignKey& key : table.info.foreign_keys) {
      if (key.columns != std::vector{column_.field.column}) continue;
      for (std::size_t i = 0; i < survey_.types.size(); ++i) {
        const TypeSurvey& other = survey_.types[i];
        if (other.is_edge || other.tables.empty() || survey_.table_of(other).info.name != key.table)
          continue;
        if (survey_.table_of(other).source != table.source && table.options.table.empty()) continue;
        for (const ColumnSurvey& target : other.columns) {
          if (key.referenced == std::vector{target.field.column} &&
              (is_for_edges_ ? can_be_key(other, target) : can_be_target(other, target)))
            return Reference{&column_, i, &target, Evidence::kDeclared};
        }
      }
    }
    return std::nullopt;
  }

  /// The elements of a list need a name too, unless they are words.
  std::optional<Reference> listed() const {
    const ValueSet& elements = column_.elements;
    const columnar::PropertyType held = column_.profile.type();
    const bool is_array = held.shape == columnar::Shape::list;
    if (elements.size() == 0 || &column_ == type_.key || !(is_array || column_.is_text()))
      return std::nullopt;
    const std::string name = singular_name(name_);
    std::optional<Reference> found;
    for (std::size_t i = 0; i < survey_.types.size(); ++i) {
      const TypeSurvey& other = survey_.types[i];
      if (other.is_edge) continue;
      const bool is_named = ends_with_type(stem_of(name), other, true) ||
                            names_a_person_of(name, other.source_name) ||
                            (&other == &type_ && are_of_one_kind("", name));
      const ColumnSurvey* const key = is_named ? column_of_elements(i) : other.key;
      const ValueSet& ids = key != nullptr ? key->values : other.ids;
      if (elements.count_shared(ids) == 0 || column_.values.share_in(ids) >= 1) continue;
      const double share = elements.share_in(ids);
      if (is_named && (share >= kNamedShare || is_id_name(name)))
        return Reference{.column = &column_,
                         .type = i,
                         .key = key,
                         .evidence = Evidence::kName,
                         .is_list = true};
      if (share >= kUnnamedShare && !ids.has_only_integers() && &other != &type_ &&
          (is_array || column_.separator != ','))
        found = Reference{.column = &column_,
                          .type = i,
                          .key = other.key,
                          .evidence = Evidence::kValues,
                          .is_list = true};
    }
    return found;
  }

  std::optional<Reference> guessed() {
    if (std::optional<Reference> list = listed()) return list;
    if (column_.profile.is_blank() && !column_.is_unread) return expected();
    if (!(may_hold_ids(column_) || has_integers_as_floats()) || column_.values.size() == 0)
      return std::nullopt;
    if (&column_ == type_.key && key_name_rank(type_, column_.field) >= kCertainKeyRank)
      return std::nullopt;
    for (std::size_t i = 0; i < survey_.types.size(); ++i) {
      const TypeSurvey& other = survey_.types[i];
      if (other.is_edge) continue;
      if (other.key == nullptr && other.ids.count() > 0) consider(i, nullptr);
      // In its own table, only a name such as "manager" refers to another column than the main one.
      const bool takes_any = &other != &type_ || (column_.is_text() && names_own_table(name_));
      for (const ColumnSurvey* const key : targets_[i]) {
        if (key != &column_ && (takes_any || is_main_column(other, key))) consider(i, key);
      }
    }
    return best_;
  }

 private:
  static bool is_main_column(const TypeSurvey& other, const ColumnSurvey* key) {
    if (key == other.key || (other.key == nullptr && key == &other.columns.front())) return true;
    // It would be the key if no value were missing.
    return key != nullptr && !can_be_key(other, *key) &&
           key_name_rank(other, key->field) >
               (other.key == nullptr ? 1 : key_name_rank(other, other.key->field));
  }

  /// A column such as customer_id that has no value yet gives edges in later loads.
  std::optional<Reference> expected() const {
    if (is_for_edges_ || type_.is_edge || type_.plan != nullptr || !is_id_name(name_))
      return std::nullopt;
    for (std::size_t i = 0; i < survey_.types.size(); ++i) {
      const TypeSurvey& other = survey_.types[i];
      if (&other != &type_ && !other.is_edge && other.key != nullptr &&
          other.is_called(stem_of(name_)) && column_.field.key.ends_with(other.key->field.key))
        return Reference{&column_, i, other.key, Evidence::kName};
    }
    return std::nullopt;
  }

  /// In pandas, integers become floats when one of them is missing.
  bool has_integers_as_floats() const {
    return column_.profile.type().kind == columnar::ScalarKind::f64 &&
           column_.values.has_only_integers() && column_.values.count() < type_.rows;
  }

  /// The key of the type, unless only another of its unique columns has the elements.
  const ColumnSurvey* column_of_elements(std::size_t index) const {
    const TypeSurvey& other = survey_.types[index];
    if (column_.elements.count_shared(other.id_values()) > 0) return other.key;
    for (const ColumnSurvey* const each : targets_[index]) {
      if (each != &column_ && can_be_target(other, *each) &&
          (each->is_text() || key_name_rank(other, each->field) > 0) &&
          column_.elements.share_in(each->values) >= kNamedShare)
        return each;
    }
    return other.key;
  }

  bool is_named(const TypeSurvey& other, const ColumnSurvey* key, bool is_main) const {
    const bool is_self = &other == &type_;
    if (is_self && names_own_table(name_)) return is_main || column_.is_text();
    if (ends_with_type(stem_of(name_), other, is_id_name(name_)))
      return is_self ? is_main && (is_id_name(name_) || names_a_link(name_)) &&
                           !other.is_called(stem_of(name_))
                     : is_main || column_.is_text() || key_name_rank(other, key->field) > 0;
    if (key == nullptr || key->field.is_unnamed) return false;
    const std::string& own = column_.field.key;
    const std::string& wanted = key->field.key;
    if (own.ends_with(wanted) && other.is_called(own.substr(0, own.size() - wanted.size())))
      return !is_self;
    const bool is_generic =
        stem_of(key->field.name).empty() || is_one_of(wanted, {"name", "title", "label", "index"});
    return is_main && !is_generic &&
           (is_id_name(key->field.name) || key->is_text() || wanted.ends_with("no")) &&
           (own.ends_with(wanted) || unprefixed_key(column_.field) == unprefixed_key(key->field));
  }

  /// Many ids such as T-17 do not agree by chance, even if the table has only a part of them.
  bool shares_text_ids(const TypeSurvey& other, const ColumnSurvey* key) const {
    return key != nullptr && key == other.key && &other != &type_ && &column_ != type_.key &&
           column_.field.key.ends_with("id") && key->field.key.ends_with("id") &&
           !column_.values.has_integers() &&
           column_.values.count_shared(key->values) >= kTellingIntegers;
  }

  bool counts_rows() const {
    const ValueSet& values = column_.values;
    return values.has_only_integers() && !values.has_duplicates() && values.count() == type_.rows &&
           !values.has_gaps();
  }

  /// Of two tables that share a key, only one refers to the other.
  bool is_owned_by(const TypeSurvey& other, const ColumnSurvey* key) const {
    if (key == nullptr || (&column_ != type_.key &&
                           (&column_ != &type_.columns.front() || column_.values.has_duplicates())))
      return true;
    if (is_for_edges_ && type_.columns.size() == 2 && &other != &type_ && other.rows >= type_.rows)
      return true;
    const auto weight = [](const TypeSurvey& type, const ColumnSurvey& column) {
      return std::tuple(key_name_rank(type, column.field), type.rows, type.columns.size(),
                        type.file);
    };
    return &other != &type_ && weight(other, *key) > weight(type_, column_);
  }

  bool are_integers_telling(const TypeSurvey& other, const ValueSet& ids, double share) const {
    const ValueSet& values = column_.values;
    const bool is_same_set = values.distinct() >= kTellingSet && ids.share_in(values) >= 1;
    if (column_.field.is_unnamed) {
      if (&column_ == &type_.columns.front() && !values.has_duplicates())
        return is_same_set && ids.has_gaps();
      if (is_same_set) return true;
      // The columns of a table with a key are more often measures.
      const bool may_be_measure = can_be_key(type_, type_.columns.front()) &&
                                  (share < 1 || ids.share_in(values) < kNamedShare);
      return !may_be_measure && values.distinct() >= kTellingIntegers && values.spans_half_of(ids);
    }
    const bool has_its_name =
        !other.columns.empty() && other.columns.front().field.key == column_.field.key;
    if (has_its_name && is_same_set && values.has_duplicates()) return true;
    if (names_an_attribute(name_)) return false;
    if (is_same_set && ids.has_gaps()) return true;
    if (names_a_person_of(name_, other.source_name) || (ids.is_sparse() && values.is_sparse()))
      return true;
    // "shipVia" and "shippers", or "dept_id" and "departments".
    const std::string start = column_.field.key.substr(0, is_id_name(name_) ? 3 : 4);
    return start.size() > 2 && match_key(other.source_name).starts_with(start) && share >= 1 &&
           !other.is_called(name_) && ids.share_in(values) >= (is_id_name(name_) ? kNamedShare : 1);
  }

  std::optional<Evidence> evidence_for(const TypeSurvey& other, const ColumnSurvey* key,
                                       const ValueSet& ids, double share) const {
    const bool is_main = is_main_column(other, key);
    const bool is_self = &other == &type_;
    if (!is_owned_by(other, key) || (is_self && column_.copies * 2 > column_.values.count()) ||
        (is_self && column_.values.is_same_sequence(ids)))
      return std::nullopt;
    if (counts_rows() && !ends_with_type(stem_of(name_), other, true)) {
      if (names_a_row_number(name_)) return std::nullopt;
      // Tables that each have a key of their own, and number their rows under one name.
      if (key != nullptr && key->field.key == column_.field.key && !key->values.has_gaps() &&
          other.rows != type_.rows && type_.key != nullptr && type_.key != &column_ &&
          &column_ == &type_.columns.front())
        return Evidence::kChance;
    }
    if (is_named(other, key, is_main)) return Evidence::kName;
    if (is_main && !is_self && is_id_name(name_) && names_a_person_of(name_, other.source_name))
      return Evidence::kValues;
    if (shares_text_ids(other, key)) return Evidence::kValues;
    if (share < kUnnamedShare || column_.values.count_shared(ids) == 0) return std::nullopt;
    if (!column_.values.has_only_integers() && column_.is_text() && !ids.has_only_integers()) {
      if (is_main || (!is_self && is_id_name(key->field.name))) return Evidence::kValues;
      if (is_self) return std::nullopt;
      return Evidence::kChance;
    }
    if (!is_main || is_self) return std::nullopt;
    if (are_integers_telling(other, ids, share)) return Evidence::kValues;
    const bool is_suspect = is_id_name(name_) || (column_.field.is_unnamed &&
                                                  column_.values.distinct() >= kTellingIntegers);
    if (share >= 1 && is_suspect && &column_ != type_.key) return Evidence::kChance;
    return std::nullopt;
  }

  void consider(std::size_t index, const ColumnSurvey* key) {
    const TypeSurvey& other = survey_.types[index];
    const ValueSet& ids = key != nullptr ? key->values : other.ids;
    const double share = column_.values.share_in(ids);
    // A column such as film_id refers to the films, however few of them there are.
    if (share <= 0 || (share < kNamedShare && !shares_text_ids(other, key) &&
                       !(key == other.key && is_id_name(name_) && other.is_called(stem_of(name_)))))
      return;
    const std::optional<Evidence> evidence = evidence_for(other, key, ids, share);
    if (!evidence) return;
    // A column with few values is often unique by chance.
    if (key != nullptr && key != other.key && !can_be_key(other, *key) &&
        *evidence < (is_nearly_complete(other, *key) ? Evidence::kValues : Evidence::kName))
      return;
    const bool names_type = ends_with_type(stem_of(name_), other, true);
    const Rank rank(*evidence, names_type ? other.source_name.size() : 0,
                    column_.field.is_unnamed && !column_.is_text() ? 1.0 : share,
                    key == other.key || other.key == nullptr, ids.share_in(column_.values),
                    other.columns.size());
    if (best_ && rank <= best_rank_) return;
    best_ = Reference{&column_, index, key, *evidence};
    best_rank_ = rank;
  }

  using Rank = std::tuple<Evidence, std::size_t, double, bool, double, std::size_t>;

  const Survey& survey_;
  const TargetColumns& targets_;
  const TypeSurvey& type_;
  ColumnSurvey& column_;
  const std::string& name_;
  bool is_for_edges_;
  std::optional<Reference> best_;
  Rank best_rank_;
};

}  // namespace

std::vector<Reference> find_references(const Survey& survey, TypeSurvey& type, bool is_for_edges) {
  std::vector<Reference> found;
  const auto is_plain = [&](std::size_t index) {
    const TableSurvey& table = survey.tables[index];
    return !table.has_records && !table.has_row_types && !table.states_ids &&
           table.role != FileRole::kNodes;
  };
  if (type.tables.empty() || !std::ranges::all_of(type.tables, is_plain) || !survey.poll())
    return found;
  // A database that declares foreign keys is taken at its word.
  const bool is_declared = std::ranges::any_of(survey.tables, [&](const TableSurvey& table) {
    return table.source == survey.table_of(type).source && !table.info.foreign_keys.empty();
  });
  const std::set<std::string> planned = planned_column_keys(type.plan);
  const TargetColumns targets = target_columns_of(survey, is_for_edges);
  for (ColumnSurvey& column : type.columns) {
    if (!column.is_property || planned.contains(column.field.key)) continue;
    if (column.is_tracked && !survey.poll()) break;
    ReferenceFinder finder(survey, targets, type, column, is_for_edges);
    if (auto reference = is_declared ? finder.declared() : finder.guessed())
      found.push_back(*std::move(reference));
  }
  return found;
}

}  // namespace braid::tabular::infer
