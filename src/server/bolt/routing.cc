// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/routing.h"

#include <algorithm>

#include "formats/json/json.h"
#include "server/cluster/shared_graph.h"

namespace braid::bolt {
namespace {

/// The writer also reads, so that the stale entry of a failed reader is never the only one.
Value::Object table_of(const Database& database, std::int64_t ttl_seconds,
                       const Value::List& writers, const Value::List& all) {
  const auto role = [](const char* name, const Value::List& addresses) -> Value {
    return json::object({{"role", name}, {"addresses", addresses}});
  };
  return json::object(
      {{"ttl", ttl_seconds},
       {"db", database.name},
       {"servers", Value::List{role("WRITE", writers), role("READ", all), role("ROUTE", all)}}});
}

}  // namespace

Result<Value::Object> routing_table(const Service& service, const Request& request,
                                    const Database& database, const std::string& dialled) {
  constexpr std::int64_t kSingleTtlSeconds = 300;
  constexpr std::int64_t kSharedTtlSeconds = 10;
  cluster::SharedGraph* const shared = database.is_system ? nullptr : request.served().shared;
  if (shared == nullptr) {  // the client's own address also works through a proxy or a port mapping
    const Value::List only = {Value(dialled.empty() ? service.advertised_address : dialled)};
    return table_of(database, kSingleTtlSeconds, only, only);
  }
  Value::List all = {Value(service.advertised_address)};
  Value::List writers = request.served().is_writer ? all : Value::List();
  shared->poll_soon();
  BRAID_ASSIGN(const auto others, shared->bolt_servers().list());
  const WriterLease lease = shared->placement().lease;
  for (const cluster::BoltServer& other : others) {
    const Value address = other.address;
    const bool is_writer = lease.state == WriterLease::State::kHeld && lease.address == other.url;
    if (lease.state == WriterLease::State::kExpired && lease.address == other.url) continue;
    if (is_writer) writers = {address};
    if ((is_writer || other.is_current) && std::ranges::count(all, address) == 0)
      all.push_back(address);
  }
  return table_of(database, kSharedTtlSeconds, writers, all);
}

}  // namespace braid::bolt
