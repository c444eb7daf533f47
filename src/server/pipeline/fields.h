// SPDX-License-Identifier: Apache-2.0
// Reads the fields of an HTTP request.
// Layer: pipeline. Threads: pure; any thread.
#pragma once

#include <string_view>

#include "engine/api/fields.h"
#include "formats/json/json.h"
#include "server/pipeline/router.h"

namespace braid::server {

/// Joins the path, the query string and the JSON body, which may be empty.
Result<Value::Object> parse_fields(const Match& match, std::string_view body,
                                   const json::Hold& hold = {});

}  // namespace braid::server
