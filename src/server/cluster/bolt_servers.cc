// SPDX-License-Identifier: Apache-2.0
#include "server/cluster/bolt_servers.h"

#include <tuple>
#include <utility>

#include "base/env/env.h"
#include "base/util/coding.h"
#include "base/util/hash.h"
#include "formats/json/json.h"
#include "storage/remote/store/stores.h"

namespace braid::cluster {
namespace {

constexpr const char* kServersFolder = "servers/";
constexpr std::int64_t kEntryRenewalMs = 10'000;
constexpr std::int64_t kEntryCurrentMs = 3 * kEntryRenewalMs;
constexpr std::int64_t kEntryKeptMs = 3'600'000;

std::string entry_key(const std::string& url) {
  return kServersFolder + base::hex_of(base::sha256(url)).substr(0, 32);
}

}  // namespace

BoltServers::BoltServers(std::shared_ptr<store::ObjectStore> objects, BoltServer own)
    : objects_(std::move(objects)), own_(std::move(own)), key_(entry_key(own_.url)) {}

Status BoltServers::announce() {
  const env::Clock& clock = env::real_env().clock;
  if (clock.steady_ns() < due_ns_) return Unit{};
  BRAID_TRY(objects_->put(
      key_, json::to_text(json::object(
                {{"url", own_.url}, {"bolt", own_.address}, {"time_ms", clock.now_ms()}}))));
  due_ns_ = clock.steady_ns() + (kEntryRenewalMs * 1'000'000);
  std::ignore = store::remove_old_versions(*objects_, kServersFolder);
  return Unit{};
}

Status BoltServers::withdraw() { return objects_->remove(key_); }

Status BoltServers::strike_off(const std::string& url) {
  if (url.empty() || url == own_.url) return Unit{};
  return objects_->remove(entry_key(url));
}

Result<std::vector<BoltServer>> BoltServers::list() const {
  std::vector<BoltServer> servers;
  const std::int64_t now_ms = env::real_env().clock.now_ms();
  BRAID_ASSIGN(const auto found, objects_->list({.prefix = kServersFolder}));
  for (const store::ObjectInfo& object : found) {
    if (object.key == key_) continue;
    BRAID_ASSIGN(const auto text, objects_->get(object.key));
    const auto entry = json::parse_object(text.value_or(""));
    if (!entry) continue;
    const auto renewed_ms = json::member<std::int64_t>(*entry, "time_ms");
    if (renewed_ms < now_ms - kEntryKeptMs) std::ignore = objects_->remove(object.key);
    servers.push_back({json::text_in(*entry, "url"), json::text_in(*entry, "bolt"),
                       renewed_ms >= now_ms - kEntryCurrentMs});
  }
  return servers;
}

}  // namespace braid::cluster
