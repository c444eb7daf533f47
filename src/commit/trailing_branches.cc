// SPDX-License-Identifier: Apache-2.0
#include "commit/trailing_branches.h"

#include "state/keys.h"
#include "state/registry.h"

namespace braid::commit {
namespace {

Status move_branches(Heads& heads, const log::Record& record, const GraphId& graph) {
  if (state::record_type_of(record.type) == state::RecordType::branch_changed) {
    return does_not_follow(record.position, "branch");  // C18
  }
  if (is_commit_or_receipt(record)) BRAID_TRY(advance_over(heads, record, graph));
  return Unit{};
}

}  // namespace

state::StateWrite trailing_mark(std::optional<Position> branches_at) {
  state::StateWrite write{state::trailing_branches_key(), {}};
  if (branches_at) write.value = state::position_value(*branches_at);
  return write;
}

Result<std::optional<Position>> trailing_since(const state::State& state) {
  BRAID_ASSIGN(const auto value, state.get(state::trailing_branches_key()));
  if (!value) return std::optional<Position>();
  BRAID_ASSIGN(const Position since, state::decode_position_value(*value));
  if (since > Position{} && since < state.applied().position) return std::optional(since);
  return Error(ErrorCode::corrupt, "the state's branches are of a position that it has not passed")
      .with("position", since.value);
}

Status catch_up_branches(Heads& heads, const log::CommitLog& log, Position since, Position up_to) {
  return log.read(since.next(), up_to, [&](const log::Record& record) -> Status {
    const Status moved = move_branches(heads, record, log.graph());
    if (moved) return moved;
    return moved.error().with("remedy", "the state may be wrong: delete the directory `state`");
  });
}

}  // namespace braid::commit
