// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/multi_graph/multi_graph_domain.h"

#include <utility>

#include "base/value/fields.h"
#include "txn/commit/effect_secret.h"
#include "txn/commit/hold.h"
#include "txn/domain/arguments.h"
#include "txn/domain/entry_buffer.h"

namespace braid::multi_graph {
namespace {

bool may_release(const Entry& entry, State end) {
  const bool coordinates = entry.self == 0;
  if (end == State::kCommitted)
    return entry.is_applied() && (!coordinates || entry.state == State::kCommitting);
  return end == State::kSettled || (end == State::kRolledBack && !entry.is_applied());
}

/// The only function that moves a transaction. Returns false if the step is not allowed now.
bool take_step(std::string_view operation, const Entry& given, Entry& entry) {
  const bool coordinates = entry.self == 0;
  if (operation == "apply" && entry.phase == Phase::kPrepared) {
    entry.phase = Phase::kApplied;
    if (coordinates) entry.state = State::kCommitting;  // the decision
  } else if (operation == "compensate" && entry.state == State::kCommitting) {
    entry.state = State::kCompensating;  // no step leads from here to kCommitted
  } else if (operation == "undo" && (!coordinates || entry.state == State::kCompensating)) {
    entry.phase = Phase::kUndone;
  } else if (operation == "release" && may_release(entry, given.state)) {
    entry = given;
  } else {
    return false;
  }
  return true;
}

void write_end(const Entry& entry, domain::EntryBuffer& entries) {
  const bool coordinates = entry.self == 0;
  entries.remove(kOpenKey);
  entries.remove(std::string(commit::kHoldKey));
  if (coordinates) entries.remove(kImagesKey);
  // Without a retained decision, a transaction counts as rolled back.
  const bool is_retained =
      coordinates ? entry.phase != Phase::kPrepared : entry.state == State::kSettled;
  if (!is_retained) return;
  entries.put(ended_key(entry.id), encode(entry));
  if (coordinates && entry.state != State::kRolledBack)
    entries.put(request_key(entry.key_digest), entry.id);
}

class MultiGraphHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return commit::kMultiGraphDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::multi_graph; }

  Status validate(const DomainRequest& request) const override {
    if (request.operation == "probe") return domain::check_arguments(request, {});
    constexpr auto kBytes = domain::Parameter::Type::kBytes;
    return domain::check_arguments(request, {{"entry", kBytes, kTransactionBytesMax},
                                             {"hold", kBytes, kTransactionBytesMax},
                                             {"images", kBytes, kTransactionBytesMax}});
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    if (request.operation == "probe") return commit::Decision{};
    const auto argument = [&](std::size_t i) -> const std::string& {
      return request.arguments.values[i].as<Blob>()->bytes;
    };
    BRAID_ASSIGN(const Entry given, decode_entry(argument(0)));
    BRAID_ASSIGN(std::optional<Entry> entry, find_entry(context.view, kOpenKey));
    domain::EntryBuffer entries(context.view, commit::kHoldScope);
    if (request.operation == "prepare" && !entry) {
      BRAID_ASSIGN(commit::Hold hold, commit::decode_hold(argument(1)));
      hold.prepared_ms = context.time_ms;
      entries.put(std::string(commit::kHoldKey), commit::encode(hold));
      if (given.self == 0) entries.put(kImagesKey, argument(2));
      entry = given;
    } else if (!entry || entry->id != given.id || entry->phase != given.phase ||
               !take_step(request.operation, given, *entry)) {
      return Error(ErrorCode::busy, "the multi-graph transaction is in another state; retry")
          .with("transaction", given.id);
    }
    if (request.operation == "apply") entry->members[entry->self].receipt = context.receipt;
    if (request.operation == "release") {
      write_end(*entry, entries);
    } else {
      entries.put(kOpenKey, encode(*entry));
    }
    auto effect =
        entries.effect(columnar::make_fields({{"transaction", entry->id},
                                              {"state", std::string(entry->state_name())},
                                              {"digest", base::hex_of(entry->request_digest)}}));
    if (effect) effect->names.back() = commit::kSecretField;  // `show` omits the ciphertext
    return commit::Decision{std::move(effect), {}, false};
  }

  Status apply(std::string_view /*scope*/, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    const Value* const entries = columnar::find_field(effect, commit::kSecretField);
    return domain::EntryBuffer::apply(
        commit::kHoldScope,
        columnar::make_fields({{"entries", entries == nullptr ? Value() : *entries}}), writes);
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    return domain::unknown_operation(request);
  }
};

}  // namespace
}  // namespace braid::multi_graph

namespace braid::domain {

const commit::DomainHandler* multi_graph_handler() {
  static const multi_graph::MultiGraphHandler handler;
  return &handler;
}

DomainRequest multi_graph_step(std::string step, BranchIncarnation branch,
                               const multi_graph::Entry& entry, std::string hold,
                               std::string images) {
  return {std::string(commit::kMultiGraphDomain), std::move(step), std::to_string(branch.value),
          columnar::make_fields({{"entry", Blob{multi_graph::encode(entry)}},
                                 {"hold", Blob{std::move(hold)}},
                                 {"images", Blob{std::move(images)}}})};
}

}  // namespace braid::domain
