// SPDX-License-Identifier: Apache-2.0
// The simulated disk, but for the directories `state` and `checkpoints` of a graph: those are real
// ones, where RocksDB finds them. A death leaves them as they were then; a power cut may take some
// or all of the state.
// Threads: the scheduler's. RocksDB's own threads see the real files only.
#pragma once

#include <cstdlib>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/env/file_system.h"
#include "base/env/name_tree.h"
#include "base/env/real.h"
#include "base/util/assert.h"
#include "support/sim_time.h"

namespace braid::sim {

class RealState final : public env::FileSystem {
 public:
  /// `graph`: its directory on the simulated disk.
  RealState(env::FileSystem& files, std::string graph) : files_(files), graph_(std::move(graph)) {
    std::string pattern = "/dev/shm/braid-sim-XXXXXX";
    BRAID_ASSERT(mkdtemp(pattern.data()) != nullptr);
    place_ = pattern;
    std::filesystem::create_directory(real());
  }
  ~RealState() override { std::filesystem::remove_all(place_); }

  /// The process dies now. What it still does to the state while its objects end never happened.
  void kill() {
    std::filesystem::create_directory(killed());
    for (const char* const name : {kState, kCheckpoints}) replace(killed() + name, real() + name);
  }
  /// Its objects have ended.
  void bury() {
    if (!std::filesystem::exists(killed())) return;  // it died right after a flush
    replace(real(), killed());
    std::filesystem::remove_all(killed());
  }
  /// Takes what a power cut may take: the state goes back to what it was some time ago, loses the
  /// end of a file, or is gone.
  void cut_power(env::Xoshiro256& chance) {
    switch (chance.below(5)) {
      case 0: std::filesystem::remove_all(state()); break;
      case 1: replace(state(), older()); break;
      case 2: truncate_one(chance); break;
      default: break;
    }
    if (chance.one_in(2)) replace(older(), state());
  }

  /// How often the copy of a checkpoint had its digest, and was to become the state.
  std::uint64_t restored_count() const { return restored_count_; }

  std::string system_path(std::string_view path) const override {
    return is_real(path) ? real() + std::string(path.substr(graph_.size())) : std::string(path);
  }

  Result<std::unique_ptr<env::File>> open(std::string_view path, env::OpenMode mode) override {
    return at(path).open(system_path(path), mode);
  }
  Result<std::shared_ptr<const env::MappedFile>> map(std::string_view path) override {
    return at(path).map(system_path(path));
  }
  Result<std::vector<std::string>> list(std::string_view directory) override {
    return at(directory).list(system_path(directory));
  }
  Result<env::FileInfo> stat(std::string_view path) override {
    return at(path).stat(system_path(path));
  }
  Status create_directory(std::string_view path) override {
    return at(path).create_directory(system_path(path));
  }
  Status remove(std::string_view path) override { return at(path).remove(system_path(path)); }
  Status remove_directory(std::string_view path) override {
    return at(path).remove_directory(system_path(path));
  }
  Status rename(std::string_view from, std::string_view to) override {
    if (to == graph_ + kState) restored_count_ += 1;
    return at(from).rename(system_path(from), system_path(to));
  }
  Status sync_directory(std::string_view path) override {
    return at(path).sync_directory(system_path(path));
  }
  Result<std::unique_ptr<env::FileLock>> try_lock(std::string_view path,
                                                  std::string_view holder) override {
    return at(path).try_lock(system_path(path), holder);
  }
  Result<std::unique_ptr<env::FileLock>> try_share(std::string_view path,
                                                   env::Sharing sharing) override {
    return at(path).try_share(system_path(path), sharing);
  }
  Result<std::string> canonical(std::string_view path) override {
    if (!is_real(path)) return files_.canonical(path);
    BRAID_TRY(stat(path));
    return std::string(path);
  }
  Result<bool> is_link(std::string_view path) override {
    return at(path).is_link(system_path(path));
  }

 private:
  static constexpr const char* kState = "/state";
  static constexpr const char* kCheckpoints = "/checkpoints";

  std::string real() const { return place_ + "/graph"; }
  std::string state() const { return real() + kState; }
  std::string killed() const { return place_ + "/killed"; }
  std::string older() const { return place_ + "/older"; }
  bool is_real(std::string_view path) const {
    return env::is_within(path, graph_ + kState) || env::is_within(path, graph_ + kCheckpoints);
  }
  env::FileSystem& at(std::string_view path) {
    return is_real(path) ? env::posix_file_system() : files_;
  }

  /// With nothing, if there is nothing. RocksDB may remove files meanwhile.
  static void replace(const std::string& what, const std::string& by) {
    std::error_code ignored;
    std::filesystem::remove_all(what);
    std::filesystem::copy(by, what, std::filesystem::copy_options::recursive, ignored);
  }
  void truncate_one(env::Xoshiro256& chance) {
    std::vector<std::string> names;
    if (auto found = env::posix_file_system().list(state())) names = *std::move(found);
    if (names.empty()) return;
    const std::string path = state() + "/" + names[chance.below(names.size())];
    std::filesystem::resize_file(path, chance.below(std::filesystem::file_size(path) + 1));
  }

  env::FileSystem& files_;
  const std::string graph_;
  std::string place_;
  std::uint64_t restored_count_ = 0;
};

}  // namespace braid::sim
