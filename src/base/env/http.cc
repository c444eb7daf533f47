// SPDX-License-Identifier: Apache-2.0
#include "base/env/http.h"

#include <algorithm>
#include <dlfcn.h>
#include <exception>
#include <optional>
#include <utility>

#include <curl/curl.h>

#include "base/env/library_path.h"
#include "base/env/real.h"
#include "base/util/ascii.h"

namespace braid::env {
namespace {

constexpr int kHttpPollMs = 20;
constexpr std::size_t kIdleSessionsMax = 64;

using CurlLong = long;  // NOLINT(google-runtime-int): the type that libcurl's variadic calls take

// clang-format off
#define BRAID_CURL_FUNCTIONS(X)                                                               \
  X(global_init) X(easy_init) X(easy_cleanup) X(easy_setopt) X(easy_getinfo) X(easy_strerror) \
  X(multi_init) X(multi_cleanup) X(multi_add_handle) X(multi_remove_handle) X(multi_perform)  \
  X(multi_poll) X(multi_info_read) X(slist_append) X(slist_free_all) X(version_info)
// clang-format on

struct Curl {
// NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is the name of a member
#define BRAID_CURL_MEMBER(name) decltype(&curl_##name) name = nullptr;
  BRAID_CURL_FUNCTIONS(BRAID_CURL_MEMBER)
#undef BRAID_CURL_MEMBER
  const char* ca_file = nullptr;  // null: the default of libcurl
};

Error curl_setup_failed() {
  return {ErrorCode::resource_limit, "libcurl could not set up the request"};
}

Result<Curl> load_curl() {
  void* const library = open_system_library("libcurl.so.4");  // never unloaded
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the message is thread-local
  if (library == nullptr) return Error(ErrorCode::unsupported, ::dlerror());
  const char* missing = nullptr;
  Curl curl;
#define BRAID_CURL_FIND(name) find_function(library, "curl_" #name, curl.name, missing);
  BRAID_CURL_FUNCTIONS(BRAID_CURL_FIND)
#undef BRAID_CURL_FIND
  if (missing != nullptr) return Error(ErrorCode::unsupported, "the installed version is too old");
  if (curl.global_init(CURL_GLOBAL_DEFAULT) != CURLE_OK) return curl_setup_failed();
  const curl_version_info_data& build = *curl.version_info(CURLVERSION_NOW);
  if (build.age >= CURLVERSION_SEVENTH) curl.ca_file = relocated_authorities(build.cainfo);
  return curl;
}

Result<const Curl*> loaded_curl() {
  static const Result<Curl> kCurl = load_curl();
  if (kCurl) return &*kCurl;
  return Error(ErrorCode::unsupported, "HTTP requests need libcurl, which could not be loaded")
      .with("cause", kCurl.error().message())
      .with("remedy", "install libcurl 7.85 or later (Debian: libcurl4)");
}

class HttpTransfer final : public HttpStream {
 public:
  /// `release` owns the session. It is called after a complete transfer.
  HttpTransfer(const Curl& curl, CURLM* session, HttpRequest request, std::function<void()> release)
      : curl_(curl),
        session_(session),
        request_(std::move(request)),
        release_(std::move(release)),
        handle_(curl.easy_init()) {}
  ~HttpTransfer() override {
    curl_.multi_remove_handle(session_, handle_);
    curl_.easy_cleanup(handle_);
    curl_.slist_free_all(headers_);
    if (code_ == CURLE_OK) release_();
  }
  HttpTransfer(const HttpTransfer&) = delete;
  HttpTransfer& operator=(const HttpTransfer&) = delete;

  Status start() {
    BRAID_TRY(add_header("Expect:"));  // do not wait for "100 Continue"
    for (const auto& [name, value] : request_.headers)
      BRAID_TRY(add_header(std::string(name).append(": ").append(value)));
    if (!configure() || curl_.multi_add_handle(session_, handle_) != CURLM_OK)
      return curl_setup_failed();
    BRAID_TRY(wait(false));
    CurlLong status = 0;
    curl_off_t retry_after = 0;
    curl_.easy_getinfo(handle_, CURLINFO_RESPONSE_CODE, &status);
    curl_.easy_getinfo(handle_, CURLINFO_RETRY_AFTER, &retry_after);
    response_.status = static_cast<int>(status);
    response_.retry_after_seconds = std::max<curl_off_t>(retry_after, 0);
    return Unit{};
  }

  Result<HttpResponse> take_whole() {
    BRAID_TRY(wait(true));
    return std::move(response_);
  }

  const HttpResponse& head() const override { return response_; }
  bool has_buffered_bytes() const override { return read_bytes_ < response_.body.size(); }

