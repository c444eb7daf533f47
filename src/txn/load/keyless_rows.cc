// SPDX-License-Identifier: Apache-2.0
#include "txn/load/keyless_rows.h"

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/quoting.h"
#include "txn/load/edges_at.h"
#include "txn/load/loaded_inputs.h"
#include "txn/load/supplied_values.h"

namespace braid::write {
namespace {

/// Holds the hashes of the cells of some rows, and compares them.
class KeylessCells {
 public:
  /// It has a hash for each column, and 0 for a missing value. An edge begins with its endpoints.
  using Row = std::vector<std::uint64_t>;

  Row of(const RowFields& fields) {
    Row row;
    const auto add = [&](const std::string& name, const Value& value) {
      const auto [known, is_first] = numbers_.try_emplace(name, columns_.size());
      if (is_first) columns_.push_back({name});
      row.resize(columns_.size());
      row[known->second] = hash_of_cell(name, value) | 1U;
      if (value.is<double>()) columns_[known->second].is_measure = true;
    };
    if (std::string ends = fields.endpoints(); !ends.empty()) add({}, Value(std::move(ends)));
    fields.for_each_value(add);
    return row;
  }

  /// Finds the row of `others` that `row` agrees with most, in at least half of its cells, and
  /// notes where they differ. Returns false if there is none.
  bool pair(const Row& row, const std::vector<Row>& others) {
    const Row* nearest = nullptr;
    std::size_t most = 0;
    for (const Row& other : others) {
      std::size_t equal = 0;
      for (std::size_t i = 0; i < row.size(); ++i)
        equal += row[i] != 0 && row[i] == at(other, i) ? 1U : 0U;
      if (equal <= most) continue;
      most = equal;
      nearest = &other;
    }
    const auto missing = static_cast<std::size_t>(std::ranges::count(row, 0U));
    if (nearest == nullptr || 2 * most < row.size() - missing) return false;
    ++pairs_;
    for (std::size_t i = 0; i < columns_.size(); ++i)
      columns_[i].edits += at(row, i) != at(*nearest, i) ? 1U : 0U;
    return true;
  }

  /// The fewest properties that tell nearly all rows apart, together with the endpoints of edges.
  /// It prefers those that pair() has seldom seen edited, and takes one more if fewer rows then
  /// repeat the key.
  std::optional<std::vector<std::string>> key_of(const std::vector<Row>& rows) const {
    const auto is_stable = [&](const Column& each) { return 4 * each.edits <= pairs_; };
    auto key = fewest(rows, 10, is_stable);
    if (!key) return fewest(rows, 10, [](const Column&) { return true; });
    for (const std::size_t repeats : {0U, 1U}) {
      auto better = fewest(rows, repeats, is_stable);
      if (better && better->size() <= key->size() + 1) return better;
    }
    return key;
  }

 private:
  struct Column {
    std::string name;
    bool is_measure = false;
    std::size_t edits = 0;
  };

  static std::uint64_t at(const Row& row, std::size_t column) {
    return column < row.size() ? row[column] : 0;
  }

  static std::size_t count_distinct(const std::vector<Row>& rows,
                                    const std::set<std::size_t>& columns) {
    std::unordered_set<std::uint64_t> tuples;
    for (const Row& row : rows) {
      std::uint64_t sum = 0;
      for (const std::size_t column : columns) sum += at(row, column);
      tuples.insert(sum);
    }
    return tuples.size();
  }

  /// Of 1,000 different rows, at most `repeats` may repeat the result.
  template <class Test>
  std::optional<std::vector<std::string>> fewest(const std::vector<Row>& rows, std::size_t repeats,
                                                 const Test& is_allowed) const {
    std::set<std::size_t> key;
    std::set<std::size_t> all;
    std::set<std::size_t> allowed;
    for (std::size_t i = 0; i < columns_.size(); ++i) {
      all.insert(i);
      const auto lacks_value = [i](const Row& row) { return at(row, i) == 0; };
      if (columns_[i].name.empty()) {
        key.insert(i);
      } else if (!columns_[i].is_measure && is_allowed(columns_[i]) &&
                 std::ranges::none_of(rows, lacks_value)) {
        allowed.insert(i);
      }
    }
    const std::size_t possible = count_distinct(rows, all);
    const auto suffices = [&](std::size_t distinct) {
      return 1'000 * (possible - distinct) <= repeats * possible;
    };
    std::vector<std::size_t> added;
    for (std::size_t distinct = count_distinct(rows, key); key.empty() || !suffices(distinct);) {
      std::optional<std::size_t> best;
      for (const std::size_t column : allowed) {
        if (!key.insert(column).second) continue;
        const std::size_t count = count_distinct(rows, key);
        key.erase(column);
        if (count <= distinct && (best || !key.empty())) continue;
        distinct = count;
        best = column;
      }
      if (!best) return std::nullopt;
      key.insert(added.emplace_back(*best));
    }
    // Later columns may have made an earlier one needless.
    for (const std::size_t column : added) {
      key.erase(column);
      if (key.empty() || !suffices(count_distinct(rows, key))) key.insert(column);
    }
    std::vector<std::string> names;
    for (const std::size_t column : key) {
      if (!columns_[column].name.empty()) names.push_back(columns_[column].name);
    }
    return names;
  }

