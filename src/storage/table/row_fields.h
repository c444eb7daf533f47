// SPDX-License-Identifier: Apache-2.0
// Reads the properties and the planned keys of a row, typed or schemaless, by their names.
// Layer: table.
// Threads: values and pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "braid/result.h"
#include "storage/schema/bindings.h"
#include "storage/table/change_set.h"
#include "storage/table/row_source.h"

namespace braid::table {

/// Reads a loaded or a stored row, typed or schemaless. It borrows the row.
class RowFields {
 public:
  explicit RowFields(const RowWrite& row) : type_(*row.type), loaded_(&row) {}
  RowFields(const schema::RecordType& type, const RowImage& row) : type_(type), stored_(&row) {}

  const schema::RecordType& type() const { return type_; }
  bool has_label(const std::string& wanted) const;
  /// The first of them, the edge type, or the name of the type.
  std::string_view label() const;
  /// The kinds that the plan has for the labels or the type of a node, and the first of those.
  std::vector<const schema::NodeKind*> kinds(const schema::Bindings& plan) const;
  const schema::NodeKind* kind(const schema::Bindings& plan) const;
  /// The result is empty if the node lacks a member.
  std::string key(const schema::KeyColumns& columns) const;
  /// The keys in a foreign key. `fallback` has the values that this row does not state.
  std::vector<std::string> keys(const schema::KeyColumns& columns,
                                const RowFields* fallback = nullptr) const;
  bool is_list(const schema::KeyColumns& columns) const;
  /// Null if the row does not state the property.
  const Value* find(const std::string& property) const;
  /// Requires: it is a loaded row.
  std::vector<std::string> names() const;
  /// Visits the name and the value of each property that is not null.
  void for_each_value(const std::function<void(const std::string&, const Value&)>& visit) const;
  /// The ids of both endpoints as one text. It is empty for a node.
  std::string endpoints() const;
  /// Equal for rows that have equal values. schema::kPlanEndpoints name the endpoints.
  std::string text_of(std::span<const std::string> properties) const;

 private:
  const Value* at(std::size_t index) const;

  const schema::RecordType& type_;
  const RowWrite* loaded_ = nullptr;
  const RowImage* stored_ = nullptr;
};

/// As in an id, where 7, 7.0 and "7" are the same. Empty for a missing value.
std::string key_text_of(const Value* value);
/// The text of one member, or a JSON array of several. Empty if one is missing.
std::string joined_key(std::span<const std::string> members);
/// The values that a user may mean by the text, the likeliest first.
std::vector<Value> values_written_as(const std::string& text);

using IsIdUsed = std::function<Result<bool>(const std::string& id)>;
/// The id that every writer gives a new node with a planned key.
Result<std::string> id_for_key(const schema::NodeKind& kind, const std::string& key,
                               bool has_branches, const IsIdUsed& is_used);
/// The first of the ids for `seed` from `number` on that is not used. It advances `number`.
Result<std::string> unused_id(std::string_view seed, std::uint64_t& number,
                              const IsIdUsed& is_used);

}  // namespace braid::table
