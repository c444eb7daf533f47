// SPDX-License-Identifier: Apache-2.0
// Graph::log and Graph::show: commits as people see them, read from their records.
#include "engine/history.h"

#include <algorithm>

#include "columnar/value_codec.h"
#include "commit/committed_rows.h"
#include "engine/graph_core.h"
#include "engine/snapshot_core.h"
#include "engine/write_operation.h"
#include "state/keys.h"
#include "state/registry.h"
#include "table/change_set.h"

namespace braid::engine {
namespace {

Result<ReadCommit> read_commit(const GraphCore& core, Position position) {
  BRAID_ASSIGN(log::Record record, log::read_one(core.log(), position));
  BRAID_ASSIGN(commit::CommitRecord decoded, commit::decode_commit(record, core.graph()));
  if (!decoded.meta) {
    return Error(ErrorCode::corrupt, "a commit's position holds no commit")
        .with("position", position.value);
  }
  return ReadCommit{std::move(record), std::move(decoded)};
}

std::string hex_of(const base::Hash128& hash) {
  std::string bytes;
  base::put_big_endian(bytes, hash.high);
  base::put_big_endian(bytes, hash.low);
  return base::hex(bytes);
}

CommitInfo to_info(const GraphCore& core, const manifest::Root& root, const ReadCommit& read) {
  const manifest::CommitMeta& meta = *read.commit.meta;
  const schema::Schema& schema = root.catalog->schema();
  CommitInfo info;
  info.id = meta.id;
  for (const manifest::CommitRef& parent : meta.parents) info.parents.push_back(parent.id);
  info.version = meta.version;
  info.position = read.record.position;
  info.sequence = meta.sequence;
  info.branch = read.commit.batch.scope.name;
  info.principal = read.commit.batch.context.principal;
  info.actor = signer_of(core, info.principal);
  info.surface = read.commit.batch.operations.front().surface;
  info.purpose = read.commit.batch.context.purpose.value_or("");
  info.key = read.commit.batch.idempotency_key;
  info.authored_ms = meta.authored_ms;
  info.committed_ms = meta.committed_ms;
  info.content_hash = hex_of(meta.content_hash);
  info.record_hash = base::hex_of(read.record.hash);
  for (const manifest::TableCounts& counts : meta.tables) {
    const schema::RecordType* type = table::type_of(schema, counts.table);
    info.changes.push_back({type == nullptr ? "?" : type->name,
                            schema.edge_type(counts.table) != nullptr, counts.inserted,
                            counts.updated, counts.removed});
  }
  return info;
}

Value::Object object_of(const std::vector<Value>& values, const schema::RecordType& type) {
  Value::Object out;
  for (std::size_t i = 0; i < values.size(); ++i) {
    if (values[i].is_null()) continue;
    out.names.push_back(type.properties[i].name);
    out.values.push_back(values[i]);
  }
  return out;
}

/// The changed rows of one commit, as people see them.
class ShownRows {
 public:
  /// `parent`: the graph before the commit; nullptr if it was empty, or a cleanup has given it up.
  ShownRows(const schema::Schema& schema, std::shared_ptr<const SnapshotCore> parent)
      : schema_(schema), parent_(std::move(parent)) {}

  Status add(TableId table, const table::RowChange& change) {
    const schema::RecordType* const type = table::type_of(schema_, table);
    if (type == nullptr) return Error(ErrorCode::corrupt, "a change names a table that is no more");
    RowChange out;
    switch (change.kind) {
      case table::ChangeKind::insert: out.kind = RowChange::Kind::kInserted; break;
      case table::ChangeKind::update: out.kind = RowChange::Kind::kUpdated; break;
      case table::ChangeKind::remove: out.kind = RowChange::Kind::kDeleted; break;
    }
    out.type = type->name;
    out.is_edge = schema_.edge_type(table) != nullptr;
    out.id = change.row.id;
    out.from = change.row.src;
    out.to = change.row.dst;
    out.after = object_of(change.row.values, *type);
    if (change.kind != table::ChangeKind::insert && parent_ != nullptr) {
      BRAID_ASSIGN(const auto before, parent_->image().row(table, change.row.id));
      if (before) out.before = what_was(before->row.values, change, *type);
    }
    rows_.push_back(std::move(out));
    return Unit{};
  }
  std::vector<RowChange> take() && { return std::move(rows_); }

