// SPDX-License-Identifier: Apache-2.0
#include "engine/core/row_security/withheld_rows.h"

#include <algorithm>
#include <deque>
#include <map>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

namespace braid::engine {
namespace {

using history::CommitView;
using FilterPointer = std::shared_ptr<const table::RowFilter>;

/// An estimate for an entry of RowPositions.
constexpr std::uint64_t kWithheldRowBytes = 192;

class WithholdingFilter final : public table::RowFilter {
 public:
  /// If the rows are not known, each test of a table with rules fails.
  WithholdingFilter(FilterPointer rules, Result<RowPositions> rows)
      : rules_(std::move(rules)), rows_(std::move(rows)) {}

  bool has_rules(TableId table) const override { return rules_->has_rules(table); }
  std::string scope(TableId table, const std::vector<std::string>* labels) const override {
    return rules_->scope(table, labels);
  }

  Result<std::vector<bool>> test(const table::Image& image, TableId table,
                                 std::span<const Row> rows) const override {
    if (!rows_) return rows_.error();
    BRAID_ASSIGN(std::vector<bool> visible, rules_->test(image, table, rows));
    const RowPositions::Ids& withheld = rows_->of(table);
    std::string scratch;
    for (std::size_t i = 0; i < rows.size() && !withheld.empty(); ++i) {
      if (!visible[i]) continue;
      const Row& row = rows[i];
      BRAID_ASSIGN(const std::string_view id,
                   row.image != nullptr ? Result<std::string_view>(std::string_view(row.image->id))
                                        : row.block->source->text({row.block->batch, row.offset},
                                                                  table::IdColumn::id, scratch));
      visible[i] = withheld.find(id) == nullptr;
    }
    return visible;
  }

  Result<table::RowBits> test_fragments(const table::Image& image, TableId table,
                                        const std::shared_ptr<const table::FragmentRows>& rows,
                                        const table::MayGoOn& may_go_on) const override {
    if (!rows_) return rows_.error();
    BRAID_ASSIGN(table::RowBits visible, rules_->test_fragments(image, table, rows, may_go_on));
    rows_->of(table).for_each([&](const std::string& id, Position /*commit*/) {
      if (const table::RowNumber row = rows->newest(id); row != table::kNoRow) visible.clear(row);
    });
    BRAID_TRY(rows->damage());
    return visible;
  }

  Result<bool> withholds(const table::Image& image, TableId table,
                         std::string_view id) const override {
    if (!rows_) return rows_.error();
    if (rows_->find(table, id) != Position{}) return true;
    return rules_->withholds(image, table, id);
  }
  Position last_withheld() const override { return rows_ ? rows_->newest() : table::kNoLimit; }

 private:
  const FilterPointer rules_;
  const Result<RowPositions> rows_;
};

/// A branch whose latest versions count for an image.
struct JudgingBranch {
  BranchIncarnation branch;
  /// Its last commit that the image contains, and its head. 0 stands for the empty graph.
  Position since;
  Position latest;
  /// The rows that its commits after `searched_after` deleted while they were hidden.
  RowPositions deleted = {};
  Position searched_after = since;

