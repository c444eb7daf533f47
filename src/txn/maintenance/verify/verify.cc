// SPDX-License-Identifier: Apache-2.0
#include "txn/maintenance/verify/verify.h"

#include <algorithm>
#include <memory>

#include <fmt/format.h>

#include "storage/archive/archived_log.h"
#include "storage/archive/entry_file.h"
#include "storage/log/damage.h"
#include "storage/log/survey.h"
#include "storage/state/keys.h"
#include "storage/state/registry.h"
#include "storage/table/row_hash.h"
#include "txn/commit/committed_rows.h"
#include "txn/commit/erasure.h"
#include "txn/commit/fragment_uniques.h"
#include "txn/commit/replay.h"
#include "txn/maintenance/verify/verify_domains.h"
#include "txn/maintenance/verify/verify_rows.h"
#include "txn/recovery/image.h"

namespace braid::verify {
namespace {

constexpr std::size_t kFindingsMax = 100;

// What was published is what its staged write had announced: files of that operation and, if it was
// confirmed, exactly those.
Status check_publication(const log::CommitLog& log, const manifest::Intents& before,
                         const commit::CommitRecord& commit, Position position) {
  const manifest::Intent* const intent = before.reserving(commit.batch.batch_id);
  if (intent == nullptr) return Unit{};
  const std::string operation = intent->operation.to_string();
  bool is_same = std::all_of(commit.pins.begin(), commit.pins.end(), [&](const table::Pin& pin) {
    return pin.object.starts_with(operation + '-');
  });
  if (intent->phase == manifest::IntentPhase::confirmed) {
    BRAID_ASSIGN(const log::Record confirmed, log::read_one(log, intent->confirmed));
    BRAID_ASSIGN(const std::string* pins,
                 commit::section_of(confirmed, state::number_of(state::SectionTag::pins)));
    is_same = is_same && table::encode_pins(commit.pins) == *pins;
  }
  if (is_same) return Unit{};
  return Error(ErrorCode::corrupt, "a commit pins other files than its staged write announced")
      .with("position", position.value)
      .with("operation_id", operation);
}

// Earlier releases did not mark a change set that the erasure left as it was. That is one without
// rows and hash parts, whose commit wrote unchanged rows to data files.
bool may_lack_rows(const log::Record& record, const table::ChangeSet& changes) {
  if (record.sections[commit::kChangesSection].replaced) return true;
  return changes.hash_parts.empty() &&
         std::ranges::any_of(record.sections, [](const log::Section& section) {
           return section.tag == state::number_of(state::SectionTag::pins) && section.replaced;
         });
}

class Verifier {
 public:
  Verifier(const Verified& verified, StateImage state)
      : log_(verified.log),
        root_(verified.root),
        state_(
            std::move(state), verified.root, [this](const Error& error) { note(error); },
            verified.scratch),
        verified_(verified),
        obsolete_(verified.root, verified.log, verified.fragments),
        keys_(verified.scratch),
        rows_(table::content_hash_salt(verified.log.graph()), *verified.root.layers,
              verified.fragments, verified.scratch, [this](const Error& error) { note(error); }),
        domains_(verified.scratch) {}

  VerifyReport run() && {
    note(log_.verify());
    compared_ = state_.is_blank();
    if (const Status started = start(); !started) {
      note(started);
      return std::move(report_);
    }
    note(find_folds());
    const Status read = log_.read(log_.first(), root_.position,
                                  [&](const log::Record& record) { return visit(record); });
    note(read);
    note(replay_->finish());
    if (!compared_ && report_.findings.empty()) {
      note(Error(ErrorCode::corrupt, "the state is at a position that the log does not have")
               .with("position", state_.applied().position.value)
               .with("remedy", "close the graph and delete its state directory"));
    }
    if (read) note(finish_rows());
    check_keys();
    return std::move(report_);
  }

 private:
  void note(const Status& status) {
    if (!status) note(status.error());
  }
  void note(const Error& error) { add_finding(report_, error); }

  Status start() {
    commit::Heads heads;
    if (const archive::ArchivedLog* const files = archive::archive_of(log_)) {
      files->verify_files([this](const Error& error) { note(error); });
      const auto current = files->generation();
      if (!current->manifest.empty() && current->manifest.up_to.last <= root_.position) {
        BRAID_ASSIGN(heads, recovery::heads_of_image(files->folder(), current->manifest, log_));
        BRAID_TRY(start_at_image(files->folder(), current->manifest));
      }
    }
    replay_ = std::make_unique<commit::Replay>(log_.graph(), std::move(heads), verified_.fragments,
                                               verified_.domains);
    replay_->collect_bulk_writes(bulk_);
    return Unit{};
  }

