// SPDX-License-Identifier: Apache-2.0
#include "base/env/postgres.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <charconv>
#include <dlfcn.h>
#include <initializer_list>
#include <map>
#include <optional>
#include <poll.h>
#include <sys/socket.h>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <libpq-fe.h>

#include "base/env/library_path.h"
#include "base/env/real.h"
#include "base/util/ascii.h"
#include "base/util/coding.h"
#include "base/util/hash.h"

namespace braid::env {
namespace {

constexpr std::size_t kPostgresValueBytesMax = 1'000'000'000;
constexpr std::uint32_t kHostTimeoutMs = 2000;

/// libpq's connection parameters by keyword.
using ConnectionParameters = std::map<std::string, std::string>;

// clang-format off
#define BRAID_LIBPQ_FUNCTIONS(X)                                                                 \
  X(conninfoParse) X(conninfo) X(conninfoFree) X(freemem) X(connectStart) X(connectStartParams)  \
  X(connectPoll) X(status) X(finish) X(socket) X(errorMessage) X(setnonblocking) X(hostaddr)     \
  X(setNoticeReceiver) X(sendQuery) X(sendPrepare) X(sendQueryPrepared) X(setSingleRowMode)      \
  X(flush) X(consumeInput) X(isBusy) X(getResult) X(clear) X(resultStatus) X(resultErrorField)   \
  X(cmdTuples) X(nfields) X(getvalue) X(getlength) X(backendPID) X(sslInUse) X(getgssctx)
// clang-format on

struct Libpq {
// NOLINTNEXTLINE(bugprone-macro-parentheses): the argument is the name of a member
#define BRAID_LIBPQ_MEMBER(name) decltype(&PQ##name) name = nullptr;
  BRAID_LIBPQ_FUNCTIONS(BRAID_LIBPQ_MEMBER)
#undef BRAID_LIBPQ_MEMBER
};

Result<Libpq> load_libpq() {
  const Error missing =
      Error(ErrorCode::unsupported, "PostgreSQL storage needs libpq, which could not be loaded")
          .with("remedy", "install libpq (Debian: libpq5)");
  void* const library = open_system_library("libpq.so.5");  // never unloaded
  // NOLINTNEXTLINE(concurrency-mt-unsafe): the message is thread-local
  if (library == nullptr) return missing.with("cause", ::dlerror());
  const char* absent = nullptr;
  Libpq pq;
#define BRAID_LIBPQ_FIND(name) find_function(library, "PQ" #name, pq.name, absent);
  BRAID_LIBPQ_FUNCTIONS(BRAID_LIBPQ_FIND)
#undef BRAID_LIBPQ_FIND
  if (absent != nullptr) return missing.with("cause", "the installed version is too old");
  return pq;
}

ErrorCode code_of_sqlstate(std::string_view state) {
  if (state == "42501") return ErrorCode::permission;
  if (state == "53100") return ErrorCode::no_space;
  if (state == "25006") return ErrorCode::read_only;
  if (state.starts_with("54")) return ErrorCode::resource_limit;
  // Connection, rollback, resources, operator intervention, lock and idle timeouts.
  for (const std::string_view transient : {"08", "40", "53", "57", "55P03", "25P03"})
    if (state.starts_with(transient)) return ErrorCode::unavailable;
  return ErrorCode::io_error;
}

/// libpq reports no SQLSTATE for a failed connection. An unknown message only costs retries.
ErrorCode code_of_connect_failure(std::string_view text) {
  for (const char* part : {"authentication failed", "no password", "pg_hba", "permission denied"})
    if (text.find(part) != std::string_view::npos) return ErrorCode::permission;
  for (const char* part : {"does not exist", "invalid ", "certificate", "does not support SSL"})
    if (text.find(part) != std::string_view::npos) return ErrorCode::bad_request;
  return ErrorCode::unavailable;
}

/// Most of libpq's messages about a URL quote it with its password.
Status check_url(const Libpq& pq, const std::string& url) {
  char* message = nullptr;
  const std::unique_ptr<PQconninfoOption, decltype(pq.conninfoFree)> options(
      pq.conninfoParse(url.c_str(), &message), pq.conninfoFree);
  if (options != nullptr) return Unit{};
  const std::string text = message == nullptr ? "" : message;
  pq.freemem(message);
  const bool is_safe =
      text.starts_with("invalid URI query parameter") && url.find("password=") == std::string::npos;
  return Error(ErrorCode::bad_request,
               is_safe ? text.substr(0, text.find('\n')) : "libpq cannot parse the URL")
      .with("remedy", "check the parameter names, and percent-encode special characters");
}

/// A connection string for each host. Empty for a single host, and for lists that libpq rejects.
std::vector<std::string> strings_for_hosts(ConnectionParameters parameters) {
  const std::size_t count = std::max(base::split_at(parameters["host"], ',').size(),
                                     base::split_at(parameters["hostaddr"], ',').size());
  std::map<std::string, std::vector<std::string>> lists;
  for (const std::string name : {"host", "hostaddr", "port"}) {
    const auto parts = base::split_at(parameters[name], ',');
    std::vector<std::string>& items = lists[name];
    items.assign(parts.begin(), parts.end());
    if (items.size() == 1 && (name == "port" || parameters[name].empty()))
      items.assign(count, parameters[name]);
    if (count == 1 || items.size() != count) return {};
  }
  std::vector<std::string> strings(count);
  for (std::size_t i = 0; i < count; ++i) {
    for (const auto& [name, items] : lists) parameters[name] = items[i];
    for (const auto& [name, value] : parameters) {
      strings[i] += name + "='";
      for (const char c : value) strings[i].append(c == '\'' || c == '\\' ? "\\" : "").push_back(c);
      strings[i] += "' ";
    }
  }
  return strings;
}

/// As in libpq, the least `connect_timeout` is 2 seconds, and 0 sets no limit.
std::uint32_t host_timeout_ms(const std::string& connect_timeout) {
  if (connect_timeout.empty()) return kHostTimeoutMs;
  const auto seconds = base::leading_number<std::uint16_t>(connect_timeout);
  return seconds == 0 ? UINT32_MAX : std::max(kHostTimeoutMs, std::uint32_t{seconds} * 1000);
}

class LibpqConnection final : public PostgresConnection {
 public:
  LibpqConnection(const Libpq& pq, PGconn* handle) : pq_(pq), handle_(handle) {}
  ~LibpqConnection() override {
    if (process_ == process_number()) pq_.finish(handle_);  // not the session of a fork's parent
  }
  LibpqConnection(const LibpqConnection&) = delete;
  LibpqConnection& operator=(const LibpqConnection&) = delete;

