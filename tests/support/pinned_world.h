// SPDX-License-Identifier: Apache-2.0
// For the tests of table: a world whose records may publish fragments and folds, and a model of
// what it shows.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage/state/keys.h"
#include "support/fragment_fixture.h"
#include "support/table_fixture.h"

namespace braid::table {

inline constexpr BranchIncarnation kChild{2};

/// A world whose records may publish fragments.
class PinnedWorld : public World {
 public:
  /// Commits rows of persons, which must ascend by id, as one fragment.
  Position pin(const std::vector<FragmentRow>& rows, BranchIncarnation branch = kMain,
               const FragmentOptions& options = {.batch_rows = 2}) {
    const Pin pin = fragments.put(rows, *test_schema()->node_type("Person"), false, options);
    const Position position = skip();
    layers_ = layers_->with(position, branch, {pin});
    return position;
  }
  Position pin_ages(const std::map<std::string, std::int32_t>& ages,
                    BranchIncarnation branch = kMain) {
    std::vector<FragmentRow> rows;
    for (const auto& [email, age] : ages) rows.push_back(aged(email, age));
    return pin(rows, branch);
  }
  /// As a load does it: each row says which one it replaces in an image of the branch. Without an
  /// age, a row that is there goes; at least one row is written.
  Position pin_replacing(const std::map<std::string, std::optional<std::int32_t>>& ages,
                         const Image& image) {
    std::vector<FragmentRow> rows;
    for (const auto& [email, age] : ages) {
      const auto found = *image.find(kPerson, email);
      if (!age && !found) continue;
      rows.push_back(age ? aged(email, *age) : FragmentRow{person_row(email), {}, {}, true});
      if (!age) rows.back().row.values.assign(rows.back().row.values.size(), Value());
      if (found) rows.back().previous = found->stamp;
    }
    return pin(rows, image.branch(),
               {.batch_rows = 2, .with_previous = true, .with_removed = true});
  }
  Position set_age(const std::string& email, std::int32_t age, BranchIncarnation branch = kMain) {
    return commit_row(kPerson, {ChangeKind::insert, {}, aged(email, age).row}, branch);
  }
  Position remove(const std::string& email, BranchIncarnation branch = kMain) {
    return commit_row(kPerson, {ChangeKind::remove, last(), person_row(email)}, branch);
  }
  static FragmentRow aged(std::string_view email, std::int32_t age) {
    FragmentRow row;
    row.row = person_row(email);
    row.row.values[kAgeAt] = age;
    return row;
  }

  /// Commits a fold as of the last position, if there is anything to fold.
  bool fold(std::vector<LineageStep> lineage, const FoldOptions& options = {},
            TableId table = kPerson) {
    MemoryFolds folds(fragments);
    auto built = build_fold(pinned_image(std::move(lineage)), table, options, folds);
    EXPECT_TRUE(built.ok()) << to_string(built.error());
    if (!*built) return false;
    auto read = decode_folds(encode_folds({std::make_shared<const Fold>(**std::move(built))}));
    EXPECT_TRUE(read.ok());
    skip();
    layers_ = layers_->with(read->front());
    return true;
  }
  /// Nobody reads the table before its newest fold any more: what is older goes, delta rows too.
  void forget_folded(BranchIncarnation branch, TableId table = kPerson) {
    const auto& folds = layers_->tables().at({table, branch})->folds;
    const Floor floor{table, branch, folds.back()->up_to};
    layers_ = layers_->above(floor);
    std::vector<std::string> folded;
    const std::string prefix = state::row_prefix(table, branch);
    EXPECT_TRUE(state()
                    .scan(prefix, prefix,
                          [&](std::string_view key, std::string_view) {
                            const state::RowKey decoded = *state::decode_row_key(key);
                            if (decoded.position <= floor.position) {
                              folded.emplace_back(key);
                            }
                            return true;
                          })
                    .ok());
    EXPECT_TRUE(state().erase(folded).ok());
  }
  const Layers& layers() const { return *layers_; }

  Image pinned_image(std::vector<LineageStep> lineage) const {
    return {
        state::StateView(memory_), std::move(lineage), test_schema(), *this, {layers_, &fragments}};
  }
  Image pinned_image() const { return pinned_image({{kMain, last()}}); }

  MemoryFragments fragments;

 private:
  std::shared_ptr<const Layers> layers_ = Layers::none();
  // The state that World owns, which outlives every image.
  std::shared_ptr<const state::State> memory_{std::shared_ptr<const void>(), &state()};
};

/// "a=1@2": id, age and stamp of every person.
inline std::string rows_of(const Image& image) {
  std::string out;
  const Status scanned = image.scan(kPerson, [&](const StoredRow& row) -> Status {
    if (!out.empty()) out += ' ';
    out += row.row.id + "=" + std::to_string(*row.row.values[kAgeAt].as<std::int32_t>()) + "@" +
           std::to_string(row.stamp.value);
    return Unit{};
  });
  EXPECT_TRUE(scanned.ok()) << to_string(scanned.error());
  return out;
}

// What each branch shows after each position, kept beside the world.
class Model {
 public:
  struct Row {
    Position stamp;
    std::int32_t age = 0;
  };
  using Rows = std::map<std::string, Row>;

  void branch_off(BranchIncarnation child, BranchIncarnation parent) { now_[child] = now_[parent]; }
  Rows& now(BranchIncarnation branch) { return now_[branch]; }
  void remember(Position position) { history_[position] = now_; }
  const Rows& at(Position position, BranchIncarnation branch) { return history_[position][branch]; }

 private:
  std::map<BranchIncarnation, Rows> now_;
  std::map<Position, std::map<BranchIncarnation, Rows>> history_;
};

inline std::string text_of(const Model::Rows& rows) {
  std::string out;
  for (const auto& [id, row] : rows) {
    if (!out.empty()) out += ' ';
    out += id + "=" + std::to_string(row.age) + "@" + std::to_string(row.stamp.value);
  }
  return out;
}

}  // namespace braid::table
