// SPDX-License-Identifier: Apache-2.0
// Merge takes its rows in order. MergeStage can run the nested relations for each of them. With
// more than one row it uses MergeJoin where it can, which gives the same result.
#include <algorithm>
#include <unordered_map>

#include "query/runtime/stages/element_creator.h"
#include "query/runtime/stages/merge_matcher.h"
#include "query/runtime/stages/stage.h"
#include "query/runtime/subplan.h"

namespace braid::runtime {
namespace {

Status run_for_effect(Pipeline& pipeline, Batch rows) {
  pipeline.start(std::move(rows));
  while (true) {
    BRAID_ASSIGN(const Batch done, pipeline.next());
    if (done.size == 0) return Unit{};
  }
}

/// Orders the matches of one row by their element ids, which do not depend on how they were found.
Result<Selection> order_of_matches(const Batch& matches, const Batch& input, Context& context) {
  std::vector<std::vector<std::string>> keys(matches.size);
  for (const auto& [slot, values] : matches.columns) {
    for (std::size_t row = 0; row < matches.size && !input.has(slot); ++row) {
      BRAID_TRY(context.budget.step(16));
      if (const Datum value = (*values)[row]; value.is_element())
        keys[row].emplace_back(context.graph.element_id(value.bits()).text());
    }
  }
  Selection rows = positions(0, matches.size);
  std::stable_sort(rows.begin(), rows.end(), [&keys](std::uint32_t left, std::uint32_t right) {
    return keys[left] < keys[right];
  });
  return rows;
}

const algebra::Binding* path_binding(const algebra::Relation& on_create) {
  const auto* const project =
      on_create.size() < 2 ? nullptr : algebra::as<algebra::Project>(on_create[1]);
  const bool is_path = project != nullptr && project->bindings.size() == 1 &&
                       project->bindings[0].value.kind == Expression::Kind::path;
  return is_path ? project->bindings.data() : nullptr;
}

/// Evaluates the values of the pattern by column, matches or creates it for each row, and runs the
/// updates for many rows at once if their order does not matter.
class MergeJoin {
 public:
  static bool can_run(const algebra::Merge& merge) {
    if (merge.pattern == nullptr || !algebra::is<algebra::Create>(merge.on_create.front()))
      return false;
    bool has_state = false;
    const auto look = [&has_state](const Expression& value) {
      has_state = has_state || value.kind == Expression::Kind::one_type_per_id;
    };
    algebra::visit_all(merge.on_create.front(), {.on_expression = look});
    return !has_state;
  }

  MergeJoin(Context& context, const Operator& op, Pipeline& on_match)
      : context_(context),
        merge_(*algebra::as<algebra::Merge>(op)),
        create_(*algebra::as<algebra::Create>(merge_.on_create.front())),
        path_(path_binding(merge_.on_create)),
        after_create_(std::span(merge_.on_create).subspan(path_ == nullptr ? 1 : 2)),
        on_create_(context, after_create_),
        on_match_(on_match),
        matcher_(context, merge_, create_) {
    for (const algebra::Create::Element& element : create_.elements)
      creators_.emplace_back(context, element, create_.rejects_nulls);
    has_successors_ = matcher_.width() == 1 && creators_.front().may_have_successor();
    const algebra::SlotSet updated = algebra::slots_of(merge_.on_match);
    for (const Slot slot : op.dropped) {
      if (!updated.contains(slot)) unused_.push_back(slot);
    }
  }

  MergeMatcher& matcher() { return matcher_; }
  std::size_t size() const { return origins_.size(); }

  /// Requires: size() is 0.
  void start(Batch rows) {
    input_ = std::move(rows);
    // An error counts only in a row that needs the value, which the nested relations find out.
    is_evaluated_ = matcher_.evaluate(input_).ok();
    for (ElementCreator& creator : creators_)
      is_evaluated_ = is_evaluated_ && creator.evaluate(input_).ok();
  }

  /// If it returns false, it has done nothing for this row.
  Result<bool> add(std::size_t row) {
    if (!is_evaluated_) return false;
    BRAID_ASSIGN(const bool is_joined, matcher_.match(row, results_));
    if (!is_joined) return false;
    const std::size_t first = size();
    if (has_successors_ && results_.size() == first) {
      BRAID_ASSIGN(const Element successor, creators_.front().successor(row));
      if (successor != kNoElement) results_.push_back(successor);
    }
    const std::size_t matches = results_.size() / matcher_.width() - first;
    origins_.resize(first + std::max<std::size_t>(matches, 1), static_cast<std::uint32_t>(row));
    if (context_.request.wants_profile) measure(matches);
    if (matches == 0) BRAID_TRY(create(row));
    if (matches > 1) BRAID_TRY(sort_from(first));
    for (auto at = static_cast<std::uint32_t>(first); at < size(); ++at)
      (matches == 0 ? created_ : matched_).push_back(at);
    if (!merge_.may_defer_updates) BRAID_TRY(run_updates());
    return true;
  }

