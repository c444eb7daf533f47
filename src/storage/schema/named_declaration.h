// SPDX-License-Identifier: Apache-2.0
// A constraint or index that has a name and applies to the rows with a label or edge type. It is
// written in `.pg` or created by Cypher, on a typed or a schemaless graph.
// Layer: schema.
// Threads: values.
#pragma once

#include <compare>
#include <cstdint>
#include <string>
#include <vector>

#include "braid/error.h"

namespace braid::schema {

enum class Metric : std::uint8_t { l2, cosine, dot };

inline constexpr std::uint32_t kIndexDimensionsMax = 65'536;

/// One alternative of a type constraint. The elements of a list are not null.
struct ValueType {
  enum class Kind : std::uint8_t {
    boolean,
    string,
    integer,
    floating,
    date,
    local_time,
    zoned_time,
    local_date_time,
    zoned_date_time,
    duration,
    point,
  };
  bool is_list = false;
  Kind kind = Kind::string;
  friend auto operator<=>(const ValueType&, const ValueType&) = default;
};

struct NamedDeclaration {
  enum class Kind : std::uint8_t {
    // Constraints.
    unique,
    key,  ///< unique and required; unlike `@key`, it does not determine ids
    required,
    type,
    // Indexes.
    range,
    text,
    point,
    lookup,
    fulltext,
    vector,
  };

  /// Constraints and indexes share one set of names.
  std::string name;
  Kind kind = Kind::range;
  bool is_edge = false;
  /// Labels or edge types, of which a row needs one. A lookup index has none, and only a full-text
  /// or vector index may have several.
  std::vector<std::string> labels;
  std::vector<std::string> properties;
  /// Of a type constraint: sorted and distinct.
  std::vector<ValueType> types;
  /// Of a full-text index: a name that language_of_analyzer() accepts.
  std::string analyzer;
  /// Of a vector index. The metric is cosine or l2. Zero dimensions admit vectors of any length.
  Metric metric = Metric::cosine;
  std::uint32_t dimensions = 0;
  /// Not compared.
  SourceSpan span;

  bool is_constraint() const { return kind <= Kind::type; }
  bool is_unique() const { return kind == Kind::unique || kind == Kind::key; }
  /// Whether table::validate_row() checks it.
  bool constrains_values() const { return is_constraint() && kind != Kind::unique; }

  friend bool operator==(const NamedDeclaration& a, const NamedDeclaration& b) {
    return a.name == b.name && a.kind == b.kind && a.is_edge == b.is_edge && a.labels == b.labels &&
           a.properties == b.properties && a.types == b.types && a.analyzer == b.analyzer &&
           a.metric == b.metric && a.dimensions == b.dimensions;
  }
};

}  // namespace braid::schema
