// SPDX-License-Identifier: Apache-2.0
#include "txn/write/conflict_place.h"

#include <charconv>
#include <utility>
#include <vector>

#include "base/util/error_reason.h"
#include "storage/state/keys.h"
#include "txn/commit/prepared_change.h"

namespace braid::write {

ConflictPlace conflict_place(const Error& conflict) {
  const std::string* const member = conflict.detail("member");
  ConflictPlace place;
  if (member == nullptr) return place;
  const std::string_view last = std::string_view(*member).substr(member->rfind(' ') + 1);
  if (member->starts_with("table ") || member->starts_with("rows of table ")) {
    std::from_chars(last.data(), last.data() + last.size(), place.table.value);
  } else if (member->starts_with("key ")) {
    for (std::size_t at = 0; at + 1 < last.size(); at += 2) {
      std::uint8_t byte = 0;
      std::from_chars(last.data() + at, last.data() + at + 2, byte, 16);
      place.key += static_cast<char>(byte);
    }
    if (const auto table = state::table_of_versioned_key(place.key)) place.table = table->first;
  }
  return place;
}

Error with_conflicting(const Error& conflict, const std::string& member) {
  std::vector<Error::Detail> details = conflict.details();
  for (auto& [name, value] : details) {
    if (name == "member") value = member;
  }
  return base::without_span(base::rewritten(
      conflict, "others changed what this change relied on: " + member, std::move(details)));
}

Error with_conflicting_type(const Error& error, const table::Image& image) {
  const std::string* const member = error.detail("member");
  if (error.code() != ErrorCode::read_set_changed || member == nullptr ||
      *member == commit::kSchemaMember)
    return error;
  if (image.is_restricted()) return with_conflicting(error, "rows");
  const schema::RecordType* const type =
      table::type_of(image.schema(), conflict_place(error).table);
  if (type == nullptr) return error;
  const std::string rows = image.schema().edge_type(type->id) != nullptr ? "edges" : "nodes";
  return with_conflicting(error, type->is_schemaless ? rows : type->name + " " + rows);
}

}  // namespace braid::write
