// SPDX-License-Identifier: Apache-2.0
// The labels, edge types and properties that a statement reads in a schemaless graph, and what
// follows if no row has one of them.
// Layer: plan. Threads: immutable. The statement, which is not planned yet, outlives these objects.
#pragma once

#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/plan/relation.h"

namespace braid::algebra {

struct RowName {
  bool is_property = false;
  bool of_edge = false;
  std::string text;

  friend auto operator<=>(const RowName&, const RowName&) = default;
};

struct NameReads {
  /// Those that read it as a property or label, or compare it with the names of a row.
  std::set<const Expression*> expressions;
  /// Of a property: for each row that it is read from, the labels that this is known to have.
  std::set<std::vector<std::string>> owners;
  /// Its length is 0 if the position is not known.
  SourceSpan span;
  /// It is read as the name of a node, but may be that of an edge, as in a diff.
  bool may_be_of_edge = false;
};

class NameUses {
 public:
  explicit NameUses(const Statement& statement);

  /// Omits the names that the statement writes or removes in its text.
  const std::map<RowName, NameReads>& reads() const { return reads_; }
  /// Whether the statement may write the name through a map, a dynamic name or a procedure.
  bool may_write(const RowName& name, std::span<const datum::Datum> parameters) const;
  /// Whether it makes the same test of both, as in `coalesce(n.colour, n.color)` and `[:A|B]`.
  bool tests_alike(const RowName& name, const RowName& other) const;

 private:
  bool is_read_in(const Expression& part, const RowName& name) const;
  std::uint64_t form_of(const Expression& test) const;

  const Statement& statement_;
  std::map<RowName, NameReads> reads_;
  bool has_dynamic_writes_ = false;
};

/// The value that the text of a map gives to a member. It is null if that is computed, and absent
/// if there is no such member.
const datum::Datum* literal_member(const Expression& map, std::string_view name);

/// Whether a lack of rows with the name can make the statement write other values, or to other
/// rows. It is false if the statement only writes less. For a statement that does not write:
/// whether it can change which rows are returned.
bool lack_matters(const Statement& statement, const RowName& name, const NameReads& reads);

}  // namespace braid::algebra