  /// Those in effect, wherever they were set.
  ConnectionParameters parameters() const {
    const std::unique_ptr<PQconninfoOption, decltype(pq_.conninfoFree)> options(
        pq_.conninfo(handle_), pq_.conninfoFree);
    ConnectionParameters found;
    for (const auto* option = options.get(); option != nullptr && option->keyword != nullptr;
         ++option) {
      if (option->val != nullptr) found[option->keyword] = option->val;
    }
    return found;
  }

  /// `is_per_address`: after a timeout, tries the next address of the host name.
  Status establish(std::uint32_t timeout_ms, bool is_per_address) {
    pq_.setNoticeReceiver(handle_, receive_notice, this);
    PostgresPollingStatusType state = PGRES_POLLING_WRITING;
    std::optional<std::string> tls_address;
    while (pq_.status(handle_) != CONNECTION_OK) {
      const ConnStatusType status = pq_.status(handle_);
      if (state == PGRES_POLLING_FAILED || status == CONNECTION_BAD) return not_connected();
      if (status == CONNECTION_SSL_STARTUP) tls_address = pq_.hostaddr(handle_);
      // A server without TLS is used on the same socket. A second socket follows a failure.
      if (status == CONNECTION_STARTED && tls_address == pq_.hostaddr(handle_)) {
        return not_connected().with(
            "remedy",
            "Braid does not repeat a failed TLS connection in plain text; correct the cause (HOME "
            "must be accessible), or set sslmode=disable");
      }
      Status waited = wait(state == PGRES_POLLING_READING ? POLLIN : POLLOUT, timeout_ms);
      if (!waited && (!is_per_address || status != CONNECTION_STARTED)) return waited;
      if (!waited) ::shutdown(pq_.socket(handle_), SHUT_RDWR);  // libpq sees a failed connect()
      state = pq_.connectPoll(handle_);
      if (!waited && state == PGRES_POLLING_FAILED) return waited;
    }
    if (pq_.setnonblocking(handle_, 1) != 0) return lost();
    return Unit{};
  }

