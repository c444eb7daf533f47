// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/shared_checkpoints.h"

#include <algorithm>
#include <vector>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "storage/remote/cache_directory.h"

namespace braid::shared {
namespace {

/// `checkpoints/POSITION.whole` is written last, and sorts before the checkpoint's files.
constexpr std::string_view kWholeSuffix = ".whole";

std::string checkpoint_key(Position position) {
  return fmt::format("{}{}", kCheckpointsFolder, position.value);
}

Position position_in(std::string_view key) {
  if (!base::take_prefix(key, kCheckpointsFolder)) return {};
  return Position{base::leading_number<std::uint64_t>(key)};
}

}  // namespace

std::optional<Position> checkpoint_named(std::string_view name) {
  const Position position = position_in(name);
  return name == checkpoint_key(position) ? std::optional(position) : std::nullopt;
}

Status upload_checkpoint(env::FileSystem& files, const std::string& directory,
                         store::ObjectStore& objects, Position position) {
  BRAID_ASSIGN(const auto found, list_checkpoints(objects));
  BRAID_TRY(remove_checkpoints_before(objects, newest_checkpoint(found, position)));
  BRAID_ASSIGN(const auto names, files.list(directory));
  for (const std::string& name : names) {
    BRAID_ASSIGN(const auto file, files.map(env::join(directory, name)));
    BRAID_TRY(objects.put(env::join(checkpoint_key(position), name), file->bytes()));
  }
  return objects.put(checkpoint_key(position) + std::string(kWholeSuffix), "");
}

Result<std::vector<store::ObjectInfo>> list_checkpoints(store::ObjectStore& objects) {
  return objects.list({.prefix = std::string(kCheckpointsFolder)});
}

Position newest_checkpoint(const std::vector<store::ObjectInfo>& found, Position last) {
  Position newest;
  for (const store::ObjectInfo& object : found) {
    const Position position = position_in(object.key);
    if (object.key.ends_with(kWholeSuffix) && position <= last) newest = std::max(newest, position);
  }
  return newest;
}

Status download_checkpoint(store::ObjectStore& objects, Position position, env::FileSystem& files,
                           const std::string& root) {
  const std::string prefix = checkpoint_key(position) + '/';
  const std::string unfinished = env::join(root, "checkpoints/unfinished");
  BRAID_ASSIGN(const auto found, objects.list({.prefix = prefix}));
  BRAID_TRY(env::remove_tree(files, env::parent_of(unfinished)));
  BRAID_TRY(create_directories(files, unfinished));
  for (const store::ObjectInfo& object : found) {
    const std::string name = object.key.substr(prefix.size());
    if (name.empty() || name.find('/') != std::string::npos) continue;
    BRAID_ASSIGN(const auto file,
                 files.open(env::join(unfinished, name), env::OpenMode::kCreateNew));
    BRAID_TRY(objects.download(object.key, *file));
  }
  return files.rename(unfinished, env::join(root, checkpoint_key(position)));
}

Status remove_checkpoints_before(store::ObjectStore& objects, Position end) {
  BRAID_ASSIGN(const auto found, list_checkpoints(objects));
  std::vector<std::string> marks;
  std::vector<std::string> files;
  for (const store::ObjectInfo& object : found) {
    const Position position = position_in(object.key);
    if (position != Position{} && position < end)
      (object.key.ends_with(kWholeSuffix) ? marks : files).push_back(object.key);
  }
  BRAID_TRY(objects.remove_all(marks));
  return objects.remove_all(files);
}

}  // namespace braid::shared
