// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/stores.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "base/env/fork.h"
#include "base/env/mutex.h"
#include "base/util/assert.h"
#include "base/util/warnings.h"
#include "storage/remote/store/back_ends.h"
#include "storage/remote/store/object_log.h"

namespace braid::store {
namespace {

constexpr std::size_t kVersionsPerSweep = 50;

struct Warnings {
  env::Mutex mutex;
  /// Whether each has been taken.
  std::map<Warning, bool> texts BRAID_GUARDED_BY(mutex);
};

/// Never destroyed: a graph may still send requests while the process exits.
Warnings& process_warnings() { return env::per_process<Warnings>(); }

Result<Stores> open_stores(const env::Env& env, std::string_view location, Creation creation) {
  const LocationKind kind = kind_of(location);
  if (kind == LocationKind::kPostgres) return open_postgres(location, creation);
  BRAID_ASSIGN(const auto objects, kind == LocationKind::kS3
                                       ? open_s3(env, location)
                                       : open_directory(env, location, creation));
  return Stores{make_object_log(objects, env.workers), objects};
}

Result<bool> refuses_second_write(ObjectStore& objects, const std::string& key) {
  BRAID_ASSIGN(const bool is_overwritten, objects.put_if_absent(key, "second"));
  BRAID_ASSIGN(const auto stored, objects.get(key));
  return !is_overwritten && stored == "first";
}

Error no_conditional_writes() {
  return Error(ErrorCode::unsupported,
               "the store does not honour conditional writes (If-None-Match), so two writers could "
               "overwrite each other's commits")
      .with("remedy", "upgrade the store, and check that no proxy removes the header");
}

Error failed_probe(const Error& error) {
  const bool is_refused =
      error.code() == ErrorCode::unsupported && error.detail("status") != nullptr;
  return is_refused ? no_conditional_writes() : error;
}

Result<bool> remove_page_of_versions(ObjectStore& objects, std::string_view key_prefix) {
  BRAID_ASSIGN(const auto versions, objects.list_versions(key_prefix, kVersionsPerSweep));
  const bool is_full = versions.size() >= kVersionsPerSweep;
  std::string last_key;
  bool has_removed = false;
  for (const ObjectVersion& version : versions) {
    last_key = std::max(last_key, version.key);
    if (version.is_latest) continue;
    BRAID_TRY(objects.remove_version(version));
    has_removed = true;
  }
  // Without its delete marker, a key with older versions on the next page would reappear.
  for (const ObjectVersion& version : versions) {
    if (!version.is_latest || !version.is_delete_marker || (is_full && version.key == last_key))
      continue;
    BRAID_TRY(objects.remove_version(version));
    has_removed = true;
  }
  return is_full && has_removed;
}

}  // namespace

Result<Stores> connect(const env::Env& env, std::string_view location, Creation creation) {
  BRAID_ASSIGN(Stores stores, open_stores(env, location, creation));
  if (creation == Creation::kCreate)
    BRAID_TRY(check_conditional_writes(*stores.objects, env.random));
  return stores;
}

Status check_conditional_writes(ObjectStore& objects, env::Random& random) {
  const std::string key = fmt::format("probe/{:016x}{:016x}", random.u64(), random.u64());
  const auto first = objects.put_if_absent(key, "first");  // false after a lost reply
  if (!first) return failed_probe(first.error());
  const auto refuses = refuses_second_write(objects, key);
  Status removed = objects.remove(key);
  std::ignore = remove_old_versions(objects, key);
  if (!refuses) return refuses.error();
  return *refuses ? removed : no_conditional_writes();
}

Status recheck_conditional_writes(ObjectStore& objects) {
  for (int write = 0; write < 2; ++write) {
    const auto is_written = objects.put_if_absent("probe/writer", "probe");
    if (!is_written) return failed_probe(is_written.error());
    if (!*is_written) return Unit{};
  }
  std::ignore = remove_old_versions(objects, "probe/writer");
  return no_conditional_writes();
}

bool is_transient_key(std::string_view key) {
  return key.starts_with("lease/") || key.starts_with("readers/") || key.starts_with("probe/") ||
         key.starts_with("servers/");
}

Result<bool> remove_old_versions(ObjectStore& objects, std::string_view key_prefix) {
  BRAID_ASSERT(is_transient_key(key_prefix));
  if (!objects.has_seen_versions()) return false;
  Result<bool> has_more = remove_page_of_versions(objects, key_prefix);
  if (!has_more && has_more.error().kind() != ErrorKind::kUnavailable) {
    note_warning(base::note(
        "lease_versions",
        "the bucket keeps a version of each lease renewal, and refuses to delete them; allow "
        "s3:ListBucketVersions and s3:DeleteObjectVersion, or add a lifecycle rule that expires "
        "noncurrent versions below the graph's lease/, readers/, servers/ and probe/"));
  }
  return has_more;
}

void remove_backlog_of_versions(ObjectStore& objects, std::string_view key_prefix) {
  BRAID_ASSERT(is_transient_key(key_prefix));
  if (objects.versioning() != Versioning::kOn) return;
  for (std::size_t count = 0; count < kRemoveBatchKeys; count += kVersionsPerSweep) {
    const auto has_more = remove_page_of_versions(objects, key_prefix);
    if (!has_more || !*has_more) return;
  }
}

void note_warning(Warning text) {
  Warnings& warnings = process_warnings();
  const env::Lock lock(warnings.mutex);
  warnings.texts.emplace(std::move(text), false);
}

std::vector<Warning> take_warnings() {
  Warnings& warnings = process_warnings();
  const env::Lock lock(warnings.mutex);
  std::vector<Warning> fresh;
  for (auto& [text, is_taken] : warnings.texts) {
    if (!std::exchange(is_taken, true)) fresh.push_back(text);
  }
  return fresh;
}

}  // namespace braid::store
