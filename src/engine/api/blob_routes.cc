// SPDX-License-Identifier: Apache-2.0
// /blob: the Blob property of one row. Its entity tag is the SHA-256 of its bytes.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/coding.h"
#include "base/util/hash.h"
#include "base/util/http_status.h"
#include "engine/api/header_values.h"
#include "engine/api/response.h"
#include "engine/api/route_groups.h"
#include "engine/data/blob_property.h"
#include "formats/json/json.h"

namespace braid::api {
namespace {

RowName selected_row(const Call& call) {
  return {call.text("type"), call.text("id"), call.text("entity") == "edge"};
}

std::string entity_tag(const blob::Info& info) { return '"' + info.digest + '"'; }

Value::Object blob_response(const Call& call, const std::optional<blob::Info>& info) {
  const Value selector = json::object({{"entity", call.text("entity", "node")},
                                       {"type", call.text("type")},
                                       {"id", call.text("id")},
                                       {"property", call.text("property")}});
  Value::Object body = json::object(
      {{"selector", selector}, {"branch", call.branch()}, {"kind", info ? "managed" : "null"}});
  if (!info) return body;
  json::set(body, "size", info->size_bytes);
  json::set(body, "etag", entity_tag(*info));
  return body;
}

bool matches_tags(const std::string& header, const blob::Info& info, bool includes_weak) {
  return std::ranges::any_of(parse_entity_tags(header, includes_weak), [&](const std::string& tag) {
    return tag == "*" || tag == info.digest;
  });
}

Status refuse_range(Call& call, std::uint64_t size) {
  const Error error =
      base::http_error(416, ErrorCode::bad_request,
                       fmt::format("the range is outside the value, which has {} bytes", size));
  return call.reply(call.error_body(error), 416,
                    {{"Content-Type", std::string(kJsonMedia)},
                     {"Content-Range", fmt::format("bytes */{}", size)}});
}

Status handle_blob_get(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  const RowName row = selected_row(call);
  const std::string property = call.text("property");
  BRAID_ASSIGN(const blob::Info info, blob::stat_property(snapshot, row, property));
  if (const auto* tags = call.header("if-match");
      tags != nullptr && !matches_tags(*tags, info, false))
    return Error(ErrorCode::precondition_failed, "the value does not match If-Match")
        .with("actual", entity_tag(info));
  Headers headers{{"ETag", entity_tag(info)}, {"Accept-Ranges", "bytes"}};
  if (const auto* tags = call.header("if-none-match");
      tags != nullptr && matches_tags(*tags, info, true))
    return call.send(304, headers, {});
  const bool is_head = !call.wants_body();
  const std::string* const wanted = is_head ? nullptr : call.header("range");
  const std::string* const if_range = call.header("if-range");
  std::optional<ByteRange> part;
  if (wanted != nullptr && (if_range == nullptr || *if_range == entity_tag(info)))
    part = parse_byte_range(*wanted, info.size_bytes);
  const ByteRange range = part.value_or(ByteRange{0, info.size_bytes});
  if (part) {
    if (range.length == 0) return refuse_range(call, info.size_bytes);
    headers.emplace_back("Content-Range",
                         fmt::format("bytes {}-{}/{}", range.offset,
                                     range.offset + range.length - 1, info.size_bytes));
  }
  if (range.length > 0) headers.emplace_back("Content-Length", std::to_string(range.length));
  if (is_head && range.length > 0) {
    headers.emplace_back("Content-Type", kBytesMedia);
    return call.begin(200, headers);
  }
  BodyStream body(call, kBytesMedia, std::move(headers), part ? 206 : 200);
  return body.end(
      blob::read_property(snapshot, row, property, body.sink(), {range.offset, range.length}));
}

Status handle_blob_stat(Call& call) {
  BRAID_ASSIGN(const Snapshot snapshot, call.snapshot());
  const RowName row = selected_row(call);
  BRAID_ASSIGN(const blob::Info info, blob::stat_property(snapshot, row, call.text("property")));
  return call.reply(blob_response(call, info));
}

Status change_blob(Call& call, std::optional<std::string_view> bytes) {
  BRAID_ASSIGN(const WriteOptions options, call.write_options());
  const RowName row = selected_row(call);
  if (call.header("if-none-match") != nullptr)
    return bad_field("If-None-Match", "is not supported on a write; use Braid-If-Commit");
  blob::PropertyChange change{bytes};
  if (const std::string* const tags = call.header("if-match"))
    change.if_digest = parse_entity_tags(*tags, false);
  BRAID_ASSIGN(const Receipt receipt,
               blob::change_property(call.graph(), row, call.text("property"), change, options));
  std::optional<blob::Info> info;
  if (bytes) info = blob::Info{base::hex_of(base::sha256(*bytes)), bytes->size()};
  Value::Object body = blob_response(call, info);
  add_receipt(body, receipt, options);
  return call.reply(std::move(body));
}

Status handle_blob_put(Call& call) {
  // Refuses before the body is buffered.
  BRAID_TRY(
      call.authorise({.action = Action::kChange, .branch = call.branch(), .method = "apply"}));
  BRAID_ASSIGN(const std::string bytes, call.read_body());
  return change_blob(call, bytes);
}

}  // namespace

void add_blob_routes(Routes& routes) {
  using shape::Fields, shape::branch, shape::choice, shape::integer, shape::join, shape::object,
      shape::required, shape::snapshot, shape::text;
  const Fields selector{choice("entity", {"node", "edge"}, "node by default"),
                        required(text("type", "The type of the row")),
                        required(text("id", "The id of the row")),
                        required(text("property", "The Blob property"))};
  const Fields described{
      required(object("selector", selector, "The row and the property that the request named")),
      required(text("branch", "The branch of the request")),
      required(choice("kind", {"managed", "null"}, "managed if the property has a value")),
      integer("size", "The size of the value in bytes"),
      text("etag", "The entity tag: the SHA-256 of the value, in quotes")};
  routes.push_back({.name = "blobs_get",
                    .method = "GET",
                    .path = "/graphs/{graph}/blob",
                    .summary = "Read a Blob property",
                    .admission = Route::Admission::kStream,
                    .request = join(selector, {branch(), snapshot()}),
                    .response_types = {std::string(kBytesMedia)},
                    .operation = "blob get-property",
                    .handle = handle_blob_get});
  routes.push_back({.name = "blobs_stat",
                    .method = "GET",
                    .path = "/graphs/{graph}/blob/stat",
                    .summary = "Read the size and entity tag of a Blob property",
                    .request = join(selector, {branch(), snapshot()}),
                    .response = described,
                    .operation = "blob stat-property",
                    .handle = handle_blob_stat});
  routes.push_back({.name = "blobs_put",
                    .method = "PUT",
                    .path = "/graphs/{graph}/blob",
                    .summary = "Set a Blob property",
                    .commit_owners = {"apply"},
                    .body = Route::Body::kBytes,
                    .request = join(selector, {branch()}),
                    .response = join(described, receipt_shape()),
                    .request_types = {std::string(kBytesMedia)},
                    .operation = "blob put-property",
                    .handle = handle_blob_put});
  routes.push_back({.name = "blobs_clear",
                    .method = "DELETE",
                    .path = "/graphs/{graph}/blob",
                    .summary = "Set a Blob property to null",
                    .request = join(selector, {branch()}),
                    .response = join(described, receipt_shape()),
                    .operation = "blob clear-property",
                    .handle = [](Call& call) { return change_blob(call, std::nullopt); }});
}

}  // namespace braid::api
