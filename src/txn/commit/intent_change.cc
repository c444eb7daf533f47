// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/intent_change.h"

#include <algorithm>
#include <array>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "base/util/coding.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "storage/table/commit_footprint.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/record.h"

namespace braid::commit {
namespace {

using manifest::Intent;
using manifest::IntentPhase;
using state::RecordType;
using state::SectionTag;

Error fenced(const Ulid& operation) {
  return Error(ErrorCode::fenced, "the staged write was taken over or has ended")
      .with("operation_id", operation.to_string());
}

// M6. In the same epoch, the next phase; with the next epoch, also none.
bool may_take(const Intent& intent, const IntentStep& step) {
  const bool takes_over = step.epoch == intent.epoch + 1;
  if (!takes_over && step.epoch != intent.epoch) return false;
  if (takes_over != (step.found != FoundWrite::owned)) return false;
  if (takes_over && step.phase == intent.phase) return step.phase == IntentPhase::confirmed;
  return step.phase != IntentPhase::published && manifest::may_move(intent.phase, step.phase);
}

// Only a record with the change in it confirms a write.
RecordType type_of(const Intent* present, const IntentStep& step) {
  if (step.phase == IntentPhase::armed) return RecordType::intent_armed;
  const bool confirms = step.phase == IntentPhase::confirmed &&
                        (present == nullptr || present->phase == IntentPhase::armed);
  return confirms ? RecordType::intent_confirmed : RecordType::intent_moved;
}

void put_commit(base::ByteWriter& writer, const std::optional<CommitId>& commit) {
  writer.u8(commit ? 1 : 0);
  if (commit) writer.array(commit->ulid.bytes);
}

std::optional<CommitId> read_commit(base::ByteReader& reader) {
  const std::uint8_t is_there = reader.u8();
  if (is_there > 1) reader.fail();
  if (is_there != 1) return std::nullopt;
  return CommitId{Ulid{reader.array<decltype(Ulid::bytes)>()}};
}

// In the order of their bytes.
template <class Counts, class Visit>
void visit_counts(Counts& counts, const Visit& visit) {
  for (auto* count :
       std::array{&counts.nodes_inserted, &counts.nodes_updated, &counts.edges_inserted,
                  &counts.edges_updated, &counts.nodes_deleted, &counts.edges_deleted}) {
    visit(*count);
  }
}

// What is written to a table changes it; so does what is written to one of these keys.
void widen_keys(table::Footprint& footprint) {
  std::set<TableId> tables(footprint.tables.begin(), footprint.tables.end());
  for (const std::string& key : footprint.keys) {
    const auto table = state::table_of_versioned_key(key);
    BRAID_ASSERT(table.has_value());
    tables.insert(table->first);
  }
  footprint.keys.clear();
  footprint.tables.assign(tables.begin(), tables.end());
}

// No record can hold what a predicate asks: any row of its table may meet it (C2).
void widen_predicates(table::Footprint& footprint) {
  std::set<TableId> tables(footprint.tables.begin(), footprint.tables.end());
  for (const table::Predicate& predicate : footprint.predicates) tables.insert(predicate.table);
  footprint.predicates.clear();
  footprint.tables.assign(tables.begin(), tables.end());
}

}  // namespace

std::string_view name_of(FoundWrite found) {
  switch (found) {
    case FoundWrite::owned: return "owned";
    case FoundWrite::no_effect: return "no_effect";
    case FoundWrite::partial: return "partial";
    case FoundWrite::confirmed: return "confirmed";
    case FoundWrite::foreign: return "foreign";
  }
  return {};
}

std::string encode(const IntentStep& step) {
  base::ByteWriter writer;
  writer.array(step.operation.bytes);
  writer.u64(step.epoch);
  writer.u8(static_cast<std::uint8_t>(step.phase));
  writer.u8(static_cast<std::uint8_t>(step.found));
  writer.bytes(step.reason);
  return std::move(writer).take();
}

Result<IntentStep> decode_intent_step(std::string_view bytes) {
  base::ByteReader reader(bytes);
  IntentStep step;
  step.operation.bytes = reader.array<decltype(Ulid::bytes)>();
  step.epoch = reader.u64();
  step.phase = static_cast<IntentPhase>(reader.u8());
  step.found = static_cast<FoundWrite>(reader.u8());
  step.reason = reader.bytes();
  // `published` is no step: the commit itself says so.
  if (manifest::name_of(step.phase).empty() || step.phase == IntentPhase::published ||
      name_of(step.found).empty() || step.epoch == 0) {
    reader.fail();
  }
  BRAID_TRY(reader.finish("a step of a staged write"));
  return step;
}

ConfirmedChange confirmed_of(const PreparedChange& change) {
  ConfirmedChange out{change.commit_id,      change.token,        change.if_commit,
                      change.key_is_callers, change.built.counts, change.staged_tables,
                      change.built.footprint};
  std::size_t bytes = 0;
  for (const std::string& key : out.footprint.keys) bytes += key.size();
  if (bytes > kConfirmedKeysBytesMax) widen_keys(out.footprint);
  widen_predicates(out.footprint);
  // A predicate cannot be stored, so every row of its table counts.
  if (!out.footprint.tables.empty() && change.built.footprint.predicates.empty())
    out.reliance = change.reliance;
  if (!change.built.marks.empty()) out.commit_footprint = change.built.marks.front().detail;
  return out;
}

std::string encode(const ConfirmedChange& change) {
  base::ByteWriter writer;
  writer.array(change.commit.ulid.bytes);
  writer.u64(change.token.based_on.value);
  writer.u64(change.token.branch.value);
  writer.u64(change.token.catalog.value);
  put_commit(writer, change.token.head);
  put_commit(writer, change.if_commit);
  writer.u8(change.key_is_callers ? 1 : 0);
  visit_counts(change.counts, [&](std::uint64_t count) { writer.varint(count); });
  writer.varint(change.tables.size());
  for (const manifest::TableCounts& table : change.tables) {
    writer.varint(table.table.value);
    writer.varint(table.inserted);
    writer.varint(table.updated);
    writer.varint(table.removed);
  }
  writer.varint(change.footprint.tables.size());
  for (const TableId table : change.footprint.tables) writer.varint(table.value);
  writer.varint(change.footprint.keys.size());
  for (const std::string& key : change.footprint.keys) writer.bytes(key);
  if (change.reliance != Reliance::kAnyRow || !change.commit_footprint.empty())
    writer.u8(static_cast<std::uint8_t>(change.reliance));
  if (!change.commit_footprint.empty()) writer.bytes(change.commit_footprint);
  return std::move(writer).take();
}

Result<ConfirmedChange> decode_confirmed(std::string_view bytes) {
  base::ByteReader reader(bytes);
  ConfirmedChange change;
  change.commit.ulid.bytes = reader.array<decltype(Ulid::bytes)>();
  change.token.based_on = Position{reader.u64()};
  change.token.branch = BranchIncarnation{reader.u64()};
  change.token.catalog = Position{reader.u64()};
  change.token.head = read_commit(reader);
  change.if_commit = read_commit(reader);
  const std::uint8_t is_callers = reader.u8();
  if (is_callers > 1) reader.fail();
  change.key_is_callers = is_callers == 1;
  visit_counts(change.counts, [&](std::uint64_t& count) { count = reader.varint(); });
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    manifest::TableCounts table;
    table.table = TableId{reader.varint()};
    table.inserted = reader.varint();
    table.updated = reader.varint();
    table.removed = reader.varint();
    change.tables.push_back(table);
  }
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    change.footprint.tables.push_back(TableId{reader.varint()});
  }
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    change.footprint.keys.emplace_back(reader.bytes());
    if (!state::table_of_versioned_key(change.footprint.keys.back())) reader.fail();
  }
  if (reader.remaining() > 0) {
    change.reliance = static_cast<Reliance>(reader.u8());
    if (change.reliance > Reliance::kOwnAndPresentRows) reader.fail();
    if (change.reliance == Reliance::kAnyRow || reader.remaining() > 0) {
      change.commit_footprint = reader.bytes();
      if (!table::decode_footprint(change.commit_footprint)) reader.fail();
    }
  }
  BRAID_TRY(reader.finish("a confirmed write"));
  return change;
}

