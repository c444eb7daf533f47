// SPDX-License-Identifier: Apache-2.0
// The stage for DynamicMatch. It runs ordinary plans, so it reads and records what they do.
#include <algorithm>
#include <map>

#include "query/runtime/planning.h"
#include "query/runtime/stages/stage.h"
#include "query/runtime/subplan.h"

namespace braid::runtime {
namespace {

class DynamicMatchStage final : public Stage {
 public:
  DynamicMatchStage(Context& context, const Operator& op)
      : Stage(context, op), dynamic_(details<algebra::DynamicMatch>()), memory_(context.budget) {
    const auto& match = *algebra::as<algebra::Match>(dynamic_.incomplete.front());
    for (const algebra::NodePattern& node : match.nodes) outputs_.insert(node.slot);
    for (const algebra::EdgePattern& edge : match.edges) outputs_.insert(edge.slot);
    for (const Slot slot : dynamic_.inputs) outputs_.erase(slot);
    for (const Slot slot : op.dropped) outputs_.erase(slot);
  }

  void reset(const Batch& argument) override {
    Stage::reset(argument);
    running_ = nullptr;
  }

  Status push(Batch batch) override {
    input_ = std::move(batch);
    end_ = 0;
    return Unit{};
  }

  Result<Batch> next() override {
    while (running_ != nullptr || end_ < input_.size) {
      if (running_ == nullptr) BRAID_TRY(start_run());
      BRAID_ASSIGN(Batch matches, running_->next());
      if (matches.size == 0) {
        running_ = nullptr;
        continue;
      }
      for (std::uint32_t& origin : matches.origins) origin += begin_;
      Batch out = extend(matches.origins);
      for (const Slot slot : outputs_) out.set(slot, matches.column(slot));
      return out;
    }
    return Batch();
  }

 private:
  /// The names of each part.
  using Combination = std::vector<algebra::DynamicMatch::Names>;

  Result<Combination> names_at(std::size_t row) {
    Combination out;
    for (const algebra::DynamicMatch::Part& part : dynamic_.parts) {
      const Datum names = (*input_.column(part.names))[row];
      if (!names.is(Type::list)) return datum::wrong_type("a pattern", "names", names);
      BRAID_TRY(context_.budget.step(names.total_bytes() / sizeof(Datum)));
      out.emplace_back();
      for (const Datum& name : names.elements()) out.back().emplace_back(name.text());
    }
    return out;
  }

  /// Starts the plan for the next rows that have equal names.
  Status start_run() {
    begin_ = end_;
    BRAID_ASSIGN(Combination names, names_at(end_++));
    for (; end_ < input_.size; ++end_) {
      BRAID_ASSIGN(const Combination other, names_at(end_));
      if (other != names) break;
    }
    auto known = plans_.find(names);
    if (known == plans_.end()) {
      BRAID_ASSIGN(algebra::Relation steps, plan(names));
      constexpr std::size_t kBytesPerOperator = 4096;
      std::uint64_t bytes = (1 + steps.size()) * kBytesPerOperator;
      for (const auto& part : dynamic_.parts)
        bytes += 8 * (*input_.column(part.names))[begin_].total_bytes();
      BRAID_TRY(memory_.grow(bytes));
      context_.dynamic_plans.push_back(std::make_unique<const algebra::Relation>(std::move(steps)));
      known = plans_.try_emplace(std::move(names), context_, *context_.dynamic_plans.back()).first;
    }
    running_ = &known->second;
    Batch rows{input_.size};
    for (const Slot slot : dynamic_.inputs) rows.set(slot, input_.column(slot));
    running_->start(end_ - begin_ == rows.size ? rows : rows.gather(positions(begin_, end_)));
    return Unit{};
  }

  /// Plans the Match between operators that stand for the rest of the statement.
  Result<algebra::Relation> plan(const Combination& names) {
    Operator match = dynamic_.incomplete.front();
    for (std::size_t i = 0; i < names.size(); ++i)
      dynamic_.parts[i].add(names[i], context_.graph.schema(), *algebra::as<algebra::Match>(match));
    algebra::Statement statement;
    statement.may_skip_errors = context_.may_skip_errors;
    statement.slot_names.resize(
        1 + std::max(*algebra::slots_of(match).rbegin(), std::ranges::max(dynamic_.inputs)));
    algebra::Relation& relation = statement.relation;
    if (input_.size > 1) relation.push_back({algebra::Unwind{{statement.add_slot(), {}}}});
    algebra::Project inputs;
    for (const Slot slot : dynamic_.inputs) inputs.bindings.push_back({slot, {}});
    relation.push_back({std::move(inputs)});
    const auto before = std::ssize(relation);
    relation.push_back(std::move(match));
    if (context_.writer) relation.push_back({algebra::Delete{}});
    for (const Slot slot : outputs_) statement.outputs.push_back({"", slot});
    BRAID_ASSIGN(statement,
                 make_plan(statement, context_.source, context_.request.options, context_.budget));
    if (context_.writer) relation.pop_back();
    relation.erase(relation.begin(), relation.begin() + before);
    return std::move(relation);
  }

  const algebra::DynamicMatch& dynamic_;
  algebra::SlotSet outputs_;
  std::map<Combination, Subplan> plans_;
  /// For the input rows from `begin_` up to `end_`.
  Subplan* running_ = nullptr;
  std::uint32_t begin_ = 0;
  std::uint32_t end_ = 0;
  datum::Reservation memory_;
};

}  // namespace

StagePointer make_dynamic_match(Context& context, const Operator& op) {
  return std::make_unique<DynamicMatchStage>(context, op);
}

}  // namespace braid::runtime
