// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/hold.h"

#include <algorithm>
#include <cstdlib>
#include <set>
#include <utility>

#include "base/util/coding.h"
#include "base/util/references.h"
#include "txn/commit/conditions.h"
#include "txn/commit/group_decision.h"

namespace braid::commit {

std::string encode(const Hold& hold) {
  base::ByteWriter writer;
  writer.bytes(hold.transaction);
  writer.u64(static_cast<std::uint64_t>(hold.prepared_ms));
  writer.varint(hold.branch.value);
  for (const TableId id : hold.tables) writer.varint(id.value);
  return std::move(writer).take();
}

Result<Hold> decode_hold(std::string_view bytes) {
  base::ByteReader reader(bytes);
  Hold hold;
  hold.transaction = reader.bytes();
  hold.prepared_ms = static_cast<std::int64_t>(reader.u64());
  hold.branch = BranchIncarnation{reader.varint()};
  while (reader.remaining() > 0) hold.tables.push_back(TableId{reader.varint()});
  BRAID_TRY(reader.finish("the hold of a multi-graph transaction"));
  return hold;
}

Result<std::optional<Hold>> find_hold(const state::StateView& view, Position position) {
  BRAID_ASSIGN(const auto stored,
               DomainView(view, kMultiGraphDomain, position).get(kHoldScope, kHoldKey));
  if (!stored) return std::optional<Hold>();
  BRAID_ASSIGN(Hold hold, decode_hold(*stored));
  return std::optional(std::move(hold));
}

std::vector<TableId> tables_used(const table::BuiltChanges& built) {
  std::set<TableId> used(built.footprint.tables.begin(), built.footprint.tables.end());
  // A key begins with its family and its table.
  for (const std::string_view key : built.footprint.keys)
    used.insert(TableId{base::big_endian_u64(key.substr(1, sizeof(std::uint64_t)))});
  for (const table::Predicate& predicate : built.footprint.predicates) used.insert(predicate.table);
  for (const table::TableChanges& changed : built.changes.tables) used.insert(changed.table);
  return {used.begin(), used.end()};
}

bool is_held_back(const Hold& hold, const PreparedChange& change, const manifest::Branch& branch) {
  if (is_multi_graph_step(change)) return false;  // the domain checks it
  if (change.revision.merge && change.revision.merge->deleted == hold.branch) return true;
  if (branch.incarnation != hold.branch) return false;
  if (!change.revision.empty() || !change.pins.empty() || raises_fence(change.batch, branch))
    return true;
  // Reads count too: compensation may remove a row that the change depends on.
  const std::vector<TableId> used = tables_used(change.built);
  return std::ranges::find_first_of(used, hold.tables) != used.end();
}

Error held_back(const Hold& hold) {
  return Error(ErrorCode::busy, "an unfinished multi-graph transaction holds this data")
      .with("transaction", hold.transaction)
      .with("prepared_ms", std::to_string(hold.prepared_ms))
      .with("remedy",
            "retry; if the transaction was interrupted, find its graphs with \"<@transaction "
            "list>\" and run \"<@transaction recover>\""_refs);
}

Status GroupDecision::check_hold(const PreparedChange* change, BranchIncarnation branch) {
  BRAID_ASSIGN(const auto hold, find_hold(domain_state().view(), last()));
  recent_.set_may_have_hold(hold.has_value());
  if (!hold) return Unit{};
  const bool is_held =
      change == nullptr ? branch == hold->branch : is_held_back(*hold, *change, branch_of(*change));
  return is_held ? Status(held_back(*hold)) : Status(Unit{});
}

StoredReceipt GroupDecision::expected_receipt(const PreparedChange& change) const {
  StoredReceipt receipt;
  receipt.position = last().next();
  receipt.version = unchanged_version(change);
  receipt.key_valid_until_ms = key_valid_until_ms();
  if (change.built.changes.empty() && change.pins.empty()) return receipt;
  receipt.commit = change.commit_id;
  receipt.version = heads_.counters.version.next();
  receipt.sequence = heads_.counters.sequence.next();
  receipt.counts = change.built.counts;
  return receipt;
}

bool Sequencer::wait_for_hold(const Error& refusal, std::int64_t& waited_ns) {
  // An older hold probably belongs to an interrupted transaction, so waiting would not help.
  constexpr std::int64_t kHoldAgeMsMax = 3'000;
  const std::string* const prepared_ms = refusal.detail("prepared_ms");
  if (prepared_ms == nullptr || waited_ns >= options_.barrier_wait_ns ||
      std::abs(parts_.log.now_ms() - std::stoll(*prepared_ms)) > kHoldAgeMsMax)
    return false;
  const std::int64_t pause_ns = std::clamp<std::int64_t>(waited_ns / 8, 500'000, 20'000'000);
  waited_ns += pause_ns;
  const env::Lock lock(mutex_);
  if (!closed_) barrier_gone_.wait_for(mutex_, pause_ns);
  return true;
}

}  // namespace braid::commit