  bool is_main() const { return branch == manifest::kMainIncarnation; }
  /// The image already has all that another branch wrote, unless that has gone on.
  bool matters() const { return is_main() || since < latest; }
};

/// In the order of the lineage, so `main` is the last.
std::vector<JudgingBranch> judges_of(const manifest::Root& root, const table::Image& image,
                                     Position head) {
  std::vector<JudgingBranch> judges;
  const auto add = [&](BranchIncarnation incarnation, Position since) {
    const manifest::Branch* const branch = root.branch(incarnation);
    Position latest;
    if (branch == nullptr) {  // the commits of a deleted branch stay as far as others contain them
      latest = manifest::readers_of(root.branches)[incarnation];
    } else if (branch->head) {
      latest = branch->head->position;
    }
    judges.push_back({incarnation, since, std::max(since, latest)});
  };
  for (const table::LineageStep& step : image.lineage()) {
    if (step.branch != BranchIncarnation{} && step.branch.value < table::kPrivateFork)
      add(step.branch, std::min(step.up_to, head));
  }
  if (judges.empty() || !judges.back().is_main()) add(manifest::kMainIncarnation, {});
  return judges;
}

/// Equal for images that differ only in how far they follow their first branch. It changes with
/// each cleanup, so that no server answers from versions that another one cannot read.
std::string lineage_key(const CallerRules& rules, const manifest::Root& root,
                        const schema::Schema& schema, const std::vector<JudgingBranch>& judges) {
  std::string key = fmt::format("{} {}", fmt::ptr(rules.own.get()), root.layers->erased_at().value);
  for (const JudgingBranch& judge : judges) {
    key += fmt::format(" {}:{}", judge.branch.value,
                       &judge == &judges.front() ? 0 : judge.since.value);
    for (const schema::TypeRef type : schema::types_of(schema)) {
      if (!rules.own->has_rules(type->id)) continue;
      for (const table::Gap& gap : root.layers->of(type->id, judge.branch).expired())
        key += fmt::format(",{}-{}", gap.after.value, gap.until.value);
    }
  }
  return key;
}

Result<CommitView> latest_view(const history::Store& store,
                               const std::shared_ptr<const manifest::Root>& root,
                               const JudgingBranch& judge) {
  const manifest::Branch* const branch = root->branch(judge.branch);
  if (branch == nullptr) return kept_view(store, *root, judge.latest);
  return CommitView{root, *branch, history::image_of(store, root, *branch)};
}

/// The commit with which a branch hides the version `own` of a row; 0 if it does not.
Position hiding_commit(const JudgingBranch& judge, const CommitView& head, TableId table,
                       std::string_view id, Position own, const JudgedVersion& latest) {
  if (latest.is_hidden) return std::max(latest.stamp, head.branch.catalog);
  // A new row with the same id does not reveal the versions of the deleted one.
  const Position deletion = judge.deleted.find(table, id);
  return deletion > judge.since && (deletion > own || !latest.exists()) ? deletion : Position{};
}

}  // namespace

struct WithheldRows::State {
  /// It keeps the address in the cache's key from being used again.
  FilterPointer rules;
  Position head;
  std::vector<JudgingBranch> judges;
  RowPositions rows = {};
  FilterPointer filter = rules;
};

namespace {

/// Brings a State to another head of its lineage, and to the latest commits of its branches.
class WithheldRowsUpdate {
 public:
  using State = WithheldRows::State;

  WithheldRowsUpdate(const CallerRules& rules, std::shared_ptr<const manifest::Root> root,
                     const table::Image& image, State next)
      : rules_(rules), root_(std::move(root)), image_(image), next_(std::move(next)) {
    for (const schema::TypeRef type : schema::types_of(image.schema())) {
      if (rules.own->has_rules(type->id)) types_.push_back(type);
    }
  }

  /// Without `known`, it starts at the fork from `main`, where nothing was withheld.
  /// `history_reclaimed` if a commit of `known` has expired.
  Result<State> run(const State* known) && {
    State at_fork{next_.rules, next_.judges.back().since, next_.judges};
    for (JudgingBranch& judge : at_fork.judges) judge.latest = judge.since;
    const State& from = known != nullptr ? *known : at_fork;
    next_.rows = from.rows;
    next_.filter = from.filter;
    BRAID_TRY(add_span(from.head, next_.head, known != nullptr));
    for (std::size_t i = 0; i < next_.judges.size(); ++i) {
      JudgingBranch& judge = next_.judges[i];
      if (!judge.matters()) continue;
      BRAID_ASSIGN(CommitView latest, latest_view(rules_.store, root_, judge));
      const JudgingBranch& before = from.judges[i];
      const Position up_to = head_position(latest);
      heads_.emplace_back(&judge, &views_.try_emplace(up_to, std::move(latest)).first->second);
      BRAID_TRY(add_span(std::min(before.latest, up_to), up_to, known != nullptr));
      judge.deleted = before.deleted;
      judge.searched_after = std::min(judge.since, before.searched_after);
      BRAID_TRY(add_hidden_deletions(rules_, *root_, types_, before.latest, up_to, judge.deleted));
      BRAID_TRY(add_hidden_deletions(rules_, *root_, types_, judge.since,
                                     std::min(before.searched_after, up_to), judge.deleted));
    }
    for (const schema::TypeRef type : types_) BRAID_TRY(judge_candidates(type));
    if (has_changed_) {
      next_.filter = next_.rows.size() == 0
                         ? next_.rules
                         : std::make_shared<const WithholdingFilter>(next_.rules, next_.rows);
    }
    return std::move(next_);
  }

 private:
  struct Span {
    const CommitView* from = nullptr;
    const CommitView* to = nullptr;
    history::WrittenRows written;
  };

