// SPDX-License-Identifier: Apache-2.0
// Builds the requests that outbox_domain.cc decides.
#include <string>
#include <utility>

#include "base/value/fields.h"
#include "txn/domain/outbox/outbox_domain.h"

namespace braid {
namespace {

DomainRequest outbox_request(std::string operation, std::string_view consumer,
                             std::initializer_list<std::pair<std::string_view, Value>> arguments) {
  return {std::string(outbox::kDomain), std::move(operation), std::string(consumer),
          columnar::make_fields(arguments)};
}

Value sequence_or_null(std::optional<Sequence> sequence) {
  return sequence ? Value(sequence->value) : Value();
}

}  // namespace

DomainRequest outbox::ack_request(std::string_view consumer, const Ack& ack,
                                  IfRepeated if_repeated) {
  return outbox_request("ack", consumer,
                        {{"epoch", ack.epoch},
                         {"through", sequence_or_null(ack.through)},
                         {"first", sequence_or_null(ack.first)},
                         {"digest", ack.digest},
                         {"may_repeat", if_repeated == IfRepeated::kSucceed}});
}

DomainRequest outbox::release_request(std::string_view consumer, const Release& release) {
  return outbox_request(
      "release", consumer,
      {{"epoch", release.epoch}, {"reason", release.reason}, {"dead_letter", release.dead_letter}});
}

DomainRequest domain::claim_request(std::string_view consumer,
                                    const outbox::ClaimOptions& options) {
  return outbox_request("claim", consumer,
                        {{"branch", options.stream.branch},
                         {"domain", options.stream.domain},
                         {"limit", options.limit},
                         {"lease_ms", options.lease_ms},
                         {"attempts_max", options.attempts_max}});
}

DomainRequest domain::rewind_request(std::string_view consumer, const outbox::Rewind& options) {
  return outbox_request("rewind", consumer,
                        {{"branch", options.stream.branch},
                         {"domain", options.stream.domain},
                         {"to", sequence_or_null(options.to)},
                         {"skip", options.skip}});
}

DomainRequest domain::propose_claim(DomainRequest request, const Consumer& seen,
                                    std::optional<Sequence> dead_letter,
                                    const LeasedEvents& lease) {
  columnar::append_field(request.arguments, "seen", to_fields(seen));
  columnar::append_field(request.arguments, "dead_letter", sequence_or_null(dead_letter));
  if (!lease.bounds.empty()) {
    columnar::append_field(request.arguments, "through", lease.bounds.back().value);
    columnar::append_field(request.arguments, "lease", to_fields(lease));
  }
  return request;
}

DomainRequest domain::propose_restart(DomainRequest request) {
  columnar::append_field(request.arguments, "restart", true);
  return request;
}

DomainRequest domain::propose_rewind(DomainRequest request, const Consumer& seen, Sequence cursor) {
  columnar::append_field(request.arguments, "seen", to_fields(seen));
  columnar::append_field(request.arguments, "cursor", cursor.value);
  return request;
}

}  // namespace braid
