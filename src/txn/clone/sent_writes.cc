// SPDX-License-Identifier: Apache-2.0
#include "txn/clone/sent_writes.h"

#include <algorithm>
#include <utility>

#include "base/util/hash.h"
#include "storage/table/commit_footprint.h"
#include "txn/clone/carried_marks.h"
#include "txn/clone/continuation.h"
#include "txn/clone/sent_rows.h"
#include "txn/commit/clone_state.h"
#include "txn/history/history.h"
#include "txn/history/row_pairs.h"
#include "txn/merge/merge_input.h"

namespace braid::clones {
namespace {

using history::CommitView;

std::string digest_of_schema(const schema::Catalog& catalog) {
  return std::string(base::as_view(base::sha256(catalog.text())));
}

Status send_changed_rows(const history::Store& store, const CommitView& from, const CommitView& to,
                         const history::WrittenRows& written, const history::PairedTable& types,
                         RowSender& rows) {
  history::RowPairs pairs(store, from.image, to.image, types);
  BRAID_TRY(pairs.start(written, {}, {}));
  for (;; pairs.pop()) {
    BRAID_ASSIGN(const bool has_pair, pairs.fill());
    if (!has_pair) return Unit{};
    const history::FoundRow& before = pairs.before();
    const history::FoundRow& after = pairs.after();
    if (!after) {
      BRAID_TRY(rows.add(pairs.id(), nullptr));
      continue;
    }
    if (before) {
      BRAID_ASSIGN(const auto was, history::RowColumns::of(from.image, types.before->id, *before));
      BRAID_ASSIGN(const auto is, history::RowColumns::of(to.image, types.after->id, *after));
      BRAID_ASSIGN(const bool differs, pairs.differ(was, is));
      if (!differs) continue;
    }
    BRAID_ASSIGN(const table::StoredRow stored, to.image.read(types.after->id, *after));
    BRAID_TRY(rows.add(pairs.id(), &stored.row));
  }
}

/// Completes the head with the schemas, and adds it with the rows.
Status send_change(const history::Store& store, const CommitView* from, const CommitView& to,
                   WriteHead head, Contents contents, StreamWriter& out) {
  const schema::Catalog& after = *to.version().catalog;
  const std::vector<schema::TypeRef> types = schema::types_of(after.schema());
  std::vector<schema::TypeRef> earlier;
  std::vector<Continued> continued(types.size());
  std::optional<history::WrittenRows> written;
  head.is_whole = from == nullptr;
  if (from == nullptr || from->version().catalog.get() != &after)
    head.after = schema::encode(after);
  if (from != nullptr) {
    const schema::Catalog& before = *from->version().catalog;
    head.schema = digest_of_schema(before);
    if (!head.after.empty()) head.before = schema::encode(before);
    earlier = schema::types_of(before.schema());
    continued = continuation_of(before.schema(), after.schema(), Match::kById);
    BRAID_ASSIGN(written, history::WrittenRows::between(store, *to.root, *from, to,
                                                        merge::written_id_bytes_max(store)));
  }
  BRAID_TRY(out.add(Part::kWrite, encode(head)));
  for (std::size_t i = 0; i < types.size(); ++i) {
    RowSender rows(out, i, types[i]);
    const std::optional<std::size_t> paired = continued[i].type;
    BRAID_TRY(paired && written
                  ? send_changed_rows(store, *from, to, *written,
                                      {earlier[*paired], types[i], continued[i].properties}, rows)
                  : rows.add_table(store, to.image.uncached(), contents != Contents::kIds));
    BRAID_TRY(rows.flush());
  }
  return Unit{};
}

const table::Mark* own_footprint(const commit::CommitRecord& write) {
  const auto found =
      std::ranges::find(write.marks, table::MarkKind::kFootprint, &table::Mark::kind);
  return found == write.marks.end() ? nullptr : &*found;
}

Status send_idle_write(const history::Store& store, const manifest::Root& root,
                       const commit::CommitRecord& write, WriteHead head, StreamWriter& out) {
  BRAID_ASSIGN(const auto footprint, table::decode_footprint(own_footprint(write)->detail));
  BRAID_ASSIGN(const manifest::CommitMeta last,
               history::meta_at(store.log, footprint.idle_after.value_or(Position{})));
  const schema::Catalog& catalog = *root.catalogs->at(last.catalog)->catalog;
  head.schema = digest_of_schema(catalog);
  BRAID_TRY(carry_marks(write.marks, {}, catalog.schema(), head));
  return out.add(Part::kWrite, encode(head));
}

}  // namespace

Status send_download(const history::Store& store, const CommitView* from, const CommitView& to,
                     Contents contents, StreamWriter& out) {
  WriteHead head;
  if (contents == Contents::kRowsAndSuccessors) {
    BRAID_ASSIGN(std::vector<table::Mark> marks, successor_marks(store, from, to));
    BRAID_TRY(carry_marks(std::move(marks), {}, to.image.schema(), head));
  }
  return send_change(store, from, to, std::move(head), contents, out);
}

Result<bool> has_hidden_rows(const history::Store& store, const CommitView& from,
                             const table::Image& seen, const CommitView& to) {
  const std::vector<schema::TypeRef> earlier = schema::types_of(from.image.schema());
  const std::vector<schema::TypeRef> types = schema::types_of(to.image.schema());
  const std::vector<Continued> continued =
      continuation_of(from.image.schema(), to.image.schema(), Match::kById);
  BRAID_ASSIGN(
      const history::WrittenRows written,
      history::WrittenRows::between(store, *to.root, from, to, merge::written_id_bytes_max(store)));
  std::size_t paired_tables = 0;
  for (std::size_t i = 0; i < types.size(); ++i) {
    const std::optional<std::size_t> paired = continued[i].type;
    if (!paired) continue;
    ++paired_tables;
    const history::PairedTable table{earlier[*paired], types[i], continued[i].properties};
    history::RowPairs pairs(store, from.image, to.image, table);
    BRAID_TRY(pairs.start(written, {}, {}));
    for (;; pairs.pop()) {
      BRAID_ASSIGN(const bool has_pair, pairs.fill());
      if (!has_pair) break;
      if (pairs.after()) continue;
      BRAID_ASSIGN(const auto visible, seen.find(table.before->id, pairs.id()));
      if (!visible) return true;
    }
  }
  return paired_tables < earlier.size();
}

Result<std::vector<OwnWrite>> own_writes(const history::Store& store, const manifest::Root& root,
                                         Position after) {
  std::vector<OwnWrite> writes;
  if (after >= root.position) return writes;
  BRAID_TRY(store.log.read(after.next(), root.position, [&](const log::Record& record) -> Status {
    if (record.section(state::number_of(state::SectionTag::receipt)) == nullptr) return Unit{};
    BRAID_ASSIGN(const commit::CommitRecord write, commit::decode_commit(record, store.graph));
    if (write.batch.scope.branch == manifest::kMainIncarnation &&
        write.batch.operations.front().surface != commit::kDownloadSurface &&
        (write.meta || own_footprint(write) != nullptr))
      writes.push_back(
          {record.position, write.meta ? std::optional(write.meta->id) : std::nullopt});
    return store.step_commit();
  }));
  return writes;
}

Status send_write(const history::Store& store, const manifest::Root& root, const OwnWrite& own,
                  StreamWriter& out) {
  BRAID_ASSIGN(const log::Record record, log::read_one(store.log, own.position));
  BRAID_ASSIGN(const commit::CommitRecord write, commit::decode_commit(record, store.graph));
  const commit::BatchContext& context = write.batch.context;
  WriteHead head{.surface = write.batch.operations.front().surface,
                 .actor = history::signer_of(store, context.principal).value_or(context.principal),
                 .purpose = context.purpose.value_or(""),
                 .authored_ms = write.batch.created_at_ms,
                 .digest = std::string(base::as_view(write.batch.request_digest))};
  if (!write.meta) return send_idle_write(store, root, write, std::move(head), out);
  head.id = own.sent_id.value_or(write.meta->id);
  // A clone begins with a download, so each of its own commits has a parent.
  BRAID_ASSIGN(const CommitView from, history::view_of(store, root, write.meta->parents.front()));
  BRAID_ASSIGN(const CommitView to,
               history::view_of(store, root, manifest::CommitRef{write.meta->id, own.position}));
  BRAID_TRY(carry_marks(write.marks, context.trace_id, to.image.schema(), head));
  return send_change(store, &from, to, std::move(head), Contents::kRows, out);
}

}  // namespace braid::clones
