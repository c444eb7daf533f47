// SPDX-License-Identifier: Apache-2.0
#include "exec/aggregate.h"

#include <algorithm>
#include <utility>

#include "exec/operators.h"

namespace braid::exec {
namespace {

/// Whether it matters how often a value comes.
bool depends_on_counts(const ir::Aggregate& aggregate) {
  return !aggregate.distinct && aggregate.function != ir::AggregateFunction::minimum &&
         aggregate.function != ir::AggregateFunction::maximum;
}

}  // namespace

bool counts_matches(const ir::Aggregate& aggregate, const ir::Pattern& pattern) {
  const ir::Expression& argument = aggregate.argument;
  if (aggregate.function != ir::AggregateFunction::count || aggregate.distinct) return false;
  if (argument.op != ir::Operator::variable) return false;
  const std::vector<std::size_t>& nodes = pattern.nodes;
  return std::find(nodes.begin(), nodes.end(), argument.index) != nodes.end() ||
         std::any_of(pattern.steps.begin(), pattern.steps.end(),
                     [&](const ir::Step& step) { return step.edge == argument.index; });
}

Grouping::Grouping(Run& run) : run_(run) {
  for (const ir::Expression& key : run.query().keys) keys_.emplace_back(form_of(key.type), 0);
  for (const ir::Aggregate& aggregate : run.query().aggregates) {
    aggregated_.push_back(
        {aggregate, make_accumulator(aggregate), {}, counts_matches(aggregate, run.query().match)});
    counts_matter_ = counts_matter_ || depends_on_counts(aggregate);
  }
  if (keys_.empty()) add_group();
}

void Grouping::add_group() {
  ++group_count_;
  for (const Aggregated& aggregated : aggregated_) aggregated.accumulator->add_group();
}

Status Grouping::hold(std::uint64_t bytes) {
  held_bytes_ += bytes;
  return run_.hold(bytes);
}

Status Grouping::number_groups(const Batch& batch, std::vector<std::uint32_t>& groups) {
  std::vector<Vector> keys;
  for (const ir::Expression& key : run_.query().keys) {
    BRAID_ASSIGN(keys.emplace_back(), run_.evaluator().evaluate(key, batch));
  }
  groups.resize(batch.size);
  std::string text;
  for (std::size_t row = 0; row < batch.size; ++row) {
    text.clear();
    for (const Vector& key : keys) append_group_key(text, key, row);
    const auto [group, is_new] = groups_.try_emplace(text, group_count_);
    groups[row] = group->second;
    if (!is_new) continue;
    BRAID_TRY(hold(2 * text.size() + 64 * (1 + aggregated_.size())));
    for (std::size_t i = 0; i < keys.size(); ++i) keys_[i].append(keys[i], row);
    add_group();
  }
  return Unit{};
}

Status Grouping::add(Aggregated& into, const Batch& batch,
                     const std::vector<std::uint32_t>& groups) {
  Vector values(Form::boolean, 1);  // any that is not null
  values.set_constant();
  if (!into.counts_matches) {
    BRAID_ASSIGN(values, run_.evaluator().evaluate(into.aggregate.argument, batch));
  }
  if (into.aggregate.argument.type.kind == ir::ExpressionType::Kind::null) return Unit{};
  const bool keeps_values = into.accumulator->keeps_values();
  if (groups.empty() && !into.aggregate.distinct && batch.counts.empty() && !keeps_values) {
    into.accumulator->add_all(values, batch.size, 0);
    return Unit{};
  }
  for (std::size_t row = 0; row < batch.size; ++row) {
    if (values.is_null(row)) continue;
    const std::uint32_t group = groups.empty() ? 0 : groups[row];
    if (into.aggregate.distinct) {
      std::string key(reinterpret_cast<const char*>(&group), sizeof(group));
      append_group_key(key, values, row);
      const std::uint64_t bytes = key.size() + 64;
      if (!into.seen.insert(std::move(key)).second) continue;
      BRAID_TRY(hold(bytes));
    }
    const bool is_once = into.aggregate.distinct || batch.counts.empty();
    const std::uint64_t times = is_once ? 1 : batch.counts[row];
    if (keeps_values) BRAID_TRY(hold(into.accumulator->bytes_to_add(values, row, group, times)));
    into.accumulator->add(values, row, group, times);
  }
  return Unit{};
}

Status Grouping::push(Batch batch) {
  for (std::size_t i = 0; counts_matter_ && i < batch.counts.size(); ++i) {
    if (__builtin_add_overflow(match_count_, batch.counts[i], &match_count_)) return too_many();
  }
  std::vector<std::uint32_t> groups;
  if (!keys_.empty()) BRAID_TRY(number_groups(batch, groups));
  for (Aggregated& aggregated : aggregated_) BRAID_TRY(add(aggregated, batch, groups));
  return Unit{};
}

Result<Batch> Grouping::finish() {
  auto results = std::make_shared<Results>();
  results->keys = std::move(keys_);
  for (Aggregated& aggregated : aggregated_) {
    if (const Status fits = aggregated.accumulator->check_range(); !fits) {
      const SourceSpan& span = aggregated.aggregate.argument.span;
      return span.length == 0 ? fits.error() : fits.error().at(span);
    }
    results->aggregates.push_back(aggregated.accumulator->finish());
  }
  Batch out;
  out.size = group_count_;
  out.rows.resize(run_.query().variables.size());
  out.results = std::move(results);
  return out;
}

}  // namespace braid::exec
