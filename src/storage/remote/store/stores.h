// SPDX-License-Identifier: Apache-2.0
// Connects to the storage that a location names. Credentials come from the standard AWS_* and PG*
// settings. Threads: any.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "base/env/env.h"
#include "braid/warning.h"
#include "storage/remote/store/log_store.h"
#include "storage/remote/store/object_store.h"

namespace braid::store {

enum class LocationKind : std::uint8_t { kDirectory, kS3, kPostgres };

LocationKind kind_of(std::string_view location);
/// Without any password.
std::string printable(std::string_view location);

enum class Creation : std::uint8_t {
  kNone,    ///< changes nothing; missing tables or directories read as empty
  kCreate,  ///< creates the tables or the directory; a bucket must exist
};

struct Stores {
  /// In S3 or a directory it uses the keys below `log/` of `objects`.
  std::shared_ptr<LogStore> log;
  std::shared_ptr<ObjectStore> objects;
};

/// `location`: a directory, `s3://BUCKET/PREFIX` or `postgresql://HOST/DB?graph=NAME`. The parts of
/// `env` outlive the result. With kCreate it calls check_conditional_writes().
Result<Stores> connect(const env::Env& env, std::string_view location, Creation creation);

/// Writes a key below `probe/` twice and removes it. `unsupported` if the second write succeeds.
Status check_conditional_writes(ObjectStore& objects, env::Random& random);

/// The same for a writer that opens a graph. It keeps its key, so that it usually takes one request
/// and stores nothing.
Status recheck_conditional_writes(ObjectStore& objects);

/// Leases and probes. No log entry refers to them, and any process may delete them.
bool is_transient_key(std::string_view key);
/// In a bucket with versioning, permanently deletes some of the replaced versions and delete
/// markers of the transient keys that begin with `key_prefix`. True if there may be more. Sends no
/// request to other stores. A refusal is also noted as a warning.
Result<bool> remove_old_versions(ObjectStore& objects, std::string_view key_prefix);
/// The same for up to a thousand versions. It asks the store whether it keeps versions, because not
/// every store's replies show a suspended versioning.
void remove_backlog_of_versions(ObjectStore& objects, std::string_view key_prefix);

/// Notes a condition that the operator should know of, once in a process.
void note_warning(Warning text);
/// The warnings that were noted since the last call.
std::vector<Warning> take_warnings();

/// The requests of this process by kind, such as `s3.put` and `postgresql.append`.
std::map<std::string, std::uint64_t> request_counts();

}  // namespace braid::store
