// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/event_index.h"

#include <algorithm>
#include <string>
#include <string_view>
#include <utility>

namespace braid::commit {
namespace {

Position block_end(Position position) {
  return {((position.value / kEventBlockRecords) * kEventBlockRecords) + kEventBlockRecords - 1};
}

/// `previous`: the stream's record before the one at `position`; 0 if there is none.
bool is_first_in_block(Position previous, Position position) {  // C26
  return previous == Position{} || block_end(previous) < position;
}

}  // namespace

void index_graph_events(const manifest::CommitMeta& meta, Position position,
                        std::vector<state::StateWrite>& writes) {
  // An incarnation is the position at which the branch was created. An older parent is inherited.
  const bool has_own_parent =
      !meta.parents.empty() && meta.parents.front().position.value > meta.branch.value;
  if (has_own_parent && !is_first_in_block(meta.parents.front().position, position)) return;
  // The graph's first commit in a block is also its branch's first.
  for (const BranchIncarnation branch : {BranchIncarnation{}, meta.branch}) {
    writes.push_back(
        {state::event_key({.branch = branch}, meta.sequence), state::position_value(position)});
  }
}

void index_domain_events(const TransactionPart& part, Position position,
                         std::vector<state::StateWrite>& writes) {
  for (const DomainSection& section : part.sections) {
    if (!section.has_effect() || !is_first_in_block(section.previous, position)) continue;
    // An effect without an event is indexed under the next sequence. If the block does not use that
    // sequence, a later block overwrites the entry.
    const auto event = std::ranges::find(part.events, section.domain, &OutboxEvent::domain);
    const Sequence first = event == part.events.end() ? section.sequence.next() : event->sequence;
    writes.push_back(
        {state::event_key({.domain = section.domain}, first), state::position_value(position)});
  }
}

Result<std::optional<EventRun>> find_event_run(const state::StateView& view,
                                               const state::EventStream& stream, Sequence from,
                                               Sequence through) {
  const std::string prefix = state::event_prefix(stream);
  BRAID_ASSIGN(const auto start, view.key_before(state::event_key(stream, from.next()), prefix));
  std::optional<EventRun> run;
  const auto extend = [&](std::string_view key, std::string_view value) -> Status {
    BRAID_ASSIGN(const Sequence sequence, state::decode_event_key(key));
    BRAID_ASSIGN(const Position position, state::decode_position_value(value));
    if (!run) {
      run = EventRun{position, block_end(position)};
    } else if (position <= run->last ||
               (position <= block_end(run->last.next()) && sequence <= through)) {
      run->last = block_end(position);
    } else {
      run->next = sequence;
    }
    return Unit{};
  };
  Status status = Unit{};
  BRAID_TRY(
      view.scan(start.value_or(prefix), prefix, [&](std::string_view key, std::string_view value) {
        status = extend(key, value);
        return status.ok() && !run->next;
      }));
  BRAID_TRY(std::move(status));
  return run;
}

}  // namespace braid::commit
