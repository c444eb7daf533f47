// SPDX-License-Identifier: Apache-2.0
#include "engine/admin/erase/eraser.h"

#include <algorithm>
#include <memory>
#include <set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/coding.h"
#include "base/util/quoting.h"
#include "base/util/references.h"
#include "engine/admin/erase/erased_entity.h"
#include "engine/admin/erase/redaction.h"
#include "engine/core/graph_core.h"
#include "engine/core/pending_erasure.h"
#include "engine/core/projected_graphs.h"
#include "engine/data/review/assessments.h"
#include "engine/statements/rdf/index_cache.h"
#include "storage/directory/graph_directory.h"
#include "storage/directory/lock_wait.h"
#include "storage/manifest/hidden_branch.h"
#include "storage/remote/storage.h"
#include "storage/search/segment_cache.h"
#include "txn/clone/erased_ids.h"
#include "txn/commit/hold.h"
#include "txn/commit/returned_rows.h"
#include "txn/history/outlines.h"
#include "txn/load/erased_keys.h"
#include "txn/maintenance/kept_versions.h"
#include "txn/maintenance/truncation.h"
#include "txn/merge/revision_commit.h"
#include "txn/projection/runner.h"
#include "txn/recovery/image.h"

namespace braid::engine {
namespace {

constexpr std::int64_t kEraseReaderWaitMs = 2'000;
/// In shared storage, a reader's lease outlasts its query by up to four seconds.
constexpr std::int64_t kEraseSharedWaitMs = 8'000;
/// The name of a search index file starts with this much of its data file's digest.
constexpr std::size_t kSegmentNameDigits = 32;

// Their files or row images may hold the entity, and would bring it back.
Status refuse_unfinished_writes(const manifest::Root& root) {
  BRAID_ASSIGN(const auto hold, commit::find_hold(root.view(), root.position));
  if (hold) return commit::held_back(*hold);
  if (root.intents->all().empty()) return Unit{};
  return Error(ErrorCode::busy, "a bulk write is in progress; erase after it has finished");
}

Result<base::Hash128> hash_on_main(const history::Store& store, const ErasedEntity& entity) {
  const auto root = store.roots.get();
  const table::Image image = history::image_of(store, root, *root->branch(manifest::kMainBranch));
  table::RowHash hash(table::content_hash_salt(store.graph));
  for (const auto& [id, rows] : entity.rows) {
    const schema::RecordType* const type = table::type_of(image.schema(), id);
    if (type == nullptr) continue;
    for (const std::string& row : rows) {
      BRAID_ASSIGN(const auto stored, image.row(id, row));
      if (stored)
        hash.replace(*type, image.schema().edge_type(id) != nullptr, nullptr, &stored->row);
    }
  }
  return table::ChangeSet{{}, hash.parts()}.hash_delta();
}

/// The edges of an erased node get no entries, so that they return if the node is created again.
Result<std::set<std::string>> key_entries_of(const history::Store& store,
                                             const std::shared_ptr<const manifest::Root>& root,
                                             const ErasedEntity& entity) {
  std::set<std::string> entries;
  for (const manifest::Branch* const branch : root->branches.list()) {
    if (manifest::is_hidden(branch->name) || manifest::is_of_refresh(branch->name)) continue;
    BRAID_ASSIGN(const history::CommitView head, merge::head_view(store, root, branch->name));
    write::SuppliedKeys keys(store, head);
    for (const auto& [naming, row] : entity.versions) {
      if (entity.is_named(naming.type()->id, row.id)) keys.add_entries(naming.type(), row, entries);
    }
  }
  return entries;
}

Result<std::vector<NamedRow>> names_to_erase(const history::Store& store,
                                             const manifest::Root& root,
                                             const std::vector<RowName>& rows,
                                             std::span<const TableId> tables) {
  std::vector<NamedRow> names;
  for (std::size_t i = 0; i < tables.size(); ++i)
    names.push_back({rows[i], {TableRow(tables[i], rows[i].id)}});
  if (!tables.empty()) return names;
  BRAID_ASSIGN(names, resolve_row_names(root, rows));
  BRAID_TRY(follow_keys(store, root, names));
  BRAID_TRY(follow_conversions(store, root, names));
  BRAID_TRY(follow_joins(store, root, names));
  return names;
}

/// A replica may then have a row of which no version is left here.
bool has_expired_since_erasure(const table::Layers& layers) {
  return std::ranges::any_of(maintenance::expired_versions(layers), [&](const auto& branch) {
    return !branch.second.empty() && branch.second.back().until > layers.erased_at();
  });
}

/// A clone may have a named row of which the origin has no version.
IdsByTable ids_for_clones(const ErasedEntity& entity) {
  IdsByTable ids = entity.rows;
  for (const auto& [table, named] : entity.named) ids[table].insert(named.begin(), named.end());
  return ids;
}

std::optional<bool> keeps_object_versions(shared::Storage* storage) {
  if (storage == nullptr) return false;
  const store::Versioning versioning = storage->objects().versioning();
  if (versioning == store::Versioning::kUnknown) return std::nullopt;
  return versioning == store::Versioning::kOn;
}

std::string digest_of_erasure(const GraphId& graph, const std::vector<RowName>& rows,
                              const std::optional<std::string>& actor_name) {
  base::ByteWriter out;
  out.bytes(graph.to_string());
  out.bytes(actor_name.value_or(""));
  for (const RowName& row : rows) {
    out.bytes(row.type);
    out.bytes(row.id);
    out.varint(row.is_edge ? 1 : 0);
  }
  return base::hex_of(base::sha256(std::move(out).take()));
}

Error unmatched_rows(const std::vector<RowName>& rows) {
  constexpr std::size_t kRowsListed = 5;
  std::vector<std::string> listed;
  for (const RowName& row : std::span(rows).first(std::min(rows.size(), kRowsListed))) {
    listed.push_back(
        fmt::format("{} \"{}\"", base::excerpt(row.type, 60), base::excerpt(row.id, 60)));
  }
  if (rows.size() > kRowsListed)
    listed.push_back(fmt::format("{} more", rows.size() - kRowsListed));
  return Error(ErrorCode::not_found,
               fmt::format("nothing was erased, because no retained version has {}",
                           fmt::join(listed, ", ")))
      .with("type", rows.front().type)
      .with("id", rows.front().id)
      .with("unmatched", rows.size())
      .with(
          "remedy",
          "give the row's label or type, and its key or its id as a diff prints it; another "
          "property does not name it. To skip rows that are already erased, add <if_exists>"_refs);
}

}  // namespace

Result<EraseReport> Eraser::erase_from(GraphCore& core, const EraseOptions& options,
                                       std::span<const TableId> tables) {
  return Eraser(core, options, tables).run_erasure();
}

Result<EraseReport> Eraser::run_erasure() {
  WriteOptions who;
  who.branch.clear();
  who.actor = options_.actor;
  who.purpose = options_.purpose;
  BRAID_ASSIGN(const write::Gateway gateway, core_.enter(write::Method::erase, who));
  std::vector<RowName> rows = options_.rows;
  if (options_.row) rows.insert(rows.begin(), *options_.row);
  if (rows.empty() != options_.actor_name.has_value())
    return Error(ErrorCode::bad_request, "name either rows or an actor to erase");
  BRAID_ASSIGN(const commit::MutationBatch batch,
               gateway.make_batch(write::Method::erase,
                                  *core_.roots_.get()->branch(manifest::kMainBranch), who));
  erasure_ = {batch.context.principal, options_.purpose};
  digest_ = digest_of_erasure(core_.graph(), rows, options_.actor_name);
  report_.bucket_keeps_versions = keeps_object_versions(core_.shared_storage());
  static_cast<void>(core_.intents().end_all().ok());  // what remains makes it `busy` below
  const env::Lock no_cleanup(core_.pin_mutex_);
  const env::Lock no_merges(core_.revision_mutex_);
  const projection::Runner::Pause no_projections(core_.projections());
  Status erased = Unit{};
  core_.maintenance_->while_paused([&] {
    erased = gateway->while_paused([&]() -> Status {
      BRAID_TRY(core_.check_open());
      BRAID_ASSIGN(has_clones_, clones::has_had_clones(core_.store(), *core_.roots_.get()));
      return rows.empty() ? erase_name(gateway, *options_.actor_name) : erase_rows(gateway, rows);
    });
  });
  core_.slot<ProjectedGraphs>().catalog->note_erasure(core_.roots_.get()->layers->erased_at());
  BRAID_TRY(erased);
  if (options_.dry_run || archive::archive_of(*core_.log_) == nullptr) return report_;
  Status deleted = delete_old_files();
  if (deleted) deleted = PendingErasure(core_.env().files, core_.path()).end();
  if (!deleted) {
    report_.unfinished =
        Error(deleted.error().code(), "the data is erased, but files that hold it may remain")
            .with("cause", to_string(deleted.error()))
            .with("remedy", "run the same command again, or \"<@cleanup>\""_refs);
  }
  return report_;
}

Status Eraser::refuse_unless_repeated(Error unmatched) const {
  if (options_.if_exists || PendingErasure(core_.env().files, core_.path()).has(digest_))
    return Unit{};
  return unmatched;
}

Status Eraser::note_pending() const {
  // With `if_exists`, a repetition succeeds anyway.
  return options_.if_exists ? Unit{}
                            : PendingErasure(core_.env().files, core_.path()).begin(digest_);
}

Status Eraser::erase_name(const write::Gateway& gateway, const std::string& name) {
  history::Names& names = *core_.names_;
  const std::string principal = commit::principal_of(core_.graph(), name);
  report_.erased.names = names.find(principal) ? 1 : 0;
  if (report_.erased.names == 0) {
    BRAID_TRY(refuse_unless_repeated(
        Error(ErrorCode::not_found, "nothing was erased, because no actor has this name")
            .with("remedy",
                  "give the name as \"<@log>\" prints it. To skip a name that is already erased, "
                  "add <if_exists>"_refs)));
  }
  if (options_.dry_run) return Unit{};
  BRAID_TRY(note_pending());
  BRAID_TRY(erase_returned_rows(gateway));
  erasure_.erased_principal = principal;
  if (report_.erased.names > 0) {
    BRAID_TRY(names.remember(erasure_.principal, options_.actor));
    const auto root = core_.roots_.get();
    BRAID_TRY(
        gateway->record_erasure(std::make_shared<commit::ErasureRequest>(commit::ErasureRequest{
            root->position, {commit::make_erasure(erasure_, core_.env().random)}, root->layers})));
    report_.position = root->position.next();
  }
  return names.forget(erasure_.erased_principal);
}

Result<bool> Eraser::has_returned_rows(const manifest::Root& root) const {
  const auto look = [](const log::Record& record) -> Result<base::Visit> {
    return base::stop_if(record.section(state::number_of(state::SectionTag::returned)) != nullptr);
  };
  const Position first = std::max(core_.log_->first(), root.layers->erased_at());
  return core_.log_->read_until(first, root.position, look);
}

// Stored rows may hold a name too. They leave in an erasure of no rows.
Status Eraser::erase_returned_rows(const write::Gateway& gateway) {
  archive::ArchivedLog* const log = archive::archive_of(*core_.log_);
  if (log == nullptr) {
    core_.returned_erased_at_ = core_.roots_.get()->position.next();
    return Unit{};
  }
  BRAID_ASSIGN(const bool has_rows, has_returned_rows(*core_.roots_.get()));
  if (!has_rows) return Unit{};
  BRAID_TRY(core_.drain_state());
  const auto root = core_.roots_.get();
  BRAID_TRY(refuse_unfinished_writes(*root));
  BRAID_TRY(core_.names_->remember(erasure_.principal, options_.actor));
  BRAID_TRY(replace_history(gateway, *root, {}, {}, {}, {}));
  return log->adopt_newest();
}

Status Eraser::erase_rows(const write::Gateway& gateway, const std::vector<RowName>& rows) {
  if (archive::archive_of(*core_.log_) == nullptr)
    return Error(ErrorCode::unsupported, "rows cannot be erased from a graph in memory");
  BRAID_TRY(core_.drain_state());
  const auto root = core_.roots_.get();
  BRAID_TRY(refuse_unfinished_writes(*root));
  BRAID_ASSIGN(const std::vector<NamedRow> names,
               names_to_erase(core_.store(), *root, rows, tables_));
  BRAID_ASSIGN(const ErasedEntity entity, find_entity(core_.store(), *root, names));
  BRAID_ASSIGN(const ErasedJobs jobs, ErasedJobs::find(core_.store(), *root, entity, names));
  BRAID_ASSIGN(const ErasedComments comments,
               ErasedComments::find(core_.store(), *root, entity, names));
  BRAID_ASSIGN(const ErasedSeries series, ErasedSeries::find(core_.store(), *root, entity, names));
  for (std::size_t i = 0; i < names.size(); ++i) {
    const NamedRow& name = names[i];
    const auto is_found = [&](const TableRow& row) {
      return entity.has(row.first, row.second) || entity.endpoints.contains(row) ||
             jobs.mention(row) || comments.mention(row);
    };
    if (std::ranges::none_of(name.candidates, is_found) && !series.belong_to(i))
      report_.unmatched.push_back(name.written);
    for (const auto& [row, namesake] : name.namesakes) {
      if (!entity.has(row.first, row.second)) report_.namesakes.push_back(namesake);
    }
  }
  if (!report_.unmatched.empty())
    BRAID_TRY(refuse_unless_repeated(unmatched_rows(report_.unmatched)));
  report_.derived_ids = entity.derived_ids;
  BRAID_ASSIGN(key_entries_, key_entries_of(core_.store(), root, entity));
  report_.keeps_key_hashes = has_clones_ || !key_entries_.empty();
  report_.series = series.count();
  report_.jobs.assign(jobs.ids().begin(), jobs.ids().end());
  report_.erased.nodes = erasure_.nodes = entity.nodes;
  report_.erased.edges = erasure_.edges = entity.edges;
  if (options_.dry_run) return Unit{};
  if (entity.nodes + entity.edges + jobs.ids().size() + series.count() == 0 && comments.empty()) {
    // A stored result or a mark may name a row that no version has.
    std::vector<state::StateWrite> marks;
    BRAID_TRY(ErasedMarks(core_.graph(), entity).append_removals(*root->state, marks));
    BRAID_ASSIGN(const bool has_rows, has_returned_rows(*root));
    const bool may_have_copies = has_clones_ || has_expired_since_erasure(*root->layers);
    if (!has_rows && marks.empty() && !may_have_copies) return Unit{};
  }
  BRAID_TRY(note_pending());
  BRAID_ASSIGN(erasure_.hash_of_rows, hash_on_main(core_.store(), entity));
  BRAID_TRY(core_.names_->remember(erasure_.principal, options_.actor));
  BRAID_TRY(replace_history(gateway, *root, entity, jobs, comments, series));
  report_.position = root->position.next();
  report_.data_files_rewritten = entity.files.size();
  return archive::archive_of(*core_.log_)->adopt_newest();
}

Status Eraser::replace_history(const write::Gateway& gateway, const manifest::Root& root,
                               const ErasedEntity& entity, const ErasedJobs& jobs,
                               const ErasedComments& comments, const ErasedSeries& series) {
  env::Env& env = core_.env();
  fragments::FragmentStore::Operation operation(core_.fragments(),
                                                env::make_ulid(env.clock, env.random));
  BRAID_ASSIGN(const FileReplacements files,
               FileReplacements::write(core_.fragments(), operation.id(), *root.layers, entity));
  const ErasedMarks marks(core_.graph(), entity);
  const Redaction redaction{root, entity, files, jobs, comments, series, marks};
  const auto request = std::make_shared<commit::ErasureRequest>();
  const std::shared_ptr<table::Layers> layers = files.replace(*root.layers, request->writes);
  layers->set_erased_at(root.position.next());
  old_layers_ = root.layers;
  request->based_on = root.position;
  request->layers = layers;
  request->writes.push_back(
      {std::string(commit::kErasureKey), state::position_value(layers->erased_at())});
  for (const std::string& key : key_entries_) request->writes.push_back({key, std::string()});
  if (has_clones_) {
    clones::append_erased_ids(core_.store(), root, ids_for_clones(entity), entity.marked,
                              request->writes);
  }
  BRAID_TRY(redaction.append_removals(request->writes));

  // An expired edge is not found as a row, but its unique entries may name the node.
  recovery::ObsoleteEntries expired(root, *core_.log_, core_.fragments());
  maintenance::TruncationPlan plan;
  plan.rewrite = [&](log::Record& record) -> Status {
    BRAID_ASSIGN(const bool is_changed, redaction.rewrite(record));
    report_.records_rewritten += is_changed ? 1 : 0;
    return Unit{};
  };
  plan.is_obsolete = [&](const state::StateWrite& entry) -> Result<bool> {
    BRAID_ASSIGN(const bool is_erased, redaction.removes(entry.key, *entry.value));
    return is_erased ? Result<bool>(true) : expired.contains(entry.key, *entry.value);
  };
  plan.amend = [&]() -> Result<std::vector<state::StateWrite>> { return request->writes; };
  plan.oldest_read = root.position;
  plan.go_on = [this] { return core_.check_open(); };
  BRAID_ASSIGN(plan.up_to, core_.log_->start_segment());
  BRAID_ASSIGN(const auto written, maintenance::write_archive(core_.store(), plan));
  request->records = {commit::make_erasure(erasure_, env.random),
                      archive::make_record(written.manifest, env.random)};

  BRAID_TRY(drop_projection_files(*layers));
  Status committed = gateway->record_erasure(request);
  if (!committed && committed.error().code() == ErrorCode::outcome_unknown) operation.keep();
  return committed;
}

// Before the commit, so that no crash leaves them behind. They are derived.
Status Eraser::drop_projection_files(const table::Layers& kept) const {
  const projection::Runner& projections = core_.projections();
  for (const char* const name : {"lineage", "reasoning"})
    BRAID_TRY(projections.find(name)->folder().clear());
  std::set<std::string> digests;
  for (const table::PinnedFragment& file : kept.all())
    digests.insert(base::hex_of(file.pin->digest).substr(0, kSegmentNameDigits));
  const auto is_dropped = [&](const std::string& name) {
    return !digests.contains(name.substr(0, kSegmentNameDigits));
  };
  for (const char* const name : {"text", "vector"}) {
    const projection::Folder& folder = projections.find(name)->folder();
    BRAID_ASSIGN(std::vector<std::string> files, folder.list());
    const search::SegmentFiles segments(folder.host().files, folder.host().directory);
    std::erase_if(files, [&](const std::string& file) {
      const auto members = segments.members_of(file);
      if (!members || members->empty()) return is_dropped(file);
      return std::ranges::any_of(
          *members, [&](const auto& each) { return is_dropped(base::hex_of(each.fragment)); });
    });
    BRAID_TRY(folder.keep_only(std::move(files)));
  }
  return Unit{};
}

Status Eraser::delete_old_files() {
  const Position erased_at = core_.roots_.get()->layers->erased_at();
  if (erased_at == Position{}) return Unit{};
  const auto has_old_snapshot = [&] {
    return std::ranges::any_of(core_.roots_.held(), [&](const auto& root) {
      return root->layers->erased_at() < erased_at;
    });
  };
  const auto has_old_reader = [&] {
    const auto oldest = core_.oldest_reader();
    return has_old_snapshot() || (oldest && *oldest && **oldest < erased_at);
  };
  const std::int64_t wait_ms =
      core_.shared_ != nullptr
          ? kEraseSharedWaitMs
          : std::min<std::int64_t>(kEraseReaderWaitMs, core_.options().open.lock_wait_ms);
  backend::poll_for(core_.env().clock, wait_ms, has_old_reader,
                    [](bool is_reading) { return is_reading; });
  const bool is_held = has_old_snapshot();
  core_.changes_->clear();
  core_.outlines_->clear();
  core_.slot<Assessments>().clear();
  core_.segments().clear();
  core_.slot<RdfIndexCache>().clear();
  maintenance::RetentionPlan keeps_all;
  keeps_all.before_erasure = old_layers_;
  BRAID_ASSIGN(const CleanupReport cleaned, core_.maintenance_->cleanup({}, keeps_all, {}));
  if (cleaned.lacked_space) return Error(ErrorCode::no_space, "the disk is full");
  if (!is_held && !cleaned.kept_for_reader) return Unit{};
  return Error(ErrorCode::busy, "a reader still has an earlier snapshot");
}

}  // namespace braid::engine
