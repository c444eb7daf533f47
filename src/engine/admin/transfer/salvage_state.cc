// SPDX-License-Identifier: Apache-2.0
// salvage_from_state(): writes a new archive of all records, whose image is the graph's state.
#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include "engine/admin/transfer/destination.h"
#include "engine/admin/transfer/lost_values.h"
#include "engine/admin/transfer/salvage.h"
#include "engine/admin/transfer/scratch_files.h"
#include "engine/core/graph_core.h"
#include "storage/log/salvage.h"
#include "txn/commit/erasure.h"
#include "txn/maintenance/image_writer.h"
#include "txn/maintenance/record_reducer.h"
#include "txn/recovery/archive_keys.h"
#include "txn/recovery/image.h"

namespace braid::engine::transfer {
namespace {

/// A reader withholds the last group after a crash. The next writer would keep it.
Status show_last_group(GraphCore& core) {
  log::CommitLog& live = archive::archive_of(core.log())->live();
  const std::optional<Position> end = live.withheld();
  if (!end) return Unit{};
  return log::read_intact_records(core.env().files,
                                  backend::GraphDirectory(core.env(), core.path()).log_path(),
                                  core.graph(), [&](const log::Record& record) -> Status {
                                    if (record.position == *end) live.confirm(*end, record.hash);
                                    return Unit{};
                                  });
}

class StateSalvage {
 public:
  StateSalvage(GraphCore& core, std::shared_ptr<const manifest::Root> root,
               const RepairOptions& options)
      : core_(core), root_(std::move(root)), options_(options) {}

  /// False if there is nothing that this kind of salvage mends.
  Result<bool> prepare() {
    BRAID_ASSIGN(origin_, origin_of(core_, Packing::kCounts));
    GraphSource original(files_, core_.path(), origin_, {});
    bool has_archive = true;
    for (const archive::FileRef& file : origin_.archived.files()) {
      BRAID_ASSIGN(const bool is_intact, original.has(archive_file(file)));
      has_archive = has_archive && is_intact;
    }
    BRAID_ASSIGN(const bool lacks_chunks, values_.find());
    if (has_archive && !lacks_chunks) return false;
    BRAID_TRY(values_.replace_files());
    BRAID_ASSIGN(const log::Record last, log::read_one(core_.log(), root_->position));
    BRAID_ASSIGN(const LastCommit newest, last_commit_up_to(core_.log(), root_->position));
    point_ = {last.position, last.time_ms, newest.id};
    if (has_archive && !values_.has_empty_values()) {
      BRAID_TRY(live_log(core_).verify());
    } else {
      BRAID_TRY(replace_archive(newest));
    }
    return true;
  }

  Status write(RepairReport& report) {
    report.point = point_;
    report.lost.assign(values_.losses().begin(), values_.losses().end());
    const auto read_log = [this](Position first, Position last,
                                 const log::RecordVisitor& visit) -> Status {
      if (added_.empty()) return live_log(core_).read(first, last, visit);
      for (const log::Record& record : added_) BRAID_TRY(visit(record));
      return Unit{};
    };
    GraphSource source(files_, core_.path(), origin_, read_log);
    HistoryPoint end = point_;
    end.position.value += added_.size();
    return salvage_up_to(source, end, names_, options_, report);
  }

 private:
  Status replace_archive(const LastCommit& newest) {
    maintenance::TruncationPlan plan;
    plan.up_to = root_->position;
    recovery::ObsoleteEntries obsolete(*root_, core_.log(), fragments_);
    plan.is_obsolete = [&](const state::StateWrite& entry) {
      return obsolete.contains(entry.key, *entry.value);
    };
    archive::Manifest archived;
    archived.state_format = state::kStateFormat;
    maintenance::ImageWriter image(folder_, {}, plan);
    BRAID_TRY(add_records(plan, image, archived));
    BRAID_TRY(add_state(image));
    BRAID_TRY(image.finish(archived));
    log::LogTail end = archived.up_to;
    if (values_.has_empty_values()) {
      commit::Erasure erasure{commit::principal_of(core_.graph(), options_.actor),
                              "repair: the content of Blob values is lost"};
      BRAID_ASSIGN(erasure.hash_of_rows, values_.missing_hash());
      erasure.hash_of_rows -= erased_hash_;
      added_.push_back(chain_record(end, commit::make_erasure(erasure, env_.random)));
      names_["names/" + erasure.principal.substr(erasure.principal.rfind(':') + 1)] =
          options_.actor;
    }
    added_.push_back(chain_record(end, archive::make_record(archived, env_.random)));
    origin_.stamp.format = backend::kFormat;
    origin_ = {origin_.stamp, std::move(archived), end.last, newest};
    return Unit{};
  }

