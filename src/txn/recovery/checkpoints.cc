// SPDX-License-Identifier: Apache-2.0
#include "txn/recovery/checkpoints.h"

#include <algorithm>

#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "storage/archive/archived_log.h"
#include "storage/state/rocks_state.h"
#include "storage/state/state_files.h"
#include "txn/recovery/recovery.h"

namespace braid::recovery {
namespace {

/// What is being made, restored or removed: under the name of a position there is a whole
/// checkpoint or none.
constexpr std::string_view kWorkInProgress = "unfinished";
constexpr std::string_view kWorkOfRocksDb = "unfinished.tmp";  // of earlier builds
constexpr std::string_view kFailedAttempt = "failed";
constexpr std::uint64_t kPositionDigitsMax = 20;

/// 0 unless the text is exactly a position's.
Position position_named(std::string_view text) {
  const Position position{base::leading_number<std::uint64_t>(text)};
  return std::to_string(position.value) == text ? position : Position{};
}

/// The newest first.
Result<std::vector<Position>> positions_in(env::FileSystem& files, const std::string& directory) {
  BRAID_ASSIGN(const auto names, files.list(directory));
  std::vector<Position> records;
  for (const std::string& name : names) {
    if (const Position record = position_named(name); record.value > 0) records.push_back(record);
  }
  std::sort(records.rbegin(), records.rend());
  return records;
}

/// The system's own trouble, which says nothing about the files.
bool may_pass(const Error& error) {
  return error.detail("errno") != nullptr && error.code() != ErrorCode::not_found &&
         error.code() != ErrorCode::bad_request;
}

/// Reading a block checks its sum.
Status read_through(const state::State& state) {
  return state.scan_uncached("", "", [](std::string_view, std::string_view) { return true; });
}

Result<base::Digest> digest_of_files(env::FileSystem& files, const std::string& directory) {
  BRAID_ASSIGN(const auto names, state::files_to_copy(files, directory));
  base::ByteWriter listing;
  for (const std::string& name : names) {
    base::Sha256 sum;
    const auto add = [&](std::uint64_t /*offset*/, std::string_view piece) -> Status {
      sum.update(piece);
      return Unit{};
    };
    BRAID_TRY(env::read_pieces(files, env::join(directory, name), add));
    listing.bytes(name);
    listing.array(sum.finish());
  }
  return base::sha256(listing.view());
}

Status copy_files(env::FileSystem& files, const std::string& from, const std::string& to) {
  BRAID_ASSIGN(const auto names, state::files_to_copy(files, from));
  BRAID_TRY(files.create_directory(to));
  for (const std::string& name : names) {
    BRAID_TRY(env::copy_file(files, env::join(from, name), env::join(to, name)));
  }
  return Unit{};
}

}  // namespace

std::optional<state::Applied> checkpointed_beyond(Position known, env::Env& env,
                                                  const std::string& directory,
                                                  const GraphId& graph) {
  const auto records = positions_in(env.files, directory);
  if (!records) return std::nullopt;
  for (const Position record : *records) {
    if (record <= known.next()) break;  // it has applied only what came before its record
    const std::string path = env::join(directory, std::to_string(record.value));
    const auto copy = state::RocksState::open_read_only(env, path, graph);
    if (copy && (*copy)->applied().position > known) return (*copy)->applied();
  }
  return std::nullopt;
}

std::string Checkpoints::path_of(Position record) const {
  return env::join(directory_, std::to_string(record.value));
}

std::vector<Position> Checkpoints::list() const {
  auto records = positions_in(env_.files, directory_);
  return records ? *std::move(records) : std::vector<Position>();
}

Position Checkpoints::last_attempt() const {
  std::vector<Position> attempts = list();
  const auto failed =
      env::read_file(env_.files, env::join(directory_, kFailedAttempt), kPositionDigitsMax);
  if (failed) attempts.push_back(position_named(*failed));
  Position last = archive::image_position(log_);  // an image serves the same purpose
  for (const Position attempt : attempts) {
    if (attempt <= log_.tail().last) last = std::max(last, attempt);
  }
  return last;
}

Status Checkpoints::check(const std::string& path, Position record) const {
  BRAID_ASSIGN(const log::Record read, log::read_one(log_, record));
  const auto recorded = commit::checkpoint_of(read);
  const auto digest = digest_of_files(env_.files, path);
  if (!digest && may_pass(digest.error())) return digest.error();
  if (recorded && digest && *digest == recorded->files) return Unit{};  // R4
  return Error(ErrorCode::corrupt, "a checkpoint is not what the log has recorded")
      .with("file", path)
      .with("remedy", "nothing is lost: remove this directory");
}

void Checkpoints::verify(const std::function<void(const Error&)>& found) const {
  const auto folder = env_.files.stat(directory_);  // first: a writer may make it meanwhile
  if (!folder && folder.error().code() == ErrorCode::not_found) return;
  const auto records = positions_in(env_.files, directory_);
  if (!records) {
    if (may_pass(records.error())) return found(records.error());
    return found(Error(ErrorCode::corrupt, "something else is where the checkpoints belong")
                     .with("file", directory_)
                     .with("remedy", "move it away"));
  }
  for (const Position record : *records) {
    if (record > log_.tail().last) continue;  // of a writer that is ahead of us
    const Status whole = check(path_of(record), record);
    if (!whole && env_.files.stat(path_of(record))) found(whole.error());  // or it went meanwhile
  }
}

Result<commit::Checkpoint> Checkpoints::examine(const std::string& path) const {
  BRAID_ASSIGN(const auto copy, state::RocksState::open_read_only(env_, path, log_.graph()));
  BRAID_TRY(read_through(*copy));
  BRAID_ASSIGN(const bool is_believed, is_believable(*copy, log_));
  if (!is_believed) {
    return Error(ErrorCode::corrupt, "a copy of the state contradicts the log").with("file", path);
  }
  BRAID_ASSIGN(const base::Digest files, digest_of_files(env_.files, path));
  return commit::Checkpoint{copy->applied(), files};
}

Result<Position> Checkpoints::add(state::State& state, const Recorder& record) const {
  BRAID_TRY(env::ensure_directory(env_.files, directory_));
  BRAID_TRY(env_.files.sync_directory(env::parent_of(directory_)));
  const std::string unfinished = env::join(directory_, kWorkInProgress);
  BRAID_TRY(state.checkpoint(unfinished));
  const auto checkpoint = examine(unfinished);
  if (!checkpoint) {
    BRAID_TRY(read_through(state));  // damage that was copied is named where it can be mended
    return checkpoint.error();
  }
  BRAID_ASSIGN(const Position position, record(*checkpoint));
  BRAID_TRY(env_.files.rename(unfinished, path_of(position)));
  BRAID_TRY(env_.files.sync_directory(directory_));
  return position;
}

Result<Position> Checkpoints::make(state::State& state, const Recorder& record) const {
  BRAID_TRY(remove_unfinished());
  BRAID_TRY(remove_all_but_one());  // first: there are never more than two
  auto made = add(state, record);
  // If these fail too, the next writer tidies up and tries again.
  const std::string failed = env::join(directory_, kFailedAttempt);
  if (made) {
    static_cast<void>(env_.files.remove(failed).ok());
  } else if (remove_unfinished()) {
    const std::string position = std::to_string(log_.tail().last.value);
    static_cast<void>(env::replace_file(env_.files, failed, position).ok());
  }
  return made;
}

Status Checkpoints::remove_all_but_one() const {
  bool has_whole = false;
  for (const Position record : list()) {
    if (!has_whole && record <= log_.tail().last) {
      const Status whole = check(path_of(record), record);
      has_whole = whole.ok();
      if (has_whole) continue;
      if (whole.error().code() != ErrorCode::corrupt) return whole;  // it may be good
    }
    BRAID_TRY(remove(record));
  }
  return Unit{};
}

Status Checkpoints::remove_up_to(Position last) const {
  for (const Position record : list()) {
    if (record <= last) BRAID_TRY(remove(record));
  }
  return Unit{};
}

Status Checkpoints::remove_all() const {
  for (const Position record : list()) BRAID_TRY(remove(record));
  return Unit{};
}

Result<std::unique_ptr<state::State>> Checkpoints::restore(Position record,
                                                           const std::string& to) const {
  const std::string unfinished = env::join(directory_, kWorkInProgress);
  BRAID_TRY(remove_unfinished());
  BRAID_TRY(state::RocksState::destroy(env_, to));
  BRAID_TRY(copy_files(env_.files, path_of(record), unfinished));
  BRAID_TRY(check(unfinished, record));
  BRAID_TRY(env_.files.rename(unfinished, to));
  BRAID_ASSIGN(std::unique_ptr<state::State> state,
               state::RocksState::open(env_, to, log_.graph()));
  BRAID_ASSIGN(const bool is_believed, is_believable(*state, log_));
  if (!is_believed) return Error(ErrorCode::corrupt, "a checkpoint contradicts the log");
  return state;
}

std::unique_ptr<state::State> Checkpoints::restore(const std::string& state_directory) const {
  for (const Position record : list()) {
    auto state = restore(record, state_directory);
    if (state) return *std::move(state);
    static_cast<void>(remove_unfinished().ok());  // whatever went wrong, the log has it all
  }
  return nullptr;
}

Status Checkpoints::remove(Position record) const {
  BRAID_TRY(remove_unfinished());
  BRAID_TRY(env_.files.rename(path_of(record), env::join(directory_, kWorkInProgress)));
  BRAID_TRY(env_.files.sync_directory(directory_));
  return remove_unfinished();
}

Status Checkpoints::remove_unfinished() const {
  // What a link leads to is not ours to delete.
  BRAID_TRY(env::refuse_link(env_.files, directory_));
  for (const std::string_view name : {kWorkInProgress, kWorkOfRocksDb}) {
    const std::string path = env::join(directory_, name);
    BRAID_ASSIGN(const bool is_link, env_.files.is_link(path));
    BRAID_TRY(is_link ? env_.files.remove(path) : state::RocksState::destroy(env_, path));
  }
  return Unit{};
}

}  // namespace braid::recovery
