// SPDX-License-Identifier: Apache-2.0
// The differences between two schemas.
//
// Layer: value.
#pragma once

#include <cstdint>
#include <string>

namespace braid {

/// One difference between two schemas.
struct SchemaChange {
  enum class Kind : std::uint8_t {
    kAdd,
    kDrop,
    kRename,
    kRelax,    ///< every row that was valid stays valid
    kTighten,  ///< existing rows must be checked
    kAlter,    ///< descriptions, indexes and other annotations, which constrain no row
  };
  Kind kind = Kind::kAdd;
  /// Names in the later schema; for a drop, in the earlier one.
  std::string type;
  bool is_edge = false;
  /// Empty if the change is to the type as a whole.
  std::string property = {};
  /// The part that changed, in the schema language; empty where it does not exist.
  std::string before = {};
  std::string after = {};
  friend bool operator==(const SchemaChange&, const SchemaChange&) = default;
};

}  // namespace braid
