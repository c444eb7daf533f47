// SPDX-License-Identifier: Apache-2.0
// When a statement may spill, and how much memory and disk space it then uses.
// Layer: runtime. Threads: the statement's own.
#pragma once

#include <span>

#include "query/runtime/context.h"

namespace braid::runtime::spill {

inline bool is_allowed(const Context& context) {
  return context.request.temporary_bytes_max != 0 && !context.writer && &context.root == &context;
}
bool can_spill(const algebra::Operator& op);
/// The operators that can spill, including nested ones.
std::size_t count_operators(std::span<const algebra::Operator> relation);
bool is_memory_error(const Error& error);
/// The memory for one sorter or table. An operator has up to three at a time.
std::uint64_t memory_share(Context& context);
/// `resource_limit` unless the statement may write this many more bytes.
Status check_disk_room(const Context& context, std::uint64_t bytes);

}  // namespace braid::runtime::spill
