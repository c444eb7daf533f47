// SPDX-License-Identifier: Apache-2.0
// A constraint or index that has a name and applies to the rows with a label or edge type. It is
// written in `.pg` or created by Cypher, on a typed or a schemaless graph.
// Layer: schema.
// Threads: values.
#pragma once

#include <array>
#include <compare>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "braid/error.h"

namespace braid::schema {

enum class Metric : std::uint8_t { l2, cosine, dot };

/// How a merge combines a value that both sides changed. `key` combines none: it names the
/// properties by which a merge knows a row.
enum class MergeRule : std::uint8_t { greatest, least, set_union, sum, edits, key };
/// In the same order. These words are stored.
inline constexpr std::array<std::string_view, 6> kMergeRuleWords = {"greatest", "least", "union",
                                                                    "sum",      "edits", "key"};
inline std::string_view word_of(MergeRule rule) {
  return kMergeRuleWords[static_cast<std::size_t>(rule)];
}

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

/// One line of a `load` declaration (load_declaration.h).
struct LoadClause {
  std::string word;
  std::vector<std::string> arguments = {};
  friend bool operator==(const LoadClause&, const LoadClause&) = default;
};

struct NamedDeclaration {
  enum class Kind : std::uint8_t {
    // Constraints.
    unique,
    key,  ///< unique and required; unlike `@key`, it does not determine ids
    required,
    type,
    merge,  ///< restricts no row
    // Indexes.
    range,
    text,
    point,
    lookup,
    fulltext,
    vector,
    // Neither: how tables become the rows of one label.
    load,
  };

  /// Constraints and indexes share one set of names.
  std::string name;
  Kind kind = Kind::range;
  bool is_edge = false;
  /// Labels or edge types, of which a row needs one. A lookup index has none, and only a full-text
  /// or vector index may have several. A merge rule without one applies to all rows.
  std::vector<std::string> labels;
  std::vector<std::string> properties;
  /// Of a type constraint: sorted and distinct.
  std::vector<ValueType> types;
  /// Of a full-text index: a name that language_of_analyzer() accepts.
  std::string analyzer;
  /// Of a vector index. The metric is cosine or l2. Zero dimensions admit vectors of any length.
  Metric metric = Metric::cosine;
  std::uint32_t dimensions = 0;
  /// Of a vector index that computes its vectors (Embed): the property with the text, and the
  /// model that is declared or else recorded. Both may be empty.
  std::string embed_source;
  std::string embed_model;
  std::string recorded_model;
  /// Embed::is_given.
  bool is_given = false;
  /// Of Kind::merge.
  MergeRule rule = MergeRule::greatest;
  /// Of Kind::load.
  std::vector<LoadClause> clauses;
  /// Not compared.
  SourceSpan span;

  bool is_constraint() const { return kind <= Kind::merge; }
  bool is_plan() const { return kind == Kind::load; }
  bool restricts_rows() const { return kind <= Kind::type; }
  bool is_unique() const { return kind == Kind::unique || kind == Kind::key; }
  /// Whether table::validate_row() checks it.
  bool constrains_values() const { return restricts_rows() && kind != Kind::unique; }
  bool computes_vectors() const { return !embed_source.empty(); }
  bool combines_values() const { return kind == Kind::merge && rule != MergeRule::key; }
  bool is_merge_key() const { return kind == Kind::merge && rule == MergeRule::key; }
  /// Whether a merge joins the rows that are equal in its properties.
  bool identifies_rows() const { return kind == Kind::key || is_merge_key(); }
  bool is_greatest_rule() const { return kind == Kind::merge && rule == MergeRule::greatest; }

  friend bool operator==(const NamedDeclaration& a, const NamedDeclaration& b) {
    return a.name == b.name && a.kind == b.kind && a.is_edge == b.is_edge && a.labels == b.labels &&
           a.properties == b.properties && a.types == b.types && a.analyzer == b.analyzer &&
           a.metric == b.metric && a.dimensions == b.dimensions && a.rule == b.rule &&
           a.clauses == b.clauses && a.embed_source == b.embed_source &&
           a.embed_model == b.embed_model && a.recorded_model == b.recorded_model &&
           a.is_given == b.is_given;
  }
};

}  // namespace braid::schema
