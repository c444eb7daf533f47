// SPDX-License-Identifier: Apache-2.0
#include "server/http/request_parser.h"

#include <algorithm>
#include <cstdint>
#include <limits>
#include <stdexcept>

#include <boost/beast/http/basic_parser.hpp>
#include <boost/beast/http/status.hpp>

#include "base/util/http_status.h"

namespace braid::net {
namespace {

namespace http = boost::beast::http;

Error malformed(const std::string& cause) {
  return {ErrorCode::bad_request, "malformed HTTP request: " + cause};
}

class BeastParser final : public RequestParser, private http::basic_parser<true> {
 public:
  explicit BeastParser(RequestHead& head) : head_(head) {
    header_limit(std::numeric_limits<std::uint32_t>::max());  // it does not count across calls
    body_limit(std::numeric_limits<std::uint64_t>::max());
    head_.method.clear();
    head_.target.clear();
    head_.headers.clear();
  }

  Result<bool> read_head(std::string_view& input) override {
    while (head_.method.empty() && input.starts_with("\r\n")) input.remove_prefix(2);
    if (input.empty() || input == "\r") return false;
    BRAID_ASSIGN(const std::size_t used, feed(input));
    head_bytes_ += used;
    if (head_bytes_ + (is_header_done() ? 0 : input.size()) > kHeadBytesMax ||
        head_.headers.size() > kHeadersMax) {
      return base::http_error(
          head_.method.empty() || head_.target.size() > kHeadBytesMax ? 414 : 431,
          ErrorCode::resource_limit,
          "the URL and headers exceed the limit of 64 KiB or 200 headers");
    }
    if (!is_header_done()) return false;
    BRAID_TRY(check_framing());
    head_.content_length.reset();
    if (!chunked()) head_.content_length = content_length().value_or(0);
    has_head_ = true;
    return true;
  }

  Result<std::size_t> read_body(std::string_view& input, std::span<char> out) override {
    out_ = out;
    while (!is_done() && !input.empty() && !out_.empty()) {
      // Beast asserts that the shortest chunked body does not arrive in pieces.
      if (chunked() && !has_chunk_ && input.front() == '0' && input.size() < kEmptyChunkedBytes)
        break;
      BRAID_ASSIGN(const std::size_t used, feed(input));
      if (used > 0) continue;
      if (input.size() > kHeadBytesMax) return malformed("a chunk header or trailer is too long");
      break;
    }
    if (extension_bytes_ > kHeadBytesMax) return malformed("the chunk extensions are too long");
    return out.size() - out_.size();
  }

  bool is_complete() const override { return has_head_ && is_done(); }
  bool wants_keep_alive() const override { return keep_alive(); }
  bool is_http_1_0() const override { return is_old_; }

 private:
  using Text = boost::beast::string_view;
  using Code = boost::beast::error_code;
  static constexpr std::size_t kHeadersMax = 200;
  static constexpr std::size_t kEmptyChunkedBytes = 5;

  Result<std::size_t> feed(std::string_view& input) {
    try {
      Code code;
      const std::size_t used = put(boost::asio::const_buffer(input.data(), input.size()), code);
      if (code && code != http::error::need_more) return malformed(code.message());
      input.remove_prefix(used);
      return used;
    } catch (const std::length_error&) {
      return malformed("a folded header is too long");
    }
  }

  Status check_framing() const {
    int hosts = 0;
    int lengths = 0;
    for (const auto& [name, value] : head_.headers) {
      const bool is_coding = name == "transfer-encoding";
      if (name == "host") ++hosts;
      if (is_coding || name == "content-length") ++lengths;
      if (is_coding && (is_old_ || base::lower_case(value) != "chunked")) {
        return malformed("the only supported Transfer-Encoding is chunked, with HTTP/1.1");
      }
    }
    if (lengths > 1) return malformed("more than one Content-Length or Transfer-Encoding");
    if (hosts > 1 || (hosts == 0 && !is_old_)) return malformed("expected one Host header");
    return Unit{};
  }

  void on_request_impl(http::verb, Text method, Text target, int version, Code&) override {
    head_.method.assign(method.data(), method.size());
    head_.target.assign(target.data(), target.size());
    is_old_ = version < 11;
  }
  void on_field_impl(http::field, Text name, Text value, Code&) override {
    if (has_head_) return;  // a trailer must not act as a header
    head_.headers.emplace_back(base::lower_case({name.data(), name.size()}),
                               std::string(value.data(), value.size()));
  }
  // Newer releases of Beast report trailers here, and older ones do not declare it.
  void on_trailer_field_impl(http::field, Text, Text, Code&) {}
  std::size_t on_body_impl(Text body, Code&) override {
    const std::size_t size = std::min(body.size(), out_.size());
    std::copy_n(body.data(), size, out_.data());
    out_ = out_.subspan(size);
    return size;
  }
  std::size_t on_chunk_body_impl(std::uint64_t, Text body, Code& code) override {
    return on_body_impl(body, code);
  }
  void on_chunk_header_impl(std::uint64_t, Text extensions, Code&) override {
    has_chunk_ = true;
    extension_bytes_ += extensions.size();
  }
  void on_response_impl(int, Text, int, Code&) override {}
  void on_header_impl(Code&) override {}
  void on_body_init_impl(const boost::optional<std::uint64_t>&, Code&) override {}
  void on_finish_impl(Code&) override {}

  RequestHead& head_;
  std::span<char> out_;
  std::size_t head_bytes_ = 0;
  std::size_t extension_bytes_ = 0;
  bool has_chunk_ = false;
  bool has_head_ = false;
  bool is_old_ = false;
};

}  // namespace

std::unique_ptr<RequestParser> RequestParser::create(RequestHead& head) {
  return std::make_unique<BeastParser>(head);
}

std::string_view reason_phrase(int status) {
  const auto text = http::obsolete_reason(http::int_to_status(static_cast<unsigned>(status)));
  return {text.data(), text.size()};
}

}  // namespace braid::net
