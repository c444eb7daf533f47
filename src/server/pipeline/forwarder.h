// SPDX-License-Identifier: Apache-2.0
// Sends a request to the server that is the writer of its graph. That server authenticates and
// authorises it again, so servers need no credentials for each other. A request is delivered at
// most once, and is never forwarded a second time.
// Layer: pipeline. Threads: any.
#pragma once

#include <atomic>
#include <cstdint>
#include <optional>

#include "server/cluster/cluster.h"
#include "server/http/proxy.h"

namespace braid::server {

class Forwarder {
 public:
  explicit Forwarder(const cluster::Cluster& graphs) : cluster_(graphs) {}

  /// Waits for a writer during a failover. Returns the status of the response that the client got,
  /// or nothing if this server has become the writer. After `unavailable`, nothing was written.
  Result<std::optional<int>> forward(cluster::SharedGraph& graph, net::Exchange& client,
                                     const env::Spool& body);
  /// Refuses a request that was forwarded for another graph, which happens if this server has the
  /// address of that graph's former writer. `graph` is null if the path names none.
  Status check_recipient(const net::RequestHead& head, const cluster::ServedGraph* graph) const;
  Status reload_authorities() { return proxy_.reload_authorities(); }
  std::uint64_t forwarded_count() const { return forwarded_count_; }

 private:
  const cluster::Cluster& cluster_;
  net::Proxy proxy_;
  std::atomic<std::uint64_t> forwarded_count_ = 0;
};

Error not_the_writer();

}  // namespace braid::server
