// SPDX-License-Identifier: Apache-2.0
// Encodes the patterns from which MERGE and loads derive ids (docs/formats/derived-ids.md).
// Layer: table.
// Threads: one.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/value/derived_id.h"
#include "storage/schema/schema.h"

namespace braid::table {

/// What the ids of a graph's patterns depend on.
struct IdBasis {
  GraphId salt;
  /// manifest::Catalogs::first_names().
  std::shared_ptr<const std::map<std::uint64_t, std::string>> first_names;
};

class PatternIds {
 public:
  /// A pattern takes the first of so many ids that is unused.
  static constexpr std::uint64_t kAttempts = 4;

  /// The schema outlives it.
  PatternIds(const schema::Schema& schema, const IdBasis& basis)
      : schema_(schema), salt_(basis.salt.to_string()), first_names_(basis.first_names) {}

  using Properties = std::vector<std::pair<std::string_view, Value>>;
  /// `labels` is null in a typed graph. It renames and sorts the properties.
  void append_row(std::string& out, std::string_view scope, const schema::RecordType& type,
                  const std::vector<std::string>* labels, Properties& properties);
  /// For a node that exists, or that has a key.
  void append_bound_node(std::string& out, const schema::RecordType& type, std::string_view id);
  /// The id of the first of so many rows.
  columnar::DerivedId id_of(std::string_view encoding, std::uint64_t attempt,
                            std::size_t rows) const;

 private:
  /// The name under which a type or property is encoded.
  template <class Named, class Siblings>
  std::string_view lasting_name(const Named& named, const Siblings& siblings);

  const schema::Schema& schema_;
  std::string salt_;
  decltype(IdBasis::first_names) first_names_;
  std::map<std::uint64_t, std::string> lasting_names_;
};

}  // namespace braid::table
