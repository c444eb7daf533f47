// SPDX-License-Identifier: Apache-2.0
#include "txn/commit/record.h"

#include <algorithm>
#include <map>
#include <span>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "txn/commit/marks_record.h"

namespace braid::commit {
namespace {

using state::RecordType;
using state::SectionTag;

Error wrong_record(const log::Record& record, std::string_view why) {
  return Error(ErrorCode::corrupt, fmt::format("record {}: {}", record.position.value, why))
      .with("position", record.position.value)
      .with("record_type", record.type);
}

// Dense from the commit's first sequence number, each naming the one before it.
Status check_outbox(const log::Record& record, const CommitRecord& commit) {
  if (commit.outbox.empty() || commit.receipt.sequence != commit.meta->sequence) {
    return wrong_record(record, "its outbox events are missing");
  }
  Sequence expected = commit.meta->sequence;
  const OutboxEvent* before = nullptr;
  for (const OutboxEvent& event : commit.outbox) {
    if (!event.domain.empty() || event.branch != commit.meta->branch ||
        event.source_version != commit.meta->version) {
      return wrong_record(record, "an outbox event belongs to another commit");
    }
    if (event.sequence != expected || (before != nullptr && event.previous != before->sequence)) {
      return wrong_record(record, "its outbox events are out of order");
    }
    expected = expected.next();
    before = &event;
  }
  return Unit{};
}

// C1: one commit, whichever section says so.
Status check_agreement(const log::Record& record, const CommitRecord& commit) {
  if (commit.receipt.position != record.position) {
    return wrong_record(record, "its receipt names another position");
  }
  if (!commit.meta) {
    const bool has_effect = commit.transaction && commit.transaction->has_effect();
    if (commit.receipt.commit.has_value() != has_effect || commit.batch.authoritative_state ||
        !commit.outbox.empty()) {
      return wrong_record(record, "a receipt without a commit names one");
    }
    return Unit{};
  }
  const auto& state = commit.batch.authoritative_state;
  if (!state || state->target != commit.meta->version || !commit.receipt.commit ||
      *commit.receipt.commit != commit.meta->id || commit.receipt.version != commit.meta->version) {
    return wrong_record(record, "batch, lineage and receipt disagree");
  }
  for (const log::Section& changes : record.sections) {
    if (changes.tag == state::number_of(SectionTag::changes) && changes.digest != state->digest) {
      return wrong_record(record, "the change set is not what the batch was bound to");
    }
  }
  return check_outbox(record, commit);
}

bool has_section(const log::Record& record, SectionTag tag) {
  return std::ranges::find(record.sections, state::number_of(tag), &log::Section::tag) !=
         record.sections.end();
}

Status expect_tags(const log::Record& record, std::span<const SectionTag> tags) {
  const auto has_tag = [](const log::Section& section, SectionTag tag) {
    return section.tag == state::number_of(tag);
  };
  if (std::ranges::equal(record.sections, tags, has_tag)) return Unit{};
  return wrong_record(record, "its sections are not those of its type");
}

/// The sections that a commit, receipt or transaction must have.
Result<std::vector<SectionTag>> commit_sections(const log::Record& record) {
  using enum SectionTag;
  const auto type = state::record_type_of(record.type);
  if (type == RecordType::commit) return std::vector{batch, changes, bound, receipt, outbox};
  if (type == RecordType::staged_commit)
    return std::vector{batch, changes, pins, bound, receipt, outbox};
  if (type == RecordType::receipt_only) return std::vector{batch, receipt};
  if (type != RecordType::transaction) return wrong_record(record, "it is not a commit");
  std::vector<SectionTag> tags{batch};
  if (has_section(record, bound)) {
    tags.push_back(changes);
    if (has_section(record, pins)) tags.push_back(pins);
    tags.push_back(bound);
  }
  tags.push_back(transaction);
  const std::size_t without_additions = tags.size();
  for (const SectionTag tag : {schema, merge, moved_edges, joined}) {
    if (has_section(record, bound) && has_section(record, tag)) tags.push_back(tag);
  }
  for (const log::Section& section : record.sections) {
    if (section.tag == state::number_of(domain)) tags.push_back(domain);
  }
  if (tags.size() == without_additions) return wrong_record(record, "it is an empty transaction");
  tags.push_back(receipt);
  tags.push_back(outbox);
  return tags;
}

/// Requires: the record has the sections of commit_sections(), and they are decoded in order.
Status decode_section(const log::Record& record, const log::Section& section,
                      CommitRecord& commit) {
  const auto tag = static_cast<SectionTag>(section.tag);
  if (tag == SectionTag::batch || tag == SectionTag::changes || tag == SectionTag::returned)
    return Unit{};
  if (tag == SectionTag::marks) {
    BRAID_ASSIGN(commit.marks, marks_of(record));
    return Unit{};
  }
  if ((tag == SectionTag::moved_edges || tag == SectionTag::joined) &&
      (section.reduced || (section.replaced && section.body.empty())))
    return Unit{};
  if (section.erased) {
    return wrong_record(record, fmt::format("no section {}", state::section_tag_name(section.tag)));
  }
  if (tag == SectionTag::pins) {
    BRAID_ASSIGN(commit.pins, table::decode_pins(section.body));
    if (commit.pins.empty() && !section.replaced) return wrong_record(record, "it pins nothing");
  } else if (tag == SectionTag::bound) {
    BRAID_ASSIGN(commit.meta, manifest::decode_commit_meta(section.body));
  } else if (tag == SectionTag::transaction) {
    BRAID_ASSIGN(commit.transaction.emplace().header, decode_transaction_header(section.body));
  } else if (tag == SectionTag::schema) {
    commit.transaction->revision.catalog = section.body;
  } else if (tag == SectionTag::merge) {
    BRAID_ASSIGN(commit.transaction->revision.merge, decode_merge_source(section.body));
  } else if (tag == SectionTag::moved_edges) {
    BRAID_ASSIGN(commit.transaction->revision.moved_edges, decode_moved_edges(section.body));
  } else if (tag == SectionTag::joined) {
    BRAID_ASSIGN(commit.transaction->revision.joined, decode_joined_rows(section.body));
  } else if (tag == SectionTag::domain) {
    BRAID_ASSIGN(commit.transaction->sections.emplace_back(), decode_domain_section(section.body));
  } else if (tag == SectionTag::receipt) {
    BRAID_ASSIGN(commit.receipt, decode_receipt(section.body));
  } else {
    BRAID_ASSIGN(commit.outbox, decode_outbox(section.body));
    if (!commit.transaction) return Unit{};
    const auto first =
        std::ranges::find(commit.outbox, VersionScope::non_graph, &OutboxEvent::scope);
    commit.transaction->events.assign(first, commit.outbox.end());
    commit.outbox.erase(first, commit.outbox.end());
  }
  return Unit{};
}

// Each domain's events are dense and end at the sequence that its section names.
Status check_transaction(const log::Record& record, const CommitRecord& commit) {
  const TransactionPart& part = *commit.transaction;
  const bool is_native = commit.batch.scope.kind == ScopeKind::native;
  if (part.header.commit != commit.receipt.commit || (is_native && commit.meta)) {
    return wrong_record(record, "batch, transaction and receipt disagree");
  }
  std::map<std::string_view, Sequence> expected;
  std::size_t operations = 0;
  for (const DomainSection& section : part.sections) {
    operations += section.operations.size();
    if (!expected.emplace(section.domain, section.sequence).second ||
        section.previous >= record.position) {
      return wrong_record(record, "a domain section is repeated or out of order");
    }
  }
  if (operations != commit.receipt.results.size()) {
    return wrong_record(record, "its receipt does not have one result for each operation");
  }
  for (auto event = part.events.rbegin(); event != part.events.rend(); ++event) {
    const auto last = expected.find(event->domain);
    if (last == expected.end() || event->scope != VersionScope::non_graph ||
        event->sequence != last->second || event->previous.next() != event->sequence) {
      return wrong_record(record, "its outbox events are out of order");
    }
    last->second = event->previous;
  }
  return Unit{};
}

/// Adds the sections that follow the graph's. `events`: those of the graph.
void finish_transaction(log::RecordDraft& draft, const TransactionPart& part,
                        const StoredReceipt& receipt, std::vector<OutboxEvent> events,
                        env::Random& random) {
  draft.type = state::number_of(RecordType::transaction);
  draft.sections.push_back(make_section(SectionTag::transaction, encode(part.header), random));
  const RevisionChange& revision = part.revision;
  if (revision.catalog)
    draft.sections.push_back(make_section(SectionTag::schema, *revision.catalog, random));
  if (revision.merge)
    draft.sections.push_back(make_section(SectionTag::merge, encode(*revision.merge), random));
  if (!revision.moved_edges.empty()) {
    draft.sections.push_back(
        make_section(SectionTag::moved_edges, encode(revision.moved_edges), random));
  }
  if (!revision.joined.empty())
    draft.sections.push_back(make_section(SectionTag::joined, encode(revision.joined), random));
  for (const DomainSection& section : part.sections) {
    draft.sections.push_back(make_section(SectionTag::domain, encode(section), random));
  }
  events.insert(events.end(), part.events.begin(), part.events.end());
  draft.sections.push_back(make_section(SectionTag::receipt, encode(receipt), random));
  draft.sections.push_back(make_section(SectionTag::outbox, encode(events), random));
}

}  // namespace

log::Section make_section(SectionTag tag, std::string body, env::Random& random) {
  return log::make_section(state::number_of(tag), std::move(body), random);
}

bool is_reduced(const log::Record& record, SectionTag tag) {
  return std::ranges::any_of(record.sections, [tag](const log::Section& section) {
    return section.reduced && section.tag == state::number_of(tag);
  });
}

Error reduced_record(Position position) {
  return Error(ErrorCode::history_reclaimed,
               "cleanup has removed the data of this log record; only its audit data remains")
      .with("position", position.value);
}

Result<const std::string*> section_of(const log::Record& record, std::uint16_t tag) {
  if (is_reduced(record, static_cast<SectionTag>(tag))) return reduced_record(record.position);
  const std::string* body = record.section(tag);
  if (body == nullptr) {
    return wrong_record(record, fmt::format("no section {}", state::section_tag_name(tag)));
  }
  return body;
}

Status expect_sections(const log::Record& record, std::initializer_list<SectionTag> tags) {
  return expect_tags(record, tags);
}

Result<MutationBatch> batch_of(const log::Record& record, const GraphId& graph) {
  BRAID_ASSIGN(const std::string* body, section_of(record, state::number_of(SectionTag::batch)));
  BRAID_ASSIGN(MutationBatch batch, decode_batch(*body));
  Status valid = validate(batch, graph);
  if (!valid) return wrong_record(record, valid.error().message());
  const auto type = state::record_type_of(record.type);
  if (type == RecordType::transaction || type == RecordType::intent_armed) return batch;
  if (batch.scope.kind != ScopeKind::graph) return wrong_record(record, "it names no branch");
  for (const Operation& operation : batch.operations) {
    valid = check_domain(operation.domain);
    if (!valid) return wrong_record(record, valid.error().message());
  }
  return batch;
}

log::RecordDraft make_graph_created(const MutationBatch& batch, const schema::Catalog& catalog,
                                    env::Random& random) {
  log::RecordDraft draft;
  draft.type = state::number_of(RecordType::graph_created);
  draft.sections.push_back(make_section(SectionTag::batch, encode(batch), random));
  draft.sections.push_back(make_section(SectionTag::schema, schema::encode(catalog), random));
  return draft;
}

Result<GraphCreated> decode_graph_created(const log::Record& record, const GraphId& graph) {
  if (record.type != state::number_of(RecordType::graph_created)) {
    return wrong_record(record, "the first record must create the graph");
  }
  BRAID_TRY(expect_sections(record, {SectionTag::batch, SectionTag::schema}));
  BRAID_ASSIGN(MutationBatch batch, batch_of(record, graph));
  BRAID_ASSIGN(const std::string* body, section_of(record, state::number_of(SectionTag::schema)));
  BRAID_ASSIGN(schema::Catalog catalog, schema::decode_catalog(*body));
  return GraphCreated{std::move(batch), std::move(catalog)};
}

log::RecordDraft make_commit(const BoundCommit& bound, log::Section changes,
                             const std::vector<table::Pin>& pins, env::Random& random) {
  log::RecordDraft draft;
  draft.type = state::number_of(pins.empty() ? RecordType::commit : RecordType::staged_commit);
  draft.sections.reserve(6);
  draft.sections.push_back(make_section(SectionTag::batch, encode(bound.batch), random));
  draft.sections.push_back(std::move(changes));
  if (!pins.empty()) {
    draft.sections.push_back(make_section(SectionTag::pins, table::encode_pins(pins), random));
  }
  draft.sections.push_back(make_section(SectionTag::bound, manifest::encode(bound.meta), random));
  if (bound.transaction != nullptr) {
    finish_transaction(draft, *bound.transaction, bound.receipt, bound.outbox, random);
    return draft;
  }
  draft.sections.push_back(make_section(SectionTag::receipt, encode(bound.receipt), random));
  draft.sections.push_back(make_section(SectionTag::outbox, encode(bound.outbox), random));
  return draft;
}

log::RecordDraft make_receipt_only(const MutationBatch& batch, const StoredReceipt& receipt,
                                   env::Random& random) {
  log::RecordDraft draft;
  draft.type = state::number_of(RecordType::receipt_only);
  draft.sections.push_back(make_section(SectionTag::batch, encode(batch), random));
  draft.sections.push_back(make_section(SectionTag::receipt, encode(receipt), random));
  return draft;
}

log::RecordDraft make_transaction(const MutationBatch& batch, const TransactionPart& part,
                                  const StoredReceipt& receipt, env::Random& random) {
  log::RecordDraft draft;
  draft.sections.push_back(make_section(SectionTag::batch, encode(batch), random));
  finish_transaction(draft, part, receipt, {}, random);
  return draft;
}

Error unknown_record_type(const log::Record& record) {
  return Error(ErrorCode::format_mismatch, "a record of a type that this version does not know")
      .with("position", record.position.value)
      .with("found", record.type);
}

Result<bool> changes_rows(const log::Record& record) {
  const auto type = state::record_type_of(record.type);
  if (!type) return unknown_record_type(record);
  switch (*type) {
    case RecordType::commit:
    case RecordType::staged_commit: return true;
    case RecordType::transaction: return has_section(record, SectionTag::bound);
    case RecordType::graph_created:
    case RecordType::receipt_only:
    case RecordType::branch_changed:
    case RecordType::checkpoint:
    case RecordType::truncation:
    case RecordType::erasure:
    case RecordType::marks:
    case RecordType::fold:
    case RecordType::floor_raised:
    case RecordType::intent_armed:
    case RecordType::intent_confirmed:
    case RecordType::intent_moved: return false;
  }
  return unknown_record_type(record);
}

Result<CommitRecord> decode_commit(const log::Record& record, const GraphId& graph) {
  BRAID_ASSIGN(std::vector<SectionTag> tags, commit_sections(record));
  if (has_section(record, SectionTag::marks)) tags.push_back(SectionTag::marks);
  if (has_section(record, SectionTag::returned)) tags.push_back(SectionTag::returned);
  BRAID_TRY(expect_tags(record, tags));
  CommitRecord commit;
  BRAID_ASSIGN(commit.batch, batch_of(record, graph));
  for (const log::Section& section : record.sections) {
    BRAID_TRY(decode_section(record, section, commit));
  }
  if (commit.transaction) {
    BRAID_TRY(check_transaction(record, commit));
  } else if (!commit.receipt.results.empty()) {
    return wrong_record(record, "its receipt has results of a transaction");
  }
  BRAID_TRY(check_agreement(record, commit));
  return commit;
}

std::string encode(const BranchChange& change) {
  base::ByteWriter writer;
  writer.u8(static_cast<std::uint8_t>(change.kind));
  writer.raw(manifest::encode(change.branch, {}));
  return std::move(writer).take();
}

Result<BranchChange> decode_branch_change(std::string_view bytes) {
  BranchChange change;
  if (!bytes.empty()) {
    change.kind = static_cast<BranchChange::Kind>(bytes.front());
    BRAID_ASSIGN(auto stored, manifest::decode_branch(bytes.substr(1)));
    change.branch = std::move(stored.branch);
  }
  const bool is_known =
      change.kind == BranchChange::Kind::created || change.kind == BranchChange::Kind::deleted;
  if (is_known && !change.branch.name.empty() && encode(change) == bytes) return change;
  return Error(ErrorCode::corrupt, "a change of a branch cannot be read");
}

log::RecordDraft make_branch_changed(const MutationBatch& batch, const BranchChange& change,
                                     env::Random& random) {
  log::RecordDraft draft;
  draft.type = state::number_of(RecordType::branch_changed);
  draft.makes_room = change.kind == BranchChange::Kind::deleted;
  draft.sections.push_back(make_section(SectionTag::batch, encode(batch), random));
  draft.sections.push_back(make_section(SectionTag::branch, encode(change), random));
  return draft;
}

Result<BranchRequest> decode_branch_changed(const log::Record& record, const GraphId& graph) {
  std::vector tags{SectionTag::batch, SectionTag::branch};
  if (has_section(record, SectionTag::marks)) tags.push_back(SectionTag::marks);
  BRAID_TRY(expect_tags(record, tags));
  BRAID_ASSIGN(std::vector<table::Mark> marks, marks_of(record));
  BRAID_ASSIGN(MutationBatch batch, batch_of(record, graph));
  BRAID_ASSIGN(const std::string* body, section_of(record, state::number_of(SectionTag::branch)));
  BRAID_ASSIGN(BranchChange change, decode_branch_change(*body));
  if (batch.scope.name != change.branch.name) {
    return wrong_record(record, "its batch names another branch");
  }
  return BranchRequest{std::move(batch), std::move(change), false, std::move(marks)};
}

LayersRequest::Basis LayersRequest::basis_of(const table::Layers& layers, TableId table,
                                             BranchIncarnation branch) {
  const auto found = layers.tables().find({table, branch});
  if (found == layers.tables().end()) return {table, branch, nullptr, {}};
  const table::Layers::Table& now = *found->second;
  return {table, branch, now.folds.empty() ? nullptr : now.folds.back(), now.floor};
}

log::RecordDraft make_layers_change(const LayersChange& change, env::Random& random) {
  log::RecordDraft draft;
  if (change.floors.empty()) {
    draft.type = state::number_of(RecordType::fold);
    draft.sections.push_back(
        make_section(SectionTag::folds, table::encode_folds(change.folds), random));
  } else {
    draft.type = state::number_of(RecordType::floor_raised);
    draft.sections.push_back(
        make_section(SectionTag::floors, table::encode_floors(change.floors), random));
    draft.makes_room = true;
  }
  return draft;
}

Result<LayersChange> decode_layers_change(const log::Record& record) {
  LayersChange change;
  if (record.type == state::number_of(RecordType::fold)) {
    BRAID_TRY(expect_sections(record, {SectionTag::folds}));
    BRAID_ASSIGN(const std::string* body, section_of(record, state::number_of(SectionTag::folds)));
    BRAID_ASSIGN(change.folds, table::decode_folds(*body));
  } else if (record.type == state::number_of(RecordType::floor_raised)) {
    BRAID_TRY(expect_sections(record, {SectionTag::floors}));
    BRAID_ASSIGN(const std::string* body, section_of(record, state::number_of(SectionTag::floors)));
    BRAID_ASSIGN(change.floors, table::decode_floors(*body));
  }
  if (change.folds.empty() && change.floors.empty()) {
    return wrong_record(record, "it changes no layer");
  }
  return change;
}

}  // namespace braid::commit