  /// Runs the deferred updates, and moves the results to `out`.
  Status flush(RowBuffer& out) {
    if (size() == 0) return Unit{};
    BRAID_TRY(run_updates());
    BRAID_ASSIGN(Batch rows, batch_of(positions(0, size())));
    rows.drop(unused_);
    origins_.clear();
    results_.clear();
    return out.append(rows);
  }

 private:
  std::span<Element> result(std::size_t at) {
    return std::span(results_).subspan(at * matcher_.width(), matcher_.width());
  }

  /// Counts the rows for the operators that the join replaces.
  void measure(std::size_t matches) {
    for (const Operator& op : merge_.match) {
      const bool is_start = &op == merge_.match.data() && algebra::is<algebra::IndexLookup>(op);
      context_.measured[&op].rows += is_start ? matcher_.start_count() : matches;
    }
    if (matches == 0) ++context_.measured[merge_.on_create.data()].rows;
  }

  Status create(std::size_t row) {
    results_.insert(results_.end(), matcher_.given().begin(), matcher_.given().end());
    const std::span<Element> made = result(size() - 1);
    for (std::size_t i = 0; i < creators_.size(); ++i) {
      const algebra::Create::Element& element = create_.elements[i];
      const auto node = [&](Slot slot) {
        return element.is_edge ? made[matcher_.position_of(slot)] : kNoElement;
      };
      BRAID_ASSIGN(made[i], creators_[i].create(row, node(element.source), node(element.target)));
    }
    creators_.back().end_pattern();
    return Unit{};
  }

  Result<Batch> batch_of(const Selection& results) {
    Selection rows(results.size());
    for (std::size_t i = 0; i < rows.size(); ++i) rows[i] = origins_[results[i]];
    Batch out = input_.gather(rows);
    for (std::size_t part = 0; part < creators_.size(); ++part) {
      std::vector<Element> elements(rows.size());
      for (std::size_t i = 0; i < rows.size(); ++i) elements[i] = result(results[i])[part];
      const algebra::Create::Element& element = create_.elements[part];
      out.set(element.slot, Column(element.is_edge ? Type::edge : Type::node, std::move(elements)));
    }
    if (path_ == nullptr) return out;
    BRAID_ASSIGN(ColumnPointer paths, context_.evaluator.evaluate(path_->value, out));
    out.set(path_->slot, std::move(paths));
    return out;
  }

  Status sort_from(std::size_t first) {
    BRAID_TRY(run_updates());  // they may complete the key, and so the id, of a new row
    BRAID_ASSIGN(Batch matches, batch_of(positions(first, size())));
    matches.drop(unused_);
    BRAID_ASSIGN(const Selection order, order_of_matches(matches, input_, context_));
    std::vector<Element> sorted;
    for (const std::uint32_t at : order)
      std::ranges::copy(result(first + at), std::back_inserter(sorted));
    std::ranges::copy(sorted, result(first).data());
    return Unit{};
  }

  /// Splits `matched_`, so that no two input rows update the same element in one round.
  std::vector<Selection> update_rounds() {
    if (origins_[matched_.front()] == origins_[matched_.back()]) return {matched_};
    const auto update = std::ranges::find_if(merge_.on_match, algebra::is<algebra::Update>);
    const std::size_t target =
        matcher_.position_of(algebra::as<algebra::Update>(*update)->items[0].target.slot);
    struct LastUpdate {
      std::uint32_t origin;
      std::uint32_t round;
    };
    std::unordered_map<Element, LastUpdate> updates(matched_.size());
    std::vector<Selection> rounds;
    for (const std::uint32_t at : matched_) {
      LastUpdate& last =
          updates.try_emplace(result(at)[target], LastUpdate{origins_[at], 0}).first->second;
      if (last.origin != origins_[at]) last = {origins_[at], last.round + 1};
      if (last.round == rounds.size()) rounds.emplace_back();
      rounds[last.round].push_back(at);
    }
    return rounds;
  }

  Status run_updates() {
    if (!created_.empty() && !after_create_.empty()) {
      BRAID_ASSIGN(Batch rows, batch_of(created_));
      BRAID_TRY(run_for_effect(on_create_, std::move(rows)));
    }
    if (!matched_.empty() && !merge_.on_match.empty()) {
      for (const Selection& round : update_rounds()) {
        BRAID_ASSIGN(Batch rows, batch_of(round));
        BRAID_TRY(run_for_effect(on_match_, std::move(rows)));
      }
    }
    created_.clear();
    matched_.clear();
    return Unit{};
  }

  Context& context_;
  const algebra::Merge& merge_;
  const algebra::Create& create_;
  /// Null unless the pattern has a name.
  const algebra::Binding* const path_;
  const std::span<const Operator> after_create_;
  Pipeline on_create_;
  Pipeline& on_match_;
  MergeMatcher matcher_;
  std::vector<ElementCreator> creators_;
  /// The slots that neither ON MATCH nor a later operator reads.
  Slots unused_;

