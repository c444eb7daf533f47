// SPDX-License-Identifier: Apache-2.0
// Named byte strings in a directory, an S3 bucket or PostgreSQL.
// A key has parts of [A-Za-z0-9._-] joined by '/'. No key is the directory of another.
// A write is atomic, and durable when it returns. After `unavailable` it may still take effect.
// Transient failures are retried with backoff. Errors never contain a secret.
// Threads: any.
#pragma once

#include <cstdint>
#include <limits>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/file_system.h"
#include "braid/result.h"

namespace braid::store {

struct ObjectInfo {
  std::string key;
  std::uint64_t size_bytes = 0;
  /// Changes whenever the content does. Empty unless the listing asked for it and the store has
  /// one.
  std::string fingerprint = {};
};

/// Whether a store keeps the objects that are replaced or removed.
enum class Versioning : std::uint8_t { kOff, kOn, kUnknown };

struct ObjectVersion {
  std::string key;
  std::string id;
  bool is_latest = false;
  bool is_delete_marker = false;
};

/// A part of an object.
struct ObjectRange {
  std::uint64_t object_bytes = 0;
  std::uint64_t offset = 0;
  std::string bytes;
};

/// The most keys that one request removes.
inline constexpr std::size_t kRemoveBatchKeys = 1000;

struct Listing {
  /// Empty, or ends with '/'.
  std::string prefix = {};
  std::string start_after = {};
  std::size_t count_max = std::numeric_limits<std::size_t>::max();
  bool with_fingerprints = false;
};

class ObjectStore {
 public:
  virtual ~ObjectStore() = default;

  /// Creates or replaces the object. A large one is sent in parts.
  virtual Status put(std::string_view key, std::string_view bytes) = 0;
  /// False if the key exists, which a retry of this same call may have caused.
  virtual Result<bool> put_if_absent(std::string_view key, std::string_view bytes) = 0;
  virtual Result<std::optional<std::string>> get(std::string_view key) = 0;
  /// Writes the object to an empty file with bounded memory, and does not sync. False if absent.
  virtual Result<bool> download(std::string_view key, env::File& to) = 0;
  /// The bytes from `offset` on, fewer than `size` only at the object's end, or else the whole
  /// object, which a server may send instead. Nothing if it is absent. Requires: size > 0.
  virtual Result<std::optional<ObjectRange>> get_range(std::string_view key, std::uint64_t offset,
                                                       std::uint64_t size) = 0;
  virtual Result<std::optional<std::uint64_t>> size(std::string_view key) = 0;
  /// Whole keys at any depth, in byte order.
  virtual Result<std::vector<ObjectInfo>> list(const Listing& listing) = 0;
  /// Succeeds if the object is absent.
  virtual Status remove(std::string_view key) = 0;
  /// As remove(), in any order and in as few requests as possible. After an error, any may remain.
  virtual Status remove_all(std::span<const std::string> keys) {
    for (const std::string& key : keys) BRAID_TRY(remove(key));
    return Unit{};
  }

  /// kOn also if versioning is suspended, because the earlier versions remain. May send a request.
  virtual Versioning versioning() { return Versioning::kOff; }
  /// Whether the reply to a write has named a version. Sends no request.
  virtual bool has_seen_versions() const { return false; }
  /// One request. `key_prefix` need not end with '/'.
  virtual Result<std::vector<ObjectVersion>> list_versions(std::string_view /*key_prefix*/,
                                                           std::size_t /*count_max*/) {
    return std::vector<ObjectVersion>();
  }
  /// Removes it permanently. Succeeds if it is absent.
  virtual Status remove_version(const ObjectVersion& /*version*/) { return Unit{}; }
};

}  // namespace braid::store