  Result<const CommitView*> view_at(Position commit) {
    if (const auto known = views_.find(commit); known != views_.end()) return &known->second;
    BRAID_ASSIGN(CommitView view, kept_view(rules_.store, *root_, commit));
    return &views_.emplace(commit, std::move(view)).first->second;
  }

  Status add_span(Position first, Position second, bool is_exact) {
    if (first == second) return Unit{};
    BRAID_ASSIGN(const CommitView* const from, view_at(std::min(first, second)));
    BRAID_ASSIGN(const CommitView* const to, view_at(std::max(first, second)));
    if (is_exact && (head_position(*from) != std::min(first, second) ||
                     head_position(*to) != std::max(first, second)))
      return Error(ErrorCode::history_reclaimed, "cleanup has removed this version of the graph");
    BRAID_ASSIGN(auto written, history::WrittenRows::for_diff(rules_.store, *root_, *from, *to));
    spans_.push_back({from, to, std::move(written)});
    return Unit{};
  }

  /// Whether only the rows that the span has written can have another verdict at its two ends.
  bool lists_changes_of(const Span& span, schema::TypeRef type) const {
    const schema::Schema& earlier = span.from->image.schema();
    const schema::Schema& later = span.to->image.schema();
    const auto is_unlisted = [&](schema::TypeRef each) {
      return lacks_written_ids(span.written, each->id);
    };
    if (std::ranges::any_of(counterparts_in(later, type), is_unlisted)) return false;
    if (earlier.shares_types_with(later)) return true;
    const schema::TypeRef was{table::type_of(earlier, type->id), type.is_edge};
    const schema::TypeRef is{table::type_of(later, type->id), type.is_edge};
    return was && is && !span.written.has_replaced_values(was, is) &&
           std::ranges::count(schema::list_changes(earlier, later), is->name,
                              &SchemaChange::type) == 0 &&
           rules_.of_schema(span.from->version())->scope(type->id, nullptr) ==
               rules_.of_schema(span.to->version())->scope(type->id, nullptr);
  }

  Result<history::IdMerge> candidates(schema::TypeRef type) const {
    history::IdMerge ids;
    if (std::ranges::all_of(spans_,
                            [&](const Span& span) { return lists_changes_of(span, type); })) {
      for (const Span& span : spans_) {
        for (const schema::TypeRef each : counterparts_in(span.to->image.schema(), type))
          BRAID_TRY(span.written.add_written(each->id, 0, ids));
      }
      return ids;
    }
    BRAID_TRY(history::add_stored_ids(rules_.store, image_, type->id, 0, ids));
    const auto withheld = std::make_shared<history::ChargedIds>(rules_.store);
    Status added = Unit{};
    next_.rows.of(type->id).for_each([&](const std::string& id, Position /*commit*/) {
      if (added) added = withheld->insert(id);
    });
    BRAID_TRY(added);
    ids.add(0, withheld);
    return ids;
  }

  Status judge_candidates(schema::TypeRef type) {
    BRAID_ASSIGN(history::IdMerge ids, candidates(type));
    VersionReader in_image(rules_.store, image_, rules_.own, type);
    std::deque<VersionReader> in_heads;
    for (const auto& head : heads_) in_heads.emplace_back(rules_, *head.second, type);
    std::optional<VersionReader> in_fork;
    if (heads_.size() > 1) {
      BRAID_ASSIGN(const CommitView* const fork, view_at(next_.judges.back().since));
      in_fork.emplace(rules_, *fork, type);
    }
    return visit_id_blocks(ids, [&](std::span<const std::string> block) -> Status {
      BRAID_ASSIGN(const auto own, in_image.find(block));
      std::vector<JudgedVersion> at_fork(block.size());
      if (in_fork) {
        BRAID_ASSIGN(at_fork, in_fork->find(block));
      }
      std::vector<Position> hidden_by(block.size());
      for (std::size_t j = 0; j < heads_.size(); ++j) {
        const auto [judge, head] = heads_[j];
        BRAID_ASSIGN(const auto latest, in_heads[j].find(block));
        for (std::size_t i = 0; i < block.size(); ++i) {
          if (!own[i].exists() || own[i].is_hidden || (!judge->is_main() && at_fork[i].exists()))
            continue;
          hidden_by[i] = std::max(hidden_by[i], hiding_commit(*judge, *head, type->id, block[i],
                                                              own[i].stamp, latest[i]));
        }
      }
      for (std::size_t i = 0; i < block.size(); ++i)
        has_changed_ = next_.rows.set(type->id, block[i], hidden_by[i]) || has_changed_;
      return Unit{};
    });
  }