  Batch input_;
  bool is_evaluated_ = false;
  bool has_successors_ = false;
  // For each result: its input row, and MergeMatcher::width() elements.
  Selection origins_;
  std::vector<Element> results_;
  // The results whose updates have not run.
  Selection created_;
  Selection matched_;
};

class MergeStage final : public Stage {
 public:
  MergeStage(Context& context, const Operator& op)
      : Stage(context, op),
        merge_(details<algebra::Merge>()),
        on_match_(context, merge_.on_match),
        merged_(context.budget) {
    const auto* const create =
        merge_.on_create.empty() ? nullptr : algebra::as<algebra::Create>(merge_.on_create.front());
    if (create == nullptr || create->elements.size() != 1) return;
    single_ = std::make_unique<ElementCreator>(context, create->elements.front(), false);
    if (!single_->may_have_successor()) single_.reset();
  }

  Status push(Batch batch) override {
    input_ = std::move(batch);
    row_ = 0;
    const std::uint64_t earlier = std::exchange(rows_pushed_, rows_pushed_ + input_.size);
    // Which rows are joined depends on the size of the tables, including their hidden rows.
    const bool would_leak = context_.graph.context().is_profiled_with_rules;
    if (earlier <= 1 && rows_pushed_ > 1 && context_.switches().hash_joins && !would_leak &&
        MergeJoin::can_run(merge_))
      join_ = std::make_unique<MergeJoin>(context_, op_, on_match_);
    if (join_ != nullptr && merge_.has_fixed_values) join_->start(input_);
    return Unit{};
  }

  Result<Batch> next() override {
    for (; row_ < input_.size; ++row_) {
      if (merged_.size() + (join_ == nullptr ? 0 : join_->size()) >= context_.batch_rows()) break;
      BRAID_TRY(join_ == nullptr ? run_relations() : join_row());
    }
    if (join_ != nullptr) BRAID_TRY(join_->flush(merged_));
    return take(merged_);
  }

 private:
  static Batch take(RowBuffer& buffer) {
    Batch all = buffer.gather(positions(0, buffer.size()));
    buffer.clear();
    return all;
  }

  Status join_row() {
    if (!merge_.has_fixed_values) join_->start(input_.row(row_));
    BRAID_ASSIGN(const bool is_joined, join_->add(merge_.has_fixed_values ? row_ : 0));
    if (!is_joined || !merge_.has_fixed_values) BRAID_TRY(join_->flush(merged_));
    if (is_joined) return Unit{};
    const std::uint64_t work = context_.work;
    BRAID_TRY(run_relations());
    join_->matcher().add_cost(context_.work - work);
    return Unit{};
  }

  Status run_relations() {
    const Batch one = input_.row(row_);
    RowBuffer found(context_.budget);
    BRAID_TRY(collect(match_, merge_.match, one, found));
    if (found.size() == 0 && single_ != nullptr) BRAID_TRY(add_successor(one, found));
    if (found.size() == 0) return collect(on_create_, merge_.on_create, one, merged_);
    Batch matches = take(found);
    if (matches.size > 1) {
      BRAID_ASSIGN(const Selection order, order_of_matches(matches, input_, context_));
      matches = matches.gather(order);
    }
    BRAID_TRY(merged_.append(matches));
    return run_for_effect(on_match_, std::move(matches));  // for all matches of the row at once
  }

  Status add_successor(Batch row, RowBuffer& found) {
    BRAID_TRY(single_->evaluate(row));
    BRAID_ASSIGN(const Element node, single_->successor(0));
    if (node == kNoElement) return Unit{};
    row.set(single_->element().slot, Column(Type::node, std::vector{node}));
    if (const algebra::Binding* const path = path_binding(merge_.on_create)) {
      BRAID_ASSIGN(ColumnPointer paths, context_.evaluator.evaluate(path->value, row));
      row.set(path->slot, std::move(paths));
    }
    return found.append(row);
  }

  Status collect(std::optional<Subplan>& subplan, const algebra::Relation& relation,
                 const Batch& rows, RowBuffer& out) {
    if (!subplan) subplan.emplace(context_, relation);
    subplan->start(rows);
    while (true) {
      BRAID_ASSIGN(const Batch results, subplan->next());
      if (results.size == 0) return Unit{};
      Batch joined = rows.gather(results.origins);
      joined.add_columns(results);
      BRAID_TRY(out.append(joined));
    }
  }

  const algebra::Merge& merge_;
  std::optional<Subplan> match_;
  std::optional<Subplan> on_create_;
  Pipeline on_match_;
  std::unique_ptr<MergeJoin> join_;
  /// Set if the pattern is one node with a declared key.
  std::unique_ptr<ElementCreator> single_;
  RowBuffer merged_;
  std::size_t row_ = 0;
  /// In all runs of the enclosing relation.
  std::uint64_t rows_pushed_ = 0;
};

}  // namespace

StagePointer make_merge(Context& context, const Operator& op) {
  return std::make_unique<MergeStage>(context, op);
}

}  // namespace braid::runtime