IntentRequest arm_request(const Ulid& operation, const MutationBatch& batch, env::Random& random) {
  IntentRequest request;
  request.step.operation = operation;
  request.batch = &batch;
  request.draft.type = state::number_of(RecordType::intent_armed);
  request.draft.sections.push_back(make_section(SectionTag::batch, encode(batch), random));
  request.draft.sections.push_back(make_section(SectionTag::intent, encode(request.step), random));
  return request;
}

IntentRequest confirm_request(const PreparedChange& change, env::Random& random) {
  BRAID_ASSERT(change.intent && !change.pins.empty());
  IntentRequest request;
  request.step.operation = change.intent->operation;
  request.step.epoch = change.intent->epoch;
  request.step.phase = IntentPhase::confirmed;
  request.draft.type = state::number_of(RecordType::intent_confirmed);
  auto& sections = request.draft.sections;
  sections.push_back(make_section(SectionTag::intent, encode(request.step), random));
  sections.push_back(make_section(SectionTag::changes, change.encoded.bytes, random));
  sections.push_back(make_section(SectionTag::pins, table::encode_pins(change.pins), random));
  sections.push_back(make_section(SectionTag::prepared, encode(confirmed_of(change)), random));
  return request;
}

IntentRequest move_request(IntentStep step, IntentPhase from, env::Random& random) {
  IntentRequest request;
  request.step = std::move(step);
  request.from = from;
  request.draft.type = state::number_of(RecordType::intent_moved);
  request.draft.makes_room = request.step.phase == IntentPhase::rolling_back ||
                             request.step.phase == IntentPhase::rolled_back;
  request.draft.sections.push_back(make_section(SectionTag::intent, encode(request.step), random));
  return request;
}

