// SPDX-License-Identifier: Apache-2.0
#include "braid/kv_requests.h"

#include <string>

#include "base/value/fields.h"

namespace braid::kv {
namespace {

Value blob_or_null(std::optional<std::string_view> bytes) {
  return bytes ? Value(Blob{std::string(*bytes)}) : Value();
}

}  // namespace

DomainRequest put(std::string_view key, std::string_view value, std::string_view name_space) {
  return {std::string(kDomain), "put", std::string(name_space),
          columnar::make_fields({{"key", std::string(key)}, {"value", blob_or_null(value)}})};
}

DomainRequest remove(std::string_view key, std::string_view name_space) {
  return {std::string(kDomain), "delete", std::string(name_space),
          columnar::make_fields({{"key", std::string(key)}})};
}

DomainRequest cas(std::string_view key, const Swap& swap, std::string_view name_space) {
  return {std::string(kDomain), "cas", std::string(name_space),
          columnar::make_fields({{"key", std::string(key)},
                                 {"expected", blob_or_null(swap.expected)},
                                 {"value", blob_or_null(swap.value)}})};
}

}  // namespace braid::kv
