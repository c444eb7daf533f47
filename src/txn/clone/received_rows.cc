// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/received_rows.h"

#include <algorithm>
#include <deque>
#include <map>
#include <utility>

#include "storage/table/effects.h"
#include "txn/history/private_fork.h"
#include "txn/merge/ordered_lookup.h"
#include "txn/merge/violations.h"
#include "txn/migration/migration_checks.h"

namespace braid::clones {
namespace {

Error refusal_of(const merge::Violation& violation) {
  return Error(ErrorCode::constraint_violation,
               "a commit of the clone breaks a constraint: " + violation.message)
      .with("constraint", violation.constraint)
      .with("type", violation.type_name())
      .with("id", violation.id);
}

Status check_draft(merge::Draft& draft) {
  BRAID_ASSIGN(const std::vector<merge::Violation> violations, merge::find_violations(draft));
  if (!violations.empty()) return refusal_of(violations.front());
  return Unit{};
}

Status check_key(const schema::RecordType& type, const table::RowImage& row) {
  BRAID_ASSIGN(const std::optional<std::string> id, table::key_id(type, row));
  if (id.value_or(row.id) == row.id) return Unit{};
  return damaged_stream("the id of a row is not that of its key").with("type", type.name);
}

/// Whether the row must be written to enter one of these new unique indexes.
bool has_new_tuple(const merge::TableStep& step, const table::RowImage& row) {
  const schema::RecordType& type = *step.type.record;
  return !step.new_indexes.empty() &&
         std::ranges::any_of(table::uniques_for(type, row), [&](std::uint32_t i) {
           return std::ranges::binary_search(step.new_indexes, i) &&
                  table::unique_tuple(type, type.uniques[i], row).has_value();
         });
}

}  // namespace

ReceivedRows::ReceivedRows(history::Store store, history::CommitView target,
                           std::shared_ptr<const schema::Catalog> catalog, Input input)
    : store_(std::move(store)),
      target_(std::move(target)),
      stored_(target_.image.uncached()),
      catalog_(std::move(catalog)),
      schema_(catalog_->schema()),
      step_(stored_.schema(), schema_),
      input_(std::move(input)),
      progress_(input_.progress) {}

std::vector<TableId> ReceivedRows::tables_read() const {
  std::vector<TableId> tables;
  for (const schema::TypeRef type : schema::types_of(stored_.schema())) tables.push_back(type->id);
  std::ranges::sort(tables);
  return tables;
}

bool ReceivedRows::rechecks(TableId table) const {
  if (!input_.is_checked || &stored_.schema() == &schema_) return false;
  const auto counts_its_rows = [&](const schema::EdgeType& edges) {
    return schema_.from_type(edges).id == table && step_.tightens_cardinality(edges.id);
  };
  const merge::TableStep step = step_.of(table);
  return step.tightens_values || step.changes_endpoints ||
         std::ranges::any_of(schema_.edge_types(), counts_its_rows);
}

bool ReceivedRows::scans(TableId table) const {
  if (table::type_of(stored_.schema(), table) == nullptr) return false;
  if (input_.is_whole || &stored_.schema() == &schema_) return input_.is_whole;
  const merge::TableStep step = step_.of(table);
  return step.drops_values || !step.new_indexes.empty() || rechecks(table);
}

bool ReceivedRows::fits(const commit::InlineBudget& budget) const {
  std::uint64_t rows = input_.write->rows;
  for (const TableId table : tables_read()) {
    if (!scans(table)) continue;
    const Result<std::uint64_t> stored = history::rows_in_fragments(stored_, table);
    if (!stored) return false;
    rows += *stored;
  }
  return rows <= budget.rows_max && input_.write->bytes <= budget.bytes_max;
}

Status ReceivedRows::join_by_lookup(schema::TypeRef type, SentRows& sent, const Lane& lane) {
  merge::OrderedLookup stored(target_.image, *type.record);
  for (std::uint64_t joined = 0; sent.valid();) {
    BRAID_TRY(stored.seek(sent.id()));
    BRAID_ASSIGN(merge::MaybeRow before, stored.row());
    Pair pair{.after = std::move(sent.row())};
    pair.is_written = before != pair.after;
    if (before) pair.before = table::StoredRow{stored.stamp(), *std::move(before)};
    if (pair.is_written) BRAID_TRY(lane.visit(type, pair));
    BRAID_TRY(progress_.step(joined));
    BRAID_TRY(lane.store.step_row());
    BRAID_TRY(sent.next());
  }
  return Unit{};
}

Status ReceivedRows::join_by_scan(schema::TypeRef type, const table::TableParts& parts,
                                  std::string_view first_id, SentRows& sent, const Lane& lane) {
  const schema::RecordType& was = *table::type_of(stored_.schema(), type->id);
  const merge::TableStep step = step_.of(type->id);
  const bool is_rechecked = rechecks(type->id);
  table::RowCursor stored(stored_, parts);
  BRAID_TRY(stored.seek(first_id));
  const auto has_stored = [&] {
    return stored.valid() && (sent.end_id().empty() || stored.id() < sent.end_id());
  };
  for (std::uint64_t joined = 0; has_stored() || sent.valid();) {
    const bool is_stored = stored.valid() && (!sent.valid() || stored.id() <= sent.id());
    const bool is_sent = sent.valid() && (!stored.valid() || sent.id() <= stored.id());
    Pair pair{.is_rechecked = is_rechecked};
    if (is_stored) {
      BRAID_ASSIGN(table::StoredRow row, stored_.read(type->id, stored.pointer()));
      if (lane.hash != nullptr && step.drops_values)
        lane.hash->drop(was, type.is_edge, row.row, type.record);
      row.row = table::convert_row(std::move(row.row), was, *type.record);
      if (!is_sent && !input_.is_whole) pair.after = row.row;
      pair.before = std::move(row);
      BRAID_TRY(stored.next());
    }
    if (is_sent) {
      pair.after = std::move(sent.row());
      BRAID_TRY(progress_.step(joined));
      BRAID_TRY(sent.next());
    }
    pair.is_written = pair.before && pair.after
                          ? pair.before->row != *pair.after || has_new_tuple(step, *pair.after)
                          : pair.before || pair.after;
    if (pair.is_written || (is_rechecked && pair.after)) BRAID_TRY(lane.visit(type, pair));
    BRAID_TRY(lane.store.step_row());
  }
  return Unit{};
}

Status ReceivedRows::join_table(schema::TypeRef type, std::size_t position,
                                std::span<const Lane> lanes) {
  const std::size_t count = std::min(lanes.size(), SentRows::ranges_max(*input_.write, position));
  std::deque<SentRows> ranges;
  for (std::size_t i = 0; i < count; ++i) {
    ranges.emplace_back(lanes[i].store, *input_.stream, *input_.write, position, type,
                        SentRows::Range{i, count});
    BRAID_TRY(ranges[i].next());
    if (i > 0) BRAID_TRY(ranges[i - 1].end_before(ranges[i].id()));
  }
  std::optional<table::TableParts> parts;
  if (scans(type->id)) {
    BRAID_ASSIGN(parts, table::TableParts::of(stored_, type->id));
  }
  std::vector<Status> joined(count, Unit{});
  env::Crew(store_.env.workers, 0).run(count, [&](std::size_t i) {
    joined[i] = parts ? join_by_scan(type, *parts, i == 0 ? "" : ranges[i - 1].end_id(), ranges[i],
                                     lanes[i])
                      : join_by_lookup(type, ranges[i], lanes[i]);
  });
  for (Status& status : joined) BRAID_TRY(std::move(status));
  return Unit{};
}

Status ReceivedRows::join(std::span<const Lane> lanes) {
  const std::vector<schema::TypeRef> types = schema::types_of(schema_);
  const auto& sent_tables = input_.write->tables;
  if (!sent_tables.empty() && sent_tables.rbegin()->first >= types.size())
    return damaged_stream("it has rows of a type that its schema lacks");
  std::map<TableId, std::size_t> by_id;
  for (std::size_t i = 0; i < types.size(); ++i) by_id.emplace(types[i]->id, i);
  for (const auto& [table, position] : by_id)
    BRAID_TRY(join_table(types[position], position, lanes));
  return Unit{};
}

std::size_t ReceivedRows::ranges(std::uint64_t memory_bytes) const {
  constexpr std::uint64_t kCopiesOfAFrame = 4;
  std::uint64_t useful = 1;
  for (const auto& [position, offsets] : input_.write->tables)
    useful = std::max<std::uint64_t>(useful, SentRows::ranges_max(*input_.write, position));
  const std::uint64_t range_bytes =
      merge::kRangeBytesMin + kCopiesOfAFrame * input_.write->largest_frame_bytes;
  return std::clamp<std::uint64_t>(std::min(useful, memory_bytes / range_bytes), 1,
                                   merge::kRangesMax);
}

Result<merge::FinishedRows> ReceivedRows::produce_ranges(std::span<const ChangeSink> sinks) {
  if (input_.write->rows > commit::kInlineRowsMax)
    BRAID_TRY(progress_.begin("writing", input_.write->rows));
  table::RowHash hash(table::content_hash_salt(store_.graph));
  for (const schema::TypeRef type : schema::types_of(stored_.schema())) {
    if (table::type_of(schema_, type->id) != nullptr) continue;
    BRAID_TRY(stored_.scan(type->id, [&](const table::StoredRow& dropped) {
      hash.drop(*type.record, type.is_edge, dropped.row, nullptr);
      return store_.step_row();
    }));
  }
  struct alignas(128) Sums {  // two threads must not write to one cache line
    table::RowHash hash;
    merge::ChangeSummary summary = {};
  };
  std::deque<Sums> sums;
  std::vector<Lane> lanes;
  for (const ChangeSink& sink : sinks) {
    Sums& own = sums.emplace_back(Sums{table::RowHash(table::content_hash_salt(store_.graph))});
    const auto write = [this, &own, &sink](schema::TypeRef type, Pair& pair) -> Status {
      if (!pair.is_written) return Unit{};
      if (input_.is_checked && pair.after) BRAID_TRY(check_key(*type.record, *pair.after));
      own.hash.replace(*type.record, type.is_edge, pair.before ? &pair.before->row : nullptr,
                       pair.after ? &*pair.after : nullptr);
      return sink(type, own.summary.add(type, pair.before, std::move(pair.after)));
    };
    lanes.push_back({merge::for_helper_thread(store_), write, &own.hash});
  }
  BRAID_TRY(join(lanes));
  merge::ChangeSummary summary;
  for (Sums& own : sums) {
    hash.add(std::move(own.hash));
    summary.add(std::move(own.summary));
  }
  merge::FinishedRows rows = std::move(summary).finish();
  rows.built.changes.hash_parts = hash.parts();
  totals_ = rows.totals;
  return rows;
}

Status ReceivedRows::enter(schema::TypeRef type, Pair& pair, merge::Draft& draft) const {
  const std::string id =
      pair.after ? pair.after->id : pair.before.value_or(table::StoredRow()).row.id;
  for (const schema::EdgeType& edges : schema_.edge_types()) {
    if (pair.is_rechecked && edges.cardinality.limits() && schema_.from_type(edges).id == type->id)
      BRAID_TRY(draft.recheck_source(edges.id, id));
  }
  BRAID_TRY(draft.hold((pair.before ? merge::memory_of(pair.before->row) : 0) +
                       (pair.after ? merge::memory_of(*pair.after) : 0)));
  BRAID_ASSIGN(merge::Draft::Row* const row, draft.enter(type->id, id, std::nullopt));
  *row = {std::move(pair.before), std::move(pair.after), pair.is_rechecked};
  return Unit{};
}

Status ReceivedRows::check_small() {
  merge::Draft draft(store_, target_.image, schema_);
  BRAID_TRY(join([&](schema::TypeRef type, Pair& pair) { return enter(type, pair, draft); }));
  return check_draft(draft);
}

Status ReceivedRows::check_files(const merge::WrittenMerge& written) {
  constexpr std::uint64_t kBatchBytes = std::uint64_t{4} << 20U;
  if (!input_.is_checked) return Unit{};
  history::PrivateFork ahead(store_, *target_.root, target_.branch);
  const table::RecordPlace place = ahead.add_record({}, schema_);
  auto version = target_.root->catalogs->at(target_.branch.catalog);
  if (catalog_ != version->catalog)
    version = std::make_shared<const table::SchemaVersion>(place.position, catalog_, version);
  std::vector<state::StateWrite> moves;
  commit::append_moved_edges(written.rows.moved_edges, place, moves);
  ahead.add_entries(moves);
  const table::Image result = ahead.image(
      version,
      {target_.root->layers->with(place.position, place.branch, written.pins), &store_.fragments});
  // The result has no unique entries for the written rows, so their tuples are sorted.
  merge::MigrationChecks tuples(store_, schema_, 1);
  merge::Draft draft(store_, result, schema_);
  for (const schema::TypeRef type : schema::types_of(schema_)) draft.depend_on(type->id);
  std::uint64_t batch_bytes = 0;
  BRAID_TRY(join([&](schema::TypeRef type, Pair& pair) -> Status {
    batch_bytes +=
        sizeof(merge::Draft::Row) + (pair.before ? merge::memory_of(pair.before->row) : 0);
    if (pair.after) {
      batch_bytes += merge::memory_of(*pair.after);
      for (const std::uint32_t i : table::uniques_for(*type.record, *pair.after)) {
        const auto tuple = table::unique_tuple(*type.record, type->uniques[i], *pair.after);
        if (tuple) BRAID_TRY(tuples.add_unique(type->id, i, *tuple, pair.after->id));
      }
    }
    BRAID_TRY(enter(type, pair, draft));
    if (batch_bytes < kBatchBytes) return Unit{};
    BRAID_TRY(check_draft(draft));
    draft.clear();
    batch_bytes = 0;
    return Unit{};
  }));
  BRAID_TRY(check_draft(draft));
  BRAID_ASSIGN(const merge::ViolationList repeated, tuples.finish());
  return repeated.first.empty() ? Status(Unit{}) : refusal_of(repeated.first.front());
}

}  // namespace braid::clones
