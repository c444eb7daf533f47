// SPDX-License-Identifier: Apache-2.0
// What the writer of a graph has stored in PostgreSQL and relies on. A failover to an asynchronous
// standby can lose it. Each check runs on the connection of the statement that needs it, and
// therefore on the same server. Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>

#include "storage/remote/store/log_store.h"
#include "storage/remote/store/postgres_pool.h"

namespace braid::store {

/// A parameter of type bigint, limited to 2^63 - 1.
std::string to_bigint(std::uint64_t value);

class PostgresWrites {
 public:
  explicit PostgresWrites(std::string graph) : graph_(std::move(graph)) {}

  /// As LogStore::rely_on(). Empty: no entry.
  void rely_on(Slot slot, std::string_view beginning);
  /// Fails with `fenced` unless the server has that entry. Empty if there is none.
  PostgresPool::Attempt entry_check();

  /// After the object was stored. The next entry may refer to it.
  void note_object(std::string_view key);
  /// Before the object is deleted.
  void forget_object(std::string_view key);
  /// How many objects have ever been noted.
  std::uint64_t objects_count();
  /// After an append: a server that has the entry also has the first `count` objects.
  void forget_objects(std::uint64_t count);
  /// Whether the server has all noted objects. Sends nothing if there are none.
  Result<bool> has_objects(env::PostgresConnection& connection, std::uint32_t stall_ms);

 private:
  Status check_entry(env::PostgresConnection& connection, std::uint32_t stall_ms);
  std::pair<Slot, std::string> entry();

  const std::string graph_;
  env::Mutex mutex_;
  std::pair<Slot, std::string> entry_ BRAID_GUARDED_BY(mutex_);
  /// The value of objects_count_ after each key was noted.
  std::map<std::string, std::uint64_t> objects_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t objects_count_ BRAID_GUARDED_BY(mutex_) = 0;
};

}  // namespace braid::store
