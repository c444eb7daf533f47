// SPDX-License-Identifier: Apache-2.0
#include "query/plan/external_calls.h"

#include <algorithm>
#include <array>

namespace braid::algebra {
namespace {

/// In the order of External.
const std::array<ProcedureSignature, 4>& external_signatures() {
  static const std::array<ProcedureSignature, 4> kSignatures = {{
      {"LOAD CSV", {{"url"}, {"headers"}, {"delimiter"}}, 3, {{"row"}, {"line"}, {"file"}}},
      {"passed rows", {}, 0, {}},
      {"IN TRANSACTIONS", {{"rows"}, {"concurrency"}, {"on error"}}, 3, {}, true},
      {"COMMIT", {}, 0, {{"status"}}, true},
  }};
  return kSignatures;
}

}  // namespace

ProcedureCall external_call(External kind, SourceSpan span) {
  return {.span = span, .built_in = &external_signatures()[static_cast<std::size_t>(kind)]};
}

bool is_external(const ProcedureCall& call) {
  return std::ranges::any_of(external_signatures(), [&](const ProcedureSignature& each) {
    return call.built_in == &each;
  });
}

bool is_external(const ProcedureCall& call, External kind) {
  return call.built_in == &external_signatures()[static_cast<std::size_t>(kind)];
}

bool is_external(const Operator& op, External kind) {
  const auto* const call = as<ProcedureCall>(op);
  return call != nullptr && is_external(*call, kind);
}

const ProcedureCall* find_external(const Relation& relation, External kind) {
  const ProcedureCall* found = nullptr;
  const auto look = [&](const Operator& op) {
    if (found == nullptr && is_external(op, kind)) found = as<ProcedureCall>(op);
  };
  visit_all(relation, {.on_operator = look});
  return found;
}

}  // namespace braid::algebra