  Status add_records(const maintenance::TruncationPlan& plan, maintenance::ImageWriter& image,
                     archive::Manifest& archived) {
    // It removes nothing, and names the witnesses that a later cleanup needs.
    const maintenance::RecordReducer reducer(store_, *root_, maintenance::Retention{});
    std::unique_ptr<archive::RecordWriter> file;
    std::map<std::string, std::pair<Position, Position>> holds;
    archived.up_to.hash = log::genesis_hash(core_.graph());
    return core_.log().read(Position{1}, plan.up_to, [&](log::Record record) -> Status {
      if (record.previous_hash != archived.up_to.hash)
        return commit::does_not_follow(record.position, "hash");
      archived.up_to = {record.position, record.hash, record.epoch, record.time_ms};
      if (record.type == state::number_of(state::RecordType::erasure)) {
        BRAID_ASSIGN(const commit::Erasure erasure, commit::erasure_of(record));
        erased_hash_ += erasure.hash_of_rows;
      }
      BRAID_TRY(recovery::visit_keys_of(record, core_.graph(), [&](state::StateWrite& entry) {
        return image.add({std::move(entry)});
      }));
      BRAID_TRY(values_.rewrite(record));
      BRAID_ASSIGN(const maintenance::Reduction reduction, reducer.reduce(record));
      for (const std::string& reason : reduction.holds)
        holds.try_emplace(reason, record.position, Position{}).first->second.second =
            record.position;
      if (file == nullptr) file = std::make_unique<archive::RecordWriter>(folder_, record.position);
      BRAID_TRY(file->add(record));
      if (file->size_bytes() < plan.file_bytes && record.position < plan.up_to) return Unit{};
      BRAID_ASSIGN(archive::RecordFile part, std::exchange(file, nullptr)->finish());
      std::set<Position> witnesses;
      for (const auto& [reason, range] : std::exchange(holds, {}))
        witnesses.insert({range.first, range.second});
      part.witnesses.assign(witnesses.begin(), witnesses.end());
      archived.records.push_back(std::move(part));
      return Unit{};
    });
  }

  Status add_state(maintenance::ImageWriter& image) {
    for (const auto& held : root_->overlay->bulk()) BRAID_TRY(image.add_bulk(held.write));
    Status added = Unit{};
    BRAID_TRY(
        root_->view().uncached().scan("", "", [&](std::string_view key, std::string_view value) {
          using enum state::KeyFamily;
          const auto family = state::key_family_of(key.front());
          if (family == meta || family == commit || family == idempotency || family == branch ||
              state::is_early_entry(key, root_->position))
            return true;
          state::StateWrite entry{std::string(key), std::string(value)};
          added = values_.rewrite(entry);
          if (added) added = image.add({std::move(entry)});
          return added.ok();
        }));
    BRAID_TRY(added);
    std::vector<state::StateWrite> writes;
    commit::append_branch_effects(commit::heads_of(*root_), writes);
    if (values_.has_empty_values())
      writes.push_back(
          {std::string(commit::kErasureKey), state::position_value(root_->position.next())});
    return image.add(std::move(writes));
  }

  GraphCore& core_;
  const std::shared_ptr<const manifest::Root> root_;
  const RepairOptions& options_;
  ScratchFiles files_{core_.env().files};
  env::Env env_{files_, core_.env().clock, core_.env().random, core_.env().workers};
  const archive::Folder folder_{env_, env::join(core_.path(), archive::kFolder)};
  fragments::FragmentStore fragments_{files_, env::join(core_.path(), "objects")};
  const history::Store store_{core_.graph(),       env_,
                              core_.log(),         core_.store().changes,
                              fragments_,          core_.store().names,
                              core_.store().roots, core_.store().domains};
  LostValues values_{store_, core_.path(), root_};
  Origin origin_;
  /// The last original record.
  HistoryPoint point_;
  /// The whole live log of the new graph, if the archive is replaced.
  std::vector<log::Record> added_;
  LooseFiles names_;
  base::Hash128 erased_hash_;
};

}  // namespace

Result<bool> salvage_from_state(const std::string& location, const RepairOptions& options,
                                RepairReport& report) {
  const auto unless_damage = [](const Error& error) -> Result<bool> {
    if (is_damage(error) || error.code() == ErrorCode::not_found) return false;
    return error;
  };
  OpenOptions open = options.open;
  open.read_only = true;
  const auto core = open_idle(location, open);
  if (!core) return unless_damage(core.error());
  BRAID_TRY(show_last_group(**core));
  const auto root = (*core)->root();
  if (!root) return unless_damage(root.error());
  StateSalvage salvage(**core, *root, options);
  const Result<bool> is_ready = salvage.prepare();
  if (!is_ready) return unless_damage(is_ready.error());
  if (*is_ready) BRAID_TRY(salvage.write(report));
  return *is_ready;
}

}  // namespace braid::engine::transfer
