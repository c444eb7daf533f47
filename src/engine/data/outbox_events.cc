// SPDX-License-Identifier: Apache-2.0
#include "engine/data/outbox_events.h"

#include <algorithm>
#include <utility>

#include "base/util/references.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/commit/effect_secret.h"
#include "txn/commit/event_index.h"
#include "txn/commit/record.h"
#include "txn/commit/replay.h"
#include "txn/history/diff.h"

namespace braid::engine {
namespace {

// A page ends after the event that brings its changes to either size.
constexpr std::size_t kEventPageRows = 100'000;
constexpr std::size_t kEventPageBytes = std::size_t{64} << 20U;

class EventReader {
 public:
  EventReader(const history::Store& store, const manifest::Root& root, const EventRange& range)
      : store_(store), root_(root), range_(range), last_(range.after), end_(range.through) {}

  Result<EventPage> read() && {
    if (!end_) {
      BRAID_ASSIGN(end_, latest_event(root_, range_.stream));
    }
    if (end_ && *end_ < last_) return gap(*end_);
    is_done_ = end_ == last_;
    for (std::optional<Sequence> from = last_.next(); from && !is_done_;) {
      BRAID_ASSIGN(from, read_run(*from));
    }
    if (end_ && !is_done_) return gap(*end_);
    if (!page_.events.empty()) page_.digest = base::hex_of(hash_);
    return std::move(page_);
  }

 private:
  /// Returns the sequence at which the next run begins.
  Result<std::optional<Sequence>> read_run(Sequence from) {
    const Sequence through{from.value + (range_.limit - page_.events.size())};
    BRAID_ASSIGN(const auto run,
                 commit::find_event_run(root_.view(), range_.stream, from, through));
    if (!run) return std::optional<Sequence>();
    const auto add_events = [&](const log::Record& record) -> Result<base::Visit> {
      BRAID_TRY(visit(record));
      return base::stop_if(is_done_);
    };
    BRAID_TRY(store_.log.read_until(run->first, run->last, add_events));
    return run->next;
  }

  Status visit(const log::Record& record) {
    const bool is_graph = range_.stream.domain.empty();
    const auto tag = is_graph ? state::SectionTag::bound : state::SectionTag::domain;
    if (record.section(state::number_of(tag)) == nullptr) return Unit{};
    BRAID_ASSIGN(commit::CommitRecord decoded, commit::decode_commit(record, store_.graph));
    if (!decoded.receipt.commit) return Unit{};
    if (is_graph && decoded.meta) return add_graph_events(record, decoded, *decoded.meta);
    if (!decoded.transaction) return Unit{};
    return add_domain_events(record, *decoded.receipt.commit, *decoded.transaction);
  }

  Status add_graph_events(const log::Record& record, const commit::CommitRecord& decoded,
                          const manifest::CommitMeta& meta) {
    if (is_one_branch() && meta.branch != range_.stream.branch) return Unit{};
    for (const commit::OutboxEvent& stored : decoded.outbox) {
      if (is_done_ || stored.sequence <= range_.after) continue;
      outbox::Event event;
      event.operation = decoded.batch.operations.front().surface;
      event.commit = meta.id;
      event.committed_ms = meta.committed_ms;
      event.branch = decoded.batch.scope.name;
      const bool is_internal = manifest::is_of_refresh(event.branch);
      if (is_internal && range_.is_after_cursor) {
        BRAID_TRY(pass_over(stored));
        continue;
      }
      if (range_.with_changes && !is_internal)
        BRAID_TRY(read_changes(meta, record.position, event));
      if (!is_done_) BRAID_TRY(add(record, stored, std::move(event)));
    }
    return Unit{};
  }

  /// The commits with which a refresh prepares its change are no events for a consumer.
  Status pass_over(const commit::OutboxEvent& stored) {
    if (stored.sequence != last_.next()) return gap(stored.sequence);
    last_ = stored.sequence;
    is_done_ = last_ == end_;
    return Unit{};
  }

  Status read_changes(const manifest::CommitMeta& meta, Position position, outbox::Event& event) {
    const auto parent = meta.parents.empty() ? history::Revision() : meta.parents.front();
    Result<Diff> changes =
        history::diff_commits(store_, root_, parent, manifest::CommitRef{meta.id, position}, {});
    if (changes) {
      rows_ += changes->rows.size();
      event.changes = *std::move(changes);
      return Unit{};
    }
    if (changes.error().code() != ErrorCode::history_reclaimed) return changes.error();
    is_done_ = !range_.through && !page_.events.empty();
    if (is_done_) return Unit{};
    return Error(ErrorCode::history_reclaimed,
                 "the event's rows were removed by cleanup or deleted with their branch")
        .with("sequence", meta.sequence.value)
        .with("commit", meta.id.to_string())
        .with("remedy",
              "claim without <changes>, or rebuild from a snapshot and move the cursor to it with "
              "\"<@outbox rewind <skip>>\""_refs);
  }

