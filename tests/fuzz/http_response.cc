// SPDX-License-Identifier: Apache-2.0
// Parses a response. If it is complete both whole and in pieces, the results are equal.
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <string>
#include <string_view>

#include "server/http/proxy.h"
#include "server/http/response_parser.h"

namespace braid::net {
namespace {

ParsedResponse parse_response(std::string_view bytes, std::size_t step) {
  ParsedResponse response;
  const auto parser = ResponseParser::create(response);
  std::string input;
  for (std::size_t at = 0; at < bytes.size() && !response.is_complete; at += step) {
    input += bytes.substr(at, step);
    if (!parser->parse(input)) break;
  }
  return response;
}

void check_response(std::string_view bytes) {
  static_cast<void>(Origin::parse(bytes));
  const ParsedResponse pieces = parse_response(bytes, 1);
  const ParsedResponse whole = parse_response(bytes, bytes.size());
  if (!pieces.is_complete || !whole.is_complete) return;
  if (pieces.status != whole.status || pieces.body != whole.body) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  check_response({reinterpret_cast<const char*>(data), size});
  return 0;
}

}  // namespace braid::net
