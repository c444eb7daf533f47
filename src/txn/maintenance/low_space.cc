// SPDX-License-Identifier: Apache-2.0
// Maintenance on a disk that is nearly full.
#include "txn/maintenance/low_space.h"

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/env/real.h"
#include "txn/maintenance/maintenance.h"

namespace braid::maintenance {
namespace {

constexpr std::uint64_t kReserveStepBytes = std::uint64_t{1} << 20;
constexpr std::uint64_t kReserveBytesMax = std::uint64_t{256} << 20;
constexpr std::uint64_t kDataPerReservedByte = 16;

/// Counts up to about `enough` bytes.
std::uint64_t folder_bytes(env::FileSystem& files, const std::string& folder, std::uint64_t enough,
                           int depth) {
  std::uint64_t bytes = 0;
  const auto names = files.list(folder);
  for (std::size_t i = 0; names && i < names->size() && bytes < enough; ++i) {
    const std::string path = env::join(folder, (*names)[i]);
    const auto info = files.stat(path);
    if (!info) continue;
    constexpr std::uint64_t kDiskBlockBytes = 4096;
    bytes += info->is_directory && depth > 0 ? folder_bytes(files, path, enough - bytes, depth - 1)
                                             : std::max(info->size_bytes, kDiskBlockBytes);
  }
  return bytes;
}

std::uint64_t wanted_reserve(env::FileSystem& files, const std::string& directory,
                             const table::Layers& layers) {
  std::uint64_t bytes =
      folder_bytes(files, env::join(directory, "log"), kReserveBytesMax * kDataPerReservedByte, 0);
  bytes -= std::min(bytes, 2 * kReserveStepBytes);  // the log of an empty graph
  std::set<std::string_view> counted;
  for (const table::PinnedFragment& fragment : layers.all()) {
    if (counted.insert(fragment.pin->object).second) bytes += fragment.pin->size_bytes;
  }
  // These are deleted with little space, so they only decide whether there is a reserve.
  for (const std::string_view folder : {"archive", "objects/blobs"}) {
    if (bytes <= kReserveStepBytes)
      bytes += folder_bytes(files, env::join(directory, folder), kReserveStepBytes + 1, 1);
  }
  if (bytes <= kReserveStepBytes) return 0;
  const std::uint64_t share = bytes / kDataPerReservedByte / kReserveStepBytes * kReserveStepBytes;
  return std::clamp(share, env::SpaceReserve::kBytesMin, kReserveBytesMax);
}

table::FoldOptions without_compaction(table::FoldOptions options) {
  options.compact_all = false;
  options.live_percent_min = 0;
  options.small_fragments_max = SIZE_MAX;
  return options;
}

}  // namespace

std::shared_ptr<env::SpaceReserve> open_space_reserve(env::Env& env, const std::string& directory,
                                                      const manifest::RootHolder& roots) {
  if (!env::is_real(env.files)) return nullptr;
  return std::make_shared<env::SpaceReserve>(env, env::join(directory, "RESERVE"),
                                             [&env, directory, &roots] {
                                               const auto layers = roots.get()->layers;
                                               return wanted_reserve(env.files, directory, *layers);
                                             });
}

Result<std::optional<Maintenance::Folded>> Maintenance::fold_within_space(
    const Table& table, const table::FoldOptions& options, bool is_low) {
  // A compaction frees nothing until cleanup runs, so it must not use the reserve.
  auto folded = fold(table, is_low ? without_compaction(options) : options);
  if (folded || is_low || folded.error().code() != ErrorCode::no_space) return folded;
  const auto loan = parts_.writer.borrow_space();
  auto flushed = fold(table, without_compaction(options));
  return options.compact_all ? folded : flushed;
}

Status Maintenance::compact_file_by_file(CleanupReport& report) {
  std::vector<std::tuple<std::uint64_t, Table, std::string>> candidates;
  const auto layers = parts_.roots.get()->layers;
  // A file that another retained version uses would stay.
  std::map<std::string, std::size_t> uses;
  for (const table::PinnedFragment& fragment : layers->all()) ++uses[fragment.pin->object];
  for (const auto& [key, files] : layers->tables()) {
    if (files->folds.empty() || !files->expiry_of(files->folds.back()->up_to)) continue;
    for (const table::PinnedFragment& fragment : files->folds.back()->fragments) {
      if (fragment.deletes == nullptr || uses[fragment.pin->object] > 1) continue;
      const std::uint64_t rows = fragment.pin->summary.rows;
      const std::uint64_t live_bytes =
          fragment.pin->size_bytes * (rows - fragment.deletes->rows) / rows;
      candidates.emplace_back(live_bytes, key, fragment.pin->object);
    }
  }
  std::ranges::sort(candidates);  // each makes space for a larger one
  for (const auto& [live_bytes, key, object] : candidates) {
    if (yields() || report.kept_for_reader) break;
    table::FoldOptions one = without_compaction(options_.fold);
    one.rewritten = {object};
    const auto folded = fold(key, one);
    if (!folded && folded.error().code() == ErrorCode::no_space) break;
    if (!folded) return folded.error();
    const std::uint64_t removed = report.files_removed;
    BRAID_TRY(raise_floors(Confirmed::kKept));
    BRAID_TRY(sweep(report));
    if (*folded && report.files_removed == removed) break;  // the old file is still needed
  }
  return Unit{};
}

Status Maintenance::replace_value_files_in_turns(CleanupReport& report) {
  for (std::size_t count = 1; count > 0 && !yields() && !report.kept_for_reader;) {
    const Status prepared = prepare_floors(count);
    if (!prepared && prepared.error().code() != ErrorCode::no_space) return prepared.error();
    const std::uint64_t removed = report.files_removed;
    BRAID_TRY(give_history_up(Confirmed::kKept, report));
    if (prepared && report.files_removed == removed) break;
    count = prepared ? 2 * count : count / 2;
  }
  return Unit{};
}

}  // namespace braid::maintenance
