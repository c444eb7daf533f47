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
#include "txn/commit/replay.h"
#include "txn/history/history.h"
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

/// An idempotency key by its hash, and the record that answers it.
struct UsedKey {
  std::uint64_t high = 0;
  std::uint64_t low = 0;
  Position position;
  friend auto operator<=>(const UsedKey&, const UsedKey&) = default;
};

class Verifier {
 public:
  Verifier(const Verified& verified, StateImage state)
      : log_(verified.log),
        root_(verified.root),
        state_(std::move(state), verified.root, [this](const Error& error) { note(error); }),
        verified_(verified),
        obsolete_(verified.root, verified.log, verified.fragments),
        rows_(table::content_hash_salt(verified.log.graph()), *verified.root.layers,
              verified.fragments, [this](const Error& error) { note(error); }) {}

  VerifyReport run() && {
    note(log_.verify());
    note(find_forks());
    compared_ = state_.is_blank();
    if (const Status started = start(); !started) {
      note(started);
      return std::move(report_);
    }
    const Status read = log_.read(log_.first(), root_.position,
                                  [&](const log::Record& record) { return visit(record); });
    note(read);
    note(replay_->finish());
    if (!compared_ && report_.findings.empty()) {
      note(Error(ErrorCode::corrupt, "the state is at a position that the log does not have")
               .with("position", state_.applied().position.value)
               .with("remedy", "close the graph and delete its state directory"));
    }
    if (read) finish_rows();
    check_keys();
    report_.rows = rows_.count();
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
    return Unit{};
  }

  Status start_at_image(const archive::Folder& folder, const archive::Manifest& manifest) {
    archived_ = manifest.up_to.last;
    for (const auto& [key, layers] : root_.layers->tables()) {
      for (const auto& fold : layers->folds) archived_folds_.emplace(fold->up_to, fold.get());
    }
    compared_ = state_.applied().position < archived_;  // the next open replaces such a state
    state_.start_at(archived_, [this](std::string_view key, std::string_view value) {
      const Result<bool> is_obsolete = obsolete_.contains(key, value);
      if (!is_obsolete) note(is_obsolete.error());
      return !is_obsolete || *is_obsolete;
    });
    // An image has the newest version of an entry first, and expect() takes the oldest first.
    std::vector<state::StateWrite> versions;
    const auto flush = [&] {
      std::ranges::reverse(versions);
      note_keys(versions, archived_);
      if (!compared_) state_.expect(versions);
      versions.clear();
    };
    const auto add = [&](state::StateWrite& entry) -> Status {
      const auto prefix = state::version_prefix_of(entry.key);
      if (!versions.empty() && (!prefix || !versions.back().key.starts_with(*prefix))) flush();
      versions.push_back(std::move(entry));
      return Unit{};
    };
    BRAID_TRY(archive::read_entries(folder, manifest.image, add));
    for (const archive::FileRef& file : manifest.keys)
      BRAID_TRY(archive::read_entries(folder, file, add));
    flush();
    return Unit{};
  }

  /// The retained rows are checked against each other and against the folds that still exist.
  Status visit_archived(const log::Record& record) {
    report_.records += 1;
    if (record.type != state::number_of(state::RecordType::fold))
      BRAID_TRY(check_rows(record, *manifest::Intents::none()));
    for (auto [at, end] = archived_folds_.equal_range(record.position); at != end; ++at) {
      BRAID_ASSIGN(const manifest::CommitMeta meta, history::meta_at(log_, record.position));
      rows_.fold(record.position, *at->second, root_.catalogs->at(meta.catalog)->catalog);
    }
    if (record.position == archived_ && state_.applied().position == archived_)
      compare_state(record);
    return Unit{};
  }

  Status visit(const log::Record& record) {
    if (record.position <= archived_) return visit_archived(record);
    std::vector<state::StateWrite> writes;
    const std::shared_ptr<const manifest::Intents> intents = replay_->heads().intents;
    BRAID_TRY(replay_->apply(record, writes));
    report_.records += 1;
    note_keys(writes, record.position);
    if (record.position <= state_.applied().position) state_.expect(writes);
    BRAID_TRY(check_rows(record, *intents));
    const Position applied = state_.applied().position;
    if (record.position == applied) compare_state(record);
    return Unit{};
  }

  void note_keys(const std::vector<state::StateWrite>& writes, Position position) {
    for (const state::StateWrite& write : writes) {
      if (state::key_family_of(write.key.front()) != state::KeyFamily::idempotency) continue;
      const base::Hash128 hash = base::xxh3_128(write.key);
      keys_.push_back({hash.high, hash.low, position});
    }
  }

  // C8. The committer asks the state: one that was tampered with could have let a key pass again.
  void check_keys() {
    std::sort(keys_.begin(), keys_.end());
    for (std::size_t i = 1; i < keys_.size(); ++i) {
      const UsedKey& earlier = keys_[i - 1];
      if (keys_[i].high != earlier.high || keys_[i].low != earlier.low) continue;
      note(Error(ErrorCode::corrupt, "two records answer one idempotency key")
               .with("position", keys_[i].position.value)
               .with("earlier", earlier.position.value)
               .with("remedy", "look at both, and undo by a new commit what is there twice"));
    }
  }

  // Rows that were replaced since are needed again where a branch was forked before that.
  Status find_forks() {
    return log_.read(log_.first(), root_.position, [&](const log::Record& record) -> Status {
      if (record.type != state::number_of(state::RecordType::branch_changed)) return Unit{};
      BRAID_ASSIGN(const auto request, commit::decode_branch_changed(record, log_.graph()));
      rows_.expect_forks(request.change.branch);
      return Unit{};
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
      rows_.add_erased(erasure.hash_of_rows);
      if (erasure.principal.empty()) rows_.forget_erased_hash();  // a salvage wrote the record
    }
    if (record.type == state::number_of(state::RecordType::fold)) {
      BRAID_ASSIGN(const commit::LayersChange change, commit::decode_layers_change(record));
      for (const auto& fold : change.folds) {
        if (fold->up_to <= archived_) continue;
        const auto branch = manifest::branch_or_ancestor(heads.branches, fold->branch);
        if (!branch) return commit::does_not_follow(record.position, "branch");
        const auto& current = heads.catalogs->at(branch->catalog);
        rows_.fold(record.position, *fold, current->as_of(fold->up_to).catalog);
      }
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
    if (record.sections[commit::kChangesSection].replaced &&
        record.position < heads.layers->erased_at())
      rows_.expect_erased_rows(record.position);
    rows_.commit(record.position, commit, changes, version);
    return Unit{};
  }

  void finish_rows() {
    const auto& heads = replay_->heads();
    if (heads.catalogs == nullptr) return;
    for (const manifest::Branch* const branch : heads.branches.list()) {
      rows_.finish(*branch, heads.catalogs->schema_at(branch->catalog));
    }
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
  std::unique_ptr<commit::Replay> replay_;
  /// The position of the image that the replay starts from, and the folds up to it.
  Position archived_;
  std::multimap<Position, const table::Fold*> archived_folds_;
  bool compared_ = false;
  std::vector<UsedKey> keys_;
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
  return Verifier(verified, std::move(state)).run();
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