  Status start_at_image(const archive::Folder& folder, const archive::Manifest& manifest) {
    archived_ = manifest.up_to.last;
    for (const auto& [key, layers] : root_.layers->tables()) {
      for (const auto& fold : layers->folds) {
        if (fold->up_to <= archived_) rows_.expect_fold(fold->up_to, *fold);
      }
    }
    compared_ = state_.applied().position < archived_;  // the next open replaces such a state
    state_.start_at(archived_, [this](std::string_view key, std::string_view value) {
      const Result<bool> is_obsolete = obsolete_.contains(key, value);
      if (!is_obsolete) note(is_obsolete.error());
      return !is_obsolete || *is_obsolete;
    });
    std::vector<state::StateWrite> writes(1);
    const auto add = [&](state::StateWrite& entry) -> Status {
      writes.front() = std::move(entry);
      note_keys(writes);
      if (!compared_) state_.expect(writes);
      return verified_.scratch->step();
    };
    BRAID_TRY(archive::read_entries(folder, manifest.image, add));
    for (const archive::FileRef& file : manifest.keys)
      BRAID_TRY(archive::read_entries(folder, file, add));
    return Unit{};
  }

  Status visit(const log::Record& record) {
    BRAID_TRY(Status(verified_.scratch->step()));
    const bool is_archived = record.position <= archived_;
    const auto intents = is_archived ? manifest::Intents::none() : replay_->heads().intents;
    if (!is_archived) BRAID_TRY(replay(record));
    report_.records += 1;
    BRAID_TRY(check_rows(record, *intents));
    if (const auto& catalogs = replay_->heads().catalogs)
      rows_.check_folds(record.position, *catalogs);
    if (!compared_ && record.position == state_.applied().position) compare_state(record);
    return Unit{};
  }

  Status replay(const log::Record& record) {
    std::vector<state::StateWrite> writes;
    BRAID_TRY(replay_->apply(record, writes));
    note_keys(writes);
    const auto bulk = std::exchange(bulk_, {});
    if (compared_) return Unit{};
    state_.expect(writes);
    for (const state::BulkWrite& entries : bulk) {
      BRAID_TRY(entries.for_each_batch([this](const auto& batch) {
        state_.expect(batch);
        return verified_.scratch->status();
      }));
    }
    return Unit{};
  }

  /// The archive has no folds, so it cannot be replayed. The effects of a commit do not need them.
  void check_archived(Position position, const commit::CommitRecord& commit,
                      const table::ChangeSet& changes, const table::SchemaVersion& version) {
    note(rows_.check_parent(position, *commit.meta, changes));
    if (compared_ || position < root_.layers->erased_at()) return;  // an erasure edits the image
    const auto schema = version.schema();
    std::vector<state::StateWrite> writes;
    commit::append_commit_effects({commit.batch.batch_id, &*commit.meta, {}}, position, changes,
                                  table::encode(changes, *schema), *schema, writes);
    state_.require(writes);
    for (const table::Pin& pin : commit.pins) {
      const schema::RecordType* const type = table::type_of(*schema, pin.table);
      if (type == nullptr || !table::has_index_effects(*type) || !rows_.is_live(pin.object))
        continue;
      const auto rows = verified_.fragments.uncached_fragment(
          pin, {schema, type}, schema->edge_type(pin.table) != nullptr);
      if (!rows) continue;  // the check of its rows reports it
      const state::BulkWrite entries{
          position, std::make_shared<commit::FragmentUniques>(*rows, *type, commit.meta->branch)};
      note(entries.for_each_batch([this](const auto& batch) {
        state_.require(batch);
        return verified_.scratch->status();
      }));
    }
  }

  void note_keys(const std::vector<state::StateWrite>& writes) {
    for (const state::StateWrite& write : writes) {
      if (state::key_family_of(write.key.front()) != state::KeyFamily::idempotency) continue;
      keys_.put(with_numbers(write.key, {++key_count_}), write.value.value_or(""));
    }
  }

  // C8. The committer asks the state: one that was tampered with could have let a key pass again.
  void check_keys() {
    std::string key;
    Position earlier;
    for (ScratchMap::Cursor at(keys_, {}); at.valid(); at.next()) {
      const auto position = state::decode_position_value(at.value());
      if (!position) return note(position.error());
      if (!key.empty() && at.starts_with(key)) {
        note(Error(ErrorCode::corrupt, "two records answer one idempotency key")
                 .with("position", position->value)
                 .with("earlier", earlier.value)
                 .with("remedy", "look at both, and undo by a new commit what is there twice"));
      }
      key.assign(at.key(), 0, at.key().size() - kKeyNumberBytes);
      earlier = *position;
    }
  }

  // A fold is checked at the position that it represents, which precedes its record.
  Status find_folds() {
    const Position first = std::max(log_.first(), archived_.next());
    if (first > root_.position) return Unit{};
    return log_.read(first, root_.position, [&](const log::Record& record) -> Status {
      if (record.type == state::number_of(state::RecordType::fold)) {
        BRAID_ASSIGN(const commit::LayersChange change, commit::decode_layers_change(record));
        for (const auto& fold : change.folds) {
          if (fold->up_to > archived_) rows_.expect_fold(record.position, *fold);
        }
      }
      return verified_.scratch->step();
    });
  }

