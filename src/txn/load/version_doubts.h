// SPDX-License-Identifier: Apache-2.0
// Compares the last version of one input with its new one, and names the reasons to believe that
// the new one is damaged (docs/user/data/refreshing.md).
// Layer: load.
// Threads: one.
#pragma once

#include <algorithm>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "txn/load/moved_rows.h"
#include "txn/load/suppliers.h"

namespace braid::write {

struct Doubt {
  /// A sentence without the name of the input. It quotes no value of a row.
  std::string text;
  /// What follows the sentence in a message.
  std::string advice = {};
  /// The id of the source, and the name of the input.
  std::uint64_t source = 0;
  std::string input = {};
};

/// Compares the rows of two versions.
struct RowCounts {
  /// The rows of the last version.
  std::uint64_t stored = 0;
  std::uint64_t added = 0;
  std::uint64_t changed = 0;
  std::uint64_t removed = 0;
  /// The missing rows. Without a key, it is the number by which the table shrinks.
  std::uint64_t lost = 0;
  /// The bad rows, and those of them that may be any of the missing ones.
  std::uint64_t bad = 0;
  std::uint64_t unreadable = 0;
};
/// The result is empty unless the version loses too many. `noun` names them, as "rows" does.
std::string loss_doubt(const RowCounts& counts, std::string_view noun);
/// The result is like "+3 ~1 -2".
std::string changes_text(const RowCounts& counts);

/// It borrows its members.
struct VersionRow {
  RowKind kind;
  std::string_view id;
  RowFields fields;
};

/// Call the methods in this order, each for all its rows.
class VersionDoubts {
 public:
  enum class Fate : std::uint8_t { kSame, kChanged, kGone };
  struct Versions {
    bool allows_loss = false;
    /// Each of its types is a table of its own, so the loss of one type counts too.
    bool has_tables = true;
    bool has_lost_line_break = false;
    /// The schemas before the load and after it.
    const schema::Schema& earlier;
    const schema::Schema& later;
    /// The columns whose type an option states.
    std::set<std::string> retyped = {};
  };

  /// Counts a row of the new version. Without a key, a revised row is gone and another one is new.
  void add_loaded(const RowKind& kind, bool has_key) {
    Kind& counts = kinds_[kind];
    ++counts.loaded;
    counts.has_key = has_key;
  }
  /// Takes a row of the last version.
  void add_stored(const VersionRow& row, Fate fate);
  /// Takes a row of the new version that is new or changed.
  void add_changed(const VersionRow& row);
  bool needs_recount() const;
  /// Takes a row of the last version again.
  void recount(const VersionRow& row);
  /// It leaves the counts of bad rows at 0.
  RowCounts counts() const;
  /// `all` is counts() with the bad rows.
  std::vector<Doubt> doubts(const Versions& versions, const RowCounts& all) const;

 private:
  struct Column {
    std::string name;
    /// These two have one bit for each family of values.
    unsigned stored = 0;
    unsigned loaded = 0;
    /// These three say whether a value other than an empty text, or an empty text, has occurred.
    bool had_content = false;
    bool has_content = false;
    bool has_blank = false;
  };
  struct Kind {
    std::vector<Column> columns;
    MovedRows moved;
    std::string label;
    std::uint64_t loaded = 0;
    std::uint64_t stored = 0;
    std::uint64_t changed = 0;
    std::uint64_t gone = 0;
    bool has_key = true;

    std::uint64_t lost() const {
      return has_key ? gone : std::min(gone, stored - std::min(stored, loaded));
    }
  };

  Kind& add_values(const VersionRow& row, bool is_stored, bool is_in_new_version);
  /// The result is empty if the column has kept its type and has some content.
  static std::string column_doubt(TableId table, const Column& column, const Versions& versions);

  std::map<RowKind, Kind> kinds_;
};

}  // namespace braid::write
