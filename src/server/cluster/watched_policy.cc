// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/watched_policy.h"

#include <cstdint>

namespace braid::cluster {
namespace {

bool is_same_reading(const Result<SourceFile>& one, const Result<SourceFile>& other) {
  if (one && other) return *one == *other;
  return !one && !other && one.error().message() == other.error().message();
}

/// The first part of a file that is still being written may be a valid policy without its
/// restrictions.
Result<SourceFile> settled(const std::string& path, Result<SourceFile> read) {
  constexpr std::int64_t kQuietNs = 150'000'000;
  constexpr int kReadingsMax = 20;
  env::Mutex mutex;
  env::CondVar timer;
  const env::Lock lock(mutex);
  for (int i = 0; i < kReadingsMax; ++i) {
    timer.wait_for(mutex, kQuietNs);
    Result<SourceFile> again = SourceFiles::on_disk().read(path);
    if (is_same_reading(read, again)) return again;
    read = std::move(again);
  }
  return Error(ErrorCode::unavailable, path + " keeps changing");
}

}  // namespace

Status WatchedPolicy::open(std::string path) {
  path_ = std::move(path);
  return refresh(true) ? get()->validity() : Status(Unit{});
}

bool WatchedPolicy::refresh(bool is_forced, const FindSlip& find_slip) {
  if (path_.empty()) return false;
  Result<SourceFile> read = SourceFiles::on_disk().read(path_);
  if (!is_forced) {
    if (is_same_reading(read, source_)) return false;
    read = settled(path_, std::move(read));
    if (is_same_reading(read, source_)) return false;
  }
  take(std::move(read), find_slip);
  return true;
}

void WatchedPolicy::take(Result<SourceFile> read, const FindSlip& find_slip) {
  source_ = std::move(read);
  using Parsed = Result<std::shared_ptr<const policy::Policy>>;
  const Parsed parsed =
      source_ ? policy::Policy::parse(source_->text, path_) : Parsed(source_.error());
  auto next = parsed ? *parsed : policy::Policy::invalid(parsed.error());
  if (find_slip) next->set_slip(find_slip(*next));
  const env::Lock lock(mutex_);
  current_.swap(next);
  by_graph_.clear();
}

std::shared_ptr<const policy::Policy> WatchedPolicy::get() const {
  const env::Lock lock(mutex_);
  return current_;
}

std::shared_ptr<const policy::Policy> WatchedPolicy::for_graph(const std::string& graph,
                                                               const std::string& alias) const {
  const env::Lock lock(mutex_);
  if (alias.empty() || current_ == nullptr) return current_;
  auto& bound = by_graph_[graph];
  if (bound == nullptr) bound = policy::Policy::for_graph(current_, graph, {alias});
  return bound;
}

}  // namespace braid::cluster