  int announced_process() const override { return pq_.backendPID(handle_); }

  bool lacks_preferred_tls() const override {
    const std::string_view address = pq_.hostaddr(handle_);
    return pq_.sslInUse(handle_) == 0 && pq_.getgssctx(handle_) == nullptr && !address.empty() &&
           !address.starts_with("127.") && address != "::1" && parameters()["sslmode"] == "prefer";
  }

  Result<std::vector<std::string>> first_row(const std::string& sql,
                                             std::uint32_t stall_ms) override {
    if (pq_.sendQuery(handle_, sql.c_str()) == 0 || pq_.setSingleRowMode(handle_) == 0)
      return lost();
    std::vector<std::string> first;
    BRAID_TRY(complete(stall_ms, [&first](PostgresValues row) -> Status {
      if (first.empty()) first = std::vector<std::string>(row.begin(), row.end());
      return Unit{};
    }));
    return first;
  }

  Status run_script(const std::string& sql, std::uint32_t stall_ms) override {
    if (pq_.sendQuery(handle_, sql.c_str()) == 0) return lost();
    BRAID_TRY(complete(stall_ms, {}));
    return Unit{};
  }

  Result<std::uint64_t> run(std::string_view sql, PostgresValues parameters, std::uint32_t stall_ms,
                            const PostgresRowVisitor& visit) override {
    auto named = prepared_.find(sql);
    if (named == prepared_.end()) {
      // Named by its text, so that a pooler can never run another client's statement for it.
      named = prepared_.emplace(sql, base::hex_of(base::sha256(sql)).substr(0, 16)).first;
      if (pq_.sendPrepare(handle_, named->second.c_str(), named->first.c_str(), 0, nullptr) == 0)
        return lost();
      BRAID_TRY(complete(stall_ms, {}));
    }
    std::vector<const char*> values;
    std::vector<int> sizes;
    for (const std::string_view value : parameters) {
      if (value.size() > kPostgresValueBytesMax)
        return Error(ErrorCode::resource_limit, "a PostgreSQL value cannot exceed 1 GB");
      values.push_back(value.empty() ? "" : &value.front());
      sizes.push_back(static_cast<int>(value.size()));
    }
    const std::vector<int> binary(values.size(), 1);
    if (pq_.sendQueryPrepared(handle_, named->second.c_str(), static_cast<int>(values.size()),
                              values.data(), sizes.data(), binary.data(), 1) == 0 ||
        (visit && pq_.setSingleRowMode(handle_) == 0))
      return lost();
    return complete(stall_ms, visit);
  }

 private:
  /// A cancelled wait for the synchronous standby is only a warning, in the server's language.
  static void receive_notice(void* connection, const PGresult* notice) {
    auto& self = *static_cast<LibpqConnection*>(connection);
    for (const char field : {PG_DIAG_SOURCE_FUNCTION, PG_DIAG_MESSAGE_PRIMARY}) {
      const char* const value = self.pq_.resultErrorField(notice, field);
      const std::string_view text = value == nullptr ? "" : value;
      if (text == "SyncRepWaitForLSN" || text.starts_with("canceling wait for synchronous"))
        self.is_unreplicated_ = true;
    }
  }

  Error not_connected() const {
    return {code_of_connect_failure(pq_.errorMessage(handle_)), lost().message()};
  }

  Error lost() const {
    const std::string text = pq_.errorMessage(handle_);
    return {ErrorCode::unavailable, text.substr(0, text.find('\n'))};
  }

  Status wait(int events, std::uint32_t timeout_ms) const {
    pollfd watched{pq_.socket(handle_), static_cast<std::int16_t>(events), 0};
    if (watched.fd < 0) return lost();
    const auto now_ms = [] { return system_clock().steady_ns() / 1'000'000; };
    const std::int64_t end_ms = now_ms() + timeout_ms;
    while (true) {
      const int ready =
          ::poll(&watched, 1, static_cast<int>(std::max<std::int64_t>(end_ms - now_ms(), 0)));
      if (ready > 0) return Unit{};
      if (ready == 0 || errno != EINTR)
        return Error(ErrorCode::deadline_exceeded, "the server did not respond in time");
    }
  }

  Status wait_for_result(std::uint32_t stall_ms) {
    while (true) {
      const int unsent = pq_.flush(handle_);
      if (unsent < 0) return lost();
      if (pq_.isBusy(handle_) == 0) return Unit{};
      BRAID_TRY(wait(unsent == 0 ? POLLIN : POLLIN | POLLOUT, stall_ms));
      if (pq_.consumeInput(handle_) == 0) return lost();
    }
  }

