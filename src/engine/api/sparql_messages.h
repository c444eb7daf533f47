// SPDX-License-Identifier: Apache-2.0
// The request bodies and responses that the SPARQL and graph store routes share.
// Layer: api. Threads: that of the call.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "engine/api/response.h"

namespace braid::api {

/// The Content-Type without parameters. Status 415 if it names a character set other than UTF-8.
Result<std::string> utf8_request_media(Call& call);
/// `resource_limit` beyond 16 MiB.
Result<std::string> read_sparql_body(Call& call);
/// Status 406 if the Accept header admits none of the offers.
Result<std::string_view> negotiate_media(Call& call, std::span<const std::string_view> offers);
BodyStream negotiated_body(Call& call, std::string_view media, const Snapshot& snapshot);
Status reply_with_receipt(Call& call, const Receipt& receipt, const WriteOptions& options,
                          int status = 200, Headers headers = {});

struct FormPart {
  std::string_view content_type = {};
  std::string_view file_name = {};
  std::string_view content = {};
};
/// Splits multipart/form-data (RFC 7578). The parts point into `body`.
Result<std::vector<FormPart>> split_multipart(std::string_view content_type, std::string_view body);

}  // namespace braid::api