Status check_intent_step(const Heads& heads, const IntentRequest& request) {
  if (request.batch != nullptr) return Unit{};
  const Intent* const intent = heads.intents->find(request.step.operation);
  const bool is_there = intent != nullptr && intent->phase == request.from;
  if (is_there && may_take(*intent, request.step)) return Unit{};
  return fenced(request.step.operation);
}

Error key_is_reserved(const manifest::Intent& by) {
  return Error(ErrorCode::busy, "a change with this idempotency key is under way")
      .with("operation_id", by.operation.to_string());
}

Status check_reservation(const Heads& heads, const log::CommitLog& log, const MutationBatch& batch,
                         const std::optional<IntentHolder>& holder) {
  if (heads.intents->empty() && !holder) return Unit{};  // C13
  const Intent* const intent = heads.intents->reserving(batch.batch_id);
  if (holder) {
    const bool holds = intent != nullptr && intent->operation == holder->operation &&
                       intent->epoch == holder->epoch;
    return holds ? Status(Unit{}) : Status(fenced(holder->operation));
  }
  if (intent == nullptr) return Unit{};
  const Error busy = key_is_reserved(*intent);
  if (intent->armed > log.tail().last) return busy;  // it is in flight: whose it is, is told later
  BRAID_ASSIGN(const log::Record record, log::read_one(log, intent->armed));
  BRAID_ASSIGN(const MutationBatch stored, decode_armed(record, log.graph()));
  BRAID_TRY(check_replay_identity(stored, batch));
  return busy;
}

Status advance_intent(Heads& heads, const IntentStep& step, const base::Digest& batch_id,
                      Position position, std::vector<state::StateWrite>& writes) {
  const Intent* const present = heads.intents->find(step.operation);
  Intent next;
  if (step.phase == IntentPhase::armed) {
    const bool may_begin = present == nullptr && step.epoch == 1 &&
                           step.found == FoundWrite::owned &&
                           heads.intents->reserving(batch_id) == nullptr;  // M7
    if (!may_begin) return does_not_follow(position, "staged write");
    next.operation = step.operation;
    next.batch_id = batch_id;
    next.armed = position;
  } else {
    if (present == nullptr || !may_take(*present, step))
      return does_not_follow(position, "staged write");
    next = *present;
    if (step.phase == IntentPhase::confirmed && next.phase == IntentPhase::armed) {
      next.confirmed = position;
    }
    next.phase = step.phase;
    next.epoch = step.epoch;
  }
  if (step.phase == IntentPhase::rolling_back && step.found != FoundWrite::owned) {
    const manifest::Recovery recovery{step.operation, false, next.armed, position};
    writes.push_back({state::recovery_key(step.operation), encode(recovery)});
  }
  if (step.phase == IntentPhase::rolled_back) {
    writes.push_back({state::intent_key(step.operation), {}});
    heads.intents = heads.intents->without(step.operation);
    return Unit{};
  }
  writes.push_back({state::intent_key(step.operation), encode(next)});
  heads.intents = heads.intents->with(next);
  return Unit{};
}

