// SPDX-License-Identifier: Apache-2.0
#include "txn/load/source_outcomes.h"

#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "txn/commit/clone_state.h"
#include "txn/domain/merge/merge_domain.h"
#include "txn/write/write_operation.h"
#include "txn/write/writer.h"

namespace braid::write {
namespace {

constexpr const char* kOutcomeScope = "outcomes";

std::string outcome_key(BranchIncarnation branch, std::uint64_t source) {
  return fmt::format("{}/{}", branch.value, source);
}

Result<Value::Object> stored_outcomes(const manifest::Root& root) {
  return domain::named_values({root.view(), commit::kSourceDomain, root.position}, kOutcomeScope);
}

}  // namespace

Status record_outcomes(const Gateway& gateway, const WriteOptions& who, BranchIncarnation branch,
                       const SourceOutcomes& outcomes) {
  BRAID_ASSIGN(const auto root, gateway.writer().root());
  BRAID_ASSIGN(const Value::Object stored, stored_outcomes(*root));
  Value::Object values;
  for (const std::string& key : stored.names) {
    if (root->branch(BranchIncarnation{base::leading_number<std::uint64_t>(key)}) == nullptr)
      columnar::append_field(values, key, Value());
  }
  for (const auto& [source, outcome] : outcomes) {
    base::ByteWriter out;
    outcome.put(out);
    columnar::append_field(values, outcome_key(branch, source),
                           outcome.time_ms == 0 ? Value() : Value(Blob{std::move(out).take()}));
  }
  if (values.names.empty()) return Unit{};
  const DomainRequest request{commit::kSourceDomain, "set", kOutcomeScope, std::move(values)};
  WriteOptions native;
  native.actor = who.actor;
  native.purpose = who.purpose;
  BRAID_TRY(commit_operations(gateway, {&request, 1}, native));
  return Unit{};
}

Result<SourceOutcomes> latest_outcomes(const manifest::Root& root, BranchIncarnation branch,
                                       const Suppliers& sources) {
  BRAID_ASSIGN(const Value::Object stored, stored_outcomes(root));
  SourceOutcomes latest = sources.outcomes;
  for (const auto& entry : sources.by_id) {
    const Blob* const bytes =
        columnar::find_field_as<Blob>(stored, outcome_key(branch, entry.first));
    if (bytes == nullptr) continue;
    base::ByteReader in(bytes->bytes);
    SourceOutcome own = SourceOutcome::read(in);
    BRAID_TRY(in.finish("the outcome of a source"));
    if (own.time_ms >= latest[entry.first].time_ms) latest[entry.first] = std::move(own);
  }
  return latest;
}

}  // namespace braid::write