  /// `intents`: as they were before it.
  Status check_rows(const log::Record& record, const manifest::Intents& intents) {
    const commit::Heads& heads = replay_->heads();
    if (record.type == state::number_of(state::RecordType::branch_changed)) {
      BRAID_ASSIGN(const auto request, commit::decode_branch_changed(record, log_.graph()));
      rows_.branch(record.position, request.change);
      return Unit{};
    }
    if (record.type == state::number_of(state::RecordType::erasure)) {
      BRAID_ASSIGN(const commit::Erasure erasure, commit::erasure_of(record));
      rows_.add_erasure(erasure);
    }
    BRAID_ASSIGN(const bool has_rows, commit::changes_rows(record));
    const bool is_transaction = record.type == state::number_of(state::RecordType::transaction);
    if (!has_rows && !is_transaction) return Unit{};
    BRAID_ASSIGN(const commit::CommitRecord commit, commit::decode_commit(record, log_.graph()));
    if (commit.receipt.commit) report_.commits += 1;
    if (is_transaction) note(domains_.add(commit, record.position));
    if (!has_rows) return Unit{};
    if (commit::is_reduced(record, state::SectionTag::changes)) {
      rows_.skip(record.position, *commit.meta);
      return Unit{};
    }
    note(check_publication(log_, intents, commit, record.position));
    const table::SchemaVersion& version = *heads.catalogs->at(commit.meta->catalog);
    BRAID_ASSIGN(const table::ChangeSet changes,
                 commit::inline_rows_of(record, version.catalog->schema()));
    // Without a later erasure, other rows than the original ones must fail the checks.
    if (may_lack_rows(record, changes) && record.position < heads.layers->erased_at())
      rows_.expect_erased_rows(record.position);
    if (record.position <= archived_) check_archived(record.position, commit, changes, version);
    rows_.commit(record.position, commit, changes, version);
    return Unit{};
  }

  Status finish_rows() {
    if (replay_->heads().catalogs == nullptr) return Unit{};
    BRAID_ASSIGN(report_.rows, rows_.finish(replay_->heads()));
    return Unit{};
  }

  void compare_state(const log::Record& record) {
    compared_ = true;
    expect_branches();
    if (record.hash != state_.applied().hash) {
      note(Error(ErrorCode::corrupt, "the state names another hash than the record has")
               .with("position", record.position.value));
    }
    state_.compare();
  }

  void expect_branches() {
    std::vector<state::StateWrite> writes;
    commit::append_branch_effects(replay_->heads(), writes);
    state_.expect(writes);
  }

  const log::CommitLog& log_;
  const manifest::Root& root_;
  VerifiedState state_;
  const Verified& verified_;
  recovery::ObsoleteEntries obsolete_;
  std::vector<state::BulkWrite> bulk_;
  std::unique_ptr<commit::Replay> replay_;
  /// The position of the image that the replay starts from.
  Position archived_;
  bool compared_ = false;
  /// Each use of an idempotency key, in order, with its position.
  ScratchMap keys_;
  std::uint64_t key_count_ = 0;
  VerifyReport report_;
  VerifiedRows rows_;
  VerifiedDomains domains_;
};

}  // namespace

void add_finding(VerifyReport& report, const Error& error) {
  if (report.findings_truncated) return;
  // Two passes over the log meet the same damage.
  for (const Error& known : report.findings) {
    if (to_string(known) == to_string(error)) return;
  }
  if (report.findings.size() < kFindingsMax) {
    report.findings.push_back(error);
  } else {
    report.findings_truncated = true;
  }
}

// Whoever reads the log ends at the first damaged record.
void add_log_damage(VerifyReport& report, env::FileSystem& files, const std::string& path) {
  log::find_damage(files, env::join(path, "log"),
                   [&report](const Error& found) { add_finding(report, found); });
}

VerifyReport verify_graph(const Verified& verified, StateImage state) {
  VerifyReport report;
  if (verified.scratch->poll()) report = Verifier(verified, std::move(state)).run();
  if (const Status& status = verified.scratch->status(); !status)
    report.findings = {status.error()};
  return report;
}

VerifyReport verify_unopened(env::FileSystem& files, const std::string& path, const Error& why) {
  VerifyReport report;
  const auto resolved = files.canonical(path);  // as open() names its files
  add_log_damage(report, files, resolved ? *resolved : path);
  add_finding(report, why);
  const auto survey = log::survey_log(files, env::join(path, "log"), std::nullopt);
  const std::string* const actual = why.detail("actual");
  if (survey && actual != nullptr && *actual == survey->last().header.key.graph.to_string()) {
    add_finding(report, Error(ErrorCode::corrupt, "FORMAT names a different graph than the log")
                            .with("file", env::join(path, "FORMAT")));
  }
  return report;
}

}  // namespace braid::verify
