// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/sql/sql_domain.h"

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/commit/effect_secret.h"
#include "txn/domain/arguments.h"
#include "txn/domain/entry_buffer.h"

namespace braid::domain {
namespace {

constexpr const char* kSqlRevisionKey = "v";

Error only_through_sql() {
  return Error(ErrorCode::denied,
               "user tables can be read and changed only by their owner's SQL statements");
}

class SqlHandler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return kSqlDomain; }
  commit::Domain durability_domain() const override { return commit::Domain::sql_catalog; }

  // A request that passes has no change, so only a resolved request gets through decide().
  Status validate(const DomainRequest& request) const override {
    if (request.operation != "write" ||
        !check_arguments(request, {{"digest", Parameter::Type::kText, 64}}))
      return only_through_sql();
    return Unit{};
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    const Blob* const change = columnar::find_field_as<Blob>(request.arguments, "change");
    if (change == nullptr) return only_through_sql();
    base::ByteReader reader(change->bytes);
    BRAID_ASSIGN(const std::string revision, sql_revision(context.view, request.scope));
    if (reader.bytes() != revision)
      return Error(ErrorCode::read_set_changed,
                   "another statement changed the user tables; run this one again");
    commit::Decision decision{std::nullopt, columnar::make_fields({{"rows", reader.varint()}})};
    EntryBuffer entries(context.view, request.scope);
    const std::string_view prefix = reader.bytes();
    if (prefix.empty() && reader.remaining() == 0) return decision;
    if (!prefix.empty()) {
      BRAID_TRY(
          context.view.scan(request.scope, {prefix}, [&](std::string_view key, std::string_view) {
            entries.remove(std::string(key));
            return true;
          }));
    }
    while (reader.remaining() > 0) {
      std::string key(reader.bytes());
      if (const std::string_view value = reader.bytes(); value.empty()) {
        entries.remove(std::move(key));
      } else {
        entries.put(std::move(key), std::string(value));
      }
    }
    base::ByteWriter next;
    next.varint(base::ByteReader(revision).varint() + 1);
    entries.put(kSqlRevisionKey, std::move(next).take());
    // Other actors could test guesses of the statement against a digest that is shown.
    decision.effect = columnar::make_fields(
        {{commit::kSecretField,
          *entries.effect(columnar::make_fields({{"digest", request.arguments.values.front()}}))}});
    return decision;
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    const auto* const hidden = columnar::find_field_as<Value::Object>(effect, commit::kSecretField);
    if (hidden == nullptr) return Error(ErrorCode::corrupt, "a SQL effect has no entries");
    return EntryBuffer::apply(scope, *hidden, writes);
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& /*view*/) const override {
    if (request != sql_access_check(request.scope)) return only_through_sql();
    return QueryResult{};
  }
};

}  // namespace

const commit::DomainHandler* sql_handler() {
  static const SqlHandler kHandler;
  return &kHandler;
}

Result<std::string> sql_revision(const commit::DomainView& view, std::string_view scope) {
  BRAID_ASSIGN(const auto stored, view.get(scope, kSqlRevisionKey));
  return stored.value_or("");
}

DomainRequest sql_request(const std::string& scope, const base::Digest& statement) {
  return {kSqlDomain, "write", scope, columnar::make_fields({{"digest", base::hex_of(statement)}})};
}

DomainRequest resolved_sql_request(DomainRequest request, const SqlChange& change) {
  base::ByteWriter writer;
  writer.bytes(change.revision);
  writer.varint(change.rows);
  writer.bytes(change.removed_prefix);
  for (const auto& [key, value] : change.entries) {
    writer.bytes(key);
    writer.bytes(value.value_or(""));
  }
  columnar::append_field(request.arguments, "change", Blob{std::move(writer).take()});
  return request;
}

DomainRequest sql_access_check(const std::string& scope) { return {kSqlDomain, "check", scope}; }

}  // namespace braid::domain
