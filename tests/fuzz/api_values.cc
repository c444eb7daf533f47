// SPDX-License-Identifier: Apache-2.0
// Header values and the operations of a transaction, as a client may send them.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/util/assert.h"
#include "engine/api/domain_operations.h"
#include "engine/api/header_values.h"
#include "engine/api/sparql_messages.h"
#include "formats/json/json.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  namespace api = braid::api;
  using braid::ErrorCode, braid::Value;
  const std::string text(data, data + size);
  for (const std::uint64_t total : {0U, 1U, 1000U}) {
    const auto range = api::parse_byte_range(text, total);
    BRAID_ASSERT(!range || (range->offset <= total && range->length <= total - range->offset));
  }
  constexpr std::string_view kOffers[] = {"a/b", "c/d"};
  BRAID_ASSERT(api::preferred_media(&text, kOffers).size() == 3);
  BRAID_ASSERT(api::parse_entity_tags(text, false).size() <=
               api::parse_entity_tags(text, true).size());
  const auto parts = api::split_multipart("multipart/form-data; boundary=x", text);
  BRAID_ASSERT(parts || parts.error().code() == ErrorCode::bad_request);
  if (const auto value = braid::json::parse(text); value && value->is<Value::Object>()) {
    const auto request = api::parse_domain_operation(*value->as<Value::Object>());
    BRAID_ASSERT(request || request.error().code() == ErrorCode::bad_request);
  }
  return 0;
}
