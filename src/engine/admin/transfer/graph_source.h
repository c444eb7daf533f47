// SPDX-License-Identifier: Apache-2.0
// Reads the records and files of a graph, on any back end.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "engine/admin/transfer/source.h"

namespace braid::engine::transfer {

class GraphSource final : public Source {
 public:
  using ReadLog = std::function<Status(Position first, Position last, const log::RecordVisitor&)>;

  GraphSource(env::FileSystem& files, std::string path, Origin from, ReadLog read_log)
      : files_(files),
        path_(std::move(path)),
        original_(path_),
        origin_(std::move(from)),
        read_log_(std::move(read_log)) {}

  const Origin& origin() const override { return origin_; }
  const std::string& original() const override { return original_; }
  /// For a graph that is itself a copy on its way.
  void set_original(std::string location) { original_ = std::move(location); }
  Status read_records(Position last, const log::RecordVisitor& visit) override {
    return read_after(origin_.start(), last, visit);
  }
  /// `corrupt` unless the records continue the chain of `before` up to `last`.
  Status read_after(log::LogTail before, Position last, const log::RecordVisitor& visit) const;
  Status read_stored(const DataFile& file, const ByteSink& sink) override;
  /// Reads the whole file, once.
  Result<bool> has(const DataFile& file) override;
  Result<std::vector<base::Digest>> chunks_of(const DataFile& file) override;
  /// Leaves out the altered actor names and adds their paths to `damaged`.
  Result<LooseFiles> read_loose_files(std::vector<std::string>& damaged) const;

 private:
  env::FileSystem& files_;
  const std::string path_;
  std::string original_;
  const Origin origin_;
  const ReadLog read_log_;
  std::map<std::string, bool> intact_;
};

/// An open graph as of one record. Cleanup keeps its files while this exists.
struct Capture {
  GraphCore& core;
  GraphSource source;
  std::shared_ptr<const void> root;
  HistoryPoint point = {};
  /// Without the chunks of fragments.
  FileSet files = {};
  LooseFiles loose = {};
  std::int64_t taken_ms = 0;
  /// With OnDamage::kSkip: the last commits may be absent, and the actor names that were left out.
  bool awaits_recovery = false;
  std::vector<Error> skipped = {};
};

enum class OnDamage : std::uint8_t { kFail, kSkip };

/// Authorises reading the whole graph and calls `work`. If that fails because a truncation has
/// replaced the log in the meantime, calls it again with a newer capture. The capture has all
/// acknowledged commits, as copy_graph() describes.
Status with_capture(const Graph& graph, OnDamage on_damage,
                    const std::function<Status(Capture&)>& work);

/// A copy or backup ignores packings (storage/archive/packing.h), so that it has every point.
enum class Packing : std::uint8_t { kIgnored, kCounts };
/// As of the newest truncation.
Result<Origin> origin_of(GraphCore& core, Packing packing = Packing::kIgnored);
/// The last commit up to the position.
Result<LastCommit> last_commit_up_to(const log::CommitLog& from, Position last);

/// The part of the log that is not archived.
const log::CommitLog& live_log(const GraphCore& core);

}  // namespace braid::engine::transfer
