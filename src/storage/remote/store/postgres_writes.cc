// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/postgres_writes.h"

#include <algorithm>
#include <initializer_list>

#include "base/util/coding.h"
#include "storage/remote/store/stores.h"

namespace braid::store {

std::string to_bigint(std::uint64_t value) {
  std::string bytes;
  base::put_big_endian(bytes, std::min<std::uint64_t>(value, INT64_MAX));
  return bytes;
}

void PostgresWrites::rely_on(Slot slot, std::string_view beginning) {
  const env::Lock lock(mutex_);
  entry_.first = slot;
  entry_.second = beginning;
}

std::pair<Slot, std::string> PostgresWrites::entry() {
  const env::Lock lock(mutex_);
  return entry_;
}

PostgresPool::Attempt PostgresWrites::entry_check() {
  if (entry().second.empty()) return {};
  return [this](env::PostgresConnection& connection, std::uint32_t stall_ms) {
    return check_entry(connection, stall_ms);
  };
}

Status PostgresWrites::check_entry(env::PostgresConnection& connection, std::uint32_t stall_ms) {
  constexpr std::string_view kSql = R"(
    SELECT FROM braid_log WHERE graph = $1 AND lsn = $2 AND step = $3
      AND substring(bytes FOR octet_length($4::bytea)) = $4::bytea)";
  // This writer may append another entry meanwhile, and truncate the checked one.
  for (std::pair<Slot, std::string> checked; checked != entry();) {
    checked = entry();
    BRAID_ASSIGN(const std::uint64_t count,
                 connection.run(kSql,
                                std::initializer_list<std::string_view>{
                                    graph_, to_bigint(checked.first.position),
                                    to_bigint(checked.first.step), checked.second},
                                stall_ms, {}));
    if (count > 0) return Unit{};
  }
  return Error(ErrorCode::fenced,
               "the log no longer has this writer's last entry, so it may delete nothing")
      .with("remedy", "open the graph again");
}

void PostgresWrites::note_object(std::string_view key) {
  const env::Lock lock(mutex_);
  if (!entry_.second.empty() && !is_transient_key(key))
    objects_[std::string(key)] = ++objects_count_;
}

void PostgresWrites::forget_object(std::string_view key) {
  const env::Lock lock(mutex_);
  objects_.erase(std::string(key));
}

std::uint64_t PostgresWrites::objects_count() {
  const env::Lock lock(mutex_);
  return objects_count_;
}

void PostgresWrites::forget_objects(std::uint64_t count) {
  const env::Lock lock(mutex_);
  std::erase_if(objects_, [count](const auto& object) { return object.second <= count; });
}

Result<bool> PostgresWrites::has_objects(env::PostgresConnection& connection,
                                         std::uint32_t stall_ms) {
  // The subquery makes it one index lookup for each key, however many objects the graph has.
  constexpr std::string_view kSql = R"(
    SELECT wanted FROM unnest(string_to_array($2::text, ' ')) wanted
    WHERE (SELECT size FROM braid_objects WHERE graph = $1 AND key = wanted) IS NULL)";
  std::string keys;
  std::uint64_t count = 0;
  {
    const env::Lock lock(mutex_);
    for (const auto& [key, number] : objects_) keys.append(keys.empty() ? "" : " ").append(key);
    count = objects_count_;
  }
  bool has_all = true;
  const auto visit_missing = [&](env::PostgresValues row) -> Status {
    const env::Lock lock(mutex_);
    // Another thread may have deleted it, and stored it again.
    const auto found = objects_.find(std::string(row.empty() ? "" : row[0]));
    if (found != objects_.end() && found->second <= count) has_all = false;
    return Unit{};
  };
  if (!keys.empty()) {
    BRAID_TRY(connection.run(kSql, std::initializer_list<std::string_view>{graph_, keys}, stall_ms,
                             visit_missing));
  }
  return has_all;
}

}  // namespace braid::store
