// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/origin_keeper.h"

#include <algorithm>
#include <utility>

#include "base/env/cache.h"
#include "base/env/cap.h"
#include "storage/manifest/hidden_branch.h"
#include "txn/history/blame.h"
#include "txn/history/diff_candidates.h"
#include "txn/maintenance/cleanup_cache.h"
#include "txn/write/write_operation.h"

namespace braid::maintenance {
namespace {

// These keep the origins of one commit, and a batch of them, within kTransactionBytesMax.
constexpr std::uint64_t kTracedRowsMax = 100'000;
constexpr std::size_t kTracedValuesMax = 500'000;
constexpr std::size_t kOriginBytesMax = std::size_t{6} << 20U;
constexpr env::Cap kOriginBatchBytes{std::size_t{1} << 20U, 200, env::Beyond::kSpills};
/// Records that are searched for commits at a time.
constexpr env::Cap kOriginBatchRecords{8'192, 2, env::Beyond::kSpills};
/// Commits other than merges that one cleanup traces, since writers can be faster than tracing.
constexpr std::uint64_t kTracedCommitsMax = 1'000'000;
/// The same while merges wait.
constexpr std::uint64_t kLastTracedCommitsMax = 256;

bool keeps_cleanup_going(const Error& error) {
  return error.code() == ErrorCode::corrupt || error.code() == ErrorCode::no_space ||
         error.code() == ErrorCode::history_reclaimed;
}

Result<bool> may_expire(const write::Writer& writer, const CleanupOptions& options) {
  if (writer.store().roots.get()->position.value <= options.keep_commits.value_or(0)) return false;
  if (!options.older_than_ms) return true;
  BRAID_ASSIGN(const Position last_old, writer.last_older_than(*options.older_than_ms));
  return last_old > manifest::kFirstCatalog;
}

bool is_side_branch(const manifest::Branch* branch) {
  return branch != nullptr && branch->name != manifest::kMainBranch &&
         !manifest::is_hidden(branch->name);
}

/// Calls `test(type, id)` for the written rows, until it returns true.
template <class Test>
Result<bool> any_row(const history::WrittenRows& written, const schema::Schema& schema,
                     const Test& test) {
  for (const schema::TypeRef type : schema::types_of(schema)) {
    history::IdMerge ids;
    BRAID_TRY(written.add_written(type->id, 0, ids));
    for (;;) {
      BRAID_ASSIGN(const auto next, ids.next());
      if (!next) break;
      BRAID_ASSIGN(const bool holds, test(type, next->first));
      if (holds) return true;
    }
  }
  return false;
}

class OriginKeeper {
 public:
  /// It counts `commits_left` down for each commit other than a merge, and skips these at 0.
  OriginKeeper(const write::Gateway& gateway, const std::string& actor, std::uint64_t& commits_left)
      : gateway_(gateway), store_(gateway.writer().store()), commits_left_(commits_left) {
    who_.actor = actor;
  }

  /// Returns false if it has yielded.
  Result<bool> keep(Position first, Position last, const ShouldYield& should_yield) {
    BRAID_ASSIGN(const auto commits, candidates(first, last));
    bool yields = false;
    for (std::size_t i = 0; i < commits.size() && !yields; ++i) {
      const Status added = add(commits[i]);
      if (!added && !keeps_cleanup_going(added.error())) return added.error();
      if (pending_bytes_ >= kOriginBatchBytes()) BRAID_TRY(commit());
      yields = should_yield && should_yield();
    }
    BRAID_TRY(commit());
    return !yields;
  }

 private:
  using Entries = std::vector<history::MergeOrigins::Entry>;
  struct Candidate {
    Position position;
    /// False if its origins are stored only where it keeps a merged value.
    bool is_always_stored = false;
  };

  /// The merges that wrote rows, and the commits that replaced rows, either on a branch that may be
  /// merged later or after the first stored origins.
  Result<std::vector<Candidate>> candidates(Position first, Position last) {
    BRAID_ASSIGN(const auto root, gateway_.writer().root());
    BRAID_ASSIGN(const bool has_origins, history::has_stored_origins(*root));
    std::vector<Candidate> found;
    BRAID_TRY(store_.log.read(first, last, [&](const log::Record& record) -> Status {
      const bool is_merge = record.section(state::number_of(state::SectionTag::merge)) != nullptr;
      if (record.section(state::number_of(state::SectionTag::bound)) == nullptr ||
          (!is_merge && commits_left_ == 0) ||
          commit::is_reduced(record, state::SectionTag::changes))
        return Unit{};
      BRAID_ASSIGN(const history::CommitLinks links, history::links_of(record));
      std::uint64_t inserted = 0;
      std::uint64_t updated = 0;
      for (const manifest::TableCounts& counts : links.meta.tables) {
        inserted += counts.inserted;
        updated += counts.updated;
      }
      // A conversion inserts the rows into its new tables.
      const bool inserts_old_values = is_merge || links.meta.catalog == record.position;
      const bool is_always_stored = is_merge || is_side_branch(root->branch(links.meta.branch));
      if ((updated > 0 || (inserts_old_values && inserted > 0)) &&
          inserted + updated <= kTracedRowsMax &&
          (is_always_stored || has_origins || !found.empty())) {
        found.push_back({record.position, is_always_stored});
        if (!is_merge) --commits_left_;
      }
      return Unit{};
    }));
    return found;
  }

  Status add(const Candidate& commit) {
    BRAID_ASSIGN(const auto root, gateway_.writer().root());
    BRAID_ASSIGN(const auto stored, history::stored_origins(*root, commit.position));
    if (stored) return Unit{};
    BRAID_ASSIGN(Entries entries, trace(*root, commit));
    const auto is_merged = [](const auto& entry) { return entry.origin.merge != Position{}; };
    if (!commit.is_always_stored && std::ranges::none_of(entries, is_merged)) return Unit{};
    std::string text = history::MergeOrigins::build(std::move(entries)).text();
    if (text.size() > kOriginBytesMax) text.clear();
    pending_bytes_ += text.size();
    pending_[commit.position] = std::move(text);
    return Unit{};
  }

  /// Empty if the rows are not all known or have too many values, or if the commit is not always
  /// stored and replaced no version with stored origins.
  Result<Entries> trace(const manifest::Root& root, const Candidate& commit) {
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store_, commit.position));
    const history::Revision head = manifest::CommitRef{links.meta.id, commit.position};
    BRAID_ASSIGN(const auto before, history::view_of(store_, root, links.first_parent()));
    BRAID_ASSIGN(const auto after, history::view_of(store_, root, head));
    BRAID_ASSIGN(const auto written, history::WrittenRows::between(store_, root, before, after));
    if (!written.knows_all_written()) return Entries();
    history::RowTracer tracer(store_, root, after.image, head);
    tracer.read_origins_with([&](Position position) { return origins_of(root, position); });
    const auto replaced_origins = [&](schema::TypeRef type, const std::string& id) -> Result<bool> {
      BRAID_ASSIGN(const Position previous, tracer.written_before(type, id));
      BRAID_ASSIGN(const auto origins, origins_of(root, previous));
      return origins != nullptr;
    };
    if (!commit.is_always_stored) {
      BRAID_ASSIGN(const bool is_needed, any_row(written, after.image.schema(), replaced_origins));
      if (!is_needed) return Entries();
    }
    Entries entries;
    const auto add_row = [&](schema::TypeRef type, const std::string& id) -> Result<bool> {
      BRAID_TRY(tracer.add_origins(type, id, entries));
      return entries.size() > kTracedValuesMax;
    };
    BRAID_ASSIGN(const bool is_too_large, any_row(written, after.image.schema(), add_row));
    if (is_too_large) return Entries();
    return entries;
  }

