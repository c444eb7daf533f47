// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/record_reducer.h"

#include <algorithm>
#include <optional>

#include <fmt/format.h>

#include "base/value/derived_id.h"
#include "txn/commit/marks_record.h"
#include "txn/commit/returned_rows.h"
#include "txn/domain/outbox/consumer.h"
#include "txn/history/history.h"
#include "txn/history/stored_totals.h"
#include "txn/maintenance/kept_versions.h"

namespace braid::maintenance {
namespace {

using state::SectionTag;

/// Sorts after every id, which is UTF-8.
constexpr std::string_view kAfterAllIds = "\xff";

void reduce_to(std::optional<std::string> body, log::Section& section, Reduction& out) {
  section.reduced = true;
  section.erased = !body;
  section.replaced = body.has_value();
  section.body = std::move(body).value_or("");
  section.salt = {};
  out.is_changed = true;
}

/// The entries of `moved_edges` or `joined` that a later erasure needs: a derived id depends on the
/// edge's earlier endpoints, and a fork may still have the earlier id of a joined row.
Result<std::optional<std::string>> lasting_entries(const log::Section& section,
                                                   const schema::Schema& schema) {
  using Body = std::optional<std::string>;
  if (section.body.empty()) return Body();
  if (section.tag == state::number_of(SectionTag::moved_edges)) {
    BRAID_ASSIGN(auto edges, commit::decode_moved_edges(section.body));
    std::erase_if(edges, [](const auto& edge) { return !columnar::DerivedId::parse(edge.id); });
    return edges.empty() ? Body() : commit::encode(edges);
  }
  BRAID_ASSIGN(auto rows, commit::decode_joined_rows(section.body));
  std::erase_if(rows, [&](const commit::JoinedRow& row) {
    const schema::RecordType* const type = table::type_of(schema, row.table);
    return type == nullptr || type->is_keyed();  // its id holds values
  });
  return rows.empty() ? Body() : commit::encode(rows);
}

bool may_hold_data(const DomainResult& result) {
  return std::ranges::any_of(result.values.values, [](const Value& value) {
    return value.as<std::string>() != nullptr || value.as<Blob>() != nullptr ||
           value.as<Value::List>() != nullptr || value.as<Value::Object>() != nullptr;
  });
}

/// The commit that made the oldest of the domain's last `count` versions; 0 if it has fewer.
Result<Position> oldest_kept_version(const history::Store& store, const std::string& domain,
                                     Position at, std::uint64_t count) {
  for (; count > 1 && at != Position{}; --count) {
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, at));
    if (!read.commit.transaction) return commit::does_not_follow(at, "domain");
    const auto& sections = read.commit.transaction->sections;
    const auto section = std::ranges::find(sections, domain, &commit::DomainSection::domain);
    if (section == sections.end()) return commit::does_not_follow(at, "domain");
    at = section->previous;
  }
  return at;
}

}  // namespace

bool Retention::View::reads(BranchIncarnation branch, Position position) const {
  const auto reader = readers.find(branch);
  return reader != readers.end() && position <= reader->second;
}

const table::Gap* Retention::View::gap_of(BranchIncarnation branch, Position written) const {
  const auto gaps = expired.find(branch);
  return gaps == expired.end() ? nullptr : table::find_gap(gaps->second, written);
}

void Retention::keep(const commit::Heads& heads, Position position) {
  up_to = views.empty() ? position : std::min(up_to, position);
  for (const manifest::Intent& intent : heads.intents->all()) confirmed.insert(intent.confirmed);
  View view{heads.layers, manifest::readers_of(heads.branches)};
  if (!views.empty() && views.back().layers == view.layers && views.back().readers == view.readers)
    return;
  view.expired = expired_versions(*heads.layers);
  for (const table::PinnedFragment& fragment : heads.layers->all())
    objects.insert(fragment.pin->object);
  views.push_back(std::move(view));
}

