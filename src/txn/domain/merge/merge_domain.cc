// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/merge/merge_domain.h"

#include <string>
#include <utility>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/commit/clone_state.h"
#include "txn/domain/arguments.h"

namespace braid::domain {
namespace {

constexpr const char* kMergeDomain = "merge";

/// Each field of an effect sets the entry of its name.
class NamedValues final : public commit::DomainHandler {
 public:
  NamedValues(std::string_view name, std::string_view reader) : name_(name), reader_(reader) {}

  std::string_view name() const override { return name_; }
  commit::Domain durability_domain() const override { return commit::Domain::control_plane; }

  Status validate(const DomainRequest& request) const override {
    return request.operation == "set" ? Status(Unit{}) : unknown_operation(request);
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& /*context*/) const override {
    return commit::Decision{.effect = request.arguments, .emits_event = false};
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    for (std::size_t i = 0; i < effect.names.size(); ++i) {
      if (effect.values[i].is_null()) {
        writes.remove(scope, effect.names[i]);
        continue;
      }
      base::ByteWriter writer;
      columnar::put_fields(writer, {{""}, {effect.values[i]}});
      writes.put(scope, effect.names[i], writer.view());
    }
    return Unit{};
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    return unknown_operation(request).with("remedy", "use " + std::string(reader_));
  }

 private:
  std::string_view name_;
  /// The function that reads the values.
  std::string_view reader_;
};

}  // namespace

const commit::DomainHandler* merge_handler() {
  static const NamedValues handler(kMergeDomain, "Graph::pending_merge()");
  return &handler;
}

const commit::DomainHandler* clone_handler() {
  static const NamedValues handler(commit::kCloneDomain, "clone_status()");
  return &handler;
}

const commit::DomainHandler* source_handler() {
  static const NamedValues handler(commit::kSourceDomain, R"("source list")");
  return &handler;
}

DomainRequest set_merge_state(BranchIncarnation target, Value::Object values) {
  return {kMergeDomain, "set", std::to_string(target.value), std::move(values)};
}

Result<Value::Object> merge_state(const state::StateView& state, Position position,
                                  BranchIncarnation target) {
  return named_values({state, kMergeDomain, position}, std::to_string(target.value));
}

Result<Value::Object> named_values(const commit::DomainView& view, std::string_view scope) {
  Value::Object values;
  const auto add = [&](std::string_view key, std::string_view value) -> Result<bool> {
    base::ByteReader reader(value);
    Value::Object one = columnar::read_fields(reader);
    if (one.values.size() != 1) reader.fail();
    BRAID_TRY(reader.finish("a named value of a domain"));
    columnar::append_field(values, key, std::move(one.values.front()));
    return true;
  };
  BRAID_TRY(view.scan(scope, {}, add));
  return values;
}

}  // namespace braid::domain
