// SPDX-License-Identifier: Apache-2.0
#include "txn/projection/reasoning.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/error_reason.h"
#include "storage/schema/transitive.h"
#include "txn/history/history.h"

namespace braid::projection {
namespace {

// A reader checks the commits between a snapshot and its own head. Beyond kDistanceMax it ignores
// the snapshot. The writer moves the watermark of an unchanged closure well before that.
constexpr std::uint64_t kDistanceMax = 16'384;
constexpr std::uint64_t kDueDistance = 1'024;
constexpr std::size_t kSharedForksMax = 4;
constexpr std::size_t kCachedFilesMax = 64;
// The budget of a brief advance, in edges. Checking a target and writing a file count too.
constexpr std::uint64_t kBriefEdges = 24'000;
constexpr std::uint64_t kEdgesPerCheck = 200;
constexpr std::uint64_t kEdgesPerFile = 4'000;
constexpr std::uint64_t kBytesPerEdge = 64;

void spend(std::uint64_t& budget, std::uint64_t cost) { budget -= std::min(budget, cost); }

Result<std::uint64_t> flushed_rows(const table::Image& image,
                                   std::span<const schema::EdgeType> tables) {
  std::uint64_t rows = 0;
  for (const schema::EdgeType& part : tables) {
    BRAID_ASSIGN(const auto fragments, image.fragments(part.id));
    for (const table::PinnedFragment& fragment : fragments) rows += fragment.pin->summary.rows;
  }
  return rows;
}

}  // namespace

bool ReasoningProjection::applies_to(const schema::Schema& schema) const {
  return std::ranges::any_of(schema.edge_types(), schema::is_transitive);
}

ReasoningProjection::Target ReasoningProjection::target_of(const manifest::Branch& branch,
                                                           std::span<const schema::EdgeType> tables,
                                                           Position erased_at) {
  // An erasure changes the edges of existing commits, so earlier files must not match.
  const std::string suffix = erased_at == Position{} ? "" : fmt::format("-{}", erased_at.value);
  Target target{branch, branch.head ? branch.head->position : Position{}, tables, {}};
  const auto add = [&](std::string_view owner, std::uint64_t number) {
    target.files.push_back(
        fmt::format("{}-{}-{}{}.closure", tables.front().id.value, owner, number, suffix));
  };
  // Branches without commits of their own share the file of the commit where they start.
  if (branch.forks.empty() || target.head > branch.forks.front().position) {
    add("branch", branch.incarnation.value);
  } else {
    add("commit", target.head.value);
  }
  for (std::size_t i = 0; i < std::min(branch.forks.size(), kSharedForksMax); ++i)
    add("branch", branch.forks[i].branch.value);
  return target;
}

std::vector<ReasoningProjection::Target> ReasoningProjection::targets_of(
    const manifest::Root& root) {
  std::vector<Target> targets;
  for (const manifest::Branch* const branch : branch_heads(root)) {
    const schema::Schema& schema = root.catalogs->schema_at(branch->catalog);
    for (const schema::EdgeType& edge : schema.edge_types()) {
      const auto tables = schema.tables_of(edge);
      if (&edge == tables.data() && schema::is_transitive(edge))
        targets.push_back(target_of(*branch, tables, root.layers->erased_at()));
    }
  }
  return targets;
}

Result<std::optional<std::uint64_t>> ReasoningProjection::distance_to(const Target& target,
                                                                      Position commit) const {
  const auto is_edge_table = [&](const manifest::TableCounts& counts) {
    return std::ranges::count(target.tables, counts.table, &schema::EdgeType::id) > 0;
  };
  Position newer = target.head;
  for (std::uint64_t distance = 0; distance <= kDistanceMax; ++distance) {
    if (newer == commit) return std::optional(distance);
    if (newer < commit) std::swap(newer, commit);
    BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(store_.log, newer));
    if (meta.catalog == newer || std::ranges::any_of(meta.tables, is_edge_table)) break;
    newer = meta.parents.empty() ? Position{} : meta.parents.front().position;
  }
  return std::optional<std::uint64_t>();
}

