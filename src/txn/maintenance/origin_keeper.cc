// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/origin_keeper.h"

#include <algorithm>
#include <utility>

#include "txn/history/blame.h"
#include "txn/history/diff_candidates.h"
#include "txn/maintenance/cleanup_cache.h"
#include "txn/write/write_operation.h"

namespace braid::maintenance {
namespace {

// These keep the origins of one merge, and a batch of them, within kTransactionBytesMax.
constexpr std::uint64_t kTracedRowsMax = 100'000;
constexpr std::size_t kTracedValuesMax = 500'000;
constexpr std::size_t kOriginBytesMax = std::size_t{6} << 20U;
constexpr std::size_t kOriginBatchBytes = std::size_t{1} << 20U;
/// Records that are searched for merges at a time.
constexpr std::uint64_t kOriginBatchRecords = 8'192;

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

class OriginKeeper {
 public:
  OriginKeeper(const write::Gateway& gateway, const std::string& actor)
      : gateway_(gateway), store_(gateway.writer().store()) {
    who_.actor = actor;
  }

  /// Returns false if it has yielded.
  Result<bool> keep(Position first, Position last, const ShouldYield& should_yield) {
    std::vector<Position> merges;
    BRAID_TRY(store_.log.read(first, last, [&](const log::Record& record) {
      if (record.section(state::number_of(state::SectionTag::merge)) != nullptr)
        merges.push_back(record.position);
      return Status(Unit{});
    }));
    bool yields = false;
    for (std::size_t i = 0; i < merges.size() && !yields; ++i) {
      const Status added = add(merges[i]);
      if (!added && !keeps_cleanup_going(added.error())) return added.error();
      if (pending_bytes_ >= kOriginBatchBytes) BRAID_TRY(commit());
      yields = should_yield && should_yield();
    }
    BRAID_TRY(commit());
    return !yields;
  }

 private:
  Status add(Position merge) {
    BRAID_ASSIGN(const auto root, gateway_.writer().root());
    BRAID_ASSIGN(const auto stored, history::stored_origins(*root, merge));
    if (stored) return Unit{};
    BRAID_ASSIGN(const history::CommitLinks links, history::links_at(store_.log, merge));
    std::uint64_t rows = 0;
    for (const manifest::TableCounts& counts : links.meta.tables)
      rows += counts.inserted + counts.updated;
    if (rows == 0 || rows > kTracedRowsMax) return Unit{};
    BRAID_ASSIGN(const history::MergeOrigins origins, trace(*root, merge, links));
    std::string text = origins.text();
    if (text.size() > kOriginBytesMax) text.clear();
    pending_bytes_ += text.size();
    pending_[merge] = std::move(text);
    return Unit{};
  }

  /// Empty if the rows have too many values.
  Result<history::MergeOrigins> trace(const manifest::Root& root, Position merge,
                                      const history::CommitLinks& links) const {
    const history::Revision head = manifest::CommitRef{links.meta.id, merge};
    BRAID_ASSIGN(const auto before, history::view_of(store_, root, links.first_parent()));
    BRAID_ASSIGN(const auto after, history::view_of(store_, root, head));
    BRAID_ASSIGN(const auto written, history::WrittenRows::between(store_, root, before, after));
    history::RowTracer tracer(store_, root, after.image, head);
    tracer.assume_stored(pending_);
    std::vector<history::MergeOrigins::Entry> entries;
    for (const schema::TypeRef type : schema::types_of(after.image.schema())) {
      history::IdMerge ids;
      BRAID_TRY(written.add_written(type->id, 0, ids));
      for (;;) {
        BRAID_ASSIGN(const auto next, ids.next());
        if (!next) break;
        BRAID_TRY(tracer.add_origins(type, next->first, entries));
        if (entries.size() > kTracedValuesMax) return history::MergeOrigins();
      }
    }
    return history::MergeOrigins::build(std::move(entries));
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
  WriteOptions who_;
  history::OriginTexts pending_;
  std::size_t pending_bytes_ = 0;
};

}  // namespace

Result<bool> keep_origins(const write::Gateway& gateway, const CleanupOptions& options,
                          CleanupCache& cache, const ShouldYield& should_yield) {
  BRAID_ASSIGN(const bool expires, may_expire(gateway.writer(), options));
  const Position end = gateway.writer().store().roots.get()->position;
  while (expires && cache.traced_up_to() < end) {
    const Position last{std::min(end.value, cache.traced_up_to().value + kOriginBatchRecords)};
    const Result<bool> kept =
        OriginKeeper(gateway, options.actor).keep(cache.traced_up_to().next(), last, should_yield);
    if (!kept) return keeps_cleanup_going(kept.error()) ? Result<bool>(true) : kept;
    if (!*kept) return false;
    cache.set_traced_up_to(last);
  }
  return true;
}

}  // namespace braid::maintenance