  Result<std::size_t> read(char* out, std::size_t size) override {
    if (!has_buffered_bytes()) {
      response_.body.clear();
      read_bytes_ = received_bytes_ = 0;
      BRAID_TRY(wait(false));
    }
    const std::size_t count = response_.body.copy(out, size, read_bytes_);
    read_bytes_ += count;
    return count;
  }

 private:
  Status add_header(const std::string& line) {
    if (line.find_first_of(std::string_view("\r\n\0", 3)) != std::string::npos)
      return Error(ErrorCode::bad_request, "an HTTP header contains a line break or a zero byte");
    curl_slist* const longer = curl_.slist_append(headers_, line.c_str());
    if (longer == nullptr) return curl_setup_failed();
    headers_ = longer;
    return Unit{};
  }

  template <class Argument>
  bool set(CURLoption option, Argument argument) {
    return curl_.easy_setopt(handle_, option, argument) == CURLE_OK;
  }

  bool set_method() {
    if (request_.method == "GET") return true;
    if (request_.method == "HEAD") return set(CURLOPT_NOBODY, 1L);
    if (request_.read_body) {
      return set(CURLOPT_POST, 1L) && set(CURLOPT_READFUNCTION, &supply) &&
             set(CURLOPT_READDATA, this);
    }
    const std::string_view body = request_.body;
    return set(CURLOPT_CUSTOMREQUEST, request_.method.c_str()) &&
           set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(body.size())) &&
           set(CURLOPT_POSTFIELDS, body.empty() ? "" : &body.front());
  }

  static std::size_t supply(char* out, std::size_t /*one*/, std::size_t size, void* context) {
    try {
      return static_cast<HttpTransfer*>(context)->request_.read_body(out, size);
    } catch (const std::exception&) {
      return CURL_READFUNC_ABORT;
    }
  }

  static int count_send(void* context, char* /*peer*/, char* /*local*/, int /*peer_port*/,
                        int /*local_port*/) {
    ++static_cast<HttpTransfer*>(context)->response_.sent_count;
    return CURL_PREREQFUNC_OK;
  }

  bool configure() {
    if (!request_.socket_path.empty() &&
        !(set(CURLOPT_UNIX_SOCKET_PATH, request_.socket_path.c_str()) && set(CURLOPT_PROXY, "")))
      return false;
    if (request_.is_direct && !set(CURLOPT_PROXY, "")) return false;
    const char* const ca_file = request_.ca_file.empty() ? curl_.ca_file : request_.ca_file.c_str();
    if (ca_file != nullptr && !set(CURLOPT_CAINFO, ca_file)) return false;
    // Each new connection reads the authorities again. This is CURLOPT_CA_CACHE_TIMEOUT, which a
    // libcurl before 7.87 lacks, as it lacks the cache.
    constexpr int kCaCacheTimeout = CURLOPTTYPE_LONG + 321;
    set(static_cast<CURLoption>(kCaCacheTimeout), 0L);
    return set(CURLOPT_URL, request_.url.c_str()) && set(CURLOPT_PROTOCOLS_STR, "http,https") &&
           set(CURLOPT_FOLLOWLOCATION, 0L) && set(CURLOPT_NOSIGNAL, 1L) &&
           set(CURLOPT_TIMEOUT_MS, CurlLong{request_.timeout_ms}) &&
           set(CURLOPT_USERAGENT, "braid") && set(CURLOPT_HTTPHEADER, headers_) && set_method() &&
           set(CURLOPT_WRITEFUNCTION, &receive<&HttpTransfer::store_body>) &&
           set(CURLOPT_HEADERFUNCTION, &receive<&HttpTransfer::store_header>) &&
           set(CURLOPT_PREREQFUNCTION, &count_send) && set(CURLOPT_PREREQDATA, this) &&
           set(CURLOPT_WRITEDATA, this) && set(CURLOPT_HEADERDATA, this);
  }

  /// Returning 0 ends the transfer with CURLE_WRITE_ERROR. No exception may pass through libcurl.
  template <void (HttpTransfer::*Store)(std::string_view)>
  static std::size_t receive(char* bytes, std::size_t /*one*/, std::size_t size, void* context) {
    auto& self = *static_cast<HttpTransfer*>(context);
    self.received_bytes_ += size;
    if (self.received_bytes_ > self.request_.response_bytes_max) return 0;
    try {
      (self.*Store)({bytes, size});
    } catch (const std::exception&) {
      return 0;
    }
    return size;
  }

  void store_body(std::string_view bytes) { response_.body += bytes; }

