// SPDX-License-Identifier: Apache-2.0
#include "store/stores.h"

#include <fmt/core.h>

#include "store/back_ends.h"
#include "store/object_log.h"

namespace braid::store {
namespace {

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
  if (first) {
    const auto refuses = refuses_second_write(objects, key);
    Status removed = objects.remove(key);
    if (!refuses) return refuses.error();
    if (*refuses) return removed;
  } else if (first.error().code() != ErrorCode::unsupported ||
             first.error().detail("status") == nullptr) {
    return first.error();
  }
  return Error(ErrorCode::unsupported,
               "the store does not honour conditional writes (If-None-Match), so two writers could "
               "overwrite each other's commits")
      .with("remedy", "upgrade the store, and check that no proxy removes the header");
}

}  // namespace braid::store
