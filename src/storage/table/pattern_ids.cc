// SPDX-License-Identifier: Apache-2.0
#include "storage/table/pattern_ids.h"

#include <algorithm>

#include "base/util/hash.h"
#include "storage/table/sort_key.h"

namespace braid::table {

// A rename must not change an id, and what takes the old name must not get the old ids.
template <class Named, class Siblings>
std::string_view PatternIds::lasting_name(const Named& named, const Siblings& siblings) {
  if (first_names_ == nullptr) return named.name;
  const auto [known, is_new] = lasting_names_.try_emplace(named.id.value);
  if (!is_new) return known->second;
  const auto first_name = [this](const auto& each) -> const std::string& {
    const auto found = first_names_->find(each.id.value);
    return found == first_names_->end() ? each.name : found->second;
  };
  known->second = first_name(named);
  for (const auto& other : siblings) {
    if (other.id < named.id && other.name != named.name && first_name(other) == first_name(named))
      known->second += '\'';
  }
  return known->second;
}

void PatternIds::append_row(std::string& out, std::string_view scope,
                            const schema::RecordType& type, const std::vector<std::string>* labels,
                            Properties& properties) {
  append_text_key(out, scope);
  if (labels == nullptr) {
    append_text_key(out, schema_.edge_type(type.id) != nullptr
                             ? lasting_name(type, schema_.edge_types())
                             : lasting_name(type, schema_.node_types()));
  } else {
    for (const std::string& label : *labels) append_text_key(out, label);
  }
  for (auto& [name, value] : properties) {
    const auto column = type.is_schemaless ? std::nullopt : type.property_index(name);
    if (column) name = lasting_name(type.properties[*column], type.properties);
  }
  std::ranges::sort(properties, {}, &Properties::value_type::first);
  out += '{';
  for (const auto& [name, value] : properties) {
    append_text_key(out, name);
    append_sort_key(out, value);
  }
  out += '}';
}

void PatternIds::append_bound_node(std::string& out, const schema::RecordType& type,
                                   std::string_view id) {
  out += 'b';
  if (type.is_schemaless) return append_text_key(out, id);
  std::string name(lasting_name(type, schema_.node_types()));
  append_text_key(out, name.append(":").append(id));
}

columnar::DerivedId PatternIds::id_of(std::string_view encoding, std::uint64_t attempt,
                                      std::size_t rows) const {
  const base::Digest digest = base::sha256({salt_, std::to_string(attempt), encoding});
  columnar::DerivedId id{.rows = static_cast<std::uint8_t>(rows)};
  std::copy_n(digest.begin(), id.hash.size(), id.hash.begin());
  return id;
}

}  // namespace braid::table
