// SPDX-License-Identifier: Apache-2.0
// Checks the arguments of a domain request against a list of parameters.
// Threads: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <string_view>

#include "base/util/assert.h"
#include "base/value/fields.h"
#include "braid/domain.h"
#include "braid/result.h"

namespace braid::domain {

struct Parameter {
  enum class Type : std::uint8_t {
    kText,   ///< std::string, valid UTF-8
    kBytes,  ///< Blob
    kCount,  ///< std::uint64_t
    kFlag,   ///< bool
    kTime,   ///< DateTime
    kList,   ///< Value::List; the domain checks the elements
  };
  std::string_view name;
  Type type = Type::kText;
  /// For text and bytes.
  std::size_t bytes_max = 0;
  bool is_nullable = false;
};

/// The request must have exactly these arguments, in this order, so that equal requests have equal
/// digests. `bad_request` {argument}; `resource_limit` {resource, limit, actual}.
Status check_arguments(const DomainRequest& request, std::initializer_list<Parameter> parameters);
/// Requires: the request was validated or proposed with this argument.
template <class T>
const T& argument(const DomainRequest& request, std::string_view name) {
  const T* const value = columnar::find_field_as<T>(request.arguments, name);
  BRAID_ASSERT(value != nullptr);
  return *value;
}

/// `unsupported` {domain, name}.
Error unknown_operation(const DomainRequest& request);

}  // namespace braid::domain
