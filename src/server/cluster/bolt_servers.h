// SPDX-License-Identifier: Apache-2.0
// The Bolt addresses of the servers of a graph in shared storage (docs/formats/shared.md). They
// only direct clients, so a stale entry costs a failed connection and nothing else.
// Layer: cluster. Threads: list() on any; the others on one at a time.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "braid/result.h"

namespace braid::store {
class ObjectStore;
}  // namespace braid::store

namespace braid::cluster {

struct BoltServer {
  /// As in WriterLease::address.
  std::string url;
  /// HOST:PORT.
  std::string address;
  /// Whether it has renewed its entry in time, by this server's clock.
  bool is_current = true;
};

class BoltServers {
 public:
  BoltServers(std::shared_ptr<store::ObjectStore> objects, BoltServer own);

  /// Writes this server's entry if that is due.
  Status announce();
  Status withdraw();
  /// Deletes the entry of a server that seems to hang. That server writes it again if it resumes.
  Status strike_off(const std::string& url);
  /// The other servers. It deletes the entries of those that have long been silent.
  Result<std::vector<BoltServer>> list() const;

 private:
  const std::shared_ptr<store::ObjectStore> objects_;
  const BoltServer own_;
  const std::string key_;
  std::int64_t due_ns_ = INT64_MIN;
};

}  // namespace braid::cluster
