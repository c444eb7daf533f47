// SPDX-License-Identifier: Apache-2.0
// The write operations of the key-value store, for a Transaction. Include kv.h to use them.
//
// Layer: domain.
// Threads: values.
#pragma once

#include <cstddef>
#include <optional>
#include <string_view>

#include "braid/domain.h"

namespace braid::kv {

inline constexpr std::string_view kDomain = "kv";
inline constexpr std::string_view kDefaultNamespace = "default";
/// A key is UTF-8 text of 1 to this many bytes.
inline constexpr std::size_t kKeyBytesMax = 1'024;
/// A value is any bytes, up to this many.
inline constexpr std::size_t kValueBytesMax = std::size_t{1} << 20U;

// The result of each operation has one value, `existed`: whether the key had a value before.

DomainRequest put(std::string_view key, std::string_view value,
                  std::string_view name_space = kDefaultNamespace);
/// Deleting a key that does not exist succeeds and changes nothing.
DomainRequest remove(std::string_view key, std::string_view name_space = kDefaultNamespace);

/// In both members, nullopt stands for a key that does not exist.
struct Swap {
  std::optional<std::string_view> expected = {};
  std::optional<std::string_view> value = {};
};
/// Compare and swap. If the key does not have the expected value, the whole transaction fails with
/// `precondition_failed`.
DomainRequest cas(std::string_view key, const Swap& swap,
                  std::string_view name_space = kDefaultNamespace);

}  // namespace braid::kv
