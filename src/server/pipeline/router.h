// SPDX-License-Identifier: Apache-2.0
// Finds the route of a URL, and reads the fields of its request. The path is split before it is
// decoded, and is never normalised, so a placeholder can hold `/` and `..`.
// Layer: pipeline. Threads: any.
#pragma once

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "engine/api/fields.h"
#include "engine/api/header_values.h"
#include "formats/json/json.h"
#include "server/pipeline/call.h"

namespace braid::server {

using api::UrlParameters;

struct Match {
  const Route* route = nullptr;
  UrlParameters placeholders = {};
  UrlParameters query = {};
};

class Router {
 public:
  /// `routes` must outlive the router.
  explicit Router(const Routes& routes);
  /// A literal segment takes precedence over a placeholder. HEAD also matches a GET route.
  Result<Match> match(std::string_view method, std::string_view target) const;

 private:
  struct Pattern {
    const Route* route;
    std::vector<std::string_view> segments;
  };
  std::vector<Pattern> patterns_;
};

/// Joins the path, the query string and the JSON body, which may be empty.
Result<Value::Object> parse_fields(const Match& match, std::string_view body,
                                   const json::Hold& hold = {});

}  // namespace braid::server
