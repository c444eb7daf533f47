// SPDX-License-Identifier: Apache-2.0
// The routing table of a database, for drivers that connect with neo4j://.
// Layer: bolt. Threads: that of the request.
#pragma once

#include <string>

#include "server/bolt/request.h"

namespace braid::bolt {

/// `dialled` is the address by which the client has reached this server, if it has told it.
Result<Value::Object> routing_table(const Service& service, const Request& request,
                                    const Database& database, const std::string& dialled);

}  // namespace braid::bolt
