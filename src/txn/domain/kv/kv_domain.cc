// SPDX-License-Identifier: Apache-2.0
// The key-value store: text keys and byte values in namespaces (docs/user/data/kv.md). The requests
// are built by include/braid/kv.h.
#include <optional>
#include <string>

#include <fmt/format.h>

#include "base/util/utf8.h"
#include "base/value/fields.h"
#include "braid/kv_requests.h"
#include "txn/domain/arguments.h"
#include "txn/domain/registry.h"

namespace braid::domain {
namespace {

using columnar::find_field_as;
using columnar::make_fields;
using Type = Parameter::Type;

constexpr Parameter kKvKey{"key", Type::kText, kv::kKeyBytesMax};
constexpr Parameter kKvValue{"value", Type::kBytes, kv::kValueBytesMax};
constexpr Parameter kKvValueOrNull{"value", Type::kBytes, kv::kValueBytesMax, true};
constexpr Parameter kKvExpected{"expected", Type::kBytes, kv::kValueBytesMax, true};

// A page of a scan ends after this many bytes, whatever its limit.
constexpr std::size_t kKvPageBytes = std::size_t{4} << 20U;

const std::string& key_of(const DomainRequest& request) {
  return argument<std::string>(request, "key");
}

Status check_keyed(const DomainRequest& request, std::initializer_list<Parameter> parameters) {
  BRAID_TRY(check_arguments(request, parameters));
  if (!key_of(request).empty()) return Unit{};
  return Error(ErrorCode::bad_request, "the key must not be empty").with("argument", "key");
}

/// A value for an error message: short text is quoted, anything else is described.
std::string describe_value(const std::string* value) {
  constexpr std::size_t kQuotedBytesMax = 200;
  if (value == nullptr) return "absent";
  if (value->size() > kQuotedBytesMax || base::utf8_end(*value) != value->size()) {
    return fmt::format("{} bytes", value->size());
  }
  return fmt::format("\"{}\"", *value);
}

Status check_expected(const DomainRequest& request, const std::optional<std::string>& actual) {
  const Blob* const expected = find_field_as<Blob>(request.arguments, "expected");
  if (expected == nullptr ? !actual : actual == expected->bytes) return Unit{};
  return Error(ErrorCode::precondition_failed, "the key does not have the expected value")
      .with("namespace", request.scope)
      .with("name", key_of(request))
      .with("expected", describe_value(expected == nullptr ? nullptr : &expected->bytes))
      .with("actual", describe_value(actual ? &*actual : nullptr))
      .with("remedy", "read the key again, then retry");
}

Result<QueryResult> read_entry(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_keyed(request, {kKvKey}));
  QueryResult result{{"key", "value"}, {}};
  BRAID_ASSIGN(auto value, view.get(request.scope, key_of(request)));
  if (value) result.rows.push_back({key_of(request), Blob{*std::move(value)}});
  return result;
}

Result<QueryResult> read_page(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {{"prefix", Type::kText, kv::kKeyBytesMax},
                                      {"after", Type::kText, kv::kKeyBytesMax},
                                      {"limit", Type::kCount}}));
  // No key is empty, so an empty `after` excludes nothing.
  const commit::DomainView::Range range{argument<std::string>(request, "prefix"),
                                        argument<std::string>(request, "after")};
  const std::uint64_t limit = argument<std::uint64_t>(request, "limit");
  QueryResult result{{"key", "value"}, {}};
  std::size_t bytes = 0;
  BRAID_TRY(view.scan(request.scope, range, [&](std::string_view key, std::string_view value) {
    result.rows.push_back({std::string(key), Blob{std::string(value)}});
    bytes += key.size() + value.size() + (2 * sizeof(Value));
    return result.rows.size() != limit && bytes < kKvPageBytes;
  }));
  return result;
}

Result<QueryResult> read_namespaces(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {}));
  BRAID_ASSIGN(std::vector<std::string> names, view.scopes());
  QueryResult result{{"namespace"}, {}};
  for (std::string& name : names) result.rows.push_back({std::move(name)});
  return result;
}

// Every effect is {key, value}, where a null value deletes the key.
class KvHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return kv::kDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::kv_store; }

  Status validate(const DomainRequest& request) const override {
    if (request.operation == "put") return check_keyed(request, {kKvKey, kKvValue});
    if (request.operation == "delete") return check_keyed(request, {kKvKey});
    if (request.operation == "cas")
      return check_keyed(request, {kKvKey, kKvExpected, kKvValueOrNull});
    return unknown_operation(request);
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    BRAID_ASSIGN(const auto before, context.view.get(request.scope, key_of(request)));
    if (request.operation == "cas") BRAID_TRY(check_expected(request, before));
    const Blob* const value = find_field_as<Blob>(request.arguments, "value");
    commit::Decision decision{std::nullopt, make_fields({{"existed", before.has_value()}})};
    if (value != nullptr || before) {
      decision.effect = make_fields(
          {{"key", key_of(request)}, {"value", value != nullptr ? Value(*value) : Value()}});
    }
    return decision;
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    const std::string* const key = find_field_as<std::string>(effect, "key");
    const Blob* const value = find_field_as<Blob>(effect, "value");
    if (key == nullptr || effect.names.size() != 2 ||
        (value == nullptr && find_field_as<Null>(effect, "value") == nullptr)) {
      return Error(ErrorCode::corrupt, "a key-value effect cannot be read");
    }
    if (value == nullptr) {
      writes.remove(scope, *key);
    } else {
      writes.put(scope, *key, value->bytes);
    }
    return Unit{};
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& view) const override {
    if (request.operation == "get") return read_entry(request, view);
    if (request.operation == "scan") return read_page(request, view);
    if (request.operation == "namespaces") return read_namespaces(request, view);
    return unknown_operation(request);
  }
};

}  // namespace

const commit::DomainHandler* kv_handler() {
  static const KvHandler handler;
  return &handler;
}

}  // namespace braid::domain
