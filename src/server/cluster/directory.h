// SPDX-License-Identifier: Apache-2.0
// The files of a cluster (docs/formats/cluster.md). A graph is built under staging/, committed to
// the catalog, and then moved to graphs/. A directory there is removed only if the catalog records
// its deletion, so a lost or outdated catalog destroys no data.
// Layer: cluster. Threads: one at a time.
#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/env/file_system.h"
#include "server/cluster/catalog.h"

namespace braid::cluster {

class Directory {
 public:
  /// The directory need not exist, but its parent must.
  static Result<Directory> locate(const std::string& path);

  std::string catalog_path() const { return data_ + "/catalog"; }
  std::string graph_path(const std::string& incarnation) const {
    return data_ + "/graphs/" + incarnation;
  }
  bool exists() const;

  /// Creates what is missing, and cleans up after interrupted creations and deletions.
  Result<Graph> open_catalog(const OpenOptions& options) const;
  /// Builds an empty graph, and returns its incarnation.
  Result<std::string> stage(const std::string& schema, const std::string& actor,
                            const OpenOptions& options) const;
  /// Moves a committed graph to graph_path(), unless it is already there.
  Status publish(const std::string& incarnation) const;
  /// Requires: the deletion is committed.
  Status remove(const std::string& incarnation) const;

  struct Restore;
  /// An empty directory beside this one, to be filled. `already_exists` if this one exists.
  Result<Restore> begin_restore() const;
  /// Moves it into place.
  Status finish_restore(const Restore& restore) const;

 private:
  explicit Directory(std::string data) : data_(std::move(data)) {}
  Status remove_leftovers(const Graph& catalog) const;

  std::string data_;
};

struct Directory::Restore {
  Directory unfinished;
  std::unique_ptr<env::FileLock> lock;
};

/// Reads or creates the key of a graph's cursor MACs. If a new key cannot be stored, as on a full
/// disk, cursors last only as long as the caller keeps it.
std::string cursor_secret_of(const std::string& graph_path, bool may_write);
/// The parameter `graph` of a storage URL, or else the last component of the path.
std::string default_graph_name(std::string location);
/// "shop" for "shop.braid"; empty for a name without that suffix.
std::string short_graph_name(const std::string& name);
/// The names of a graph that is not in a cluster, with and without ".braid".
std::vector<std::string> names_of_graph(const std::string& name);

}  // namespace braid::cluster
