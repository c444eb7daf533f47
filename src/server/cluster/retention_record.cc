// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/retention_record.h"

#include <algorithm>
#include <string_view>
#include <tuple>

#include "base/env/env.h"
#include "base/env/permissions.h"
#include "formats/json/json.h"
#include "server/cluster/shared_graph.h"
#include "storage/remote/store/object_store.h"

namespace braid::cluster {
namespace {

constexpr std::string_view kRetentionKey = "RETENTION";
constexpr std::uint64_t kRetentionBytesMax = 65'536;

Result<std::string> read_retention_text(const std::string& path, const SharedGraph* shared) {
  if (shared == nullptr)
    return env::read_file(env::real_env().files, env::join(path, kRetentionKey),
                          kRetentionBytesMax);
  BRAID_ASSIGN(const auto objects, shared->connect());
  BRAID_ASSIGN(const auto text, objects->get(kRetentionKey));
  return text.value_or("");
}

}  // namespace

RetentionRecord read_retention_record(const std::string& path, const SharedGraph* shared) {
  const auto text = read_retention_text(path, shared);
  if (!text) return {};
  const auto members = json::parse_object(*text);
  if (!members) return {};
  const auto number = [&](std::string_view name) {
    return std::max<std::int64_t>(0, json::member<std::int64_t>(*members, name));
  };
  return {.round_ms = number("round_ms"),
          .settings = json::text_in(*members, "settings"),
          .backup_ms = number("backup_ms"),
          .backup = {json::text_in(*members, "place"), static_cast<std::uint64_t>(number("number")),
                     number("taken_ms")},
          .version = static_cast<std::uint64_t>(number("version"))};
}

Status write_retention_record(const std::string& path, const SharedGraph* shared,
                              const RetentionRecord& record) {
  const std::string text =
      json::to_text(json::object({{"round_ms", record.round_ms},
                                  {"settings", record.settings},
                                  {"backup_ms", record.backup_ms},
                                  {"place", record.backup.place},
                                  {"number", static_cast<std::int64_t>(record.backup.number)},
                                  {"taken_ms", record.backup.taken_ms},
                                  {"version", static_cast<std::int64_t>(record.version)}}));
  if (shared != nullptr) {
    BRAID_ASSIGN(const auto objects, shared->connect());
    return objects->put(kRetentionKey, text);
  }
  env::FileSystem& files = env::real_env().files;
  const std::string file = env::join(path, kRetentionKey);
  std::ignore = files.remove(file + ".new");  // A server of another user may have left it.
  BRAID_TRY(env::replace_file(files, file, text));
  env::copy_owner(path, file);
  return Unit{};
}

}  // namespace braid::cluster
