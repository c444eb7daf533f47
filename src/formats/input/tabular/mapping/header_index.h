// SPDX-License-Identifier: Apache-2.0
// Finds the columns of a header by name, for callers that look up about as many names as it has.
// Layer: input.
// Threads: one at a time, also for the const methods.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>

#include "formats/input/tabular/mapping/header.h"

namespace braid::tabular {

/// Each method returns the first column that fits, or kNoColumn.
class HeaderIndex {
 public:
  HeaderIndex() = default;
  /// The fields outlive it, and do not change while it is used. It reads them on demand.
  explicit HeaderIndex(std::span<const HeaderField> fields) : fields_(fields) {}

  /// By HeaderField::column or HeaderField::name.
  std::size_t named(const std::string& name) const;
  /// As TableHeader::find().
  std::size_t property(const std::string& key) const;
  /// Exactly, as "#2", as "name#2" for the second column of a name, or by its column_key().
  std::size_t alike(const std::string& name) const;
  /// The column that an option names: as alike() does, by its number, or by its match key. "#2" is
  /// the second column even if another is named "2".
  std::size_t of_option(const std::string& name) const;
  /// The column that a clause of a plan names. Only a property may have another spelling.
  std::size_t of_clause(const std::string& name) const;
  /// The name by which alike() finds the column, wherever other columns are inserted.
  std::string exact_name(std::size_t column) const;

 private:
  using Positions = std::unordered_map<std::string, std::size_t>;

  /// `digits` count from 1.
  std::size_t numbered(std::string_view digits) const;
  /// Takes "#2" or "name#2".
  std::size_t counted(const std::string& name) const;
  /// Fills `positions` at the first call. `add_texts` adds the texts of one field.
  template <class AddTexts>
  std::size_t find(std::optional<Positions>& positions, const std::string& text,
                   AddTexts add_texts) const;

  std::span<const HeaderField> fields_;
  mutable std::optional<Positions> by_name_, by_key_, properties_by_name_, properties_by_key_;
  mutable std::optional<Positions> by_column_key_, properties_by_column_key_, repeated_;
};

}  // namespace braid::tabular
