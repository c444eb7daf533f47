// SPDX-License-Identifier: Apache-2.0
// The key-value store of a graph (docs/user/data/kv.md).
//
//   braid::kv::Store settings(graph, "settings");
//   auto receipt = settings.put("theme", "dark");
//   auto theme = settings.get("theme");
//
// To write several keys, or keys and graph rows, atomically, pass the operations of kv_requests.h
// to Graph::commit().
//
// Layer: core.
// Threads: any.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/domain_snapshot.h"
#include "braid/graph.h"
#include "braid/kv_requests.h"

namespace braid::kv {

struct Entry {
  std::string key;
  std::string value;
  friend bool operator==(const Entry&, const Entry&) = default;
};

struct ScanOptions {
  std::string prefix = {};
  /// Only keys greater than this one. Pass the last key of a page to get the next page.
  std::string after = {};
  /// 0: no limit.
  std::uint64_t limit = 0;
};

/// The value as of the snapshot; nullopt if the key does not exist.
inline Result<std::optional<std::string>> get(const Snapshot& snapshot, std::string_view key,
                                              std::string_view name_space = kDefaultNamespace) {
  const auto found = snapshot.read(
      {std::string(kDomain), "get", std::string(name_space), {{"key"}, {std::string(key)}}});
  if (!found) return found.error();
  if (found->rows.empty()) return std::optional<std::string>();
  return std::optional(found->rows.front().back().as<Blob>()->bytes);
}

/// The entries as of the snapshot, in byte order of their keys.
inline Result<std::vector<Entry>> scan(const Snapshot& snapshot, const ScanOptions& options = {},
                                       std::string_view name_space = kDefaultNamespace) {
  std::vector<Entry> entries;
  while (options.limit == 0 || entries.size() < options.limit) {
    const std::uint64_t left = options.limit == 0 ? 0 : options.limit - entries.size();
    const std::string& after = entries.empty() ? options.after : entries.back().key;
    const auto page =
        snapshot.read({std::string(kDomain),
                       "scan",
                       std::string(name_space),
                       {{"prefix", "after", "limit"}, {options.prefix, after, left}}});
    if (!page) return page.error();
    if (page->rows.empty()) break;
    for (const std::vector<Value>& row : page->rows) {
      entries.push_back({*row.front().as<std::string>(), row.back().as<Blob>()->bytes});
    }
  }
  return entries;
}

/// The namespaces that have at least one key, in byte order.
inline Result<std::vector<std::string>> namespaces(const Snapshot& snapshot) {
  const auto found =
      snapshot.read({std::string(kDomain), "namespaces", std::string(kDefaultNamespace)});
  if (!found) return found.error();
  std::vector<std::string> names;
  for (const std::vector<Value>& row : found->rows) names.push_back(*row.front().as<std::string>());
  return names;
}

/// One namespace of a graph. Each write is one commit; each read sees the latest commit. The Store
/// shares the graph handle. Errors: those of Graph::commit() and Snapshot::read().
class Store {
 public:
  explicit Store(Graph graph, std::string_view name_space = kDefaultNamespace)
      : graph_(std::move(graph)), namespace_(name_space) {}

  Result<Receipt> put(std::string_view key, std::string_view value,
                      const WriteOptions& options = {}) {
    return commit(kv::put(key, value, namespace_), options);
  }
  Result<Receipt> remove(std::string_view key, const WriteOptions& options = {}) {
    return commit(kv::remove(key, namespace_), options);
  }
  Result<Receipt> cas(std::string_view key, const Swap& swap, const WriteOptions& options = {}) {
    return commit(kv::cas(key, swap, namespace_), options);
  }

  Result<std::optional<std::string>> get(std::string_view key) const {
    const Result<Snapshot> snapshot = domain_snapshot(graph_);
    if (!snapshot) return snapshot.error();
    return kv::get(*snapshot, key, namespace_);
  }
  Result<std::vector<Entry>> scan(const ScanOptions& options = {}) const {
    const Result<Snapshot> snapshot = domain_snapshot(graph_);
    if (!snapshot) return snapshot.error();
    return kv::scan(*snapshot, options, namespace_);
  }

 private:
  Result<Receipt> commit(DomainRequest request, const WriteOptions& options) {
    Transaction transaction;
    transaction.operations.push_back(std::move(request));
    return graph_.commit(transaction, MutateOptions{options});
  }

  Graph graph_;
  std::string namespace_;
};

}  // namespace braid::kv
