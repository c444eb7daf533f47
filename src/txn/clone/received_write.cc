// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/received_write.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/util/hash.h"
#include "base/util/utf8.h"
#include "braid/caller.h"
#include "storage/table/row_marker.h"
#include "txn/clone/carried_marks.h"
#include "txn/clone/continuation.h"
#include "txn/commit/clone_state.h"
#include "txn/history/history.h"

namespace braid::clones {
namespace {

using history::CommitView;
using write::Method;
using CatalogPointer = std::shared_ptr<const schema::Catalog>;

constexpr std::size_t kReplayedMarkBytesMax = std::size_t{8} << 20U;
/// The end of the year 9999.
constexpr std::int64_t kAuthoredMsMax = 253'402'300'799'999;

Result<schema::Catalog> sent_catalog(const std::string& bytes) {
  Result<schema::Catalog> catalog = schema::decode_catalog(bytes);
  if (catalog) return catalog;
  return damaged_stream("a schema is malformed").with("cause", catalog.error().message());
}

Result<CatalogPointer> catalog_after(const CommitView& target, const WriteHead& head) {
  const CatalogPointer& own = target.version().catalog;
  const auto other_schema = [] { return damaged_stream("a write was made for another schema"); };
  if (!head.is_whole && head.schema != base::as_view(base::sha256(own->text())))
    return other_schema();
  if (!head.is_whole && head.after.empty()) return own;
  BRAID_ASSIGN(const schema::Catalog after, sent_catalog(head.after));
  std::vector<Continued> continued;
  if (head.is_whole) {
    continued = continuation_of(own->schema(), after.schema(), Match::kByName);
  } else {
    BRAID_ASSIGN(const schema::Catalog before, sent_catalog(head.before));
    if (before.text() != own->text()) return other_schema();
    continued = continuation_of(before.schema(), after.schema(), Match::kById);
  }
  return continued_catalog(own, after, continued, target.root->catalogs->next_id());
}

Result<PlannedDownload> plan_rows(const write::Writer& writer, const history::Store& store,
                                  const CommitView& target, const WriteHead& head,
                                  ReceivedRows::Input input, std::uint32_t finder) {
  BRAID_ASSIGN(const CatalogPointer catalog, catalog_after(target, head));
  BRAID_ASSIGN(ArrivedMarks arrived, arrived_marks(head, catalog->schema(), finder));
  merge::PlannedCommit commit{.catalog = catalog == target.version().catalog ? nullptr : catalog,
                              .marks = std::move(arrived.marks),
                              .trace = std::move(arrived.trace)};
  const bool is_checked = input.is_checked;
  input.is_whole = head.is_whole;
  const auto rows = std::make_shared<ReceivedRows>(store, target, catalog, std::move(input));
  if (is_checked && rows->fits(writer.options().inline_budget)) BRAID_TRY(rows->check_small());
  commit.migration = rows;
  return PlannedDownload{std::move(commit), rows};
}

base::Digest digest_of_replay(const WriteHead& head) {
  return base::sha256({"push\n", head.digest});
}

/// The surface decides how the log and later refreshes read a commit.
Status check_head(const WriteHead& head, const Stream::Write& frames) {
  const auto has_surface = [&](Method method) {
    return head.surface == write::traits_of(method).surface;
  };
  constexpr std::array kMethods{Method::load,    Method::mutate,       Method::apply,
                                Method::replace, Method::apply_schema, Method::cherry_pick};
  const bool is_plausible =
      std::ranges::any_of(kMethods, has_surface) && !head.is_whole &&
      (head.trace.empty() || has_surface(Method::load)) &&
      (!has_surface(Method::apply_schema) || !head.after.empty()) &&
      (head.id || (frames.rows == 0 && head.after.empty())) && !head.actor.empty() &&
      head.actor.size() <= commit::kBatchTextBytesMax &&
      base::utf8_end(head.actor) == head.actor.size() && head.authored_ms >= 0 &&
      head.authored_ms <= kAuthoredMsMax && head.marks.size() <= kReplayedMarkBytesMax;
  return is_plausible ? Status(Unit{}) : damaged_stream("a write is of a kind that no clone makes");
}

Error overtaken_replay() {
  return Error(ErrorCode::busy, "another transfer or an erasure has changed the origin meanwhile")
      .with("remedy", "repeat the command");
}

}  // namespace

Result<PlannedDownload> plan_download(const write::Writer& writer, const history::Store& store,
                                      const CommitView& target,
                                      const std::shared_ptr<const Stream>& stream,
                                      const CommitId& id, const ProgressFunction& progress) {
  if (stream->writes().size() != 1) return damaged_stream("it has no download");
  const Stream::Write& frames = stream->writes().front();
  BRAID_ASSIGN(const WriteHead head, read_head(*stream, frames));
  BRAID_ASSIGN(PlannedDownload planned,
               plan_rows(writer, store, target, head,
                         {.stream = stream, .write = &frames, .progress = progress}, 0));
  planned.commit.inherits_schema = true;
  planned.commit.fits_writes = [](const CommitView&) -> Result<bool> { return false; };
  planned.commit.received = {id, std::string(commit::kDownloadSurface),
                             writer.env().clock.now_ms()};
  return planned;
}

Result<bool> has_replayed(const history::Store& store, const manifest::Root& root,
                          const WriteHead& head) {
  if (!head.id) return false;
  const Result<history::ReadCommit> known = history::find_commit(store, root, *head.id);
  if (!known && known.error().code() == ErrorCode::not_found) return false;
  if (!known) return known.error();
  if (known->commit.batch.request_digest == digest_of_replay(head)) return true;
  return Error(ErrorCode::idempotency_conflict, "the origin has another commit with this id")
      .with("commit", head.id->to_string());
}

Status replay_write(const write::Writer& writer, merge::RevisionLock& lock, const Replay& replay,
                    const WriteHead& head, WriteOptions options) {
  BRAID_TRY(check_head(head, *replay.write));
  if (options.caller == nullptr || options.caller->actor.empty()) options.actor = head.actor;
  options.purpose = head.purpose;
  BRAID_ASSIGN(const write::Gateway gateway, writer.enter(Method::receive, options));
  const history::Store store = history::with_budget(writer.store(), options.caller.get());
  merge::ReceivedWrite received{head.id, head.surface, head.authored_ms};
  if (head.actor != options.actor)
    received.author = store.names.principal_of(store.graph, head.actor);
  const std::uint32_t finder =
      table::finder_of(store.names.principal_of(store.graph, options.actor), head.purpose);
  // The lock keeps two requests from committing one id.
  const auto fits_head = [&](const CommitView& now) -> Result<bool> {
    BRAID_ASSIGN(const bool is_known, has_replayed(store, *now.root, head));
    return !is_known && history::info_of(now.branch).commit == replay.parent &&
           now.root->layers->erased_at() == replay.erased_at;
  };
  const auto plan = [&](const CommitView& target) -> Result<std::optional<merge::PlannedCommit>> {
    BRAID_ASSIGN(const bool fits, fits_head(target));
    if (!fits) return overtaken_replay();
    BRAID_ASSIGN(
        PlannedDownload planned,
        plan_rows(writer, store, target, head,
                  {.stream = replay.stream, .write = replay.write, .is_checked = true}, finder));
    merge::PlannedCommit& commit = planned.commit;
    const schema::Schema& after = planned.rows->catalog()->schema();
    if (after.is_schemaless() != target.image.schema().is_schemaless() ||
        (commit.catalog == nullptr &&
         head.surface == write::traits_of(Method::apply_schema).surface && replay.write->rows > 0))
      return damaged_stream("a write changes the schema in a way that no clone does");
    if (!received.author.empty()) BRAID_TRY(store.names.remember(received.author, head.actor));
    if (!planned.rows->fits(writer.options().inline_budget)) lock.release();
    commit.received = received;
    commit.fits_head = fits_head;
    return std::optional(std::move(commit));
  };
  BRAID_TRY(merge::commit_revision(gateway, digest_of_replay(head), options, plan, &lock));
  return Unit{};
}

}  // namespace braid::clones