Status Retention::expire_domains(const write::Writer& writer, const manifest::Root& root,
                                 const CleanupOptions& options) {
  const history::Store& store = writer.store();
  now_ms = store.log.now_ms();
  BRAID_ASSIGN(effects_up_to, writer.last_older_than(options.older_than_ms.value_or(0)));
  BRAID_ASSIGN(receipts_up_to, writer.last_older_than(commit::kKeyValidMs));
  std::vector<std::string> keys;
  const std::string prefix = state::domain_head_prefix();
  BRAID_TRY(root.view().scan(prefix, prefix, [&](std::string_view key, std::string_view) {
    keys.emplace_back(key);
    return true;
  }));
  for (const std::string& key : keys) {
    BRAID_ASSIGN(const std::string name, state::decode_domain_head_key(key));
    commit::DomainHead& limit = domains[name];
    BRAID_ASSIGN(limit, commit::domain_head(root.view(), name));
    BRAID_ASSIGN(limit.position, oldest_kept_version(store, name, limit.position,
                                                     options.keep_commits.value_or(1)));
  }
  const commit::DomainView consumers(root.view(), outbox::kDomain, root.position);
  BRAID_ASSIGN(const auto names, consumers.scopes());
  for (const std::string& name : names) {
    BRAID_ASSIGN(const domain::Consumer consumer, domain::get_consumer(consumers, name));
    Sequence& limit = domains[consumer.stream.domain].sequence;
    limit = std::min(limit, consumer.cursor);
  }
  return Unit{};
}

bool RecordReducer::needs_rows(const manifest::CommitMeta& meta, Position position) const {
  if (position > retention_.up_to) return true;
  return std::ranges::any_of(retention_.views, [&](const Retention::View& view) {
    if (!view.reads(meta.branch, position)) return false;
    for (const manifest::TableCounts& counts : meta.tables) {
      if (!view.layers->of(counts.table, meta.branch).expiry_of(position)) return true;
    }
    // A retained commit can still be shown.
    const table::Gap* const gap = view.gap_of(meta.branch, position);
    return gap != nullptr && gap->until == position;
  });
}

void RecordReducer::hold_rows(const manifest::CommitMeta& meta, Position position,
                              Reduction& out) const {
  std::string& reason = out.hold(Reduction::kVersion, fmt::format("rows {}", meta.branch.value));
  for (const manifest::TableCounts& counts : meta.tables) {
    // The commits on each side of a gap expire independently.
    const auto& gaps = root_.layers->of(counts.table, meta.branch).gaps;
    const auto next = std::ranges::lower_bound(gaps, position, {}, &table::Gap::after);
    reason += fmt::format(" {}/{}", counts.table.value, next - gaps.begin());
  }
}

// The index keeps the marks that merges still need.
Status RecordReducer::reduce_marks(log::Record& record, manifest::CommitMeta meta,
                                   Reduction& out) const {
  const auto section =
      std::ranges::find(record.sections, state::number_of(SectionTag::marks), &log::Section::tag);
  if (section == record.sections.end() || section->reduced) return Unit{};
  BRAID_ASSIGN(std::vector<table::Mark> marks, commit::marks_of(record));
  if (std::ranges::none_of(marks, commit::is_expiring)) return Unit{};
  const auto has_rows = [&](const Retention::View& view) {
    return view.reads(meta.branch, record.position) &&
           view.gap_of(meta.branch, record.position) == nullptr;
  };
  if (needs_rows(meta, record.position) ||
      (meta.tables.empty() && std::ranges::any_of(retention_.views, has_rows))) {
    hold_rows(meta, record.position, out);
    return Unit{};
  }
  marks = commit::lasting_marks(std::move(marks));
  reduce_to(marks.empty() ? std::nullopt : std::optional(table::encode(marks)), *section, out);
  return Unit{};
}

