// SPDX-License-Identifier: Apache-2.0
// Every version of every row that verify has read. A version is stored once, for the branch that
// wrote it. The values of a row in a fragment are read from there again when they are needed.
// Threads: one.
#pragma once

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "storage/manifest/branch.h"
#include "storage/table/layers.h"
#include "txn/maintenance/verify/scratch.h"

namespace braid::verify {

/// A branch up to a position, and then its ancestors.
using Lineage = std::vector<manifest::Fork>;
Lineage lineage_of(const manifest::Branch& branch, Position at);

struct RowVersion {
  BranchIncarnation branch = {};
  /// The branch shows it from here on. It is later than `stamp` if the commit has expired.
  Position position = {};
  /// 0: the row is removed.
  Position stamp = {};
  std::size_t source = 0;
  /// The ordinal in a fragment, or the place of the copy of a row from the log.
  std::uint64_t offset = 0;
  std::size_t size_bytes = 0;

  bool is_live() const { return stamp != Position{}; }
  std::string encode() const;
  static RowVersion decode(std::string_view bytes);
};

class RowVersions {
 public:
  /// A fragment, or the log if `pin` is null, as read under one version of a type.
  struct Source {
    std::shared_ptr<const table::Pin> pin;
    std::shared_ptr<const schema::RecordType> type;
    bool is_edge = false;
  };
  /// A scan bypasses the graph's cache of open fragments.
  enum class Access : std::uint8_t { kPoint, kScan };

  RowVersions(const table::FragmentSource& fragments, const std::shared_ptr<Scratch>& scratch)
      : fragments_(fragments), scratch_(scratch), versions_(scratch), copies_(*scratch) {}

  std::size_t number_of(Source source);
  const Source& source(std::size_t number) const { return sources_[number]; }
  Result<std::shared_ptr<const table::Fragment>> open(std::size_t number);
  /// Copies a row of the log, and sets its place in `version`.
  void copy(const table::RowImage& row, RowVersion& version);
  /// `as`: the type of its source or a later version of it.
  Result<table::RowImage> read(const RowVersion& version, const schema::RecordType& as,
                               Access access = Access::kScan);

  static std::string key_of(TableId table);
  static std::string key_of(TableId table, std::string_view id);
  void put(std::string row_key, const RowVersion& version);
  /// Not live if the lineage shows no such row.
  RowVersion find(const std::string& row_key, const Lineage& lineage);
  /// The versions of a row are adjacent. Each comes before those that it replaces.
  ScratchMap::Cursor scan(TableId table) const { return {versions_, key_of(table)}; }
  static std::string row_key_at(const ScratchMap::Cursor& at) {
    return std::string(at.key().substr(0, at.key().size() - (2 * kKeyNumberBytes)));
  }

  /// Sets whether rows of the table may be missing from the head of the lineage on.
  void set_unknown(TableId table, const Lineage& lineage, bool unknown);
  bool is_unknown(TableId table, const Lineage& lineage) const;

 private:
  Result<table::RowImage> read_copy(const RowVersion& version) const;

  const table::FragmentSource& fragments_;
  std::shared_ptr<Scratch> scratch_;
  ScratchMap versions_;
  ScratchFile copies_;
  std::deque<Source> sources_;
  /// By object, table and layout.
  std::map<std::tuple<std::string, TableId, std::uint64_t>, std::size_t> numbers_;
  std::map<std::size_t, std::shared_ptr<const table::Fragment>> open_;
  /// They are closed at the next sweep, unless they are read again.
  std::map<std::size_t, std::shared_ptr<const table::Fragment>> idle_;
  /// What has been read from `open_`, and may still be mapped or decoded.
  std::uint64_t read_bytes_ = 0;
  /// Only the positions at which it changes, the latest first.
  std::map<std::tuple<TableId, BranchIncarnation, Position>, bool, std::greater<>> unknown_;
};

}  // namespace braid::verify