void retire_intent(Heads& heads, const base::Digest& batch_id, Position position,
                   std::vector<state::StateWrite>& writes) {
  if (heads.intents->empty()) return;
  const Intent* const found = heads.intents->reserving(batch_id);
  if (found == nullptr) return;
  const Intent intent = *found;
  BRAID_ASSERT(manifest::may_move(intent.phase, IntentPhase::published));
  writes.push_back({state::intent_key(intent.operation), {}});
  if (intent.epoch > 1) {
    const manifest::Recovery recovery{intent.operation, true, intent.armed, position};
    writes.push_back({state::recovery_key(intent.operation), encode(recovery)});
  }
  heads.intents = heads.intents->without(intent.operation);
}

Result<MutationBatch> decode_armed(const log::Record& record, const GraphId& graph) {
  BRAID_TRY(expect_sections(record, {SectionTag::batch, SectionTag::intent}));
  return batch_of(record, graph);
}

Result<IntentStep> decode_step(const log::Record& record) {
  BRAID_ASSIGN(const std::string* body, section_of(record, state::number_of(SectionTag::intent)));
  return decode_intent_step(*body);
}

Status apply_intent(const log::Record& record, const GraphId& graph, Heads& heads,
                    std::vector<state::StateWrite>& writes) {
  const auto type = state::record_type_of(record.type);
  base::Digest batch_id{};
  if (type == RecordType::intent_armed) {
    BRAID_ASSIGN(const MutationBatch batch, decode_armed(record, graph));
    batch_id = batch.batch_id;
  } else if (type == RecordType::intent_confirmed) {
    BRAID_TRY(expect_sections(
        record, {SectionTag::intent, SectionTag::changes, SectionTag::pins, SectionTag::prepared}));
  } else {
    BRAID_TRY(expect_sections(record, {SectionTag::intent}));
  }
  BRAID_ASSIGN(const IntentStep step, decode_step(record));
  if (type != type_of(heads.intents->find(step.operation), step)) {
    return does_not_follow(record.position, "staged write");
  }
  return advance_intent(heads, step, batch_id, record.position, writes);
}

Result<PreparedChange> read_confirmed(const log::CommitLog& log, const Intent& intent,
                                      const schema::Schema& schema, env::Random& random) {
  BRAID_ASSIGN(const log::Record armed, log::read_one(log, intent.armed));
  BRAID_ASSIGN(const log::Record record, log::read_one(log, intent.confirmed));
  PreparedChange change;
  BRAID_ASSIGN(change.batch, decode_armed(armed, log.graph()));
  BRAID_ASSIGN(const std::string* prepared,
               section_of(record, state::number_of(SectionTag::prepared)));
  BRAID_ASSIGN(ConfirmedChange confirmed, decode_confirmed(*prepared));
  BRAID_ASSIGN(change.built.changes, inline_rows_of(record, schema));
  BRAID_ASSIGN(const std::string* pins, section_of(record, state::number_of(SectionTag::pins)));
  BRAID_ASSIGN(change.pins, table::decode_pins(*pins));
  change.commit_id = confirmed.commit;
  change.token = confirmed.token;
  change.if_commit = confirmed.if_commit;
  change.key_is_callers = confirmed.key_is_callers;
  change.built.counts = confirmed.counts;
  change.built.footprint = std::move(confirmed.footprint);
  change.reliance = confirmed.reliance;
  if (!confirmed.commit_footprint.empty()) {
    change.built.marks.push_back(
        {.kind = table::MarkKind::kFootprint, .detail = std::move(confirmed.commit_footprint)});
  }
  change.staged_tables = std::move(confirmed.tables);
  change.encoded = table::encode(change.built.changes, schema);
  change.changes_section = make_section(SectionTag::changes, change.encoded.bytes, random);
  return change;
}

}  // namespace braid::commit
