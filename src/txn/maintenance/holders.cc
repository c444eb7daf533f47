// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/holders.h"

#include <algorithm>
#include <map>
#include <utility>

#include "txn/domain/outbox/consumer.h"
#include "txn/history/history.h"
#include "txn/maintenance/record_reducer.h"

namespace braid::maintenance {
namespace {

using HolderKind = CleanupHolder::Kind;

/// Sets the members that describe the oldest commit; 0 leaves them empty.
Status set_oldest_commit(const history::Store& store, Position position, CleanupHolder& holder) {
  if (position == Position{}) return Unit{};
  BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, position));
  if (!read.commit.meta) return commit::does_not_follow(position, "parent");
  holder.commit = read.commit.meta->id;
  holder.branch = read.commit.batch.scope.name;
  holder.from_version = read.commit.meta->version;
  return Unit{};
}

/// The holds that keep a readable commit before the horizon of its own branch. A merge base or
/// merged commit is left out if another hold keeps it.
Status add_planned_holders(const history::Store& store, const manifest::Root& root,
                           const RetentionPlan& plan, std::vector<CleanupHolder>& holders) {
  const ExpiredVersions expired = expired_versions(*root.layers);
  const bool keeps_all = plan.horizons.at(manifest::kMainIncarnation) == Position{};
  std::vector<Hold> holds = plan.holds;
  std::erase_if(holds, [&](const Hold& hold) {
    return hold.name.empty() && (keeps_all || hold.span.last > plan.kept_after) &&
           !plan.horizons.contains(hold.branch);
  });
  std::ranges::stable_sort(holds, {}, [](const Hold& hold) {
    return std::pair(hold.name.empty(), hold.kind == HolderKind::kMergeBase);
  });
  std::map<BranchIncarnation, std::vector<Span>> listed;
  table::Readers readers;
  for (const Hold& hold : holds) {
    const bool is_deleted = root.branch(hold.branch) == nullptr;
    if (is_deleted && readers.empty()) readers = manifest::readers_of(root.branches);
    const std::vector<Span> parts = readable_parts(expired, hold.branch, hold.span);
    if (parts.empty() || (is_deleted && parts.back().last > readers[hold.branch])) continue;
    const Span span{parts.front().first, parts.back().last};
    const auto horizon = plan.horizons.find(hold.branch);
    if (horizon != plan.horizons.end() &&
        (horizon->second <= span.first || horizon->second.value < hold.branch.value))
      continue;
    const auto covers = [&](const Span& other) {
      return other.first <= span.first && span.last <= other.last;
    };
    if (hold.name.empty() && std::ranges::any_of(listed[hold.branch], covers)) continue;
    listed[hold.branch].push_back(span);
    BRAID_ASSIGN(const manifest::CommitMeta last, history::meta_at(store.log, span.last));
    CleanupHolder holder{hold.kind, hold.name.empty() ? last.id.to_string() : hold.name};
    BRAID_TRY(set_oldest_commit(store, span.first, holder));
    holder.to_version = last.version;
    holders.push_back(std::move(holder));
  }
  return Unit{};
}

/// A holder of everything since a position. It is described by the commit that `branch` had then.
Result<CleanupHolder> holder_since(const history::Store& store, const manifest::Root& root,
                                   const Hold& hold) {
  const manifest::Branch* branch = root.branch(hold.branch);
  if (branch == nullptr) branch = root.branch(manifest::kMainIncarnation);
  Position at = branch->head && hold.span.first != Position{} ? branch->head->position : Position{};
  while (at > hold.span.first) {
    BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(store.log, at));
    at = meta.parents.empty() ? Position{} : meta.parents.front().position;
  }
  CleanupHolder holder{hold.kind, hold.name};
  BRAID_TRY(set_oldest_commit(store, at, holder));
  return holder;
}

/// The last event of the domain whose effects would expire if it had no consumer.
Result<Sequence> last_expiring_event(const history::Store& store, const Retention& retention,
                                     const std::string& domain) {
  for (Position at = retention.domains.at(domain).position; at != Position{};) {
    BRAID_ASSIGN(const history::ReadCommit read, history::read_commit(store, at));
    if (!read.commit.transaction) return commit::does_not_follow(at, "domain");
    const auto& sections = read.commit.transaction->sections;
    const auto section = std::ranges::find(sections, domain, &commit::DomainSection::domain);
    if (section == sections.end()) return commit::does_not_follow(at, "domain");
    if (at <= retention.effects_up_to) return section->sequence;
    at = section->previous;
  }
  return Sequence{};
}

Status add_consumers(const write::Writer& writer, const manifest::Root& root,
                     const CleanupOptions& options, std::vector<CleanupHolder>& holders) {
  const commit::DomainView consumers(root.view(), outbox::kDomain, root.position);
  BRAID_ASSIGN(const auto names, consumers.scopes());
  if (names.empty()) return Unit{};
  Retention retention;
  BRAID_TRY(retention.expire_domains(writer, root, options));
  std::map<std::string, Sequence> expiring;
  for (const std::string& name : names) {
    BRAID_ASSIGN(const domain::Consumer consumer, domain::get_consumer(consumers, name));
    const std::string& stream = consumer.stream.domain;
    if (!expiring.contains(stream)) {
      BRAID_ASSIGN(expiring[stream], last_expiring_event(writer.store(), retention, stream));
    }
    if (consumer.cursor >= expiring[stream]) continue;
    CleanupHolder& holder = holders.emplace_back(CleanupHolder{HolderKind::kConsumer, name});
    holder.domain = stream;
    holder.from_sequence = consumer.cursor.next();
  }
  return Unit{};
}

}  // namespace

Result<std::vector<CleanupHolder>> list_holders(const write::Writer& writer,
                                                const RetentionPlan& plan,
                                                const CleanupOptions& options,
                                                std::optional<Position> reader) {
  const history::Store& store = writer.store();
  std::vector<CleanupHolder> holders;
  const manifest::Root root = *store.roots.get();
  Position newest_horizon;
  for (const auto& [branch, horizon] : plan.horizons)
    newest_horizon = std::max(newest_horizon, horizon);
  for (const auto& held : store.roots.held()) {
    if (held->position < reader.value_or(newest_horizon)) reader = held->position;
  }
  std::vector<Hold> open;
  if (plan.expires()) {
    BRAID_TRY(add_planned_holders(store, root, plan, holders));
    BRAID_ASSIGN(open, confirmed_writes(store, root));
    std::erase_if(open, [&](const Hold& write) { return write.span.first >= newest_horizon; });
  }
  if (reader) {
    open.push_back({HolderKind::kReader,
                    std::to_string(reader->value),
                    manifest::kMainIncarnation,
                    {*reader, table::kNoLimit}});
  }
  for (const Hold& hold : open) {
    BRAID_ASSIGN(holders.emplace_back(), holder_since(store, root, hold));
  }
  std::ranges::stable_sort(holders, {}, &CleanupHolder::from_version);
  if (plan.expires()) BRAID_TRY(add_consumers(writer, root, options, holders));
  return holders;
}

}  // namespace braid::maintenance