  /// Reads until the server is ready for the next statement, which is after the commit.
  Result<std::uint64_t> complete(std::uint32_t stall_ms, const PostgresRowVisitor& visit) {
    std::uint64_t count = 0;
    std::vector<std::string_view> row;
    while (true) {
      BRAID_TRY(wait_for_result(stall_ms));
      const std::unique_ptr<PGresult, decltype(pq_.clear)> owner(pq_.getResult(handle_), pq_.clear);
      PGresult* const result = owner.get();
      if (result == nullptr) break;
      const ExecStatusType status = pq_.resultStatus(result);
      if (status == PGRES_SINGLE_TUPLE) {
        row.clear();
        for (int i = 0; i < pq_.nfields(result); ++i) {
          row.emplace_back(pq_.getvalue(result, 0, i),
                           static_cast<std::size_t>(pq_.getlength(result, 0, i)));
        }
        BRAID_TRY(visit(row));
      } else if (status == PGRES_COMMAND_OK || status == PGRES_TUPLES_OK) {
        const std::string_view digits = pq_.cmdTuples(result);
        std::from_chars(digits.data(), digits.data() + digits.size(), count);
      } else {
        const char* const state = pq_.resultErrorField(result, PG_DIAG_SQLSTATE);
        const char* const message = pq_.resultErrorField(result, PG_DIAG_MESSAGE_PRIMARY);
        if (state == nullptr || message == nullptr) return lost();
        // A server that ends the session, as after a failed WAL write, may have committed.
        const char* const severity = pq_.resultErrorField(result, PG_DIAG_SEVERITY_NONLOCALIZED);
        const bool is_aborted = severity != nullptr && std::string_view(severity) == "ERROR";
        return Error(is_aborted ? code_of_sqlstate(state) : ErrorCode::unavailable, message)
            .with("sqlstate", state);
      }
    }
    if (pq_.status(handle_) != CONNECTION_OK) return lost();
    if (is_unreplicated_)
      return Error(ErrorCode::unavailable, "the wait for the synchronous standby was cancelled");
    return count;
  }

  const Libpq& pq_;
  PGconn* handle_;
  const std::uint64_t process_ = process_number();
  bool is_unreplicated_ = false;
  /// The name of each statement's text.
  std::map<std::string, std::string, std::less<>> prepared_;
};

}  // namespace

Result<std::unique_ptr<PostgresConnection>> connect_postgres(const std::string& url,
                                                             std::uint32_t timeout_ms) {
  static const Result<Libpq> kLibpq = load_libpq();
  if (!kLibpq) return kLibpq.error();
  BRAID_TRY(check_url(*kLibpq, url));
  // The URL overrides the entries before it.
  const std::array<const char*, 4> names{"fallback_application_name", "dbname", "client_encoding",
                                         nullptr};
  const std::array<const char*, 4> values{"braid", url.c_str(), "UTF8", nullptr};
  auto connection = std::make_unique<LibpqConnection>(
      *kLibpq, kLibpq->connectStartParams(names.data(), values.data(), 1));
  ConnectionParameters parameters = connection->parameters();
  const std::vector<std::string> hosts = strings_for_hosts(parameters);
  if (hosts.empty()) {
    BRAID_TRY(connection->establish(timeout_ms, false));
    return std::unique_ptr<PostgresConnection>(std::move(connection));
  }
  // Only libpq's blocking call moves on from a silent host, and it hides a fallback from TLS.
  timeout_ms = std::min(timeout_ms, host_timeout_ms(parameters["connect_timeout"]));
  std::string failures;
  for (std::size_t i = 0; i < hosts.size(); ++i) {
    connection = std::make_unique<LibpqConnection>(*kLibpq, kLibpq->connectStart(hosts[i].c_str()));
    const Status status = connection->establish(timeout_ms, true);
    if (status) return std::unique_ptr<PostgresConnection>(std::move(connection));
    if (status.error().kind() != ErrorKind::kUnavailable) return status.error();
    failures += fmt::format("{}host {}: {}", i == 0 ? "" : "; ", i + 1, status.error().message());
  }
  return Error(ErrorCode::unavailable, failures);
}

}  // namespace braid::env