Result<std::optional<SnapshotFile>> ReasoningProjection::open(const Target& target,
                                                              const std::string& file) const {
  BRAID_ASSIGN(auto snapshot, open_snapshot(folder_, kFormatVersion, file));
  if (!snapshot) return snapshot;
  const auto meta = history::meta_at(store_.log, snapshot->watermark.position);
  if (meta && meta->version == snapshot->watermark.version &&
      snapshot->part == target.tables.front().id.value)
    return snapshot;
  return folder_.unusable(
      file, Error(ErrorCode::corrupt, "the snapshot has the wrong graph version or edge type"));
}

Result<ReasoningProjection::ClosurePointer> ReasoningProjection::decode(
    const std::string& file, const SnapshotFile& snapshot) const {
  const auto bytes = read_checked(snapshot.body);
  if (!bytes) return folder_.unusable(file, bytes.error());
  auto closure = index::Closure::open(*bytes, snapshot.mapping);
  if (!closure) return folder_.unusable(file, closure.error());
  return closure;
}

Result<std::optional<ReasoningProjection::Match>> ReasoningProjection::find_match(
    const Target& target) const {
  for (const std::string& file : target.files) {
    BRAID_ASSIGN(auto snapshot, open(target, file));
    if (!snapshot) continue;
    BRAID_ASSIGN(const auto distance, distance_to(target, snapshot->watermark.position));
    if (distance) return std::optional(Match{file, *std::move(snapshot), *distance});
  }
  return std::optional<Match>();
}

Result<ReasoningProjection::ClosurePointer> ReasoningProjection::load(
    const Target& target, const std::string& file) const {
  Cached cached;
  {
    const env::Lock lock(mutex_);
    if (const auto found = cache_.find(file); found != cache_.end()) cached = found->second;
  }
  std::optional<std::uint64_t> distance;
  if (cached.head != Position{}) {
    BRAID_ASSIGN(distance, distance_to(target, cached.head));
  }
  if (!distance || cached.closure == nullptr) {
    BRAID_ASSIGN(const auto snapshot, open(target, file));
    if (!snapshot) return ClosurePointer();
    const bool is_same_file = snapshot->watermark.position == cached.watermark;
    if (!distance || !is_same_file) {
      BRAID_ASSIGN(distance, distance_to(target, snapshot->watermark.position));
      // The decoded closure stays cached for the commits that it does serve.
      if (!distance && is_same_file && cached.closure != nullptr) return ClosurePointer();
      cached = {target.head, snapshot->watermark.position, nullptr};
      if (distance) {
        BRAID_ASSIGN(cached.closure, decode(file, *snapshot));
      }
    }
  }
  cached.head = target.head;
  const env::Lock lock(mutex_);
  if (cache_.size() >= kCachedFilesMax && !cache_.contains(file)) cache_.clear();
  cache_[file] = cached;
  return cached.closure;
}

Result<ReasoningProjection::ClosurePointer> ReasoningProjection::stored(
    const manifest::Branch& branch, const schema::Schema& schema,
    const schema::EdgeType& edge) const {
  const Target target =
      target_of(branch, schema.tables_of(edge), store_.roots.get()->layers->erased_at());
  for (const std::string& file : target.files) {
    BRAID_ASSIGN(ClosurePointer closure, load(target, file));
    if (closure == nullptr) continue;
    if (closure->size() > 0 &&
        closure->node(closure->size() - 1).type >= schema.node_types().size())
      return folder_.unusable(file, Error(ErrorCode::corrupt, "a node has an unknown type"));
    return closure;
  }
  return ClosurePointer();
}

