// SPDX-License-Identifier: Apache-2.0
// Graph::log and Graph::show: commits as people see them, read from their records.
#include "txn/history/history.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "base/util/quoting.h"
#include "base/value/convert.h"
#include "base/value/value_codec.h"
#include "storage/schema/evolution.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "storage/table/change_set.h"
#include "storage/table/large_values.h"
#include "storage/table/schemaless_row.h"
#include "txn/commit/clone_state.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/effect_secret.h"
#include "txn/commit/record_time.h"
#include "txn/commit/replay.h"
#include "txn/history/branches.h"
#include "txn/history/feed.h"
#include "txn/history/shown_rows.h"
#include "txn/history/source_trace.h"
#include "txn/history/stored_totals.h"
#include "txn/history/visible_domains.h"
#include "txn/history/visible_history.h"

namespace braid::history {
namespace {

std::string hex_of(const base::Hash128& hash) {
  std::string bytes;
  base::put_big_endian(bytes, hash.high);
  base::put_big_endian(bytes, hash.low);
  return base::hex(bytes);
}

/// The changed rows of one commit, as people see them.
class ShownRows {
 public:
  /// `parent`: the graph before the commit; nullptr if it was empty, or a cleanup has given it up.
  ShownRows(const Store& store, const schema::Schema& schema, const table::Image* parent,
            std::function<Status(RowChange)> receive)
      : store_(store), schema_(schema), parent_(parent), receive_(std::move(receive)) {}

  Status add(TableId table, const table::RowChange& change) {
    BRAID_TRY(store_.step_row());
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
    set_endpoint_types(schema_, table, out);
    std::optional<table::StoredRow> before;
    if (change.kind != table::ChangeKind::insert && parent_ != nullptr) {
      BRAID_ASSIGN(before, parent_->row(table, change.row.id));
    }
    if (type->is_schemaless) {
      describe_schemaless_change(*type, before ? &before->row : nullptr, change.row, out);
    } else {
      out.after = object_of(change.row.values, *type);
      if (before) {
        const table::RowImage was =
            as_row_of(before->row, *table::type_of(parent_->schema(), table), *type);
        if (was == change.row && change.kind == table::ChangeKind::update)
          return Unit{};  // only indexed again
        out.before = what_was(was.values, change, *type);
      }
    }
    return receive_(std::move(out));
  }

 private:
  /// Unlike table::convert_row(), it follows a property that a merge or revert gave another id.
  static table::RowImage as_row_of(const table::RowImage& row, const schema::RecordType& from,
                                   const schema::RecordType& to) {
    if (&from == &to) return row;
    table::RowImage out{row.id, row.src, row.dst, std::vector<Value>(to.properties.size())};
    const schema::Pairing pairing = schema::pair_properties(from, to);
    for (std::size_t i = 0; i < pairing.size(); ++i) {
      if (pairing[i])
        out.values[i] =
            columnar::convert_exactly(row.values[*pairing[i]], to.properties[i].type.kind);
    }
    return out;
  }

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