  const CallerRules& rules_;
  const std::shared_ptr<const manifest::Root> root_;
  const table::Image& image_;
  State next_;
  std::vector<schema::TypeRef> types_;
  std::map<Position, CommitView> views_;
  std::vector<Span> spans_;
  /// Of the judges that matter.
  std::vector<std::pair<const JudgingBranch*, const CommitView*>> heads_;
  bool has_changed_ = false;
};

/// Whether `known` is a possible start for `next`, and a nearer one than the fork from `main`.
bool is_near(const WithheldRows::State& known, const WithheldRows::State& next) {
  const auto is_older = [](const JudgingBranch& one, const JudgingBranch& other) {
    return one.latest <= other.latest;
  };
  const auto [low, high] = std::minmax(known.head, next.head);
  const JudgingBranch& main = next.judges.back();
  return std::ranges::equal(known.judges, next.judges, is_older) &&
         high.value - low.value <= std::max(main.latest, next.head).value - main.since.value;
}

}  // namespace

FilterPointer WithheldRows::filter_for(const CallerRules& rules, const table::Image& image,
                                       Position head) {
  if (head == Position{}) return rules.own;
  const auto root = rules.store.roots.get();
  State next{rules.own, head, judges_of(*root, image, head)};
  const JudgingBranch& main = next.judges.back();
  if (main.since == head && main.latest == head &&
      std::ranges::count_if(next.judges, &JudgingBranch::matters) == 1)
    return rules.own;
  const std::string lineage = lineage_key(rules, *root, image.schema(), next.judges);
  std::string key = fmt::format("{}@{}", lineage, head.value);
  auto known = states_.get(key);
  if (known && std::ranges::equal(known->judges, next.judges, {}, &JudgingBranch::latest,
                                  &JudgingBranch::latest))
    return known->filter;
  if (!known) known = states_.get(lineage);
  if (known && !is_near(*known, next)) known = nullptr;
  Result<State> made = WithheldRowsUpdate(rules, root, image.whole(), next).run(known.get());
  if (!made && known && made.error().code() == ErrorCode::history_reclaimed)
    made = WithheldRowsUpdate(rules, root, image.whole(), next).run(nullptr);
  if (!made) return std::make_shared<const WithholdingFilter>(rules.own, made.error());
  const auto state = std::make_shared<const State>(*std::move(made));
  remember(std::move(key), state);
  remember(lineage, state);
  return state->filter;
}

void WithheldRows::remember(std::string key, const std::shared_ptr<const State>& state) {
  constexpr std::uint64_t kStateBytes = 2'048;
  env::CacheCost cost{kStateBytes, {{state->filter.get(), kWithheldRowBytes * state->rows.size()}}};
  for (const JudgingBranch& judge : state->judges)
    cost.shared.emplace_back(&judge, kWithheldRowBytes * judge.deleted.size());
  auto entries = states_.access();
  if (const auto found = entries.find(key); found != entries.end()) entries.erase(found);
  entries.add(std::move(key), state, std::move(cost));
}

Result<bool> WithheldRows::would_withhold(const CallerRules& rules, const table::Image& image,
                                          TableId table, std::string_view id) {
  const auto root = rules.store.roots.get();
  std::vector<JudgingBranch> judges = judges_of(*root, image, root->position);
  if (judges.size() == 1) return false;
  const auto known = states_.get(lineage_key(rules, *root, image.schema(), judges));
  const schema::TypeRef type{table::type_of(image.schema(), table),
                             image.schema().edge_type(table) != nullptr};
  const std::string name(id);
  for (std::size_t i = 1; i < judges.size(); ++i) {  // the first is the branch that is written
    JudgingBranch& judge = judges[i];
    if (!judge.matters()) continue;
    if (known) judge.deleted = known->judges[i].deleted;
    BRAID_ASSIGN(const CommitView head, latest_view(rules.store, root, judge));
    BRAID_ASSIGN(const auto latest, VersionReader(rules, head, type).find({&name, 1}));
    if (hiding_commit(judge, head, table, id, table::kNoLimit, latest.front()) != Position{})
      return true;
  }
  return false;
}

}  // namespace braid::engine
