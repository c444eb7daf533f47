// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/cross_modal/staging_area.h"

#include <algorithm>
#include <tuple>
#include <unordered_map>

#include "base/env/cap.h"
#include "base/util/assert.h"
#include "base/value/derived_id.h"
#include "engine/core/graph_core.h"
#include "engine/core/snapshot_core.h"
#include "storage/state/keys.h"
#include "storage/table/conflict_terms.h"
#include "storage/table/effects.h"
#include "storage/table/embedded_vectors.h"
#include "storage/table/kept_keys.h"
#include "storage/table/large_values.h"
#include "storage/table/row_filter.h"
#include "storage/table/row_hash.h"
#include "txn/commit/record_time.h"
#include "txn/write/operation_rows.h"
#include "txn/write/restricted_write.h"

namespace braid::engine {
namespace {

/// Every key of a footprint begins with its family, its table and its branch.
constexpr std::size_t kBranchOffset = 1 + sizeof(std::uint64_t);

std::string branch_bytes(BranchIncarnation branch) {
  std::string bytes;
  base::put_big_endian(bytes, branch.value);
  return bytes;
}

// Estimates, without the bytes of keys and values.
constexpr std::uint64_t kStagedItemBytes = 96;
constexpr std::uint64_t kStagedPredicateBytes = 512;

/// Joins the predicates of each table, so that the sequencer decodes a concurrent commit once and
/// not once for each statement. The result refers to `all`.
std::vector<table::Predicate> joined_predicates(const std::vector<table::Predicate>& all) {
  // Other commits wait for these tests. More of them count as a conflict.
  static constexpr env::Cap kRowTestsMax{std::size_t{1} << 18U, 4, env::Beyond::kConflicts};
  std::map<std::tuple<TableId, bool, bool>, std::vector<const table::Predicate*>> groups;
  for (const table::Predicate& each : all)
    groups[{each.table, each.may_mean != nullptr, each.terms.empty()}].push_back(&each);
  std::vector<table::Predicate> joined;
  for (auto& group : groups) {
    const table::Predicate& first = *group.second.front();
    std::set<table::TermQuery> terms;
    for (const table::Predicate* each : group.second)
      terms.insert(each->terms.begin(), each->terms.end());
    joined.push_back({first.table, nullptr, {terms.begin(), terms.end()}});
    if (!first.may_mean) continue;
    joined.back().may_mean = [parts =
                                  std::move(group.second)](std::span<const table::RowImage> rows) {
      return parts.size() * rows.size() > kRowTestsMax() ||
             std::ranges::any_of(parts, [&](const auto* each) { return each->may_mean(rows); });
    };
  }
  return joined;
}

}  // namespace

Result<Position> domain_position(const table::Image& image) {
  Position position;
  const auto visit = [&](const table::LineageStep& step, std::size_t, const table::LayersAt&) {
    if (step.branch.value < table::kPrivateFork) position = std::max(position, step.up_to);
    return Status(Unit{});
  };
  BRAID_TRY(image.for_each_step(TableId{}, visit));
  return position;
}

Result<QueryResult> read_recorded(const commit::DomainSet& domains, const state::StateView& view,
                                  const DomainRequest& request, commit::DomainReads& reads,
                                  base::Budget* budget) {
  BRAID_ASSIGN(const auto* const handler, domains.requested(request.domain));
  BRAID_TRY(commit::check_request(request));
  return handler->read(request,
                       commit::DomainView(view, request.domain, reads.position, &reads, budget));
}

PrivateFork::PrivateFork(const SnapshotCore& snapshot)
    : history::PrivateFork(snapshot.core()->store(), snapshot.root(), snapshot.branch()),
      core_(snapshot.core()) {}

PrivateFork::~PrivateFork() {
  if (const auto core = core_.lock()) core->views().forget(branch());
}

StagingArea::StagingArea(const SnapshotCore& snapshot)
    : snapshot_(snapshot),
      store_(snapshot.core()->store()),
      position_(snapshot.root().position),
      fork_(snapshot),
      domain_reads_(std::make_shared<commit::DomainReads>()) {
  domain_reads_->position = position_;
}

table::Image StagingArea::image() const {
  const manifest::Root& root = snapshot_.root();
  table::Image staged =
      fork_.image(root.catalogs->at(snapshot_.branch().catalog), {root.layers, &store_.fragments});
  // A statement also claims the rows that it leaves unchanged, and only its notes name those.
  staged.set_has_branches(true);
  return staged;
}

void StagingArea::add_footprint(table::Footprint footprint, BranchIncarnation read_on) {
  const std::string fork = branch_bytes(read_on);
  const std::string branch = branch_bytes(snapshot_.branch().incarnation);
  // The keys of many large statements would use up the memory of the transaction.
  constexpr env::Cap kLargeStatementKeys{8'192, 2, env::Beyond::kConflicts};
  constexpr env::Cap kKeysMax{std::size_t{1} << 18U, 4, env::Beyond::kConflicts};
  const bool is_full =
      footprint.keys.size() > kLargeStatementKeys() && keys_read_.size() > kKeysMax();
  std::unordered_multimap<table::Term, std::optional<table::Term>> parts;
  for (const table::PartialRead& each : footprint.partial) parts.emplace(each.key, each.edge_type);
  for (std::string& key : footprint.keys) {
    BRAID_ASSERT(key.compare(kBranchOffset, fork.size(), fork) == 0);
    if (is_full) {
      tables_read_.insert(state::table_of_versioned_key(key)->first);
      continue;
    }
    const auto [entry, is_new] =
        keys_read_.try_emplace(key.replace(kBranchOffset, fork.size(), branch));
    if (is_new) bytes_ += kStagedItemBytes + key.size();
    auto& known = entry->second;
    const auto part = parts.empty() ? parts.end() : parts.find(table::key_term(key));
    if (part == parts.end()) {
      known.clear();
      continue;
    }
    if ((is_new || !known.empty()) && std::ranges::count(known, part->second) == 0)
      known.push_back(part->second);
    parts.erase(part);
  }
  has_read_declarations_ = has_read_declarations_ || footprint.has_declarations;
  tables_read_.insert(footprint.tables.begin(), footprint.tables.end());
  for (table::Predicate& predicate : footprint.predicates) {
    if (tables_read_.contains(predicate.table)) continue;
    bytes_ += kStagedPredicateBytes + (predicate.terms.size() * kStagedItemBytes);
    predicates_.push_back(std::move(predicate));
  }
}

std::uint64_t StagingArea::bytes() const {
  std::uint64_t entries = 0;
  for (const auto& [name, read] : domain_reads_->domains)
    entries += read.keys.size() + (2 * read.ranges.size());
  return bytes_ + fork_.bytes() + (entries * kStagedItemBytes) + first_reads_.bytes() +
         uses_.bytes() + last_reads_.bytes();
}

void StagingArea::record_all_tables() {
  has_read_declarations_ = true;
  for (const schema::RecordType* type : write::all_tables(snapshot_.image().schema()))
    tables_read_.insert(type->id);
}

Result<table::BuiltChanges> StagingArea::build_on(const table::Image& on,
                                                  const commit::BuildFunction& build) {
  const auto& filter = snapshot_.image().filter();
  Result<table::BuiltChanges> built =
      filter == nullptr ? build(on) : write::restricted_build(build, filter)(on);
  if (built) {
    add_footprint(std::move(built->footprint), on.branch());
  } else {
    record_all_tables();
  }
  return built;
}

Status StagingArea::peek(const commit::BuildFunction& build) const {
  const auto& filter = snapshot_.image().filter();
  BRAID_TRY(filter == nullptr ? build(image()) : write::restricted_build(build, filter)(image()));
  return Unit{};
}

Status StagingArea::record_reads(const commit::BuildFunction& build) {
  BRAID_ASSIGN(const table::BuiltChanges built, build_on(snapshot_.image().whole(), build));
  first_reads_.append(built.notes.returned);
  return Unit{};
}

// Removing an edge and adding its id again is an update in the end. It may move the edge only
// if MERGE or a load derived the id.
Status StagingArea::check_endpoints(const table::ChangeSet& changes) const {
  for (const table::TableChanges& changed : changes.tables) {
    const auto written = written_.find(changed.table);
    if (written == written_.end()) continue;
    for (const table::RowChange& change : changed.rows) {
      const table::RowImage& row = change.row;
      if (change.kind != table::ChangeKind::insert || !written->second.contains(row.id)) continue;
      // A cascade in an earlier step may have removed a hidden edge with this id.
      BRAID_ASSIGN(const bool is_hidden, snapshot_.image().hides(changed.table, row.id));
      if (is_hidden)
        return Error(ErrorCode::key_conflict, "an edge with this id already exists")
            .with("id", row.id);
      if (columnar::DerivedId::parse(row.id)) continue;
      BRAID_ASSIGN(const auto stored, snapshot_.image().row(changed.table, row.id));
      if (!stored || (stored->row.src == row.src && stored->row.dst == row.dst)) continue;
      return Error(ErrorCode::key_conflict,
                   "an edge cannot get other endpoints; give the new edge another id")
          .with("id", row.id);
    }
  }
  return Unit{};
}

bool StagingArea::add_written(TableId table, const std::string& id) {
  const bool is_first = written_[table].insert(id).second;
  if (is_first) bytes_ += kStagedItemBytes + id.size();
  return is_first;
}

void StagingArea::add_recreated(table::NotedRow row) {
  // A row that is created again with the same values is in no change set.
  add_written(row.table, row.id);
  const auto [entry, is_new] = recreated_.insert(std::move(row));
  if (is_new) bytes_ += kStagedItemBytes + entry->id.size();
}

void StagingArea::add_uses(const table::BuiltChanges& built) {
  if (!built.changes.empty() || !built.uses.empty()) {
    uses_.append(std::exchange(last_reads_, {}));
    uses_.append(built.uses);
  }
  last_reads_.append(built.notes.returned);
}

Status StagingArea::stage_rows(const commit::BuildFunction& build) {
  BRAID_ASSIGN(table::BuiltChanges built, build_rows(build));
  return stage_built(std::move(built));
}

Result<table::BuiltChanges> StagingArea::build_rows(const commit::BuildFunction& build) {
  BRAID_ASSIGN(table::BuiltChanges built, build_on(image(), build));
  BRAID_TRY(check_endpoints(built.changes));
  return built;
}

Status StagingArea::stage_built(table::BuiltChanges built) {
  const schema::Schema& schema = snapshot_.image().schema();
  const table::ChangeSet& changes = built.changes;
  for (auto& [row, is_recreated] : built.notes.rows) {
    if (is_recreated) add_recreated(std::move(row));
  }
  add_uses(built);
  merged_patterns_.insert(merged_patterns_.end(), built.merged_patterns.begin(),
                          built.merged_patterns.end());
  bytes_ += built.merged_patterns.size() * sizeof(table::Term);
  for (table::Absorption& each : built.notes.absorptions) {
    bytes_ += kStagedItemBytes + each.survivor.id.size() + each.absorbed.id.size();
    absorptions_.push_back(std::move(each));
  }
  vector_gaps_.add(built.counts.vector_gaps);
  if (changes.empty()) return Unit{};
  const table::RecordPlace place = fork_.add_record(changes, schema);
  if (!built.moved.empty()) {
    std::vector<state::StateWrite> moves;
    commit::append_moved_edges(commit::moved_edges_of(built.moved), place, moves);
    fork_.add_entries(moves);
  }
  for (const table::TableChanges& changed : changes.tables) {
    for (const table::RowChange& change : changed.rows) {
      const std::string& id = change.row.id;
      // If an earlier statement wrote the id of a new row, it deleted that row.
      if (!add_written(changed.table, id) && change.kind == table::ChangeKind::insert)
        add_recreated({changed.table, id});
    }
  }
  return Unit{};
}

Result<Value::Object> StagingArea::stage_operation(const DomainRequest& request,
                                                   commit::Promise* promise) {
  BRAID_ASSIGN(const auto* const handler, store_.domains.requested(request.domain));
  BRAID_TRY(commit::check_request(request));
  BRAID_TRY(handler->validate(request));
  commit::DomainReads reads;
  const commit::DomainView view(fork_.view(), request.domain, position_, &reads);
  // Entries that this transaction has staged count as written now.
  const commit::RecordTimes::Pending staged{position_, commit::GroupTime::next(store_.log)};
  const commit::RecordTimes times(store_.log, staged, staged);
  const commit::DecideContext context{
      view, staged.time.now_ms, store_.env.random, store_.fragments.blobs(), {}, &times};
  auto decision = promise != nullptr ? promise->decide(*handler, request, context, true)
                                     : handler->decide(request, context);
  if (!decision) {
    // The caller has learnt something. An operation that succeeds is decided again at the commit.
    domain_reads_->add(std::move(reads));
    return decision.error();
  }
  const std::optional<Value::Object>& effect = decision->effect;
  if (!effect) return std::move(decision->result);
  std::vector<state::StateWrite> writes;
  commit::DomainWrites entries(request.domain, position_, writes);
  BRAID_TRY(handler->apply(request.scope, *effect, entries));
  fork_.add_entries(writes);
  return std::move(decision->result);
}

Result<QueryResult> StagingArea::read(const DomainRequest& request) {
  return read_recorded(store_.domains, fork_.view(), request, *domain_reads_);
}

void StagingArea::add_vector_warnings(const table::VectorGaps& earlier, QueryResult& result) const {
  // `earlier` may be of an area that this one has replaced.
  table::VectorGaps added = vector_gaps_;
  added.missing -= std::min(added.missing, earlier.missing);
  table::add_vector_warnings(added, result.warnings);
}

Result<table::BuiltChanges> StagingArea::net_changes() const {
  const table::Image staged = image();
  table::BuiltChanges out;
  table::RowCounts& counts = out.counts;
  counts.vector_gaps = vector_gaps_;
  const std::uint64_t salt = table::content_hash_salt(store_.graph);
  table::RowHash hash(salt);
  table::RowMarker marker(snapshot_.image(), salt);
  marker.uses().append(first_reads_);
  marker.uses().append(uses_);
  for (const auto& [table_id, ids] : written_) {
    const schema::RecordType& type = *table::type_of(staged.schema(), table_id);
    const bool is_edge = staged.schema().edge_type(table_id) != nullptr;
    std::vector<table::RowChange> rows;
    for (const std::string& id : ids) {
      BRAID_ASSIGN(auto before, table::brief_row(snapshot_.image().whole(), table_id, id));
      BRAID_ASSIGN(auto after, table::brief_row(staged, table_id, id));
      BRAID_TRY(table::load_hashed_values(type, before ? &before->row : nullptr,
                                          after ? &after->row : nullptr));
      if (before && after) {
        const bool has_moved = table::note_move(table_id, before->row, after->row, out.moved);
        const bool is_changed = has_moved || !table::same_values(before->row, after->row);
        if (!recreated_.empty() && recreated_.contains({table_id, id})) {
          table::RowNote note{.is_recreated = true};
          note.add_changes(type, before->row, after->row);
          marker.add_row(type, std::move(note), after->row, before->stamp);
        }
        if (!is_changed) continue;
        hash.replace(type, is_edge, &before->row, &after->row);
        rows.push_back({table::ChangeKind::update, before->stamp, std::move(after->row)});
        if (type.is_schemaless) table::note_kept_keys(before->row, rows.back());
        ++(is_edge ? counts.edges_updated : counts.nodes_updated);
      } else if (after) {
        hash.replace(type, is_edge, nullptr, &after->row);
        rows.push_back({table::ChangeKind::insert, {}, std::move(after->row)});
        ++(is_edge ? counts.edges_inserted : counts.nodes_inserted);
      } else if (before) {
        hash.replace(type, is_edge, &before->row, nullptr);
        std::ranges::fill(before->row.values, Value());
        rows.push_back({table::ChangeKind::remove, before->stamp, std::move(before->row)});
        BRAID_ASSIGN(const bool is_hidden, snapshot_.image().hides(table_id, id));
        if (!is_hidden) ++(is_edge ? counts.edges_deleted : counts.nodes_deleted);
      }
    }
    if (!rows.empty()) out.changes.tables.push_back({table_id, std::move(rows)});
  }
  for (const table::Absorption& each : absorptions_) marker.add_absorption(each);
  BRAID_TRY(std::move(marker).finish(out));
  BRAID_TRY(table::mark_newly_ruled(snapshot_.image(), salt, out.changes, out.marks));
  out.changes.hash_parts = hash.parts();
  out.merged_patterns = merged_patterns_;
  out.terms = table::written_terms(hash.labels(), out, staged.schema());
  for (const auto& [key, parts] : keys_read_) {
    if (parts.empty()) out.footprint.keys.push_back(key);
    for (const auto& part : parts) out.footprint.add_partial(key, part);
  }
  out.footprint.has_declarations = has_read_declarations_;
  out.footprint.tables.assign(tables_read_.begin(), tables_read_.end());
  out.footprint.predicates = joined_predicates(predicates_);
  return out;
}

}  // namespace braid::engine
