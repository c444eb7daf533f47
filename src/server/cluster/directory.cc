// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/directory.h"

#include <algorithm>
#include <tuple>

#include "base/env/env.h"
#include "base/env/permissions.h"
#include "braid/storage.h"

namespace braid::cluster {
namespace {

constexpr std::size_t kCursorSecretBytes = 32;

env::FileSystem& disk() { return env::real_env().files; }

}  // namespace

Result<Directory> Directory::locate(const std::string& path) {
  auto root = disk().canonical(path);
  if (!root) {
    const std::string trimmed = path.substr(0, path.find_last_not_of('/') + 1);
    BRAID_ASSIGN(const std::string parent, disk().canonical(env::parent_of(trimmed)));
    root = env::join(parent, trimmed.substr(trimmed.rfind('/') + 1));
  }
  if (disk().stat(env::join(*root, "FORMAT"))) {
    return Error(ErrorCode::bad_request,
                 path + " is a graph; a cluster needs a directory of its own");
  }
  const std::string data = env::join(*root, "braid-data");
  const auto resolved = disk().canonical(data);
  return Directory(resolved ? *resolved : data);
}

bool Directory::exists() const { return !env::leads_nowhere(disk(), data_); }

Result<Graph> Directory::open_catalog(const OpenOptions& options) const {
  for (const std::string& path :
       {env::parent_of(data_), data_, data_ + "/graphs", data_ + "/staging"}) {
    if (disk().stat(path)) continue;
    BRAID_TRY(env::ensure_directory(disk(), path));
    BRAID_TRY(disk().sync_directory(env::parent_of(path)));
  }
  BRAID_ASSIGN(const auto graphs, disk().list(data_ + "/graphs"));
  // If graphs exist, a missing catalog has been lost, and must not be replaced by an empty one.
  auto catalog = graphs.empty() ? Graph::init(catalog_path(), catalog_schema(),
                                              {.if_not_exists = true, .actor = "cluster"}, options)
                                : Graph::open(catalog_path(), options);
  if (!catalog) return catalog.error().prefixed("cannot open the cluster catalog");
  BRAID_TRY(remove_leftovers(*catalog));
  return catalog;
}

Status Directory::remove_leftovers(const Graph& catalog) const {
  BRAID_ASSIGN(const auto contents, read_catalog(catalog));
  for (const auto& graph : contents.graphs) BRAID_TRY(publish(graph.second.incarnation));
  // A directory that cannot be removed only wastes space until the next attempt.
  BRAID_ASSIGN(const auto staged, disk().list(data_ + "/staging"));
  for (const std::string& name : staged) {
    if (Ulid::parse(name))
      std::ignore = env::remove_tree(disk(), env::join(data_ + "/staging", name));
  }
  BRAID_ASSIGN(const auto published, disk().list(data_ + "/graphs"));
  for (const std::string& name : published) {
    if (!Ulid::parse(name)) continue;
    BRAID_ASSIGN(const bool deleted, is_deleted(catalog, name));
    if (deleted) std::ignore = remove(name);
  }
  return Unit{};
}

Result<std::string> Directory::stage(const std::string& schema, const std::string& actor,
                                     const OpenOptions& options) const {
  std::string incarnation =
      env::make_ulid(env::real_env().clock, env::real_env().random).to_string();
  BRAID_ASSIGN(Graph graph,
               Graph::init(data_ + "/staging/" + incarnation, schema, {.actor = actor}, options));
  BRAID_TRY(graph.close());
  return incarnation;
}

Status Directory::publish(const std::string& incarnation) const {
  const std::string staged = data_ + "/staging/" + incarnation;
  if (env::leads_nowhere(disk(), staged)) return Unit{};
  BRAID_TRY(disk().rename(staged, graph_path(incarnation)));
  BRAID_TRY(disk().sync_directory(data_ + "/graphs"));
  return disk().sync_directory(data_ + "/staging");
}

Status Directory::remove(const std::string& incarnation) const {
  return env::remove_tree(disk(), graph_path(incarnation));
}

Result<Directory::Restore> Directory::begin_restore() const {
  if (exists()) {
    return Error(ErrorCode::already_exists, data_ + " exists, and a restore overwrites nothing")
        .with("remedy", "move it away, or restore into another directory");
  }
  const std::string root = env::parent_of(data_);
  const std::string path = data_ + ".restoring";
  BRAID_TRY(env::ensure_directory(disk(), root));
  BRAID_TRY(disk().sync_directory(env::parent_of(root)));
  BRAID_TRY(env::ensure_directory(disk(), path));
  BRAID_TRY(env::refuse_link(disk(), path));
  BRAID_ASSIGN(auto lock, disk().try_lock(path + "/LOCK", "another restore"));
  for (const char* const name : {"/catalog", "/graphs"}) {
    if (disk().stat(path + name)) BRAID_TRY(env::remove_tree(disk(), path + name));
  }
  BRAID_TRY(env::ensure_directory(disk(), path + "/graphs"));
  return Restore{Directory(path), std::move(lock)};
}

Status Directory::finish_restore(const Restore& restore) const {
  const std::string& path = restore.unfinished.data_;
  BRAID_TRY(disk().sync_directory(path + "/graphs"));
  BRAID_TRY(disk().sync_directory(path));
  BRAID_TRY(disk().rename(path, data_));
  BRAID_TRY(disk().remove(data_ + "/LOCK"));
  return disk().sync_directory(env::parent_of(data_));
}

std::string short_graph_name(const std::string& name) {
  constexpr std::string_view kSuffix = ".braid";
  return name.ends_with(kSuffix) ? name.substr(0, name.size() - kSuffix.size()) : "";
}

std::vector<std::string> names_of_graph(const std::string& name) {
  const std::string alias = short_graph_name(name);
  if (alias.empty()) return {name};
  return {name, alias};
}

std::string default_graph_name(std::string location) {
  if (is_storage_url(location)) {
    location = printable_location(location);
    const std::size_t parameter = std::min(location.find("?graph="), location.find("&graph="));
    if (parameter != std::string::npos) {
      location.erase(0, location.find('=', parameter) + 1);
      return location.substr(0, location.find('&'));
    }
    location = location.substr(0, location.find('?'));
  }
  location.erase(location.find_last_not_of('/') + 1);
  return location.substr(location.rfind('/') + 1);
}

std::string cursor_secret_of(const std::string& graph_path, bool may_write) {
  const std::string path = env::join(graph_path, "CURSOR_KEY");
  auto stored = env::read_file(disk(), path, kCursorSecretBytes);
  if (stored && stored->size() == kCursorSecretBytes) return *std::move(stored);
  std::string secret(kCursorSecretBytes, '\0');
  env::real_env().random.fill(secret.data(), secret.size());
  if (!may_write) return secret;
  const std::string unfinished = path + ".new";
  std::ignore = disk().remove(unfinished);
  if (env::write_private_file(unfinished, secret)) {
    env::copy_owner(graph_path, unfinished);
    if (disk().rename(unfinished, path)) std::ignore = disk().sync_directory(graph_path);
  }
  return secret;
}

}  // namespace braid::cluster