  const Store& store_;
  const schema::Schema& schema_;
  const table::Image* const parent_;
  std::function<Status(RowChange)> receive_;
};

// The rows of a fragment, as changes.
Status append_rows(const fragments::FragmentStore& fragments, const table::Pin& pin,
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

// The graph before a commit; nullopt if nothing was, or a cleanup has given it up.
Result<std::optional<PastBranch>> parent_of(const Store& store, const manifest::Root& root,
                                            const manifest::CommitMeta& meta) {
  if (meta.parents.empty()) return std::optional<PastBranch>();
  ReadAt at;
  at.commit = meta.parents.front().id;
  auto parent = past_branch(store, root, at);
  if (parent) return std::optional(*std::move(parent));
  if (parent.error().code() != ErrorCode::history_reclaimed) return std::move(parent).error();
  return std::optional<PastBranch>();
}

/// The changes of a schemaless commit by label and edge type. Requires: its rows are in its record.
Result<std::vector<TypeChange>> totals_by_label(const Store& store, const manifest::Root& root,
                                                const ReadCommit& read,
                                                const schema::Schema& schema) {
  BRAID_ASSIGN(const table::ChangeSet changes, commit::inline_rows_of(read.record, schema));
  std::optional<table::Image> before;
  TypeTotals totals;
  for (const table::TableChanges& written : changes.tables) {
    const schema::RecordType& type = *table::type_of(schema, written.table);
    const bool is_edge = schema.edge_type(type.id) != nullptr;
    for (const table::RowChange& change : written.rows) {
      if (change.kind != table::ChangeKind::remove) {
        TypeChange& total = totals.of(table::shown_type_name(type, change.row), is_edge);
        ++(change.kind == table::ChangeKind::insert ? total.inserted : total.updated);
        continue;
      }
      if (!before) {
        BRAID_ASSIGN(const auto parent, parent_of(store, root, *read.commit.meta));
        if (!parent) return Error(ErrorCode::history_reclaimed, "cleanup has removed the rows");
        before.emplace(image_of(store, parent->root, parent->branch));
      }
      BRAID_ASSIGN(const auto removed, before->row(type.id, change.row.id));
      ++totals.of(table::shown_type_name(type, removed ? removed->row : change.row), is_edge)
            .deleted;
    }
  }
  return std::move(totals).take();
}

std::vector<TypeChange> totals_of(const Store& store, const manifest::Root& root,
                                  const ReadCommit& read, const schema::Schema& schema) {
  // Listing a commit neither reads data files nor fails: without labels it counts nodes and edges.
  if (schema.is_schemaless() && read.commit.pins.empty()) {
    if (auto stored = stored_totals(read.record)) return *std::move(stored);
    if (auto by_label = totals_by_label(store, root, read, schema)) return *std::move(by_label);
  }
  TypeTotals totals;
  for (const manifest::TableCounts& counts : read.commit.meta->tables) {
    const schema::RecordType* type = table::type_of(schema, counts.table);
    const bool is_edge = schema.edge_type(counts.table) != nullptr;
    std::string name = type == nullptr ? "?" : type->name;
    if (schema.is_schemaless()) name = is_edge ? "(edges)" : "(nodes)";
    TypeChange& total = totals.of(name, is_edge);
    total.inserted += counts.inserted;
    total.updated += counts.updated;
    total.deleted += counts.removed;
  }
  return std::move(totals).take();
}

}  // namespace

bool is_in_history(const manifest::Branch& branch, const manifest::CommitMeta& meta,
                   Position position) {
  if (meta.branch == branch.incarnation) return true;
  return std::any_of(branch.forks.begin(), branch.forks.end(), [&](const manifest::Fork& fork) {
    return fork.branch == meta.branch && position <= fork.position;
  });
}

Status load_values_of(const Store& store, const manifest::Root& root, const ReadCommit& read,
                      TableId table, table::RowImage& row) {
  if (!read.commit.meta || !table::has_references(row)) return Unit{};
  const manifest::CommitRef commit{read.commit.meta->id, read.record.position};
  BRAID_ASSIGN(const CommitView view, view_of(store, root, commit));
  return view.image.whole().resolve(table, row);
}

Result<ReadCommit> read_commit(const Store& store, Position position) {
  BRAID_ASSIGN(log::Record record, log::read_one(store.log, position));
  return as_commit(store, std::move(record));
}

Result<ReadCommit> as_commit(const Store& store, log::Record record) {
  BRAID_ASSIGN(commit::CommitRecord decoded, commit::decode_commit(record, store.graph));
  if (!decoded.receipt.commit) {
    return Error(ErrorCode::corrupt, "a commit's position holds no commit")
        .with("position", record.position.value);
  }
  return ReadCommit{std::move(record), std::move(decoded)};
}

CommitInfo to_info(const Store& store, const manifest::Root& root, const ReadCommit& read) {
  const commit::MutationBatch& batch = read.commit.batch;
  CommitInfo info;
  info.id = *read.commit.receipt.commit;
  info.position = read.record.position;
  info.principal = batch.context.principal;
  info.actor = signer_of(store, info.principal);
  if (const std::string author = commit::claimed_author(batch); !author.empty())
    info.author = signer_of(store, author).value_or(author);
  info.surface = batch.operations.front().surface;
  info.purpose = batch.context.purpose.value_or("");
  info.key = batch.idempotency_key;
  // A hash would let a restricted caller confirm a guess of a hidden value.
  if (store.rows == nullptr) info.record_hash = base::hex_of(read.record.hash);
  if (!read.commit.meta) {
    info.authored_ms = batch.created_at_ms;
    info.committed_ms = read.commit.transaction->header.committed_ms;
    return info;
  }
  const manifest::CommitMeta& meta = *read.commit.meta;
  const schema::Schema& schema = root.catalogs->schema_at(meta.catalog);
  for (const manifest::CommitRef& parent : meta.parents) info.parents.push_back(parent.id);
  if (meta.parents.empty() && read.commit.transaction && read.commit.transaction->revision.merge) {
    info.parents.push_back(read.commit.transaction->revision.merge->fork.head->id);
  }
  info.version = meta.version;
  info.sequence = meta.sequence;
  info.branch = batch.scope.name;
  info.authored_ms = meta.authored_ms;
  info.committed_ms = meta.committed_ms;
  if (store.rows != nullptr) return info;
  info.sources = traced_sources(batch.context.trace_id.value_or(""));
  info.content_hash = hex_of(meta.content_hash);
  // A schema change may store rows again, to index them, but changes none.
  if (info.surface == "schema apply") return info;
  info.changes = totals_of(store, root, read, schema);
  return info;
}

Result<CommitInfo> listed_info(const Store& store, const manifest::Root& root,
                               const ReadCommit& read) {
  BRAID_TRY(store.step_commit());
  CommitInfo info = to_info(store, root, read);
  if (store.rows != nullptr && read.commit.meta) {
    BRAID_ASSIGN(info.changes, visible_totals(store, root, read));
  }
  BRAID_TRY(store.keep(memory_of(info)));
  return info;
}

std::uint64_t memory_of(const CommitInfo& commit) {
  constexpr std::uint64_t kNamesAndHashesBytes = 300;
  return sizeof(commit) + kNamesAndHashesBytes + commit.purpose.size() + commit.key.size() +
         commit.changes.size() * sizeof(TypeChange);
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

Result<CommitId> commit_id_of(const Store& store, const manifest::Root& root,
                              std::string_view text) {
  if (const auto ulid = Ulid::parse(text)) return CommitId{*ulid};
  const Result<Revision> commit = resolve(store, root, text);
  if (commit && *commit) return (*commit)->id;
  if (!commit && commit.error().detail("branch") == nullptr) return commit.error();
  return Error(ErrorCode::bad_request,
               "this names no commit; give an id from the log, a unique prefix of one, a tag or a "
               "branch")
      .with("value", base::excerpt(text));
}

std::optional<std::string> signer_of(const Store& store, std::string_view principal) {
  std::optional<std::string> name = store.names.find(principal);
  // Whatever else stands in names/, nobody has signed with it.
  if (name && commit::principal_of(store.graph, *name) != principal) name.reset();
  return name;
}

Result<manifest::CommitMeta> meta_at(const log::CommitLog& log, Position position) {
  BRAID_ASSIGN(const log::Record record, log::read_one(log, position));
  BRAID_ASSIGN(const std::string* bound,
               commit::section_of(record, state::number_of(state::SectionTag::bound)));
  return manifest::decode_commit_meta(*bound);
}

Result<std::optional<manifest::CommitRef>> head_at(const Store& store, const manifest::Root& root,
                                                   const manifest::Branch& branch,
                                                   std::int64_t time_ms) {
  const log::CommitLog& log = store.log;
  BRAID_ASSIGN(Position last, commit::position_at(log, root.position, time_ms));
  std::optional<manifest::CommitRef> at = branch.head;
  // From the present head down, and from that time back, in turn: whichever is nearer is found.
  for (std::uint64_t steps = 16;; steps *= 2) {
    for (std::uint64_t i = 0; i < steps; ++i) {
      if (!at || at->position <= last) return at;
      BRAID_TRY(store.step_commit());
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

Result<ReadCommit> find_commit(const Store& store, const manifest::Root& root,
                               const CommitId& commit) {
  BRAID_ASSIGN(const auto value, root.view().get(state::commit_key(commit)));
  if (!value) {
    return Error(ErrorCode::not_found, "there is no such commit")
        .with("commit", commit.to_string());
  }
  BRAID_ASSIGN(const Position position, state::decode_position_value(*value));
  BRAID_ASSIGN(ReadCommit read, read_commit(store, position));
  if (read.commit.receipt.commit != commit) {
    return Error(ErrorCode::corrupt, "the state names the wrong record for a commit")
        .with("position", position.value);
  }
  return read;
}

Result<std::vector<CommitInfo>> list_ancestors(const Store& store, const manifest::Root& root,
                                               const HistoryOptions& options) {
  BRAID_ASSIGN(const Revision start, start_of(store, root, options));
  AncestorWalk walk(store, options.all_parents);
  walk.start_at(start);
  const auto has = [](std::string_view text, std::string_view part) {
    return part.empty() ||
           !std::ranges::search(text, part, {}, base::to_lower, base::to_lower).empty();
  };
  const auto is_source = [&](const std::string& name) { return has(name, options.source); };
  std::vector<CommitInfo> commits;
  while (options.limit == 0 || commits.size() < options.limit) {
    BRAID_ASSIGN(auto at, walk.next());
    if (!at) break;
    BRAID_ASSIGN(const ReadCommit read, as_commit(store, std::move(at->record)));
    BRAID_ASSIGN(CommitInfo info, listed_info(store, root, read));
    if (has(info.actor.value_or(info.principal), options.actor) &&
        has(info.purpose, options.purpose) &&
        (options.source.empty() || std::ranges::any_of(info.sources, is_source)))
      commits.push_back(std::move(info));
  }
  return commits;
}

Result<std::vector<CommitInfo>> list_domain_commits(const Store& store, const manifest::Root& root,
                                                    std::string_view domain, std::uint64_t limit) {
  BRAID_TRY(store.domains.requested(domain));
  BRAID_ASSIGN(const commit::DomainHead head, commit::domain_head(root.view(), domain));
  std::vector<CommitInfo> commits;
  for (Position at = head.position; at != Position{} && (limit == 0 || commits.size() < limit);) {
    BRAID_ASSIGN(const ReadCommit read, read_commit(store, at));
    if (!read.commit.transaction) return commit::does_not_follow(at, "domain");
    const auto& sections = read.commit.transaction->sections;
    const auto section = std::ranges::find(sections, domain, &commit::DomainSection::domain);
    if (section == sections.end()) return commit::does_not_follow(at, "domain");
    BRAID_ASSIGN(commits.emplace_back(), listed_info(store, root, read));
    at = section->previous;
  }
  return commits;
}

namespace {

void add_events(const std::vector<commit::OutboxEvent>& events, CommitDetail& detail) {
  for (const commit::OutboxEvent& event : events) {
    const bool is_graph = event.scope == commit::VersionScope::graph;
    detail.outbox.push_back({event.domain, event.sequence, is_graph ? "graph" : "non_graph",
                             event.source_version, event.kind});
  }
}

void add_operations(const commit::TransactionPart& part, CommitDetail& detail) {
  for (const commit::DomainSection& section : part.sections) {
    for (const commit::DomainEffect& one : section.operations) {
      if (!one.effect) continue;
      detail.operations.push_back({section.domain, one.operation, one.scope, one.scope_version,
                                   commit::without_secret(*one.effect)});
    }
  }
  add_events(part.events, detail);
}

}  // namespace

Result<CommitDetail> show_commit(const Store& store, const manifest::Root& root,
                                 std::string_view commit) {
  return visit_commit(store, root, commit, {});
}

Result<CommitDetail> visit_commit(const Store& store, const manifest::Root& root,
                                  std::string_view commit, const ShownRowVisitor& visit) {
  BRAID_ASSIGN(const CommitId id, commit_id_of(store, root, commit));
  BRAID_ASSIGN(const ReadCommit read, find_commit(store, root, id));
  CommitDetail detail;
  BRAID_ASSIGN(detail.info, listed_info(store, root, read));
  add_events(read.commit.outbox, detail);
  // A merge commit's only domain operation removes the record of the pending merge.
  if (read.commit.transaction && !read.commit.transaction->revision.merge)
    add_operations(*read.commit.transaction, detail);
  if (store.rows != nullptr) {
    std::erase_if(detail.operations,
                  [](const auto& operation) { return !is_independent_of_rows(operation.domain); });
  }
  if (!detail.operations.empty() && commit::is_reduced(read.record, state::SectionTag::domain))
    return commit::reduced_record(read.record.position).with("commit", id.to_string());
  if (!read.commit.meta) return detail;
  const table::SchemaVersion& version = *root.catalogs->at(read.commit.meta->catalog);
  const schema::Schema& schema = version.catalog->schema();
  if (version.position == read.record.position) {
    detail.schema = schema::list_changes(version.previous->catalog->schema(), schema);
  }
  if (store.rows != nullptr) {
    BRAID_ASSIGN(detail.rows, visible_changes(store, root, read));
    return detail;
  }
  BRAID_ASSIGN(const table::ChangeSet changes, commit::inline_rows_of(read.record, schema));
  BRAID_ASSIGN(const auto parent, parent_of(store, root, *read.commit.meta));
  std::optional<table::Image> before;
  if (parent) before.emplace(image_of(store, parent->root, parent->branch));
  for (const table::Pin& pin : read.commit.pins) {
    if (!root.layers->names(pin.object)) {
      return Error(ErrorCode::history_reclaimed,
                   "the rows of this commit have been cleaned up; log still lists it")
          .with("commit", id.to_string());
    }
  }
  const auto read_rows = [&](std::function<Status(RowChange)> receive) -> Status {
    ShownRows rows(store, schema, before ? &*before : nullptr, std::move(receive));
    for (const table::TableChanges& table : changes.tables) {
      for (table::RowChange change : table.rows) {
        BRAID_TRY(load_values_of(store, root, read, table.table, change.row));
        BRAID_TRY(rows.add(table.table, change));
      }
    }
    for (const table::Pin& pin : read.commit.pins)
      BRAID_TRY(append_rows(store.fragments, pin, version.schema(), rows));
    return Unit{};
  };
  const bool needs_totals = schema.is_schemaless() && !read.commit.pins.empty();
  TypeTotals totals;
  const auto collect = [&](RowChange row) -> Status {
    if (needs_totals) totals.count(row.type, row.is_edge, row.kind);
    if (visit) return Unit{};
    BRAID_TRY(store.keep(sizeof(row) + row.type.size() + row.id.size() + row.from.size() +
                         row.to.size() + base::memory_of(row.after) +
                         (row.before ? base::memory_of(*row.before) : 0)));
    detail.rows.push_back(std::move(row));
    return Unit{};
  };
  if (needs_totals || !visit) BRAID_TRY(read_rows(collect));
  if (needs_totals) detail.info.changes = std::move(totals).take();
  if (visit) BRAID_TRY(read_rows([&](RowChange row) { return visit(detail, std::move(row)); }));
  return detail;
}

Result<std::optional<KeyUse>> find_key(const Store& store, const manifest::Root& root,
                                       std::string_view key, std::string_view actor) {
  const base::Digest batch_id =
      commit::batch_id_of(store.graph, store.names.principal_of(store.graph, actor), key);
  if (const manifest::Intent* const intent = root.intents->reserving(batch_id)) {
    return std::optional(KeyUse{intent->operation, intent->armed});
  }
  BRAID_ASSIGN(const auto used, root.view().get(commit::idempotency_state_key(batch_id)));
  if (!used) return std::optional<KeyUse>();
  BRAID_ASSIGN(const Position position, state::decode_position_value(*used));
  return std::optional(KeyUse{std::nullopt, position});
}

}  // namespace braid::history