  Status add_domain_events(const log::Record& record, const CommitId& id,
                           commit::TransactionPart& part) {
    const std::string& domain = range_.stream.domain;
    const auto section = std::ranges::find(part.sections, domain, &commit::DomainSection::domain);
    if (section == part.sections.end()) return Unit{};
    auto next = section->operations.begin();
    for (const commit::OutboxEvent& stored : part.events) {
      if (stored.domain != domain) continue;
      next = std::find_if(next, section->operations.end(), [&](const commit::DomainEffect& one) {
        return one.effect && stored.kind == domain + "." + one.operation;
      });
      if (next == section->operations.end())
        return commit::does_not_follow(record.position, "outbox event");
      commit::DomainEffect& cause = *next++;
      if (is_done_ || stored.sequence <= range_.after) continue;
      if (range_.with_changes && cause.effect && cause.effect->names.empty() &&
          commit::is_reduced(record, state::SectionTag::domain)) {
        return commit::reduced_record(record.position)
            .with("sequence", stored.sequence.value)
            .with("remedy",
                  "claim without <changes>, or move the cursor with \"<@outbox rewind "
                  "<skip>>\""_refs);
      }
      outbox::Event event;
      event.operation = cause.operation;
      event.commit = id;
      event.committed_ms = part.header.committed_ms;
      event.scope = cause.scope;
      if (range_.with_changes && cause.effect)
        event.effect = commit::without_secret(*std::move(cause.effect));
      BRAID_TRY(add(record, stored, std::move(event)));
    }
    return Unit{};
  }

  Status add(const log::Record& record, const commit::OutboxEvent& stored, outbox::Event event) {
    const bool follows =
        is_one_branch() ? stored.previous == last_ : stored.sequence == last_.next();
    if (!follows && (range_.is_after_cursor || !page_.events.empty())) return gap(stored.sequence);
    event.sequence = stored.sequence;
    event.previous = stored.previous;
    event.kind = stored.kind;
    event.position = record.position;
    event.version = stored.source_version;
    event.domain = stored.domain;
    page_.events.push_back(std::move(event));
    if (range_.with_changes && hash_ != record.hash) {
      for (const log::Section& section : record.sections) bytes_ += section.size_bytes;
    }
    last_ = stored.sequence;
    hash_ = record.hash;
    const bool is_large = rows_ >= kEventPageRows || bytes_ >= kEventPageBytes;
    is_done_ =
        last_ == end_ || page_.events.size() == range_.limit || (is_large && !range_.through);
    return Unit{};
  }

  bool is_one_branch() const { return range_.stream.branch != BranchIncarnation{}; }

  Error gap(Sequence found) const {
    return Error(ErrorCode::outbox_order_gap, "the stream's events do not continue at the cursor")
        .with("cursor", last_.value)
        .with("sequence", found.value)
        .with("remedy", "run \"<@verify>\""_refs);
  }

  const history::Store& store_;
  const manifest::Root& root_;
  const EventRange& range_;
  EventPage page_;
  Sequence last_;
  std::optional<Sequence> end_;
  base::Digest hash_{};
  std::size_t rows_ = 0;
  std::size_t bytes_ = 0;
  bool is_done_ = false;
};

}  // namespace

Result<std::optional<Sequence>> latest_event(const manifest::Root& root,
                                             const state::EventStream& stream) {
  if (!stream.domain.empty()) {
    // The head may be newer than the root, but the state store holds only durable records.
    BRAID_ASSIGN(const commit::DomainHead head, commit::domain_head(root.view(), stream.domain));
    return std::optional(head.sequence);
  }
  if (stream.branch == BranchIncarnation{}) return std::optional(root.counters.sequence);
  const manifest::Branch* const branch = root.branch(stream.branch);
  return branch == nullptr ? std::nullopt : std::optional(branch->last_sequence);
}

Result<EventPage> read_events(const history::Store& store, const manifest::Root& root,
                              const EventRange& range) {
  return EventReader(store, root, range).read();
}

}  // namespace braid::engine
