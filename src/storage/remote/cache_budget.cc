// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/cache_budget.h"

#include <tuple>
#include <utility>

namespace braid::shared {

void CacheBudget::add(const std::string& path, std::uint64_t size_bytes) {
  const env::Lock lock(mutex_);
  forget(path);
  while (bytes_ + size_bytes > bytes_max_ && !by_use_.empty()) {
    const std::string oldest = by_use_.front().path;
    std::ignore = files_.remove(oldest);
    forget(oldest);
  }
  by_path_[path] = by_use_.insert(by_use_.end(), {path, size_bytes});
  bytes_ += size_bytes;
}

void CacheBudget::record(const std::string& path, std::uint64_t size_bytes) {
  const env::Lock lock(mutex_);
  forget(path);
  by_path_[path] = by_use_.insert(by_use_.end(), {path, size_bytes});
  bytes_ += size_bytes;
}

std::map<std::string, std::uint64_t> CacheBudget::excess() const {
  const env::Lock lock(mutex_);
  std::map<std::string, std::uint64_t> oldest;
  if (bytes_ <= bytes_max_) return oldest;
  std::uint64_t left_bytes = bytes_;
  for (const Item& item : by_use_) {
    if (left_bytes <= bytes_max_ - (bytes_max_ / 20) || &item == &by_use_.back()) break;
    if (item.size_bytes > 0) oldest.emplace(item.path, item.size_bytes);
    left_bytes -= item.size_bytes;
  }
  return oldest;
}

std::map<std::string, std::uint64_t> CacheBudget::oldest(bool wants_all) const {
  const env::Lock lock(mutex_);
  std::map<std::string, std::uint64_t> files;
  for (const Item& item : by_use_) {
    if (!wants_all && 2 * files.size() >= by_use_.size()) break;
    files.emplace(item.path, item.size_bytes);
  }
  return files;
}

bool CacheBudget::is_over_limit() const {
  const env::Lock lock(mutex_);
  return bytes_ > bytes_max_;
}

void CacheBudget::exempt(std::string_view path) {
  const env::Lock lock(mutex_);
  if (const auto found = by_path_.find(path); found != by_path_.end())
    bytes_ -= std::exchange(found->second->size_bytes, 0);
}

bool CacheBudget::use(std::string_view path) {
  const env::Lock lock(mutex_);
  const auto found = by_path_.find(path);
  if (found == by_path_.end()) return false;
  by_use_.splice(by_use_.end(), by_use_, found->second);
  return true;
}

void CacheBudget::remove(std::string_view path) {
  const env::Lock lock(mutex_);
  std::ignore = files_.remove(path);
  forget(path);
}

std::vector<std::string> CacheBudget::paths() const {
  const env::Lock lock(mutex_);
  std::vector<std::string> all;
  all.reserve(by_path_.size());
  for (const auto& [path, item] : by_path_) all.push_back(path);
  return all;
}

void CacheBudget::forget(std::string_view path) {
  const auto found = by_path_.find(path);
  if (found == by_path_.end()) return;
  bytes_ -= found->second->size_bytes;
  by_use_.erase(found->second);
  by_path_.erase(found);
}

}  // namespace braid::shared
