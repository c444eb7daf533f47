// SPDX-License-Identifier: Apache-2.0
#include "engine/api/sparql_messages.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/http_status.h"
#include "engine/api/header_values.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

/// `prefix` is the parameter's name in lower case, followed by "=".
std::string_view header_parameter(std::string_view value, std::string_view prefix) {
  for (std::string_view part : split_trimmed(value, ';')) {
    if (!base::lower_case(part).starts_with(prefix)) continue;
    part.remove_prefix(prefix.size());
    return part.size() >= 2 && part.front() == '"' ? part.substr(1, part.size() - 2) : part;
  }
  return {};
}

/// The weight of the most specific range that matches.
double accept_weight(std::string_view accept, std::string_view offer) {
  const std::size_t plus = offer.find('+');
  const std::string ranges[] = {std::string(offer),
                                std::string(plus == std::string_view::npos ? offer
                                            : offer.ends_with("json")      ? kJsonMedia
                                                                           : "application/xml"),
                                std::string(offer.substr(0, offer.find('/'))) + "/*", "*/*"};
  double specificity = 1;
  for (const std::string& range : ranges) {
    for (const std::string_view item : split_trimmed(accept, ',')) {
      if (bare_media_type(item) != range) continue;
      return specificity * base::parse_number<double>(header_parameter(item, "q=")).value_or(1);
    }
    specificity -= 1e-6;  // breaks ties only: a weight has three decimals
  }
  return 0;
}

}  // namespace

Result<std::string> utf8_request_media(Call& call) {
  const std::string* const type = call.header("content-type");
  if (type == nullptr) return std::string();
  const std::string charset = base::lower_case(header_parameter(*type, "charset="));
  if (charset.empty() || charset == "utf-8" || charset == "us-ascii") return bare_media_type(*type);
  return base::http_error(415, ErrorCode::bad_request, "the request body must be in UTF-8");
}

Result<std::string> read_sparql_body(Call& call) {
  constexpr std::size_t kBytesMax = std::size_t{16} << 20U;
  BRAID_ASSIGN(std::string body, call.read_body(kBytesMax));
  BRAID_TRY(call.hold(2 * body.size()));  // its parameters or parts are copies
  if (body.size() <= kBytesMax) return body;
  return Error(ErrorCode::resource_limit, "the request body is larger than 16 MiB")
      .with("remedy", "send the data as one RDF document to /graphs/{graph}/rdf");
}

Result<std::string_view> negotiate_media(Call& call, std::span<const std::string_view> offers) {
  const std::string* const accept = call.header("accept");
  if (accept == nullptr || accept->empty()) return offers.front();
  std::string_view best;
  double best_weight = 0;
  for (const std::string_view offer : offers) {
    if (const double weight = accept_weight(*accept, offer); weight > best_weight) {
      best = offer;
      best_weight = weight;
    }
  }
  if (!best.empty()) return best;
  return base::http_error(406, ErrorCode::bad_request,
                          fmt::format("Accept must allow one of: {}", fmt::join(offers, ", ")));
}

BodyStream negotiated_body(Call& call, std::string_view media, const Snapshot& snapshot) {
  Headers headers = snapshot_headers(snapshot);
  headers.emplace_back("Vary", "Accept");
  return {call, std::string(media) + (media.starts_with("text/") ? "; charset=utf-8" : ""),
          std::move(headers)};
}

Status reply_with_receipt(Call& call, const Receipt& receipt, const WriteOptions& options,
                          int status, Headers headers) {
  Value::Object body;
  add_receipt(body, receipt, options);
  headers.emplace_back("Content-Type", kJsonMedia);
  return call.reply(std::move(body), status, std::move(headers));
}

Result<std::vector<FormPart>> split_multipart(std::string_view content_type,
                                              std::string_view body) {
  constexpr std::size_t kBoundaryBytesMax = 70;
  const std::string_view boundary = header_parameter(content_type, "boundary=");
  if (boundary.empty() || boundary.size() > kBoundaryBytesMax) {
    return Error(ErrorCode::bad_request, "Content-Type needs a boundary of 1 to 70 characters");
  }
  const std::string delimiter = "--" + std::string(boundary);
  std::vector<FormPart> parts;
  for (std::size_t at = body.find(delimiter); at != std::string_view::npos; ++at) {
    body.remove_prefix(at + delimiter.size());
    if (body.starts_with("--")) return parts;
    at = body.find("\n" + delimiter);
    if (at == std::string_view::npos) break;
    FormPart& part = parts.emplace_back(FormPart{.content = body.substr(0, at)});
    if (part.content.ends_with('\r')) part.content.remove_suffix(1);
    for (bool is_first = true; !part.content.empty(); is_first = false) {
      std::string_view line = part.content.substr(0, part.content.find('\n'));
      part.content.remove_prefix(std::min(line.size() + 1, part.content.size()));
      if (line.ends_with('\r')) line.remove_suffix(1);
      if (line.empty() && !is_first) break;
      const std::string name = base::lower_case(line.substr(0, line.find(':')));
      if (name == "content-type") part.content_type = split_trimmed(line, ':').back();
      if (name == "content-disposition") part.file_name = header_parameter(line, "filename=");
    }
  }
  return Error(ErrorCode::bad_request, "the multipart body ends before its closing boundary");
}

}  // namespace braid::api
