// SPDX-License-Identifier: Apache-2.0
// The C functions that build options, cancellations and parameters.
#include "base/util/utf8.h"
#include "base/value/document_text.h"
#include "clients/capi/c_handles.h"
#include "formats/json/json.h"

namespace braid::capi {
namespace {

template <class Handle>
Handle* make_handle() try {
  return std::make_unique<Handle>().release();
} catch (const std::exception&) {
  return nullptr;
}

/// `data` must not be null.
template <class Make>
braid_error* bind_made(braid_params* params, const char* name, const void* data, const Make& make) {
  return c_call({params, name, data}, [&]() -> Status {
    BRAID_ASSIGN(params->values[name], Result<Value>(make()));
    return Unit{};
  });
}

braid_error* bind_scalar(braid_params* params, const char* name, const Value& value) {
  return bind_made(params, name, &value, [&] { return value; });
}

}  // namespace

Result<Value::Object> json_object(const char* text) {
  if (text == nullptr) return Value::Object();
  BRAID_ASSIGN(const Value value, json::parse(text));
  if (const auto* object = value.as<Value::Object>()) return *object;
  return Error(ErrorCode::bad_request, "the JSON text must be an object");
}

extern "C" {

braid_options* braid_options_new() { return make_handle<braid_options>(); }

braid_error* braid_options_set(braid_options* options, const char* name, const char* value) {
  return c_call({options, name, value}, [&] { return options->set(name, value); });
}

braid_error* braid_options_set_cancellation(braid_options* options,
                                            const braid_cancellation* cancellation) {
  return c_call({options}, [&] {
    options->statement.cancellation.reset();
    if (cancellation != nullptr) options->statement.cancellation = *cancellation;
    return Unit{};
  });
}

void braid_options_free(braid_options* options) { free_handle(options); }

braid_cancellation* braid_cancellation_new() { return make_handle<braid_cancellation>(); }

void braid_cancel(const braid_cancellation* cancellation) {
  if (cancellation != nullptr) cancellation->cancel();
}

void braid_cancellation_free(braid_cancellation* cancellation) { free_handle(cancellation); }

braid_params* braid_params_new() { return make_handle<braid_params>(); }

braid_error* braid_params_set_null(braid_params* params, const char* name) {
  return bind_scalar(params, name, {});
}

braid_error* braid_params_set_bool(braid_params* params, const char* name, bool value) {
  return bind_scalar(params, name, value);
}

braid_error* braid_params_set_int64(braid_params* params, const char* name, int64_t value) {
  return bind_scalar(params, name, value);
}

braid_error* braid_params_set_uint64(braid_params* params, const char* name, uint64_t value) {
  return bind_scalar(params, name, value);
}

braid_error* braid_params_set_double(braid_params* params, const char* name, double value) {
  return bind_scalar(params, name, value);
}

braid_error* braid_params_set_date(braid_params* params, const char* name, int32_t days) {
  return bind_scalar(params, name, Date{days});
}

braid_error* braid_params_set_datetime(braid_params* params, const char* name, int64_t ms) {
  return bind_scalar(params, name, DateTime{ms});
}

braid_error* braid_params_set_string(braid_params* params, const char* name, const char* value) {
  return bind_made(params, name, value, [&]() -> Result<Value> {
    if (value[base::utf8_end(value)] == '\0') return Value(value);
    return Error(ErrorCode::bad_request, "the string is not UTF-8; pass binary data as a blob");
  });
}

braid_error* braid_params_set_blob(braid_params* params, const char* name, const void* bytes,
                                   size_t size) {
  const char* const data = size == 0 ? "" : static_cast<const char*>(bytes);
  return bind_made(params, name, data, [&] { return Value(Blob{std::string(data, size)}); });
}

braid_error* braid_params_set_vector(braid_params* params, const char* name, const float* values,
                                     size_t count) {
  return bind_made(params, name, values,
                   [&] { return Value(Value::Vector(values, values + count)); });
}

braid_error* braid_params_set_json(braid_params* params, const char* name, const char* json) {
  return bind_made(params, name, json, [&]() -> Result<Value> {
    BRAID_ASSIGN(const Value document, json::parse(json));
    return columnar::from_extended_json(document);
  });
}

void braid_params_free(braid_params* params) { free_handle(params); }

}  // extern "C"
}  // namespace braid::capi