  std::map<std::string, std::size_t> numbers_;
  std::vector<Column> columns_;
  std::size_t pairs_ = 0;
};

class KeylessTable {
 public:
  KeylessTable(PlannedRows& load, const table::Image& source, const table::Image& target,
               const LostRows& lost)
      : load_(load), source_(source), target_(target), lost_(lost) {}

  Result<std::optional<Doubt>> doubt(const RowTest& is_new) {
    BRAID_TRY(read_loaded(is_new));
    std::uint64_t changed = 0;
    bool may_double = false;
    for (std::size_t i = 0; i < lost_.ids.size() && !added_.empty(); ++i) {
      BRAID_TRY(load_.limits.go_on());
      BRAID_ASSIGN(const auto stored, source_.row(lost_.type->id, lost_.ids[i]));
      if (!stored) continue;
      BRAID_ASSIGN(const InTarget state, state_of(stored->row));
      if (state == InTarget::kSame && !lost_.are_kept && i >= kComparedRowsMax) continue;
      // A row that is not compared may be an edited one.
      const bool may_be_edited = compared_++ >= kComparedRowsMax ||
                                 cells_.pair(cells_.of({*lost_.type, stored->row}), added_) ||
                                 added_count_ > added_.size();
      may_double = may_double || (lost_.are_kept && may_be_edited);
      if (state == InTarget::kChanged || (state == InTarget::kDeleted && may_be_edited)) ++changed;
    }
    if (changed == 0 && !may_double) return std::optional<Doubt>();
    const std::string risk =
        may_double ? "some rows cannot be read, so an edited row would be doubled, or a bad one "
                     "deleted"
                   : fmt::format("the graph has changed {} of those that have left", changed);
    return std::optional(
        Doubt{fmt::format("it has no key, {} of its rows have left and {} are new, and {}",
                          lost_.ids.size(), added_count_, risk),
              advice()});
  }

 private:
  enum class InTarget : std::uint8_t { kSame, kChanged, kDeleted };
  static constexpr std::size_t kComparedRowsMax = 1'000;
  static constexpr std::size_t kSampledCellsMax = 1'000'000;

  bool is_edge() const { return source_.schema().edge_type(lost_.type->id) != nullptr; }

  Status read_loaded(const RowTest& is_new) {
    std::size_t cells = 0;
    const auto read = [&](table::RowWrite& row, table::UnknownEndpoints) -> Status {
      BRAID_TRY(load_.limits.poll(row.ordinal));
      if (std::ranges::count(lost_.files, load_.rows.file_of(row.ordinal)) == 0 ||
          load_.bad_rows.is_rejected(row.ordinal) || RowFields(row).label() != lost_.label)
        return Unit{};
      if (cells < kSampledCellsMax)
        cells += 1 + rows_.emplace_back(cells_.of(RowFields(row))).size();
      BRAID_ASSIGN(const bool is_added, is_new(row.type->id, final_id_of(row)));
      if (is_added && added_count_++ < kComparedRowsMax)
        added_.push_back(cells_.of(RowFields(row)));
      return Unit{};
    };
    return load_.rows.for_each(is_edge(), read);
  }

  /// A further edge counts as a change of its nodes.
  Result<InTarget> state_of(const table::RowImage& row) const {
    const schema::RecordType& type = *lost_.type;
    const schema::RecordType* const own = table::type_of(target_.schema(), type.id);
    if (own == nullptr) return InTarget::kSame;
    BRAID_ASSIGN(auto present, target_.row(type.id, row.id));
    if (!present) return InTarget::kDeleted;
    bool is_changed = content_of(type, row) !=
                      content_of(type, table::convert_row(std::move(present->row), *own, type));
    const auto check = [&](const schema::EdgeType& edges,
                           const table::AdjacentEdge& edge) -> Status {
      is_changed = is_changed || table::type_of(source_.schema(), edges.id) == nullptr;
      if (is_changed) return Unit{};
      BRAID_ASSIGN(const auto supplied, source_.find(edges.id, edge.id));
      is_changed = !supplied;
      return Unit{};
    };
    BRAID_TRY(for_each_edge_at(target_, type.id, row.id, check));
    return is_changed ? InTarget::kChanged : InTarget::kSame;
  }

  std::string advice() const {
    const PlannedTable* const table = load_.table_in(lost_.files.front());
    std::optional<std::vector<std::string>> key = cells_.key_of(rows_);
    if (table == nullptr || !key) return {};
    if (is_edge()) {
      const auto column = [](const std::string& name, const char* usual) {
        return name.empty() ? usual : name;
      };
      key->insert(key->begin(), {column(table->options.from_column, "from"),
                                 column(table->options.to_column, "to")});
    }
    return fmt::format(
        " (to follow edited rows, pass <id_column '{}'>, and refresh with <infer>)"_refs,
        base::hint_name(fmt::to_string(fmt::join(*key, ",")), "COLUMNS"));
  }

  PlannedRows& load_;
  const table::Image& source_;
  const table::Image& target_;
  const LostRows& lost_;
  KeylessCells cells_;
  /// Samples of all loaded rows, and of the new ones.
  std::vector<KeylessCells::Row> rows_;
  std::vector<KeylessCells::Row> added_;
  std::size_t added_count_ = 0;
  std::size_t compared_ = 0;
};

}  // namespace

Result<std::optional<Doubt>> keyless_doubt(PlannedRows& load, const table::Image& source,
                                           const table::Image& target, const LostRows& lost,
                                           const RowTest& is_new) {
  return KeylessTable(load, source, target, lost).doubt(is_new);
}

}  // namespace braid::write
