// SPDX-License-Identifier: Apache-2.0
// The HTTP requests of LOAD and SERVICE, which reach only the hosts that the operator lists.
// Threads: any.
#pragma once

#include <string>

#include "base/env/http.h"

namespace braid::engine {

struct FetchedDocument {
  /// After redirects.
  std::string url;
  std::string content_type;
  std::string body;
};

/// `denied` unless BRAID_SPARQL_ALLOWED_HOSTS lists the host of the URL and of each redirect.
Result<FetchedDocument> fetch_from_allowed_host(env::HttpRequest request);

}  // namespace braid::engine