Result<ProjectionProgress> ReasoningProjection::status(const RootPointer& root) const {
  const std::vector<Target> targets = targets_of(*root);
  if (targets.empty()) return ProjectionProgress();
  Sequence sequence = root->counters.sequence;
  Version version = root->counters.version;
  for (const Target& target : targets) {
    BRAID_ASSIGN(const auto own, open(target, target.files.front()));
    if (own) BRAID_TRY(decode(target.files.front(), *own));
    BRAID_ASSIGN(const auto match, find_match(target));
    if (match) continue;
    sequence = std::min(sequence, own ? own->watermark.sequence : Sequence{});
    version = std::min(version, own ? own->watermark.version : Version{});
  }
  return ProjectionProgress{sequence, root->counters.version.value - version.value};
}

Status ReasoningProjection::replace(const Target& target, const Watermark& previous,
                                    std::string_view body) const {
  BRAID_ASSIGN(const history::ReadCommit head, history::read_commit(store_, target.head));
  const SnapshotFile next{{store_.graph, target.head, head.record.hash,
                           head.commit.outbox.back().sequence, target.branch.version},
                          target.tables.front().id.value,
                          body};
  const std::string& file = target.files.front();
  const Status allowed = check_replacement(previous, next.watermark);
  if (!allowed) return folder_.unusable(file, allowed.error());
  BRAID_TRY(decode(file, next));
  return folder_.put(file, encode_snapshot({kName, kFormatVersion}, next));
}

Status ReasoningProjection::advance_target(const RootPointer& root, const Target& target,
                                           ProjectionEffort effort, const MayGoOn& may_go_on,
                                           std::uint64_t& brief_edges) const {
  const bool is_brief = effort == ProjectionEffort::kBrief;
  const table::Image image = history::image_of(store_, root, target.branch);
  BRAID_ASSIGN(const auto own, open(target, target.files.front()));
  if (is_brief) {
    spend(brief_edges, kEdgesPerCheck);
    BRAID_ASSIGN(const std::uint64_t rows, flushed_rows(image, target.tables));
    if (rows > brief_edges || (own && own->body.size() / kBytesPerEdge > brief_edges))
      return Unit{};
  }
  BRAID_ASSIGN(const auto match, find_match(target));
  if (match && match->distance < kDueDistance) return Unit{};
  if (own) BRAID_TRY(decode(target.files.front(), *own));
  std::string body;
  if (match) {
    BRAID_TRY(decode(match->name, match->file));
    body = match->file.body;
  } else {
    const schema::EdgeType& edge = target.tables.front();
    const auto built = is_brief ? index::build_closure(image, edge, may_go_on, brief_edges)
                                : index::build_closure(image, edge, may_go_on);
    if (!built) {
      brief_edges = 0;
      const bool is_over_budget =
          is_brief && built.error().reason() == ErrorReason::kClosureTooLarge;
      return is_over_budget ? Status(Unit{}) : Status(built.error());
    }
    append_checked(body, *built);
  }
  spend(brief_edges, kEdgesPerFile + body.size() / kBytesPerEdge);
  return replace(target, own ? own->watermark : Watermark(), body);
}

Status ReasoningProjection::advance(const RootPointer& root, ProjectionEffort effort,
                                    const MayGoOn& may_go_on) {
  const std::vector<Target> targets = targets_of(*root);
  std::vector<std::string> files;
  files.reserve(targets.size());
  for (const Target& target : targets) files.push_back(target.files.front());
  {
    const env::Lock lock(mutex_);
    std::erase_if(cache_,
                  [&](const auto& one) { return std::ranges::count(files, one.first) == 0; });
  }
  BRAID_TRY(folder_.keep_only(std::move(files)));
  std::uint64_t brief_edges = kBriefEdges;
  for (const Target& target : targets) {
    if (effort == ProjectionEffort::kBrief && brief_edges == 0) break;
    BRAID_TRY(may_go_on());
    BRAID_TRY(advance_target(root, target, effort, may_go_on, brief_edges));
  }
  return Unit{};
}

Status ReasoningProjection::drop() {
  Status cleared = folder_.clear();
  const env::Lock lock(mutex_);
  cache_.clear();
  return cleared;
}

}  // namespace braid::projection
