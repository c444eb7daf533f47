// SPDX-License-Identifier: Apache-2.0
// Configuration files in YAML or JSON, with checked access to their fields.
// Layer: config. Threads: pure; any thread.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/result.h"
#include "braid/value.h"

namespace braid::config {

/// A place in a configuration file. Every error names the file, the line and the field's path.
class Node {
 public:
  /// YAML, and therefore also JSON. Refuses duplicate keys and excessive nesting or aliases.
  static Result<Node> parse(std::string_view text, std::string file);

  /// False for a missing or null field. Such a node has no items and no members.
  bool exists() const;
  bool is_map() const;
  bool is_list() const;
  Node operator[](std::string_view field) const;
  /// Fails unless this is a map with no other fields, and suggests the nearest spelling.
  Status check_fields(std::initializer_list<std::string_view> known) const;

  // These fail for a missing field unless there is a fallback.
  Result<std::string> text(std::optional<std::string_view> fallback = {}) const;
  Result<std::int64_t> integer(std::optional<std::int64_t> fallback = {}) const;
  Result<bool> boolean(std::optional<bool> fallback = {}) const;
  Result<std::vector<std::string>> texts() const;
  Result<std::vector<Node>> items() const;
  Result<std::vector<std::pair<std::string, Node>>> members() const;
  Value value() const;
  /// `bad_request` at this place.
  Error error(std::string_view message) const;
  /// Replaces a failure by error() with its message.
  template <class T>
  Result<T> locate(Result<T> result) const {
    if (result) return result;
    return error(result.error().message());
  }

 private:
  struct Data;
  explicit Node(std::shared_ptr<const Data> data) : data_(std::move(data)) {}
  std::shared_ptr<const Data> data_;
};

}  // namespace braid::config