Status RecordReducer::reduce_rows(log::Record& record, const manifest::CommitMeta& meta,
                                  Reduction& out) const {
  const bool is_staged = record.section(state::number_of(SectionTag::pins)) != nullptr;
  for (log::Section& section : record.sections) {
    const bool has_rows = section.tag == state::number_of(SectionTag::changes) && !is_staged;
    const bool has_ids = section.tag == state::number_of(SectionTag::moved_edges) ||
                         section.tag == state::number_of(SectionTag::joined);
    if (section.reduced || meta.tables.empty() || (!has_rows && !has_ids)) continue;
    if (needs_rows(meta, record.position)) {
      hold_rows(meta, record.position, out);
    } else if (has_ids) {
      BRAID_ASSIGN(auto kept, lasting_entries(section, root_.catalogs->schema_at(meta.catalog)));
      reduce_to(std::move(kept), section, out);
    } else if (root_.catalogs->schema_at(meta.catalog).is_schemaless()) {
      BRAID_ASSIGN(commit::CommitRecord decoded, commit::decode_commit(record, store_.graph));
      const CommitInfo info = history::to_info(store_, root_, {record, std::move(decoded)});
      reduce_to(history::encode_totals(info.changes), section, out);
    } else {
      reduce_to(std::nullopt, section, out);
    }
  }
  return Unit{};
}

Status RecordReducer::reduce_pins(Position position, log::Section& section, Reduction& out) const {
  BRAID_ASSIGN(std::vector<table::Pin> pins, table::decode_pins(section.body));
  bool is_changed = false;
  for (table::Pin& pin : pins) {
    if (pin.summary.last_id == kAfterAllIds) continue;
    if (position > retention_.up_to || retention_.objects.contains(pin.object)) {
      out.hold(Reduction::kVersion, pin.object);
      continue;
    }
    pin.summary.first_id.clear();
    pin.summary.last_id = kAfterAllIds;
    is_changed = true;
  }
  if (is_changed) reduce_to(table::encode_pins(pins), section, out);
  return Unit{};
}

Status RecordReducer::reduce_effects(const log::Record& record, log::Section& section,
                                     Reduction& out) const {
  BRAID_ASSIGN(commit::DomainSection effects, commit::decode_domain_section(section.body));
  // The manifest of a cross-modal transaction has only counts and a digest. A cleared fence is
  // audit data, and `verify` needs it.
  if (!effects.has_effect() || effects.domain == "cross_modal" || effects.domain == "fence")
    return Unit{};
  const auto limit = retention_.domains.find(effects.domain);
  if (limit == retention_.domains.end() ||
      record.position > std::min(retention_.up_to, limit->second.position) ||
      effects.sequence > limit->second.sequence || record.position > retention_.effects_up_to) {
    out.hold(Reduction::kEffects, "effects " + effects.domain);
    return Unit{};
  }
  for (commit::DomainEffect& operation : effects.operations) {
    if (operation.effect) operation.effect = Value::Object{};
  }
  reduce_to(commit::encode(effects), section, out);
  return Unit{};
}

Status RecordReducer::reduce_receipt(Position position, log::Section& section,
                                     Reduction& out) const {
  BRAID_ASSIGN(commit::StoredReceipt receipt, commit::decode_receipt(section.body));
  if (std::ranges::none_of(receipt.results, may_hold_data)) return Unit{};
  if (position > std::min(retention_.up_to, retention_.receipts_up_to) ||
      receipt.key_valid_until_ms >= retention_.now_ms) {
    out.hold(Reduction::kKey, "receipt");
    return Unit{};
  }
  for (DomainResult& result : receipt.results) result.values = {};
  reduce_to(commit::encode(receipt), section, out);
  return Unit{};
}

bool RecordReducer::keeps_versions_around(BranchIncarnation branch, Position position) const {
  return std::ranges::any_of(retention_.views, [&](const Retention::View& view) {
    const table::Gap* const gap = view.gap_of(branch, position);
    return view.reads(branch, position) && (gap == nullptr || gap->after.next() == gap->until);
  });
}

bool RecordReducer::is_unexpired(BranchIncarnation branch, Position position,
                                 std::uint8_t awaits) const {
  if (awaits == 0 || (awaits & Reduction::kOther) != 0 ||
      ((awaits & Reduction::kKey) != 0 && position <= retention_.receipts_up_to) ||
      ((awaits & Reduction::kEffects) != 0 && position <= retention_.effects_up_to))
    return false;
  return std::ranges::any_of(retention_.views, [&](const Retention::View& view) {
    return view.reads(branch, position) && view.gap_of(branch, position) == nullptr;
  });
}

