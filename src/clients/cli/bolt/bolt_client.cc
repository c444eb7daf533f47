// SPDX-License-Identifier: Apache-2.0
#include "clients/cli/bolt/bolt_client.h"

#include <tuple>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "engine/operations/changes.h"
#include "formats/json/json.h"

namespace braid::cli {
namespace {

using packstream::Signature;

constexpr std::uint64_t kBoltMessageBytesMax = std::uint64_t{256} << 20U;
constexpr std::uint64_t kBoltValuesBytesMax = std::uint64_t{1} << 30U;

/// The result fails once the time has passed.
auto silence_check(std::uint32_t timeout_ms) {
  return [timeout_ms, start_ns = env::real_env().clock.steady_ns()]() -> Status {
    if ((env::real_env().clock.steady_ns() - start_ns) / 1'000'000 < timeout_ms) return Unit{};
    return Error(ErrorCode::deadline_exceeded,
                 fmt::format("the source sent nothing for {} seconds", timeout_ms / 1000.0))
        .with("remedy", "check the server, or raise --timeout");
  };
}

Error source_closed() { return {ErrorCode::unavailable, "the source closed the connection"}; }

Error oversized_source_row() {
  return {ErrorCode::resource_limit,
          "a row of the source is too large; its properties may have at most 64 MiB"};
}

ErrorCode code_of_failure(std::string_view code) {
  if (code == "Neo.ClientError.Security.Forbidden") return ErrorCode::denied;
  if (code.starts_with("Neo.ClientError.Security.")) return ErrorCode::unauthenticated;
  if (code.ends_with(".DatabaseNotFound")) return ErrorCode::not_found;
  if (code.find("TimedOut") != std::string_view::npos) return ErrorCode::deadline_exceeded;
  return code.starts_with("Neo.ClientError.") ? ErrorCode::bad_request : ErrorCode::unavailable;
}

Result<net::Transport> connect_to_source(const BoltUrl& url, std::uint32_t timeout_ms) {
  net::TlsContext tls;
  if (url.is_tls()) {
    const std::string authorities = env::environment_variable("BRAID_CA_FILE").value_or("");
    BRAID_ASSIGN(tls, url.verifies_certificate() ? net::load_client_tls(authorities)
                                                 : net::load_unverified_client_tls());
  }
  const Result<net::Address> address = net::Address::resolve(url.host_and_port);
  if (!address) return Error(ErrorCode::unavailable, "cannot resolve the host of the Bolt URL");
  BRAID_ASSIGN(net::Descriptor socket, net::connect_tcp(*address, silence_check(timeout_ms)));
  net::Transport transport(std::move(socket), tls);
  if (!tls) return transport;
  const Status secured = transport.connect_tls(url.host, silence_check(timeout_ms));
  if (secured) return transport;
  if (secured.error().code() != ErrorCode::unavailable) return secured.error();
  return secured.error().with(
      "remedy",
      "check that the server uses TLS; name a private certificate authority in BRAID_CA_FILE");
}

}  // namespace

Error unexpected_response(std::string_view what) {
  return {ErrorCode::unavailable, fmt::format("the source sent {}", what)};
}

std::vector<std::string> texts_in(const Value::Object& fields, std::string_view name) {
  const auto* const list = columnar::find_field_as<Value::List>(fields, name);
  if (list == nullptr) return {};
  std::vector<std::string> texts;
  for (const Value& element : *list) {
    const auto* const text = element.as<std::string>();
    if (text == nullptr) return {};
    texts.push_back(*text);
  }
  return texts;
}

Result<BoltClient> BoltClient::open(const BoltUrl& url, std::uint32_t timeout_ms) {
  Result<net::Transport> transport = connect_to_source(url, timeout_ms);
  if (!transport) return transport.error().prefixed("the source is not reachable");
  BoltClient client(*std::move(transport), url.password.value_or(""), timeout_ms);
  if (const Status agreed = client.negotiate(); !agreed) {
    if (agreed.error().detail("remedy") != nullptr) return agreed.error();
    return agreed.error().with("remedy", "check the port, and use bolt+s:// if it needs TLS");
  }
  BRAID_TRY(client.log_on(url));
  Value::Object begin = columnar::make_fields({{"mode", "r"}});
  if (!url.database.empty()) ops::append_field(begin, "db", url.database);
  BRAID_TRY(client.request(Signature::kBegin, {begin}));
  return client;
}

Status BoltClient::negotiate() {
  // The magic number, versions 5.8 down to 5.0, version 4.4, and two unused offers.
  BRAID_TRY(send_bytes({"\x60\x60\xB0\x17\0\x08\x08\x05\0\0\x04\x04\0\0\0\0\0\0\0\0", 20}));
  while (input_.size() < 4) BRAID_TRY(receive_bytes());
  consumed_bytes_ = 4;
  dialect_.version = {static_cast<std::uint8_t>(input_[3]), static_cast<std::uint8_t>(input_[2])};
  const auto [major, minor] = dialect_.version;
  if (input_[0] == 0 && ((major == 5 && minor <= 8) || (major == 4 && minor == 4))) return Unit{};
  return Error(ErrorCode::unsupported, "the source speaks neither Bolt 4.4 nor Bolt 5");
}

Status BoltClient::log_on(const BoltUrl& url) {
  constexpr const char* kAgent = "braid/" BRAID_VERSION;
  using columnar::make_fields;
  const Value::Object credentials = url.password
                                        ? make_fields({{"scheme", "basic"},
                                                       {"principal", url.user.value_or("neo4j")},
                                                       {"credentials", password_}})
                                        : make_fields({{"scheme", "none"}});
  const bool has_logon = dialect_.version >= packstream::ProtocolVersion{5, 1};
  Value::Object hello = has_logon ? Value::Object() : credentials;
  ops::append_field(hello, "user_agent", kAgent);
  if (dialect_.version.major == 4) ops::append_field(hello, "patch_bolt", Value::List{"utc"});
  if (dialect_.version >= packstream::ProtocolVersion{5, 3})
    ops::append_field(hello, "bolt_agent", make_fields({{"product", kAgent}}));
  // This allows a member of a cluster to forward the statements.
  if (url.is_routed())
    ops::append_field(hello, "routing", make_fields({{"address", url.host_and_port}}));
  BRAID_ASSIGN(const Value::Object welcome, request(Signature::kHello, {hello}));
  dialect_.has_utc_patch = !texts_in(welcome, "patch_bolt").empty();
  is_braid_ = base::lower_case(json::text_in(welcome, "server")).find("braid") != std::string::npos;
  if (has_logon) BRAID_TRY(request(Signature::kLogon, {credentials}));
  return Unit{};
}

Status BoltClient::run(const std::string& statement) {
  const auto started = request(Signature::kRun, {statement, Value::Object(), Value::Object()});
  if (!started) return started.error().with("statement", statement);
  columns_ = texts_in(*started, "fields");
  return pull();
}

// TCP's flow control holds back the rows that have not been read.
Status BoltClient::pull() { return send(Signature::kPull, {columnar::make_fields({{"n", -1}})}); }

Result<std::optional<Value::List>> BoltClient::next_row() {
  for (;;) {
    BRAID_ASSIGN(const packstream::Message message, receive());
    if (message.signature == Signature::kRecord && message.fields.size() == 1) {
      const auto* const row = message.fields[0].as<Value::List>();
      if (row != nullptr && row->size() == columns_.size()) return std::optional(*row);
      return unexpected_response("a row that does not match its columns");
    }
    BRAID_ASSIGN(const Value::Object summary, summary_of(message));
    const bool* const has_more = columnar::find_field_as<bool>(summary, "has_more");
    if (has_more == nullptr || !*has_more) return std::optional<Value::List>();
    BRAID_TRY(pull());
  }
}

Result<std::vector<Value::Object>> BoltClient::all_rows(const std::string& statement) {
  BRAID_TRY(run(statement));
  for (std::vector<Value::Object> rows;;) {
    BRAID_ASSIGN(std::optional<Value::List> row, next_row());
    if (!row) return rows;
    rows.push_back({columns_, *std::move(row)});
  }
}

Status BoltClient::finish() {
  BRAID_TRY(request(Signature::kCommit, {}));
  std::ignore = send(Signature::kGoodbye, {});
  transport_.end_output();
  return Unit{};
}

Result<Value::Object> BoltClient::request(Signature signature, const Value::List& fields) {
  BRAID_TRY(send(signature, fields));
  BRAID_ASSIGN(const packstream::Message response, receive());
  return summary_of(response);
}

Result<Value::Object> BoltClient::summary_of(const packstream::Message& message) const {
  const auto* const metadata =
      message.fields.size() == 1 ? message.fields[0].as<Value::Object>() : nullptr;
  if (metadata != nullptr && message.signature == Signature::kSuccess) return *metadata;
  if (metadata == nullptr || message.signature != Signature::kFailure)
    return unexpected_response("a message that is neither SUCCESS nor FAILURE");
  std::string code = json::text_in(*metadata, "neo4j_code");  // since 5.7
  if (code.empty()) code = json::text_in(*metadata, "code");
  std::string text = json::text_in(*metadata, "message");
  if (!password_.empty()) text = base::replace_all(text, password_, "***");
  Error error =
      Error(code_of_failure(code), "the source reports: " + text).with("source_code", code);
  if (error.code() != ErrorCode::unauthenticated) return error;
  return error.with("remedy",
                    "check the credentials in the URL, or NEO4J_USERNAME and NEO4J_PASSWORD");
}

Status BoltClient::send(Signature signature, const Value::List& fields) {
  std::string bytes;
  BRAID_TRY(packstream::write_message(bytes, signature, fields, dialect_));
  return send_bytes(bytes);
}

Status BoltClient::send_bytes(std::string_view bytes) {
  const auto keep_waiting = silence_check(timeout_ms_);
  for (;;) {
    if (transport_.send(bytes) == net::Transport::Io::kClosed) return source_closed();
    if (bytes.empty()) return Unit{};
    BRAID_TRY(keep_waiting());
  }
}

Result<packstream::Message> BoltClient::receive() {
  std::string message;
  for (;;) {
    std::string_view rest = std::string_view(input_).substr(consumed_bytes_);
    const bool is_whole = packstream::join_chunks(rest, message);
    consumed_bytes_ = input_.size() - rest.size();
    if (is_whole) break;
    if (message.size() > kBoltMessageBytesMax) return oversized_source_row();
    BRAID_TRY(receive_bytes());
  }
  std::uint64_t held_bytes = 0;
  return packstream::read_message(message, dialect_, [&](std::uint64_t bytes) -> Status {
    held_bytes += bytes;
    if (held_bytes > kBoltValuesBytesMax) return oversized_source_row();
    return Unit{};
  });
}

Status BoltClient::receive_bytes() {
  input_.erase(0, std::exchange(consumed_bytes_, 0));
  const auto keep_waiting = silence_check(timeout_ms_);
  for (const std::size_t size_before = input_.size();;) {
    if (transport_.receive(input_, true) == net::Transport::Io::kClosed) return source_closed();
    if (input_.size() > size_before) return Unit{};
    BRAID_TRY(keep_waiting());
  }
}

}  // namespace braid::cli
