// SPDX-License-Identifier: Apache-2.0
// Parses a request up to its fields. If it is valid both whole and in pieces, the bodies are equal.
#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <optional>
#include <string>
#include <string_view>

#include "server/http/request_parser.h"
#include "server/pipeline/header_checks.h"
#include "server/pipeline/router.h"

namespace braid::server {
namespace {

std::optional<std::string> parse(std::string_view bytes, std::size_t step, net::RequestHead& head) {
  const auto parser = net::RequestParser::create(head);
  std::string_view input = bytes.substr(0, 0);
  std::string body;
  bool has_head = false;
  while (!parser->is_complete()) {
    if (bytes.empty()) return std::nullopt;
    const std::size_t added = std::min(step, bytes.size());
    input = {input.data(), input.size() + added};
    bytes.remove_prefix(added);
    const Result<bool> parsed = has_head ? true : parser->read_head(input);
    if (!parsed) return std::nullopt;
    has_head = *parsed;
    if (!has_head) continue;
    for (std::array<char, 7> piece = {};;) {
      const auto count = parser->read_body(input, piece);
      if (!count) return std::nullopt;
      if (*count == 0) break;
      body.append(piece.data(), *count);
    }
  }
  return body;
}

void check(std::string_view bytes) {
  net::RequestHead head;
  const auto pieces = parse(bytes, 1, head);
  const auto whole = parse(bytes, bytes.size(), head);
  if (!whole) return;
  if (pieces && pieces != whole) std::abort();
  static_cast<void>(check_host_and_origin(head.headers, {}, false));
  static_cast<void>(parse_write_headers(head.headers));
  const Routes routes = {{.name = "a",
                          .method = "POST",
                          .path = "/a/{name}",
                          .summary = "",
                          .request = {{"name"}, {"n", Field::Type::kInteger, "", false, true}}}};
  const auto match = Router(routes).match(head.method, head.target);
  if (!match) return;
  const auto fields = parse_fields(*match, *whole);
  if (fields) static_cast<void>(check_fields(routes.front(), *fields));
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid::server
