// SPDX-License-Identifier: Apache-2.0
#include "server/bolt/session.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>

#include "formats/json/json.h"
#include "server/bolt/failure.h"
#include "server/bolt/routing.h"
#include "server/http/served_connection.h"

namespace braid::bolt {
namespace {

using packstream::Message, packstream::ProtocolVersion, packstream::Signature;

/// Several of Neo4j's drivers refuse a server whose name does not begin with "Neo4j/".
constexpr const char* kServerAgent = "Neo4j/5.26.0-compatible-Braid-" BRAID_VERSION;
/// Before this version, HELLO has the credentials.
constexpr ProtocolVersion kLogonVersion = {5, 1};
/// Its ROUTE ends with the name of the database, where later ones have a map.
constexpr ProtocolVersion kFirstRouteVersion = {4, 3};
constexpr ProtocolVersion kHintsVersion = {4, 3};
constexpr std::uint32_t kNoopsPerTimeout = 4;

/// After this much silence a driver gives the server up. The default, 20, is within the 30 seconds
/// for which drivers retry a transaction.
std::uint32_t receive_timeout_seconds(std::uint32_t client_timeout_ms) {
  return std::clamp<std::uint32_t>(client_timeout_ms / 500, 4, 120);
}

struct MessageForm {
  Signature signature;
  const char* name;
  /// A letter for each field: map, string, list or integer.
  std::string_view fields = {};
  ProtocolVersion since = {};
};
constexpr MessageForm kMessageForms[] = {{Signature::kRun, "RUN", "smm"},
                                         {Signature::kPull, "PULL", "m"},
                                         {Signature::kBegin, "BEGIN", "m"},
                                         {Signature::kCommit, "COMMIT"},
                                         {Signature::kReset, "RESET"},
                                         {Signature::kRollback, "ROLLBACK"},
                                         {Signature::kDiscard, "DISCARD", "m"},
                                         {Signature::kRoute, "ROUTE", "mlm", kFirstRouteVersion},
                                         {Signature::kHello, "HELLO", "m"},
                                         {Signature::kLogon, "LOGON", "m", kLogonVersion},
                                         {Signature::kLogoff, "LOGOFF", "", kLogonVersion},
                                         {Signature::kTelemetry, "TELEMETRY", "i", {5, 4}}};

bool has_type(char letter, const Value& field) {
  if (letter == 's') return field.is<std::string>() && field.tag() == Value::Tag::kNone;
  if (letter == 'i') return field.is<std::int64_t>();
  return field.is_null() || (letter == 'm' ? field.is<Value::Object>() : field.is<Value::List>());
}

const Value::Object& map_in(const Value& field) {
  static const Value::Object kEmpty;
  return field.is_null() ? kEmpty : *field.as<Value::Object>();
}

}  // namespace

Session::Session(Service& service, Channel& channel, net::RequestHead origin,
                 ProtocolVersion version)
    : service_(service), channel_(channel), head_(std::move(origin)), dialect_{version} {}

bool Session::permits(Signature signature) const {
  const bool has_failed = state_ == State::kAborted || state_ == State::kFailed;
  switch (signature) {
    case Signature::kHello: return state_ == State::kGreeting;
    case Signature::kLogon: return state_ == State::kLogon;
    case Signature::kLogoff: return state_ == State::kReady;
    case Signature::kReset: return is_logged_on();
    case Signature::kRun:
      return has_failed || state_ == State::kReady || state_ == State::kInTransaction;
    case Signature::kPull:
    case Signature::kDiscard: return has_failed || (transaction_ && transaction_->has_results());
    case Signature::kCommit:
    case Signature::kRollback: return has_failed || state_ == State::kInTransaction;
    default: return has_failed || state_ == State::kReady;
  }
}

Status Session::check(const Message& message) const {
  const auto* const form =
      std::ranges::find(kMessageForms, message.signature, &MessageForm::signature);
  if (form == std::end(kMessageForms) || dialect_.version < form->since) {
    return invalid_request(fmt::format("this version of Bolt has no request with the tag {:#04x}",
                                       static_cast<unsigned>(message.signature)));
  }
  if (!std::ranges::equal(form->fields, message.fields, has_type))
    return invalid_request(
        fmt::format("the fields of {} have the wrong number or type", form->name));
  if (permits(message.signature)) return Unit{};
  return invalid_request(
      fmt::format("{} is not allowed in this state of the connection", form->name));
}

bool Session::handle(Inbox& inbox) {
  Result<Message> message = inbox.decode(dialect_);
  if (message && message->signature == Signature::kGoodbye) return false;
  if (message && message->signature == Signature::kRoute &&
      dialect_.version == kFirstRouteVersion && !message->fields.empty())
    message->fields.back() = json::object({{"db", message->fields.back()}});
  expire_if_due();
  // A value or a size that Braid refuses fails one request. Other faults end the connection.
  Status valid = message ? check(*message) : Unit{};
  if (!message && (message.error().code() == ErrorCode::parse_error || !is_logged_on()))
    valid = because("Invalid", message.error());
  if (!valid || !message) {
    const Error& error = valid ? message.error() : valid.error();
    service_.pipeline.record({.status = http_status_of(error.code()),
                              .peer = head_.peer,
                              .who = is_logged_on() ? &who_ : nullptr,
                              .error = &error});
  }
  if (!valid) {
    send(valid.error());
    return false;
  }
  const Signature signature = message ? message->signature : Signature::kRun;
  if (!is_logged_on() || signature == Signature::kLogoff || signature == Signature::kReset) {
    if (signature != Signature::kHello) channel_.lend();  // a logon may wait for a token's issuer
    Reply reply = perform(*message, inbox);
    channel_.take_back();
    const bool stays_open = reply.ok();
    send(std::move(reply));
    return stays_open;
  }
  // A RESET comes too late for a write that is committed, and IGNORED would hide that.
  const bool is_committed = transaction_ && transaction_->is_committed();
  if (state_ == State::kFailed || (channel_.is_interrupted() && !is_committed)) {
    end_transaction(State::kFailed);
    std::ignore = packstream::write_message(channel_.output(), Signature::kIgnored, {}, dialect_);
    return true;
  }
  if (state_ == State::kAborted && signature != Signature::kRollback) message = *abort_cause_;
  channel_.lend();
  Reply reply = message ? perform(*message, inbox) : message.error();
  channel_.take_back();
  if (!reply && reply.error().code() == ErrorCode::unauthenticated && has_bearer_token_)
    reply = because("TokenExpired", reply.error());
  send(std::move(reply));
  return true;
}

void Session::send(Reply reply) {
  if (reply) {
    const Value metadata = *std::move(reply);
    const Status written =
        packstream::write_message(channel_.output(), Signature::kSuccess, {&metadata, 1}, dialect_);
    if (written && state_ == State::kStreaming && !transaction_->has_results())
      end_transaction(State::kReady);
    if (written) return;
    reply = written.error();
  }
  if (transaction_) reply = transaction_->failure(reply.error());
  if (is_logged_on()) end_transaction(State::kFailed);
  const Value metadata = failure_fields(reply.error(), dialect_.version);
  if (!packstream::write_message(channel_.output(), Signature::kFailure, {&metadata, 1}, dialect_))
    channel_.cancel();
}

Reply Session::perform(Message& message, Inbox& inbox) {
  Value::List& fields = message.fields;
  switch (message.signature) {
    case Signature::kHello: return hello(map_in(fields[0]));
    case Signature::kLogon: BRAID_TRY(log_on(map_in(fields[0]))); break;
    case Signature::kLogoff:
      head_.headers.clear();
      state_ = State::kLogon;
      break;
    case Signature::kBegin:
      BRAID_TRY(open_transaction(map_in(fields[0])));
      state_ = State::kInTransaction;
      return transaction_->begin();
    case Signature::kRun: return run(fields, inbox);
    case Signature::kPull:
    case Signature::kDiscard:
      return transaction_->pull(map_in(fields[0]), message.signature == Signature::kDiscard);
    case Signature::kCommit: {
      Reply reply = transaction_->commit();
      if (reply) end_transaction(State::kReady);
      return reply;
    }
    case Signature::kReset: channel_.end_interruption(); [[fallthrough]];
    case Signature::kRollback: end_transaction(State::kReady); break;
    case Signature::kRoute: return route(fields);
    default: break;  // TELEMETRY, which the server neither asks for nor records
  }
  return Value::Object();
}

Reply Session::hello(const Value::Object& extra) {
  const ProtocolVersion version = dialect_.version;
  filter_ = filter_.with(extra);
  purpose_ = json::text_in(json::member<Value::Object>(extra, "routing"), "purpose");
  state_ = State::kLogon;
  if (version < kLogonVersion) BRAID_TRY(log_on(extra));
  Value::Object hints;
  if (version >= kHintsVersion) {
    const std::uint32_t seconds = receive_timeout_seconds(service_.client_timeout_ms);
    json::set(hints, "connection.recv_timeout_seconds", std::int64_t{seconds});
    channel_.keep_alive_every(seconds * 1000 / kNoopsPerTimeout);
  }
  Value::Object reply =
      json::object({{"server", kServerAgent},
                    {"connection_id", fmt::format("bolt-{}", ++service_.session_count)},
                    {"hints", std::move(hints)}});
  if (version >= ProtocolVersion{5, 7})
    json::set(reply, "protocol_version", fmt::format("{}.{}", version.major, version.minor));
  const Value utc = "utc";
  dialect_.has_utc_patch =
      version.major == 4 &&
      std::ranges::count(json::member<Value::List>(extra, "patch_bolt"), utc) > 0;
  if (dialect_.has_utc_patch) json::set(reply, "patch_bolt", Value::List(1, utc));
  return reply;
}

Status Session::log_on(const Value::Object& credentials) {
  const auto& scheme = json::member<std::string>(credentials, "scheme");
  const auto& token = json::member<std::string>(credentials, "credentials");
  const auto& user = json::member<std::string>(credentials, "principal");
  has_bearer_token_ = scheme == "bearer";
  const bool has_token = (has_bearer_token_ || scheme == "basic") && !token.empty();
  if (has_token) head_.headers = {{"authorization", "Bearer " + token}};
  Request request(service_, head_, {});
  Status known = request.identify_for(routes().logon);
  if (known) known = service_.pipeline.check_peer(head_);
  who_ = request.identity();
  // Many applications have no setting for the user, and always send neo4j.
  const bool is_other_user = who_.proof != identity::Identity::Proof::kNone && !has_bearer_token_ &&
                             !user.empty() && user != "neo4j" && user != who_.actor;
  if (is_other_user || (!known && known.error().code() == ErrorCode::unauthenticated &&
                        !(has_bearer_token_ && has_token))) {
    known = Error(ErrorCode::unauthenticated, "the user or the password is not valid")
                .with("remedy", "give an actor's name as the user, and its token as the password");
  }
  BRAID_TRY(request.end(known));
  state_ = State::kReady;
  return Unit{};
}

Status Session::check_large_message() const {
  return is_logged_on() ? check_has_rights(service_, who_)
                        : invalid_request("a message before the logon exceeds 64 KiB");
}

Status Session::open_transaction(const Value::Object& extra) {
  BRAID_ASSIGN(Settings settings, Settings::parse(extra, filter_, purpose_));
  transaction_.emplace(service_, head_, channel_, dialect_, std::move(settings));
  return Unit{};
}

Reply Session::run(Value::List& fields, Inbox& inbox) {
  if (state_ == State::kReady) {
    BRAID_TRY(open_transaction(map_in(fields[2])));
    state_ = State::kStreaming;
  }
  Value::Object given = json::take_object(std::move(fields[1]));
  Parameters parameters;
  for (std::size_t i = 0; i < given.names.size(); ++i)
    parameters.insert_or_assign(std::move(given.names[i]), std::move(given.values[i]));
  return transaction_->run(*fields[0].as<std::string>(), std::move(parameters), inbox.clear());
}

Reply Session::route(const Value::List& fields) {
  BRAID_ASSIGN(Settings settings, Settings::parse(map_in(fields[2]), filter_));
  Request request(service_, head_, channel_.cancellation());
  const Status opened = request.open(routes().route, settings);
  const Reply table = opened ? routing_table(service_, request, settings.database,
                                             json::text_in(map_in(fields[0]), "address"))
                             : opened.error();
  BRAID_TRY(request.end(table ? Status(Unit{}) : table.error()));
  return json::object({{"rt", *table}});
}

void Session::end_transaction(State next) {
  transaction_.reset();
  state_ = next;
}

void Session::abandon(const Error& cause) {
  abort_cause_ = transaction_->failure(cause);
  end_transaction(State::kAborted);
}

void Session::rest() {
  if (const Status paused = transaction_ ? transaction_->pause() : Unit{}; !paused)
    abandon(paused.error());
}

void Session::expire_if_due() {
  if (transaction_ && net::steady_ms() >= transaction_->deadline_ms())
    abandon(transaction_->expire());
}

}  // namespace braid::bolt