Result<bool> RecordReducer::needs_purge(log::Record record) const {
  if (record.type == state::number_of(state::RecordType::erasure) ||
      record.section(state::number_of(SectionTag::floors)) != nullptr)
    return true;
  if (const std::string* const body = record.section(state::number_of(SectionTag::branch))) {
    BRAID_ASSIGN(const commit::BranchChange change, commit::decode_branch_change(*body));
    if (change.kind == commit::BranchChange::Kind::created) return false;
    // A branch that was merged before it was deleted releases nothing.
    const std::optional<manifest::CommitRef>& head = change.branch.head;
    return head && !retention_.views.back().reads(change.branch.incarnation, head->position);
  }
  BRAID_TRY(reduce(record));
  return std::ranges::any_of(record.sections, [](const log::Section& section) {
    return section.reduced && section.tag != state::number_of(SectionTag::folds) &&
           section.tag != state::number_of(SectionTag::archive) &&
           section.tag != state::number_of(SectionTag::marks);
  });
}

// Returned rows must not outlive a version from which their values may come.
Status RecordReducer::reduce_returned(const log::Record& record, log::Section& section,
                                      Reduction& out) const {
  BRAID_ASSIGN(const commit::RowOrigin origin, commit::decode_row_origin(section.body));
  BRAID_ASSIGN(const commit::CommitRecord stored, commit::decode_commit(record, store_.graph));
  const bool has_known_versions = !origin.has_other_versions && !origin.has_other_data;
  const BranchIncarnation branch = stored.batch.scope.branch;
  const bool is_old = record.position <= retention_.receipts_up_to &&
                      stored.receipt.key_valid_until_ms < retention_.now_ms;
  if (record.position > retention_.up_to ||
      (has_known_versions && !is_old && keeps_versions_around(branch, record.position))) {
    out.hold(has_known_versions ? Reduction::kKey : Reduction::kOther,
             fmt::format("returned {} {}", branch.value, has_known_versions));
  } else {
    reduce_to(std::nullopt, section, out);
  }
  return Unit{};
}

Result<Reduction> RecordReducer::reduce(log::Record& record) const {
  Reduction out;
  const Position position = record.position;
  if (const std::string* const bound = record.section(state::number_of(SectionTag::bound))) {
    BRAID_ASSIGN(const manifest::CommitMeta meta, manifest::decode_commit_meta(*bound));
    BRAID_TRY(reduce_rows(record, meta, out));
    BRAID_TRY(reduce_marks(record, meta, out));
  } else if (record.section(state::number_of(SectionTag::marks)) != nullptr &&
             (record.section(state::number_of(SectionTag::receipt)) != nullptr ||
              record.type == state::number_of(state::RecordType::branch_changed))) {
    BRAID_ASSIGN(const commit::MutationBatch batch, commit::batch_of(record, store_.graph));
    manifest::CommitMeta idle;
    idle.branch = batch.scope.branch;
    BRAID_TRY(reduce_marks(record, idle, out));
  }
  const bool confirms = record.type == state::number_of(state::RecordType::intent_confirmed);
  for (log::Section& section : record.sections) {
    const auto tag = static_cast<SectionTag>(section.tag);
    if (section.erased) continue;
    if (tag == SectionTag::folds || tag == SectionTag::archive ||
        record.type == state::number_of(state::RecordType::marks) ||
        (confirms && tag != SectionTag::intent)) {
      if (position > retention_.up_to || retention_.confirmed.contains(position)) {
        out.hold(Reduction::kOther,
                 confirms ? fmt::format("intent {}", position.value) : kReplayHold);
      } else {
        reduce_to(std::nullopt, section, out);
      }
    } else if (tag == SectionTag::pins) {
      BRAID_TRY(reduce_pins(position, section, out));
    } else if (tag == SectionTag::domain && !section.reduced) {
      BRAID_TRY(reduce_effects(record, section, out));
    } else if (tag == SectionTag::receipt) {
      BRAID_TRY(reduce_receipt(position, section, out));
    } else if (tag == SectionTag::returned) {
      BRAID_TRY(reduce_returned(record, section, out));
    }
  }
  return out;
}

}  // namespace braid::maintenance
