// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/recovery.h"

#include <map>

#include "base/env/caching_file_system.h"
#include "base/util/coding.h"
#include "base/util/references.h"
#include "storage/archive/archived_log.h"
#include "storage/archive/entry_file.h"
#include "storage/archive/packing.h"
#include "storage/state/keys.h"
#include "storage/state/memory_state.h"
#include "storage/state/rocks_state.h"
#include "txn/commit/erasure.h"
#include "txn/commit/replay.h"
#include "txn/recovery/archive_keys.h"
#include "txn/recovery/checkpoints.h"
#include "txn/recovery/heads.h"
#include "txn/recovery/image.h"

namespace braid::recovery {
namespace {

Result<std::shared_ptr<const table::Layers>> layers_of(const state::State& state) {
  auto layers = std::make_shared<table::Layers>();
  BRAID_ASSIGN(const Position erased_at, commit::erased_at(state));
  layers->set_erased_at(erased_at);
  Status status = Unit{};
  const std::string prefix = state::pin_prefix();
  BRAID_TRY(state.scan(prefix, prefix, [&](std::string_view key, std::string_view value) {
    const auto decoded = state::decode_pin_key(key);
    auto pins = table::decode_pins(value);
    if (!decoded || !pins || pins->size() != 1 || pins->front().table != decoded->table) {
      status = Error(ErrorCode::corrupt, "a pin of the state cannot be read")
                   .with("key", base::hex(key));
      return false;
    }
    layers->add(decoded->position, decoded->branch, std::move(pins->front()), decoded->ordinal);
    return true;
  }));
  BRAID_TRY(std::move(status));
  const std::string folds = state::fold_prefix();
  BRAID_TRY(state.scan(folds, folds, [&](std::string_view key, std::string_view value) {
    const auto decoded = state::decode_fold_key(key);
    auto stored = table::decode_stored_fold(value);
    if (!decoded || !stored ||
        *decoded !=
            state::FoldKey{stored->fold->table, stored->fold->branch, stored->fold->up_to}) {
      status = Error(ErrorCode::corrupt, "a fold of the state cannot be read")
                   .with("key", base::hex(key));
      return false;
    }
    layers->add(*stored);
    return true;
  }));
  BRAID_TRY(std::move(status));
  return std::shared_ptr<const table::Layers>(std::move(layers));
}

Result<std::shared_ptr<const manifest::Intents>> intents_of(const state::State& state) {
  std::vector<manifest::Intent> all;
  Status status = Unit{};
  const std::string prefix = state::intent_prefix();
  BRAID_TRY(state.scan(prefix, prefix, [&](std::string_view key, std::string_view value) {
    const auto operation = state::decode_intent_key(key);
    auto intent = manifest::decode_intent(operation ? *operation : Ulid{}, value);
    if (operation && intent) {
      all.push_back(*std::move(intent));
      return true;
    }
    status = operation ? intent.error() : operation.error();
    return false;
  }));
  BRAID_TRY(std::move(status));
  return std::make_shared<const manifest::Intents>(std::move(all));
}

/// All but the catalog, which is in the log. Requires: something was applied.
Result<commit::Heads> heads_in(const state::State& state) {
  commit::Heads heads;
  Status status = Unit{};
  const std::string prefix = state::branch_prefix();
  BRAID_TRY(state.scan(prefix, prefix, [&](std::string_view, std::string_view value) {
    // This also rejects a state with the obsolete marker of lagging branch records, which is then
    // rebuilt (docs/formats/state.md).
    auto stored = manifest::decode_branch(value);
    if (!stored) {
      status = stored.error();
      return false;
    }
    if (stored->branch.name == manifest::kMainBranch) heads.counters = stored->counters;
    heads.branches.put(std::move(stored->branch));
    return true;
  }));
  BRAID_TRY(std::move(status));
  if (heads.branches.empty()) {
    return Error(ErrorCode::corrupt, "the state has no branches")
        .with("position", state.applied().position.value);
  }
  BRAID_ASSIGN(heads.layers, layers_of(state));
  BRAID_ASSIGN(heads.intents, intents_of(state));
  return heads;
}

struct StoredSchemaChange {
  /// The catalog that it replaced.
  Position previous;
  /// Empty if the catalog must be read from the log.
  std::string edit;
};
/// By the position of the record.
using SchemaChanges = std::map<Position, StoredSchemaChange>;

Result<SchemaChanges> schema_changes_in(const state::State& state, const commit::Heads& heads) {
  SchemaChanges changes;
  bool is_whole = true;
  const auto is_known = [&](Position at) {
    return at == manifest::kFirstCatalog || changes.contains(at);
  };
  const std::string prefix = state::catalog_prefix();
  BRAID_TRY(state.scan(prefix, prefix, [&](std::string_view key, std::string_view value) {
    const auto position = state::decode_catalog_key(key);
    const auto previous = state::decode_position_value(value.substr(0, sizeof(Position)));
    is_whole = position && previous && is_known(*previous) && *previous < *position &&
               *position <= state.applied().position;
    if (is_whole) changes[*position] = {*previous, std::string(value.substr(sizeof(Position)))};
    return is_whole;
  }));
  for (const manifest::Branch* const branch : heads.branches.unordered())
    is_whole = is_whole && is_known(branch->catalog);
  if (is_whole) return changes;
  return Error(ErrorCode::corrupt, "the state lacks a schema that a branch has");
}

Result<std::shared_ptr<const manifest::Catalogs>> catalogs_of(const SchemaChanges& changes,
                                                              const GraphId& graph,
                                                              const RecordReader& read) {
  BRAID_ASSIGN(const log::Record first, read(manifest::kFirstCatalog));
  BRAID_ASSIGN(auto created, commit::decode_graph_created(first, graph));
  auto catalogs = std::make_shared<manifest::Catalogs>(std::move(created.catalog));
  for (const auto& [position, change] : changes) {
    const Position previous = change.previous;
    const std::string* body = &change.edit;
    log::Record record;
    if (body->empty()) {
      BRAID_ASSIGN(record, read(position));
      BRAID_ASSIGN(body, commit::section_of(record, state::number_of(state::SectionTag::schema)));
    }
    BRAID_ASSIGN(schema::Catalog catalog,
                 schema::decode_catalog(*body, catalogs->at(previous)->catalog.get()));
    catalogs->add(position, std::make_shared<const schema::Catalog>(std::move(catalog)), previous);
  }
  return std::shared_ptr<const manifest::Catalogs>(std::move(catalogs));
}

Result<commit::Heads> heads_at(const state::State& state, const log::CommitLog& log) {
  return read_heads(state, log.graph(), [&](Position at) { return log::read_one(log, at); });
}

Result<log::LogTail> tail_at(const log::CommitLog& log, Position up_to) {
  const log::LogTail tail = log.tail();
  if (up_to == Position{}) return tail;
  if (up_to > tail.last) {
    return Error(ErrorCode::not_found, "the log ends before this position")
        .with("position", up_to.value)
        .with("last", tail.last.value);
  }
  BRAID_ASSIGN(const log::Record record, log::read_one(log, up_to));
  return log::LogTail{
      .last = up_to, .hash = record.hash, .epoch = record.epoch, .time_ms = record.time_ms};
}

// An erasure directly follows its image, which differs from the state at the same position.
bool lacks_erasure(const state::State& state, const archive::Generation& current,
                   const log::CommitLog& log) {
  const Position image = current.manifest.up_to.last;
  if (state.applied().position != image || current.record != image.next().next()) return false;
  const auto next = log::read_one(log, image.next());
  if (!next || next->type != state::number_of(state::RecordType::erasure)) return false;
  const Result<Position> erased_at = commit::erased_at(state);
  return !erased_at || *erased_at != image.next();
}

// In a directory, a reader takes the writer's state store instead, which costs less than a replay.
bool needs_image(const state::State& state, const archive::Generation& current,
                 const archive::ArchivedLog& log) {
  const Position applied = state.applied().position;
  if (applied >= current.manifest.up_to.last) return lacks_erasure(state, current, log);
  return env::cache_of(log.folder().env.files) == nullptr || applied == Position{} ||
         applied < archive::last_reduction(current);
}

Error with_way_out(const Error& error, Position refused) {
  const bool has_none = error.code() == ErrorCode::corrupt && error.detail("remedy") == nullptr;
  if (!has_none || refused == Position{1}) return error;
  return error.with("remedy", "save the rows before it: <@export <graph|GRAPH> <up_to "_refs +
                                  std::to_string(refused.value - 1) + ">>"_refs);
}

// Collects effects and hands them over in batches that end with the branch records.
class EffectSink {
 public:
  EffectSink(state::State& state, ReplayInto into, std::size_t writes_max)
      : state_(state), into_(into), writes_max_(writes_max) {}