  history::RowTracer::Origins origins_of(const manifest::Root& root, Position commit) {
    if (auto known = parsed_.get(commit)) return known;
    BRAID_ASSIGN(std::optional<std::string> text, history::stored_origins(root, commit));
    if (pending_.contains(commit)) text = pending_.at(commit);
    BRAID_ASSIGN(auto origins, history::MergeOrigins::parse_shared(text.value_or("")));
    if (origins != nullptr) parsed_.put(commit, origins, origins->memory_bytes());
    return origins;
  }

  Status commit() {
    if (pending_.empty()) return Unit{};
    const DomainRequest request = history::store_origins(std::exchange(pending_, {}));
    pending_bytes_ = 0;
    BRAID_TRY(write::commit_operations(gateway_, {&request, 1}, who_));
    return Unit{};
  }

  const write::Gateway& gateway_;
  const history::Store& store_;
  std::uint64_t& commits_left_;
  WriteOptions who_;
  history::OriginTexts pending_;
  std::size_t pending_bytes_ = 0;
  /// Many small commits may follow one large merge.
  env::Cache<Position, std::shared_ptr<const history::MergeOrigins>> parsed_;
};

}  // namespace

Result<bool> keep_origins(const write::Gateway& gateway, const CleanupOptions& options,
                          CleanupCache& cache, const ShouldYield& should_yield) {
  BRAID_ASSIGN(const bool expires, may_expire(gateway.writer(), options));
  std::uint64_t commits_left = kTracedCommitsMax;
  // Each round traces the records that came during the one before, as long as they get fewer.
  for (std::uint64_t records_max = UINT64_MAX; expires;) {
    const Position end = gateway.writer().store().roots.get()->position;
    const std::uint64_t records = end.value - cache.traced_up_to().value;
    if (records == 0 || records > records_max) break;
    records_max = records / 4 * 3;
    while (cache.traced_up_to() < end) {
      const Position last{std::min(end.value, cache.traced_up_to().value + kOriginBatchRecords())};
      const Result<bool> kept = OriginKeeper(gateway, options.actor, commits_left)
                                    .keep(cache.traced_up_to().next(), last, should_yield);
      if (!kept) return keeps_cleanup_going(kept.error()) ? Result<bool>(true) : kept;
      if (!*kept) return false;
      cache.set_traced_up_to(last);
    }
  }
  if (expires) cache.wait_for_tracing();
  return true;
}

Status keep_last_origins(const write::Gateway& gateway, const CleanupOptions& options,
                         CleanupCache& cache) {
  BRAID_ASSIGN(const bool expires, may_expire(gateway.writer(), options));
  const Position end = gateway.writer().store().roots.get()->position;
  if (!expires || cache.traced_up_to() >= end) return Unit{};
  std::uint64_t commits_left = kLastTracedCommitsMax;
  const Result<bool> kept =
      OriginKeeper(gateway, options.actor, commits_left).keep(cache.traced_up_to().next(), end, {});
  if (!kept) return keeps_cleanup_going(kept.error()) ? Status(Unit{}) : kept.error();
  if (commits_left > 0) cache.set_traced_up_to(end);
  return Unit{};
}

}  // namespace braid::maintenance
