// SPDX-License-Identifier: Apache-2.0
// The opaque handles of braid_c.h, and the guard around each C function.
// Layer: capi. Threads: as in braid_c.h.
#pragma once

#include <exception>
#include <initializer_list>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "clients/capi/arrow_stream.h"
#include "clients/capi/connection.h"

// NOLINTBEGIN(readability-identifier-naming): the names of the C API
struct braid_error {
  std::string json;
  braid::Value::Object fields;
};
struct braid_options : braid::local::Options {};
struct braid_params {
  braid::Parameters values;
};
struct braid_cancellation : braid::Cancellation {};
struct braid_graph {
  std::shared_ptr<braid::capi::Connection> connection;
};
struct braid_statement {
  std::shared_ptr<braid::capi::Connection> connection;
  braid::capi::Statement statement;
};
struct braid_transaction {
  std::shared_ptr<braid::capi::Connection> connection;
  braid::capi::TransactionId id;
};
struct braid_result {
  std::shared_ptr<const braid::capi::Table> table;
  std::string json;
  std::string commit;
  bool replayed = false;
  mutable braid::env::Mutex mutex;
  /// What braid_result_text() has returned, by row and column.
  mutable std::map<std::pair<std::size_t, std::size_t>, std::string> texts BRAID_GUARDED_BY(mutex);
};
// NOLINTEND(readability-identifier-naming)

namespace braid::capi {

/// The detail that carries the error response of a route.
inline constexpr const char* kResponseDetail = "route_response";

braid_error* to_c_error(const Error& error);
/// Allocates nothing.
braid_error* out_of_memory();
/// An empty object for null.
Result<Value::Object> json_object(const char* text);

/// Checks that the `required` arguments are not null, and lets no exception escape.
template <class Work>
braid_error* c_call(std::initializer_list<const void*> required, const Work& work) {
  try {
    try {
      for (const void* argument : required) {
        if (argument == nullptr)
          return to_c_error({ErrorCode::bad_request, "a required argument is NULL"});
      }
      const Status done = work();
      return done ? nullptr : to_c_error(done.error());
    } catch (const std::bad_alloc&) {
      return out_of_memory();
    } catch (const std::exception& error) {
      return to_c_error({ErrorCode::internal, error.what()});
    }
  } catch (const std::exception&) {
    return out_of_memory();
  }
}

template <class Handle>
void free_handle(Handle* handle) {
  const std::unique_ptr<Handle> owned(handle);
}

}  // namespace braid::capi
