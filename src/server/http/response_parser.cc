// SPDX-License-Identifier: Apache-2.0
#include "server/http/response_parser.h"

#include <cstdint>
#include <limits>
#include <stdexcept>

#include <boost/beast/http/basic_parser.hpp>

#include "server/http/request_parser.h"

namespace braid::net {
namespace {

Error malformed_response(const std::string& cause) {
  return {ErrorCode::unavailable, "malformed HTTP response: " + cause};
}

class BeastResponseParser final : public ResponseParser,
                                  private boost::beast::http::basic_parser<false> {
 public:
  explicit BeastResponseParser(ParsedResponse& response) : response_(response) {
    header_limit(kHeadBytesMax);
    body_limit(std::numeric_limits<std::uint64_t>::max());
  }

  Status parse(std::string& input) override {
    for (std::size_t used = 1; used > 0 && !input.empty() && !is_done();) {
      // Beast asserts that the shortest chunked body does not arrive in pieces.
      if (response_.is_chunked && !has_chunk_ && input.front() == '0' &&
          input.size() < kEmptyChunkedBytes)
        break;
      Code code;
      try {
        used = put(boost::asio::const_buffer(input.data(), input.size()), code);
      } catch (const std::length_error&) {
        return malformed_response("a folded header is too long");
      }
      if (code && code != boost::beast::http::error::need_more)
        return malformed_response(code.message());
      input.erase(0, used);
    }
    if (input.size() > kHeadBytesMax || response_.headers.size() > kHeadersMax)
      return malformed_response("the headers are too long");
    response_.is_complete = is_done();
    response_.keeps_alive = is_done() && keep_alive();
    return Unit{};
  }

 private:
  using Text = boost::beast::string_view;
  using Code = boost::beast::error_code;
  static constexpr std::size_t kHeadersMax = 200;
  static constexpr std::size_t kEmptyChunkedBytes = 5;

  void on_response_impl(int status, Text, int, Code&) override { response_.status = status; }
  void on_field_impl(boost::beast::http::field, Text name, Text value, Code&) override {
    if (response_.has_head) return;  // a trailer
    response_.headers.emplace_back(std::string(name.data(), name.size()),
                                   std::string(value.data(), value.size()));
  }
  // Newer releases of Beast report trailers here, and older ones do not declare it.
  void on_trailer_field_impl(boost::beast::http::field, Text, Text, Code&) {}
  void on_header_impl(Code&) override {
    response_.has_head = true;
    response_.is_chunked = chunked();
  }
  std::size_t on_body_impl(Text body, Code&) override {
    response_.body.append(body.data(), body.size());
    return body.size();
  }
  std::size_t on_chunk_body_impl(std::uint64_t, Text body, Code& code) override {
    return on_body_impl(body, code);
  }
  void on_request_impl(boost::beast::http::verb, Text, Text, int, Code&) override {}
  void on_chunk_header_impl(std::uint64_t, Text, Code&) override { has_chunk_ = true; }
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Code&) override {}
  void on_finish_impl(Code&) override {}

  ParsedResponse& response_;
  bool has_chunk_ = false;
};

}  // namespace

std::unique_ptr<ResponseParser> ResponseParser::create(ParsedResponse& response) {
  return std::make_unique<BeastResponseParser>(response);
}

}  // namespace braid::net