  std::vector<state::StateWrite>& writes() { return writes_; }
  std::vector<state::BulkWrite>& bulk() { return bulk_; }
  Status after(const log::Record& record, const commit::Replay& replay) {
    last_ = {record.position, record.hash};
    if (into_ == ReplayInto::overlay || (writes_.size() < writes_max_ && bulk_.empty()))
      return Unit{};
    return flush(replay);
  }
  Status flush(const commit::Replay& replay) {
    if (last_.position == Position{} || into_ == ReplayInto::overlay) return Unit{};
    commit::append_branch_effects(replay.heads(), writes_);
    if (replay.lacks_rows()) {  // R2
      for (const manifest::Branch* const branch : replay.heads().branches.list()) {
        writes_.push_back({state::branch_key(branch->incarnation), {}});
      }
    }
    BRAID_TRY(state::apply_bulk_writes(bulk_, state_));
    BRAID_TRY(state_.apply(writes_, last_));
    writes_.clear();
    last_ = {};
    return Unit{};
  }

 private:
  state::State& state_;
  const ReplayInto into_;
  const std::size_t writes_max_;
  std::vector<state::StateWrite> writes_;
  std::vector<state::BulkWrite> bulk_;
  state::Applied last_;
};

}  // namespace

Result<commit::Heads> heads_of_state(const state::State& state, const log::CommitLog& log) {
  return heads_at(state, log);
}

bool is_behind_image(const state::State& state, const log::CommitLog& log) {
  const archive::ArchivedLog* const archived = archive::archive_of(log);
  return archived != nullptr && needs_image(state, *archived->generation(), *archived);
}

Result<commit::Heads> read_heads(const state::State& state, const GraphId& graph,
                                 const RecordReader& read) {
  if (state.applied().position == Position{}) return commit::Heads{};
  BRAID_ASSIGN(commit::Heads heads, heads_in(state));
  BRAID_ASSIGN(const auto changes, schema_changes_in(state, heads));
  BRAID_ASSIGN(heads.catalogs, catalogs_of(changes, graph, read));
  return heads;
}

// R1: the state names a record of this log.
Result<bool> is_believable(const state::State& state, const log::CommitLog& log) {
  const state::Applied applied = state.applied();
  if (applied.position == Position{}) return true;
  const auto is_in_log = [&](Position at) { return at >= log.first() && at <= log.tail().last; };
  if (!is_in_log(applied.position) || is_behind_image(state, log)) return false;
  BRAID_ASSIGN(const log::Record record, log::read_one(log, applied.position));
  if (record.hash != applied.hash) return false;
  const auto heads = heads_in(state);
  if (!heads || !is_in_log(heads->counters.catalog) || !schema_changes_in(state, *heads))
    return false;
  // A log that cannot be read says nothing against the state.
  BRAID_ASSIGN(const log::Record catalog, log::read_one(log, heads->counters.catalog));
  return commit::decode_graph_created(catalog, log.graph()).ok();
}

Status check_for_loss(const state::Applied& applied, const log::CommitLog& log) {
  const log::LogTail tail = log.tail();
  if (applied.position > tail.last) return log::lost_records(applied.position, tail);  // R3
  return Unit{};
}

Result<FoundState> find_state(env::Env& env, const std::string& directory, const GraphId& graph) {
  auto opened = state::RocksState::open(env, directory, graph);
  if (opened) {
    const Position known = (*opened)->applied().position;
    return FoundState{*std::move(opened), known};
  }
  switch (opened.error().code()) {
    case ErrorCode::not_found:
    case ErrorCode::corrupt:
    case ErrorCode::format_mismatch: return FoundState{};
    case ErrorCode::no_space: {
      const auto readable = state::RocksState::open_read_only(env, directory, graph);
      return FoundState{std::make_unique<state::MemoryState>(graph),
                        readable ? (*readable)->applied().position : Position{}};
    }
    default: return std::move(opened).error();
  }
}

Result<std::unique_ptr<state::State>> keep_or_replace(std::unique_ptr<state::State> found,
                                                      env::Env& env, const std::string& directory,
                                                      const log::CommitLog& log,
                                                      const Checkpoints* checkpoints) {
  if (found != nullptr) {
    BRAID_ASSIGN(const bool is_kept, is_believable(*found, log));
    if (is_kept) return found;
    found.reset();
  }
  // Destroying follows links: what lies elsewhere is not ours to delete.
  BRAID_TRY(env::refuse_link(env.files, directory));
  if (checkpoints != nullptr) found = checkpoints->restore(directory);
  if (found != nullptr) return found;
  BRAID_TRY(state::RocksState::destroy(env, directory));
  auto fresh = state::RocksState::create(env, directory, log.graph());
  if (fresh) return std::unique_ptr<state::State>(*std::move(fresh));
  if (fresh.error().code() != ErrorCode::no_space) return std::move(fresh).error();
  return std::unique_ptr<state::State>(std::make_unique<state::MemoryState>(log.graph()));
}

ReadOnlyState open_state_read_only(env::Env& env, const std::string& directory,
                                   const log::CommitLog& log) {
  ReadOnlyState out;
  auto opened = state::RocksState::open_read_only(env, directory, log.graph());
  if (opened) {
    out.claimed = (*opened)->applied();
    const auto believable = is_believable(**opened, log);
    if (believable && *believable) out.state = *std::move(opened);
  }
  if (out.state == nullptr) out.state = std::make_unique<state::MemoryState>(log.graph());
  return out;
}

namespace {

Result<std::shared_ptr<manifest::Root>> replay_rest(const log::CommitLog& log,
                                                    std::shared_ptr<state::State> state,
                                                    ReplayInto into,
                                                    const table::FragmentSource& fragments,
                                                    const ReplayLimits& limits,
                                                    const commit::DomainSet& domains) {
  BRAID_TRY(domains.check_state(state::StateView(state)));
  BRAID_ASSIGN(const log::LogTail tail, tail_at(log, limits.up_to));
  BRAID_ASSIGN(commit::Heads heads, heads_at(*state, log));
  const Position applied = state->applied().position;
  commit::Replay replay(log.graph(), std::move(heads), fragments, domains);
  EffectSink sink(*state, into, limits.writes_max);
  replay.collect_bulk_writes(sink.bulk());
  BRAID_TRY(log.read(applied.next(), tail.last, [&](const log::Record& record) -> Status {
    const Status replayed = replay.apply(record, sink.writes());
    if (!replayed) return with_way_out(replayed.error(), record.position);
    return sink.after(record, replay);
  }));
  BRAID_TRY(replay.finish());
  BRAID_TRY(sink.flush(replay));
  if (replay.heads().catalogs == nullptr) {
    return Error(ErrorCode::corrupt, "the log does not begin with the creation of the graph");
  }
  auto root = std::make_shared<manifest::Root>();
  root->position = tail.last;
  root->hash = tail.hash;
  root->counters = replay.heads().counters;
  root->catalogs = replay.heads().catalogs;
  root->branches = replay.heads().branches;
  root->layers = replay.heads().layers;
  root->intents = replay.heads().intents;
  root->overlay = state::Overlay::empty();
  if (into == ReplayInto::overlay && tail.last > applied) {
    root->overlay = root->overlay->with({applied.next(), tail.last}, sink.writes(), sink.bulk());
  }
  root->state = std::move(state);
  return root;
}

}  // namespace

Result<std::shared_ptr<manifest::Root>> recover_root(const log::CommitLog& log,
                                                     std::shared_ptr<state::State> state,
                                                     ReplayInto into,
                                                     const table::FragmentSource& fragments,
                                                     const ReplayLimits& limits,
                                                     const commit::DomainSet& domains) {
  const archive::ArchivedLog* const archived = archive::archive_of(log);
  if (archived == nullptr)
    return replay_rest(log, std::move(state), into, fragments, limits, domains);
  std::shared_ptr<manifest::Root> root;
  const auto start_at = [&](const archive::Generation& current) -> Status {
    const bool is_usable =
        limits.up_to == Position{} || limits.up_to >= current.manifest.up_to.last;
    if (is_usable && needs_image(*state, current, *archived)) {
      // Only a reader can be overtaken by a truncation.
      if (into == ReplayInto::overlay || state->applied().position != Position{})
        state = std::make_shared<state::MemoryState>(log.graph());
      const auto read_keys = [&](const archive::FileRef& file, const archive::EntrySink& visit) {
        return read_key_file(*archived, current.manifest, file, visit);
      };
      BRAID_TRY(archive::load_image(archived->folder(), current.manifest, *state, read_keys));
    }
    BRAID_ASSIGN(root, replay_rest(log, state, into, fragments, limits, domains));
    return Unit{};
  };
  const auto start_at_base = [&]() -> Status {
    BRAID_ASSIGN(const auto base, archive::replay_base(*archived));
    return start_at(*base);
  };
  const Status started = archived->with_generation([&](const archive::Generation& newest) {
    const bool is_past = limits.up_to != Position{} && limits.up_to < newest.manifest.up_to.last;
    return is_past ? start_at_base() : start_at(newest);
  });
  // A packing removes no record, so its image only saves time.
  BRAID_TRY(!started && archive::is_of_packed_image(started.error()) ? start_at_base() : started);
  // The state may be newer than the archive that this reader has opened.
  if (root->layers->erased_at() > archived->generation()->record)
    BRAID_TRY(archived->adopt_newest());
  return root;
}

Status apply_followed(commit::Followed effects, manifest::Root& root, state::State& state) {
  BRAID_TRY(state::apply_bulk_writes(effects.bulk, state));
  commit::append_branch_effects(commit::heads_of(root), effects.writes);
  BRAID_TRY(state.apply(effects.writes, {root.position, root.hash}));
  root.overlay = state::Overlay::empty();
  return Unit{};
}

}  // namespace braid::recovery
