// SPDX-License-Identifier: Apache-2.0
// The C functions that read errors.
#include "clients/capi/c_handles.h"
#include "formats/json/json.h"

namespace braid::capi {
namespace {

braid_error decoded_error(const std::string& json) {
  Result<Value::Object> fields = json_object(json.c_str());
  return {json, fields ? *std::move(fields) : Value::Object()};
}

template <class T>
const T& error_member(const braid_error* error, std::string_view name) {
  static const Value::Object kNone;
  return json::member<T>(error == nullptr ? kNone : error->fields, name);
}

std::uint32_t span_member(const braid_error* error, std::string_view name) {
  return static_cast<std::uint32_t>(
      json::member<std::int64_t>(error_member<Value::Object>(error, "span"), name));
}

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): it must exist before memory runs out
braid_error memory_error{
    R"({"error":"out of memory","code":"resource_limit","kind":"exhausted"})",
    {{"error", "code", "kind"}, {"out of memory", "resource_limit", "exhausted"}}};

}  // namespace

braid_error* to_c_error(const Error& error) {
  const std::string* const response = error.detail(kResponseDetail);
  return std::make_unique<braid_error>(
             decoded_error(response != nullptr ? *response : local::error_json(error)))
      .release();
}

braid_error* out_of_memory() { return &memory_error; }

extern "C" {

braid_kind braid_error_kind(const braid_error* error) {
  static_assert(static_cast<int>(ErrorKind::kCorrupt) + 1 == BRAID_CORRUPT);
  if (error == nullptr) return BRAID_OK;
  for (int kind = BRAID_INVALID; kind < BRAID_CORRUPT; ++kind) {
    if (name_of(static_cast<ErrorKind>(kind - 1)) == error_member<std::string>(error, "kind"))
      return static_cast<braid_kind>(kind);
  }
  return BRAID_CORRUPT;
}

const char* braid_error_code(const braid_error* error) {
  return error_member<std::string>(error, "code").c_str();
}

const char* braid_error_message(const braid_error* error) {
  return error_member<std::string>(error, "error").c_str();
}

const char* braid_error_detail(const braid_error* error, const char* name) {
  if (name == nullptr) return nullptr;
  const Value* value = json::find(error_member<Value::Object>(error, "details"), name);
  if (value == nullptr) return nullptr;
  if (const auto* repeated = value->as<Value::List>()) value = &repeated->front();
  return value->as<std::string>()->c_str();
}

uint32_t braid_error_line(const braid_error* error) { return span_member(error, "line"); }

uint32_t braid_error_column(const braid_error* error) { return span_member(error, "column"); }

const char* braid_error_json(const braid_error* error) {
  return error == nullptr ? "" : error->json.c_str();
}

void braid_error_free(braid_error* error) {
  if (error != out_of_memory()) free_handle(error);
}

}  // extern "C"
}  // namespace braid::capi
