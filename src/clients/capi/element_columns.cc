// SPDX-License-Identifier: Apache-2.0
#include "clients/capi/element_columns.h"

#include <algorithm>
#include <iterator>
#include <list>
#include <map>
#include <set>
#include <utility>

#include "base/value/float_list.h"
#include "engine/api/typed_json.h"
#include "query/datum/convert.h"

namespace braid::capi {
namespace {

/// The names of members, in an order that agrees with the elements so far.
class MemberOrder {
 public:
  /// False if the cell is neither an element nor null. A .gq element is a map with "@id".
  bool add(const Value& cell) {
    const auto* const object = cell.as<Value::Object>();
    if (object == nullptr) return cell.is_null();
    if (std::ranges::count(object->names, "@id") == 0) return false;
    auto next = names_.end();
    for (std::size_t i = object->names.size(); i-- > 0;) {
      if (object->values[i].is_null()) continue;
      const auto [place, is_new] = places_.try_emplace(object->names[i]);
      if (is_new) place->second = names_.insert(next, object->names[i]);
      next = place->second;
    }
    return true;
  }
  const std::list<std::string>& names() const { return names_; }

 private:
  std::list<std::string> names_;
  std::map<std::string, std::list<std::string>::iterator> places_;
};

/// Empty unless the column has elements and nothing else.
std::list<std::string> members_of_column(const Table& table, std::size_t column) {
  MemberOrder order;
  for (const Table::Chunk& chunk : table.chunks) {
    const Table::Part& part = chunk.parts[column];
    const auto add = [&](const Value& cell) { return order.add(cell); };
    if (part.array || !std::ranges::all_of(part.values, add)) return {};
    std::set<std::size_t> first_rows;
    for (const Table::Part& member : part.members) {
      std::size_t row = 0;
      while (row < chunk.rows && member.is_null(row)) ++row;
      if (row < chunk.rows) first_rows.insert(row);
    }
    for (const std::size_t row : first_rows) order.add(part[row]);
  }
  return order.names();
}

/// Gives a number the width that it has in Cypher, and in the response of a server.
Value widened_member(const Value& value) {
  if (const auto* const number = value.as<std::int32_t>()) return std::int64_t{*number};
  if (const auto* const number = value.as<std::uint32_t>()) return std::int64_t{*number};
  if (const auto* const number = value.as<std::uint64_t>())
    return std::in_range<std::int64_t>(*number) ? Value(static_cast<std::int64_t>(*number)) : value;
  if (const auto* const number = value.as<float>())
    return datum::widen(*number, datum::F32As::decimal);
  const auto* const vector = value.as<Value::Vector>();
  return vector == nullptr ? value : columnar::float_list(columnar::FloatSpan(std::span(*vector)));
}

void spread_part(const Table::Part& part, const std::map<std::string, std::size_t>& columns,
                 Table::Chunk& out) {
  const auto set = [&](const Value::Object& object, std::size_t member, std::size_t row) {
    if (object.values[member].is_null()) return;
    Value::List& values = out.parts[columns.at(object.names[member])].values;
    values.resize(out.rows);
    values[row] = api::map_scalars(object.values[member], widened_member);
  };
  for (std::size_t row = 0; row < part.values.size(); ++row) {
    const auto* const object = part.values[row].as<Value::Object>();
    for (std::size_t i = 0; object != nullptr && i < object->names.size(); ++i)
      set(*object, i, row);
  }
  if (part.members.empty()) return;
  const Value::Object& common = *part.element.as<Value::Object>();
  for (std::size_t i = 0; i < part.members.size(); ++i) {
    const auto found = columns.find(common.names[i]);
    if (found != columns.end()) out.parts[found->second] = part.members[i];
  }
  for (std::size_t row = 0; row < out.rows; ++row) {
    if (!part.is_null(row)) set(common, Table::Part::kLabelsMember, row);
  }
}

}  // namespace

Table with_element_columns(const Table& table) {
  Table out;
  for (const Table::Chunk& chunk : table.chunks)
    out.chunks.push_back({chunk.first_row, chunk.rows});
  std::set<std::string> taken(table.columns.begin(), table.columns.end());
  for (std::size_t column = 0; column < table.columns.size(); ++column) {
    std::map<std::string, std::size_t> places;
    for (const std::string& member : members_of_column(table, column)) {
      const std::string wanted = table.columns[column] + '.' + member;
      std::string name = wanted;
      for (int n = 1; !taken.insert(name).second; ++n) name = wanted + '_' + std::to_string(n);
      places[member] = out.columns.size();
      out.columns.push_back(std::move(name));
    }
    if (places.empty()) out.columns.push_back(table.columns[column]);
    out.declared.resize(out.columns.size());
    if (places.empty() && column < table.declared.size())
      out.declared.back() = table.declared[column];
    for (std::size_t i = 0; i < out.chunks.size(); ++i) {
      out.chunks[i].parts.resize(out.columns.size());
      if (places.empty()) {
        out.chunks[i].parts.back() = table.chunks[i].parts[column];
      } else {
        spread_part(table.chunks[i].parts[column], places, out.chunks[i]);
      }
    }
  }
  return out;
}

}  // namespace braid::capi
