// SPDX-License-Identifier: Apache-2.0
// The entry to this layer: makes the connections of a Bolt listener.
// Layer: bolt. Threads: any.
#pragma once

#include <cstdint>
#include <string>

#include "server/http/served_connection.h"
#include "server/pipeline/pipeline.h"

namespace braid::bolt {

/// The pipeline and the result outlive the connections.
Result<net::Protocol> open_protocol(server::Pipeline& pipeline,
                                    const std::string& advertised_address,
                                    std::uint32_t client_timeout_ms);

}  // namespace braid::bolt