 private:
  static Value::Object what_was(const std::vector<Value>& before, const table::RowChange& change,
                                const schema::RecordType& type) {
    if (change.kind == table::ChangeKind::remove) return object_of(before, type);
    Value::Object out;
    for (std::size_t i = 0; i < before.size(); ++i) {
      if (columnar::same_value(before[i], change.row.values[i])) continue;
      out.names.push_back(type.properties[i].name);
      out.values.push_back(before[i]);
    }
    return out;
  }

  const schema::Schema& schema_;
  const std::shared_ptr<const SnapshotCore> parent_;
  std::vector<RowChange> rows_;
};

// The rows of a fragment, as changes.
Status append_rows(const FragmentStore& fragments, const table::Pin& pin,
                   const std::shared_ptr<const schema::Schema>& schema, ShownRows& rows) {
  const std::shared_ptr<const schema::RecordType> type(schema, table::type_of(*schema, pin.table));
  if (type == nullptr) return Error(ErrorCode::corrupt, "a pin names a table that is not there");
  const bool is_edge = schema->edge_type(pin.table) != nullptr;
  BRAID_ASSIGN(const auto fragment, fragments.fragment(pin, type, is_edge));
  table::FragmentCursor cursor(fragment);
  BRAID_TRY(cursor.seek(""));
  while (cursor.valid()) {
    BRAID_ASSIGN(table::FragmentRow row, cursor.row());
    const table::ChangeKind kind = table::kind_of(row);
    BRAID_TRY(rows.add(pin.table, {kind, row.previous, std::move(row.row)}));
    BRAID_TRY(cursor.next());
  }
  return Unit{};
}

// The last record that was written up to the time; 0: none.
Result<Position> last_position_at(const log::CommitLog& log, Position up_to, std::int64_t time_ms) {
  Position none = Position{log.first().value - 1};
  while (none < up_to) {
    const Position middle{up_to.value - (up_to.value - none.value) / 2};
    BRAID_ASSIGN(const log::Record record, log::read_one(log, middle));
    if (record.time_ms <= time_ms) {
      none = middle;
    } else {
      up_to = Position{middle.value - 1};
    }
  }
  return up_to;
}

bool is_in_history(const manifest::Branch& branch, const manifest::CommitMeta& meta,
                   Position position) {
  if (meta.branch == branch.incarnation) return true;
  return std::any_of(branch.forks.begin(), branch.forks.end(), [&](const manifest::Fork& fork) {
    return fork.branch == meta.branch && position <= fork.position;
  });
}

// The branch's last commit among these records.
Result<std::optional<manifest::CommitRef>> last_commit_in(const log::CommitLog& log, Position first,
                                                          Position last,
                                                          const manifest::Branch& branch) {
  std::optional<manifest::CommitRef> found;
  BRAID_TRY(log.read(first, last, [&](const log::Record& record) -> Status {
    const std::string* bound = record.section(state::number_of(state::SectionTag::bound));
    if (bound == nullptr) return Unit{};
    BRAID_ASSIGN(const manifest::CommitMeta meta, manifest::decode_commit_meta(*bound));
    if (is_in_history(branch, meta, record.position)) {
      found = manifest::CommitRef{meta.id, record.position};
    }
    return Unit{};
  }));
  return found;
}

}  // namespace

Result<CommitId> commit_id_of(std::string_view text) {
  if (const auto ulid = Ulid::parse(text)) return CommitId{*ulid};
  return Error(ErrorCode::bad_request, "a commit id has 26 letters and digits, as log prints them")
      .with("value", std::string(text.substr(0, 80)));
}

std::optional<std::string> signer_of(const GraphCore& core, std::string_view principal) {
  std::optional<std::string> name = core.names().find(principal);
  // Whatever else stands in names/, nobody has signed with it.
  if (name && commit::principal_of(core.graph(), *name) != principal) name.reset();
  return name;
}

Result<manifest::CommitMeta> meta_at(const log::CommitLog& log, Position position) {
  BRAID_ASSIGN(const log::Record record, log::read_one(log, position));
  BRAID_ASSIGN(const std::string* bound,
               commit::section_of(record, state::number_of(state::SectionTag::bound)));
  return manifest::decode_commit_meta(*bound);
}

Result<std::optional<manifest::CommitRef>> head_at(const GraphCore& core,
                                                   const manifest::Root& root,
                                                   const manifest::Branch& branch,
                                                   std::int64_t time_ms) {
  const log::CommitLog& log = core.log();
  BRAID_ASSIGN(Position last, last_position_at(log, root.position, time_ms));
  std::optional<manifest::CommitRef> at = branch.head;
  // From the present head down, and from that time back, in turn: whichever is nearer is found.
  for (std::uint64_t steps = 16;; steps *= 2) {
    for (std::uint64_t i = 0; i < steps; ++i) {
      if (!at || at->position <= last) return at;
      BRAID_ASSIGN(const manifest::CommitMeta meta, meta_at(log, at->position));
      at = meta.parents.empty() ? std::nullopt : std::optional(meta.parents.front());
    }
    if (last < log.first()) return std::optional<manifest::CommitRef>();
    const Position first{last.value - std::min(steps - 1, last.value - log.first().value)};
    BRAID_ASSIGN(const auto found, last_commit_in(log, first, last, branch));
    if (found) return found;
    last = Position{first.value - 1};
  }
}

Result<ReadCommit> find_commit(const GraphCore& core, const manifest::Root& root,
                               const CommitId& commit) {
  BRAID_ASSIGN(const auto value, root.view().get(state::commit_key(commit)));
  if (!value) {
    return Error(ErrorCode::not_found, "there is no such commit")
        .with("commit", commit.to_string());
  }
  BRAID_ASSIGN(const Position position, state::decode_position_value(*value));
  BRAID_ASSIGN(ReadCommit read, read_commit(core, position));
  if (read.commit.meta->id != commit) {
    return Error(ErrorCode::corrupt, "the state names the wrong record for a commit")
        .with("position", position.value);
  }
  return read;
}

Result<std::vector<CommitInfo>> GraphCore::history(std::string_view branch, std::uint64_t limit) {
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(const manifest::Branch* found, find_branch(*present, branch));
  std::vector<CommitInfo> commits;
  std::optional<manifest::CommitRef> at = found->head;
  while (at && (limit == 0 || commits.size() < limit)) {
    BRAID_ASSIGN(const ReadCommit read, read_commit(*this, at->position));
    commits.push_back(to_info(*this, *present, read));
    const auto& parents = read.commit.meta->parents;
    at = parents.empty() ? std::nullopt : std::optional(parents.front());
  }
  return commits;
}

namespace {

// The graph before a commit; nullptr if nothing was, or a cleanup has given it up.
Result<std::shared_ptr<const SnapshotCore>> parent_of(GraphCore& core,
                                                      const manifest::CommitMeta& meta) {
  if (meta.parents.empty()) return std::shared_ptr<const SnapshotCore>();
  ReadAt at;
  at.commit = meta.parents.front().id;
  auto parent = core.snapshot(at);
  const bool is_gone = !parent && parent.error().code() == ErrorCode::history_reclaimed;
  return is_gone ? std::shared_ptr<const SnapshotCore>() : std::move(parent);
}

}  // namespace

Result<CommitDetail> GraphCore::show(std::string_view commit) {
  BRAID_ASSIGN(const CommitId id, commit_id_of(commit));
  BRAID_ASSIGN(const auto present, root());
  BRAID_ASSIGN(const ReadCommit read, find_commit(*this, *present, id));
  CommitDetail detail;
  detail.info = to_info(*this, *present, read);
  const schema::Schema& schema = present->catalog->schema();
  BRAID_ASSIGN(const table::ChangeSet changes, commit::inline_rows_of(read.record, schema));
  BRAID_ASSIGN(auto parent, parent_of(*this, *read.commit.meta));
  ShownRows rows(schema, std::move(parent));
  for (const table::TableChanges& table : changes.tables) {
    for (const table::RowChange& change : table.rows) BRAID_TRY(rows.add(table.table, change));
  }
  const std::shared_ptr<const schema::Schema> shared(present->catalog, &schema);
  for (const table::Pin& pin : read.commit.pins) {
    if (!present->layers->names(pin.object)) {
      return Error(ErrorCode::history_reclaimed,
                   "the rows of this commit have been cleaned up; log still lists it")
          .with("commit", id.to_string());
    }
    BRAID_TRY(append_rows(*fragments_, pin, shared, rows));
  }
  detail.rows = std::move(rows).take();
  return detail;
}

}  // namespace braid::engine
