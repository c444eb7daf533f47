// SPDX-License-Identifier: Apache-2.0
// Lets decide() read its own writes to one scope, and turns the writes into an effect.
// Threads: one.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "braid/value.h"
#include "txn/commit/domain_entries.h"

namespace braid::domain {

class EntryBuffer {
 public:
  /// Both arguments must outlive the buffer.
  EntryBuffer(const commit::DomainView& view, std::string_view scope)
      : view_(view), scope_(scope) {}

  Result<std::optional<std::string>> get(std::string_view key) const;
  void put(std::string key, std::string value) { writes_[std::move(key)] = std::move(value); }
  void remove(std::string key) { writes_[std::move(key)].reset(); }
  /// Whether nothing has been written.
  bool empty() const { return writes_.empty(); }

  /// `summary`, which is only for people who read the log, followed by the writes in the field
  /// `entries`. nullopt if nothing was written.
  std::optional<Value::Object> effect(Value::Object summary = {}) const;
  /// DomainHandler::apply() for such an effect.
  static Status apply(std::string_view scope, const Value::Object& effect,
                      commit::DomainWrites& writes);

 private:
  const commit::DomainView& view_;
  std::string_view scope_;
  std::map<std::string, std::optional<std::string>, std::less<>> writes_;
};

}  // namespace braid::domain
