// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/group_decision.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "base/util/assert.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/state/keys.h"
#include "txn/commit/branch_change.h"
#include "txn/commit/conditions.h"
#include "txn/commit/fences.h"
#include "txn/commit/hold.h"
#include "txn/commit/intent_change.h"
#include "txn/commit/marks_record.h"
#include "txn/commit/own_rows.h"
#include "txn/commit/predicate_check.h"
#include "txn/commit/protection.h"
#include "txn/commit/returned_rows.h"

namespace braid::commit {
namespace {

constexpr std::size_t kUsualMembers = 32;
constexpr std::size_t kUsualWrites = 3;  // a member's key, commit and row

}  // namespace

bool GroupDecision::is_graph_commit(const PreparedChange& change) {
  // An undo or a refresh that changes no row still decides what later ones do.
  const auto decides = [](const table::Mark& mark) {
    return mark.kind == table::MarkKind::kOmitted || mark.kind == table::MarkKind::kRefreshed ||
           (mark.kind == table::MarkKind::kSupplied && mark.table == TableId{});
  };
  return change.is_always_commit || !change.revision.empty() || !change.built.changes.empty() ||
         !change.pins.empty() || std::ranges::any_of(change.built.marks, decides);
}

GroupDecision::GroupDecision(const SequencerParts& parts, const SequencerOptions& options,
                             RecentWrites& recent, std::shared_ptr<const manifest::Root> base,
                             std::shared_ptr<const GroupDecision> previous)
    : parts_(parts),
      options_(options),
      recent_(recent),
      root_(std::move(base)),
      previous_(std::move(previous)),
      heads_(heads_of(*root_)),
      time_(GroupTime::next(parts.log, previous_ ? previous_->time_ms() : 0)),
      source_(parts.changes, previous_ ? &previous_->source_ : nullptr) {
  if (previous_ == nullptr) return;
  // Many write, and each would wait while these grow.
  members_.reserve(kUsualMembers);
  batch_ids_.reserve(kUsualMembers);
  drafts_.reserve(kUsualMembers);
  moved_.reserve(kUsualMembers);
  writes_.reserve(kUsualMembers * kUsualWrites);
}

void GroupDecision::forget_previous() {
  previous_.reset();
  source_.forget_previous();
}

void GroupDecision::give_back() {
  note_last();
  for (std::size_t i = 0; i < members_.size(); ++i) {
    if (members_[i].changes == nullptr) continue;
    members_[i].change->changes_section = std::move(drafts_[i].sections[kChangesSection]);
    members_[i].change->encoded.bytes = *members_[i].changes;
  }
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::decide(PreparedChange& change) {
  note_last();
  BRAID_ASSIGN(auto replay, find_replay(change.batch, change.key_unused_at, change.intent));
  if (replay) return std::optional(std::move(*replay));
  if (!change.operations.empty() && change.operations.front().domain == kFenceDomain)
    return decide_clear(change);
  BRAID_TRY(check_fence_limits(change.batch));
  std::uint32_t attempts = 1;
  if (has_branch(change)) {
    BRAID_TRY(check_conditions(change, heads_.branches));
    BRAID_ASSIGN(attempts, settle(change));
    if (recent_.may_have_hold()) BRAID_TRY(check_hold(&change, change.token.branch));
    if (change.revision.merge) BRAID_TRY(check_merge(heads_, *change.revision.merge, change.batch));
    BRAID_TRY(check_protection(change, is_graph_commit(change)));
  }
  std::optional<BoundDomains> bound;
  if (!change.operations.empty() || !change.revision.empty()) {
    BRAID_ASSIGN(bound, bind_domains(change));
  }
  BoundDomains* const domains = bound ? &*bound : nullptr;
  if (is_graph_commit(change)) return bind_commit(change, attempts, domains);
  std::vector<table::Mark> marks = idle_marks(change);
  if (change.key_is_callers || !marks.empty() ||
      (has_branch(change) && raises_fence(change.batch, branch_of(change))) ||
      (bound && (bound->decision.part.has_effect() || bound->decision.raises_fence))) {
    return bind_receipt(change, attempts, domains, std::move(marks));
  }
  // Nothing to change and nothing to remember: no record at all.
  Verdict verdict;
  verdict.outcome.attempts = attempts;
  verdict.outcome.receipt.version = unchanged_version(change);
  verdict.outcome.receipt.position = last();
  if (bound) verdict.outcome.receipt.results = std::move(bound->decision.results);
  verdict.needs_append = rests_on_undurable();
  return std::optional(std::move(verdict));
}

PendingState GroupDecision::domain_state() const {
  return domain_state_.value_or(PendingState(root_->overlay, root_->state));
}

Result<GroupDecision::BoundDomains> GroupDecision::bind_domains(const PreparedChange& change,
                                                                bool is_rehearsal) const {
  const Position position = last().next();
  const RecordTimes::Pending own{first(), time_};
  const RecordTimes times(
      parts_.log, own,
      previous_ ? RecordTimes::Pending{previous_->first(), previous_->time_} : own);
  const std::string receipt = is_multi_graph_step(change) ? encode(expected_receipt(change)) : "";
  std::optional<CommitFacts> facts;
  if (std::ranges::count(change.operations, kReviewDomain, &DomainRequest::domain) > 0) {
    BRAID_ASSIGN(auto hold, find_hold(domain_state().view(), last()));
    facts.emplace(CommitFacts{change.batch.context.principal, change.commit_id, change.token.branch,
                              change.revision.merge, heads_.branches, std::move(hold)});
  }
  BoundDomains bound;
  BRAID_ASSIGN(bound.decision,
               decide_domains(parts_.domains, change.batch, change.operations,
                              {domain_state(), position, time_.now_ms, parts_.env.random,
                               parts_.fragments.blobs(), receipt, &times, facts ? &*facts : nullptr,
                               is_rehearsal ? nullptr : parts_.counters.get(), change.promises}));
  TransactionPart& part = bound.decision.part;
  part.header.committed_ms = commit_time(change);
  part.revision = change.revision;
  if (is_graph_commit(change) || part.has_effect()) part.header.commit = change.commit_id;
  BRAID_TRY(append_domain_effects(parts_.domains, part, change.batch, position, bound.writes));
  return bound;
}

Version GroupDecision::unchanged_version(const PreparedChange& change) const {
  return has_branch(change) ? branch_of(change).version : Version{};
}

std::int64_t GroupDecision::commit_time(const PreparedChange& change) const {
  return has_branch(change) ? std::max(time_ms(), branch_of(change).committed_ms) : time_ms();
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::decide(const LayersRequest& request) {
  note_last();
  BRAID_TRY(check_layers_change(heads_, request.change, request.includes_ancestors));
  for (const LayersRequest::Basis& basis : request.based_on) {
    const auto now = LayersRequest::basis_of(*heads_.layers, basis.table, basis.branch);
    if (now.fold == basis.fold && now.floor == basis.floor) continue;  // G6
    const auto text = [](const LayersRequest::Basis& of) {
      return of.fold == nullptr ? std::uint64_t{0} : of.fold->up_to.value;
    };
    return Error(ErrorCode::read_set_changed, "the layers of a table were changed meanwhile")
        .with("member", fmt::format("layers of table {}", basis.table.value))
        .with("expected", text(basis))
        .with("actual", text(now));
  }
  log::RecordDraft draft = make_layers_change(request.change, parts_.env.random);
  if (!fits(draft)) return std::optional<Verdict>();
  // It changes no content: nothing is noted but that what is older cannot be told any more.
  for (const table::Floor& floor : request.change.floors) recent_.forget_before(floor.position);
  recent_.add_large(last().next());  // the indexes of new fragments may have to be built
  Heads heads = heads_;
  std::vector<state::StateWrite> writes;
  BRAID_TRY(advance_layers(heads, request.change, last().next(), writes));
  heads_ = std::move(heads);
  std::move(writes.begin(), writes.end(), std::back_inserter(writes_));
  return std::optional(add_bare(std::move(draft), nullptr));
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::decide(BranchRequest& request) {
  note_last();
  request.batch.scope.branch = {};  // it is meant by its name, also when it is decided again (C10)
  BRAID_ASSIGN(auto replay, find_replay(request.batch, {}));
  if (replay) return std::optional(std::move(*replay));
  BRAID_TRY(check_branch_change(heads_, request.change));
  const Position position = last().next();
  manifest::Branch& branch = request.change.branch;
  if (request.change.kind == BranchChange::Kind::created) {
    branch.incarnation = BranchIncarnation{position.value};  // C11
  } else {
    const manifest::Branch* const now = heads_.branches.find(branch.name);
    BRAID_ASSERT(now != nullptr);
    BRAID_TRY(check_fence(request.batch, *now));
    if (recent_.may_have_hold()) BRAID_TRY(check_hold(nullptr, now->incarnation));
    BRAID_TRY(check_protection(now->incarnation, true));
    if (request.if_unmoved && now->head != branch.head) {
      return Error(ErrorCode::precondition_failed, "the branch has another head by now")
          .with("branch", branch.name);
    }
    branch = *now;
  }
  request.batch.scope.branch = branch.incarnation;
  log::RecordDraft draft = make_branch_changed(request.batch, request.change, parts_.env.random);
  append_marks(request.marks, draft, parts_.env.random);
  if (!fits(draft)) return std::optional<Verdict>();
  const std::size_t writes_before = writes_.size();
  BRAID_TRY(advance_branches(heads_, request, position, writes_));
  recent_.add(position, std::span(writes_).subspan(writes_before), {});  // the key: C8
  return std::optional(add_bare(std::move(draft), &request.batch));
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::decide(const IntentRequest& request) {
  note_last();
  if (request.batch != nullptr) {
    BRAID_ASSIGN(auto replay, find_replay(*request.batch, {}));
    if (replay) return std::optional(std::move(*replay));
    BRAID_TRY(check_fence_limits(*request.batch));  // recovery cannot ask the caller
    // This only spares a bulk write its files. The commit is checked again.
    if (request.batch->operations.size() == 1)
      BRAID_TRY(check_protection(request.batch->scope.branch, false));
  }
  BRAID_TRY(check_intent_step(heads_, request));
  if (!fits(request.draft)) return std::optional<Verdict>();
  const base::Digest batch_id = request.batch == nullptr ? base::Digest{} : request.batch->batch_id;
  BRAID_TRY(advance_intent(heads_, request.step, batch_id, last().next(), writes_));
  return std::optional(add_bare(request.draft, nullptr));  // reserving a key is no answer to it
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::decide(const log::RecordDraft& note) {
  note_last();
  if (!fits(note)) return std::optional<Verdict>();
  if (note.type == state::number_of(state::RecordType::marks)) {
    BRAID_ASSIGN(const auto marks, table::decode_marks(note.sections.front().body));
    table::append_mark_effects(marks, {}, writes_);
  }
  return std::optional(add_bare(note, nullptr));
}

GroupDecision::Verdict GroupDecision::add_bare(log::RecordDraft draft, const MutationBatch* batch) {
  Member member;
  member.batch = batch;
  member.position = last().next();
  member.receipt.position = member.position;
  Verdict verdict{{member.receipt, false, 1}, true};
  bytes_ += log::encoded_size(draft);
  batch_ids_.push_back(batch == nullptr ? base::Digest{} : batch->batch_id);
  members_.push_back(std::move(member));
  drafts_.push_back(std::move(draft));
  return verdict;
}

bool GroupDecision::is_last(const log::Record& record) const {
  const log::RecordDraft& draft = drafts_.back();
  // Each section is salted anew: no other record has these digests.
  return record.type == draft.type &&
         std::equal(record.sections.begin(), record.sections.end(), draft.sections.begin(),
                    draft.sections.end(), [](const log::Section& a, const log::Section& b) {
                      return a.tag == b.tag && a.digest == b.digest;
                    });
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::find_member(
    const MutationBatch& batch) const {
  const auto found = std::find(batch_ids_.begin(), batch_ids_.end(), batch.batch_id);
  if (found == batch_ids_.end()) {
    return previous_ ? previous_->find_member(batch) : std::optional<Verdict>();
  }
  const Member& stored = members_[static_cast<std::size_t>(found - batch_ids_.begin())];
  BRAID_TRY(check_replay_identity(*stored.batch, batch));
  return std::optional(Verdict{{stored.receipt, true, 1}, true});
}

Result<std::optional<GroupDecision::Verdict>> GroupDecision::find_replay(
    const MutationBatch& batch, Position unused_at,
    const std::optional<IntentHolder>& holder) const {
  BRAID_ASSIGN(auto member, find_member(batch));
  if (member) return member;
  BRAID_TRY(check_reservation(heads_, parts_.log, batch, holder));
  const std::string key = idempotency_state_key(batch.batch_id);
  if (!recent_.may_be_written_after(unused_at, key)) return std::optional<Verdict>();
  BRAID_ASSIGN(auto outcome, find_outcome(*root_, parts_.log, batch));
  if (!outcome) return std::optional<Verdict>();
  return std::optional(Verdict{std::move(*outcome), false});
}

Result<std::uint32_t> GroupDecision::settle(PreparedChange& change) {
  std::string member = touched_part(change);
  if (member.empty() && change.has_domain_reads()) {
    BRAID_ASSIGN(member, change.domain_reads->changed_domain(domain_state().view()));
  }
  if (member.empty()) return std::uint32_t{1};
  // What `build` was compiled for is the old schema.
  if (!change.build || !change.pins.empty() || member == kSchemaMember ||
      branch_of(change).catalog != change.token.catalog)
    return read_set_changed(change, member, last());
  if (change.is_build_measured && !recent_.is_little_after(change.token.based_on, last()))
    return read_set_changed(change, member, last());
  // Also if it fails: what is built then is not what the change says (C10).
  change.built_in_group = true;
  BRAID_ASSIGN(const bool is_inline, prepare_inline(change, image_for(change), parts_.env.random));
  // Now too large for one record: to be staged.
  if (!is_inline) return read_set_changed(change, member, last());
  return std::uint32_t{2};
}

std::string GroupDecision::touched_part(const PreparedChange& change) const {
  if (has_stale_schema(change, heads_.branches, *heads_.catalogs)) return kSchemaMember;
  // It may hold erased values, so it is planned again as after a schema change.
  if (change.token.based_on < heads_.layers->erased_at()) return kSchemaMember;
  if (change.built_in_group) return "group";
  if (change.writes_seen && *change.writes_seen < last()) {
    const std::string key =
        table::mark_version_prefix({}, change.token.branch, table::MarkKind::kFootprint, 0);
    if (recent_.may_be_written_after(*change.writes_seen, key)) {
      const auto newest = state::newest_at(group_view(), key, last());
      if (!newest || (*newest && (*newest)->position > *change.writes_seen)) return kWritesMember;
    }
  }
  const table::Footprint& footprint = change.built.footprint;
  const Position since = change.token.based_on;
  // A footprint is of its own branch alone, and only a commit on that writes there.
  const std::optional<manifest::CommitRef>& head = branch_of(change).head;
  if (change.pins.empty() && head && head->position <= since) return {};
  const auto in_files = [this, &change](std::string_view key) {
    return change.built.footprint.keys.size() > kKeysInFilesMax ||
           may_be_pinned_after(change.token.based_on, key, *heads_.layers,
                               heads_.catalogs->at(change.token.catalog)->schema(),
                               parts_.fragments);
  };
  const std::string member = commit::touched_part(
      recent_, footprint, change.token.branch, since, last(), [this] { return group_view(); },
      in_files);
  if (!member.empty()) return member;
  return met_predicate(recent_, footprint, change.token.branch, {since, last()}, source_,
                       heads_.catalogs->schema_at(change.token.catalog));
}

state::StateView GroupDecision::group_view() const {
  if (members_.empty()) return root_->view();
  return {root_->overlay->with({first(), last()}, writes_, bulk_), root_->state};
}

table::Image GroupDecision::image_for(const PreparedChange& change) const {
  std::vector<table::LineageStep> lineage = root_->lineage(branch_of(change));
  lineage.front().up_to = last();
  table::Image image{group_view(),
                     std::move(lineage),
                     heads_.catalogs->at(change.token.catalog),
                     source_,
                     {heads_.layers, &parts_.fragments}};
  image.set_has_branches(heads_.branches.has_several());
  return image;
}

const manifest::Branch& GroupDecision::branch_of(const PreparedChange& change) const {
  const manifest::Branch* const found = heads_.branches.find(change.token.branch);
  BRAID_ASSERT(found != nullptr);
  return *found;
}

bool GroupDecision::fits(const log::RecordDraft& draft) const {
  return drafts_.empty() || bytes_ + log::encoded_size(draft) <= options_.group_bytes_max;
}

GroupDecision::Verdict GroupDecision::add(Member member, log::RecordDraft draft,
                                          std::uint32_t attempts) {
  BRAID_ASSERT(is_last_noted_);
  is_last_noted_ = false;
  member.batch = &member.change->batch;
  for (const DomainRequest& request : member.change->operations) {
    if (request.domain == kMultiGraphDomain) recent_.set_may_have_hold(true);
    if (request.domain == kReviewDomain && request.scope == kProtectionScope)
      recent_.may_have_protection() = true;
  }
  if (!member.transaction_writes.empty()) {
    domain_state_ = domain_state();
    domain_state_->add(member.transaction_writes);
  }
  Verdict verdict{{member.receipt, false, attempts}, true};
  batch_ids_.push_back(member.batch->batch_id);
  bytes_ += log::encoded_size(draft);
  members_.push_back(std::move(member));
  drafts_.push_back(std::move(draft));
  // A lone client does it while the disk works. Among many it would fall to the next one, whose
  // core has not seen this change.
  if (previous_ != nullptr || members_.size() > 1) note_last();
  return verdict;
}

void GroupDecision::note_last() {
  if (std::exchange(is_last_noted_, true)) return;
  Member& member = members_.back();
  PreparedChange& change = *member.change;
  const std::size_t writes_before = writes_.size();
  std::vector<TableId> tables;
  if (member.commit) {
    note_commit(member);
    for (const manifest::TableCounts& counts : member.commit->tables)
      tables.push_back(counts.table);
  } else {
    append_commit_effects({change.batch.batch_id, nullptr, {}}, member.receipt.position, {}, {},
                          heads_.catalogs->schema_at(manifest::kFirstCatalog), writes_);
    table::append_mark_effects(member.idle_marks, {change.batch.scope.branch, member.position},
                               writes_);
  }
  std::ranges::move(member.transaction_writes, std::back_inserter(writes_));
  member.transaction_writes.clear();
  const bool is_fence_kept = advance_fence(heads_.branches, change.batch);
  BRAID_ASSERT(is_fence_kept);  // C16
  if (moved_.empty() || moved_.back() != change.token.branch) moved_.push_back(change.token.branch);
  retire_intent(heads_, change.batch.batch_id, member.position, writes_);
  // Noted before it is durable: if it never will be, a change or two is prepared again for nothing.
  recent_.add(member.position, std::span(writes_).subspan(writes_before), tables,
              change.token.branch, change.built.terms);
  if (change.pins.empty()) return;
  recent_.add_staged(member.position, change.staged_rows, tables, change.token.branch);
}

void GroupDecision::note_commit(Member& member) {
  PreparedChange& change = *member.change;
  const manifest::CommitMeta& meta = *member.commit;
  const schema::Schema& schema = heads_.catalogs->schema_at(meta.catalog);
  const EffectSource source{change.batch.batch_id, &meta, change.pins};
  if (change.pins.empty()) {
    append_commit_effects(source, member.position, change.built.changes, change.encoded, schema,
                          writes_);
  } else {
    append_commit_effects(source, member.position, {}, {}, schema, writes_);
    append_staged_row_effects(change.built.changes, schema, {meta.branch, member.position},
                              writes_);
    if (change.unique_entries != nullptr) bulk_.push_back({member.position, change.unique_entries});
    heads_.layers = heads_.layers->with(member.position, meta.branch, change.pins);
  }
  append_commit_marks(change.built.marks, change.revision.joined, schema, parts_.log.graph(),
                      {meta.branch, member.position}, writes_);
  member.changes = std::make_shared<const std::string>(std::move(change.encoded.bytes));
  source_.add(member.position, member.changes);
}

std::optional<GroupDecision::Verdict> GroupDecision::bind_commit(PreparedChange& change,
                                                                 std::uint32_t attempts,
                                                                 BoundDomains* domains) {
  const manifest::Branch& branch = branch_of(change);
  const Position position = last().next();
  manifest::CommitMeta meta;
  meta.id = change.commit_id;
  meta.branch = branch.incarnation;
  meta.parents = parents_for(branch, &change.revision);
  meta.version = heads_.counters.version.next();
  meta.sequence = heads_.counters.sequence.next();
  meta.committed_ms = commit_time(change);
  meta.authored_ms = change.batch.created_at_ms;
  meta.catalog = change.catalog == nullptr ? branch.catalog : position;
  meta.content_hash = branch.content_hash;
  meta.content_hash += change.built.changes.hash_delta();
  meta.tables = change.pins.empty() ? counts_of(change.built.changes) : change.staged_tables;

  change.batch.authoritative_state =
      AuthoritativeState{change.changes_section.digest, heads_.counters.version, meta.version};
  std::vector<OutboxEvent> outbox;
  Sequence previous = branch.last_sequence;
  Sequence sequence = meta.sequence;
  for (const std::string& kind : change.batch.outbox) {
    outbox.push_back(
        {sequence, previous, branch.incarnation, VersionScope::graph, meta.version, kind});
    previous = sequence;
    sequence = sequence.next();
  }
  Member member;
  member.receipt = {meta.id,       meta.version,        position,
                    meta.sequence, change.built.counts, key_valid_until_ms()};
  if (domains != nullptr) {
    member.receipt.results = std::move(domains->decision.results);
    member.transaction_writes = std::move(domains->writes);
  }
  const TransactionPart* const part = domains == nullptr ? nullptr : &domains->decision.part;
  log::RecordDraft draft =
      make_commit({change.batch, meta, member.receipt, outbox, part},
                  std::move(change.changes_section), change.pins, parts_.env.random);
  append_marks(change.built.marks, draft, parts_.env.random);
  if (change.returned) draft.sections.push_back(*change.returned);
  change.batch.authoritative_state.reset();  // it may be decided again, as no commit at all (C10)
  if (!fits(draft)) {
    change.changes_section = std::move(draft.sections[kChangesSection]);
    return std::nullopt;
  }
  // At once: nothing may be written that a replay could not follow.
  advance_heads(change, meta, outbox.size(), member.transaction_writes);
  member.commit = std::move(meta);
  member.position = position;
  member.change = &change;
  return add(std::move(member), std::move(draft), attempts);
}

std::optional<GroupDecision::Verdict> GroupDecision::bind_receipt(PreparedChange& change,
                                                                  std::uint32_t attempts,
                                                                  BoundDomains* domains,
                                                                  std::vector<table::Mark> marks) {
  Member member;
  member.receipt.version = unchanged_version(change);
  member.receipt.position = last().next();
  member.receipt.key_valid_until_ms = key_valid_until_ms();
  log::RecordDraft draft;
  if (domains == nullptr) {
    draft = make_receipt_only(change.batch, member.receipt, parts_.env.random);
  } else {
    const TransactionPart& part = domains->decision.part;
    member.receipt.commit = part.header.commit;
    member.receipt.results = std::move(domains->decision.results);
    member.transaction_writes = std::move(domains->writes);
    draft = make_transaction(change.batch, part, member.receipt, parts_.env.random);
  }
  append_marks(marks, draft, parts_.env.random);
  if (change.returned) draft.sections.push_back(*change.returned);
  if (!fits(draft)) return std::nullopt;
  member.idle_marks = std::move(marks);
  member.position = member.receipt.position;
  member.change = &change;
  return add(std::move(member), std::move(draft), attempts);
}

void GroupDecision::advance_heads(const PreparedChange& change, const manifest::CommitMeta& meta,
                                  std::size_t events, std::vector<state::StateWrite>& writes) {
  const table::RecordPlace place{meta.branch, last().next()};
  if (change.catalog != nullptr)
    advance_catalogs(heads_, change.catalog, change.revision.catalog.value_or(""), place, writes);
  const Status advanced =
      advance(heads_, meta, place.position, change.built.changes, events, &change.revision);
  BRAID_ASSERT(advanced.ok());
  append_moved_edges(change.revision.moved_edges, place, writes);
  if (change.revision.merge) advance_merge(heads_, *change.revision.merge, place.position, writes);
}

void GroupDecision::seal() {
  if (is_sealed()) return;
  note_last();
  // They wait for the applier, whose limit counts what is written and not what was reserved.
  if (writes_.size() < writes_.capacity() / 4) writes_.shrink_to_fit();
  next_root_ = std::make_shared<manifest::Root>();
  next_root_->position = last();
  next_root_->counters = heads_.counters;
  next_root_->catalogs = heads_.catalogs;
  next_root_->branches = heads_.branches;
  next_root_->layers = heads_.layers;
  next_root_->intents = heads_.intents;
  // Under constant load a root is made from the one before it, never from the published one: what
  // the state has applied leaves here, or never.
  next_root_->overlay =
      root_->overlay->without(parts_.roots.applied())->with({first(), last()}, writes_, bulk_);
  next_root_->state = root_->state;
  pending_root_ = std::make_shared<const manifest::Root>(*next_root_);
  is_sealed_.store(true, std::memory_order_release);
}

std::shared_ptr<manifest::Root> GroupDecision::take_root(const base::Digest& last_hash) {
  next_root_->hash = last_hash;
  return std::move(next_root_);
}

void GroupDecision::remember_in(const LogChangeSource& changes) const {
  for (const Member& member : members_) {
    if (member.changes) changes.remember(member.position, member.changes);
  }
}

PublishedGroup GroupDecision::take_group(const base::Digest& last_hash) {
  return {last(),
          last_hash,
          drafts_.size(),
          std::move(writes_),
          std::move(moved_),
          std::move(heads_.branches),
          heads_.counters,
          std::move(bulk_)};
}

}  // namespace braid::commit