  void store_header(std::string_view line) {
    const std::size_t colon = line.find(':');
    if (line.starts_with("HTTP/")) {
      response_.headers.clear();  // those of a proxy or of an interim response
    } else if (colon != std::string_view::npos) {
      const std::string name = base::lower_case(line.substr(0, colon));
      line.remove_prefix(std::min(line.find_first_not_of(" \t", colon + 1), line.size()));
      response_.headers[name] = base::trim_end(line);
    }
  }

  /// Returns when the transfer has ended or, unless `to_end`, when there are bytes to read.
  Status wait(bool to_end) {
    progress_ns_ = system_clock().steady_ns();
    while (!code_ && (to_end || !has_buffered_bytes())) {
      if (request_.poll) BRAID_TRY(request_.poll());
      int count = 0;
      if (curl_.multi_poll(session_, nullptr, 0, kHttpPollMs, nullptr) != CURLM_OK ||
          curl_.multi_perform(session_, &count) != CURLM_OK)
        return curl_setup_failed();
      if (const CURLMsg* const done = curl_.multi_info_read(session_, &count))
        code_ = done->data.result;
      if (!code_ && has_stalled()) {
        return Error(ErrorCode::deadline_exceeded, "the server did not respond in time")
            .with("timeout_ms", request_.stall_ms);
      }
    }
    if (code_ && *code_ != CURLE_OK && (to_end || !has_buffered_bytes())) return failure(*code_);
    return Unit{};
  }

  bool has_stalled() {
    if (request_.stall_ms == 0) return false;
    curl_off_t sent = 0;
    curl_off_t received = 0;
    curl_.easy_getinfo(handle_, CURLINFO_SIZE_UPLOAD_T, &sent);
    curl_.easy_getinfo(handle_, CURLINFO_SIZE_DOWNLOAD_T, &received);
    const std::int64_t now_ns = system_clock().steady_ns();
    if (std::exchange(moved_bytes_, sent + received) != sent + received) progress_ns_ = now_ns;
    return (now_ns - progress_ns_) / 1'000'000 >= request_.stall_ms;
  }

  Error failure(CURLcode code) const {
    switch (code) {
      case CURLE_WRITE_ERROR:
        return Error(ErrorCode::resource_limit, "the response is too large")
            .with("resource", "http_response_bytes")
            .with("limit", request_.response_bytes_max);
      case CURLE_OPERATION_TIMEDOUT:
        return Error(ErrorCode::deadline_exceeded, "the request timed out")
            .with("timeout_ms", request_.timeout_ms);
      case CURLE_URL_MALFORMAT:
      case CURLE_UNSUPPORTED_PROTOCOL:
      case CURLE_SSL_CACERT_BADFILE:
      case CURLE_PEER_FAILED_VERIFICATION:
        return {ErrorCode::bad_request, curl_.easy_strerror(code)};
      default: return {ErrorCode::unavailable, curl_.easy_strerror(code)};
    }
  }

  const Curl& curl_;
  CURLM* session_;
  const HttpRequest request_;
  const std::function<void()> release_;
  CURL* handle_;
  curl_slist* headers_ = nullptr;
  std::size_t received_bytes_ = 0;
  std::size_t read_bytes_ = 0;
  curl_off_t moved_bytes_ = 0;
  std::int64_t progress_ns_ = 0;
  std::optional<CURLcode> code_;
  HttpResponse response_;
};

}  // namespace

HttpClient::Session HttpClient::take_idle_session() {
  const Lock lock(mutex_);
  if (idle_.empty()) return nullptr;
  Session session = std::move(idle_.back());
  idle_.pop_back();
  return session;
}

void HttpClient::keep_idle_session(Session session) {
  const Lock lock(mutex_);
  if (idle_.size() < kIdleSessionsMax) idle_.push_back(std::move(session));
}

Result<HttpResponse> HttpClient::send(const HttpRequest& request) {
  BRAID_ASSIGN(const std::unique_ptr<HttpStream> stream, open(request));
  return dynamic_cast<HttpTransfer&>(*stream).take_whole();
}

Result<std::unique_ptr<HttpStream>> HttpClient::open(HttpRequest request) {
  BRAID_ASSIGN(const Curl* const curl, loaded_curl());
  Session session = request.needs_new_connection ? nullptr : take_idle_session();
  if (session == nullptr) session = Session(curl->multi_init(), curl->multi_cleanup);
  auto transfer = std::make_unique<HttpTransfer>(*curl, session.get(), std::move(request),
                                                 [this, session] { keep_idle_session(session); });
  BRAID_TRY(transfer->start());
  return std::unique_ptr<HttpStream>(std::move(transfer));
}

}  // namespace braid::env
