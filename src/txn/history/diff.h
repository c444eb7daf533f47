// SPDX-License-Identifier: Apache-2.0
// The difference between two commits, read row by row.
// Threads: a cursor belongs to one thread.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "braid/history.h"
#include "txn/history/diff_candidates.h"

namespace braid::history {

struct PairedTable;
class PropertyTotals;
class SelectedRows;

/// One version of a row, with the version of its type. `row` is null if the row does not exist.
struct TypedRow {
  schema::TypeRef type;
  const table::RowImage* row = nullptr;
};
/// Nullopt if the rows are equal in all properties that the later type has.
std::optional<RowDiff> compare_rows(const TypedRow& before, const TypedRow& after,
                                    const schema::Pairing& properties);
/// An estimate.
std::uint64_t memory_of(const RowDiff& row);

/// Which rows a cursor has. A row must pass every filter, and an empty list admits all.
struct DiffSelection {
  enum class Order : std::uint8_t {
    kSchema,  ///< as Diff::rows
    kName,    ///< nodes, then edges; by RowDiff::type; by id
  };
  Order order = Order::kSchema;
  /// As DiffOptions::types: earlier names count, schema changes are filtered too, and an unknown
  /// name is `bad_request`.
  std::vector<std::string> types = {};
  /// RowDiff::type, or a label on either side. An unknown name selects nothing.
  std::vector<std::string> shown_types = {};
  /// `shown_types` select by RowDiff::type only.
  bool has_exact_types = false;
  std::vector<RowChange::Kind> kinds = {};
  bool has_nodes = true;
  bool has_edges = true;
  /// DiffCursor::position() for the same commits, selection and row rules. Empty: the start.
  std::string position = {};
  /// Schemaless rows are stored by id. For Order::kName, one pass over them sorts so many.
  std::size_t sorted_rows_max = 8'192;
  /// For a reader that may have a copy of the earlier commit: a row that is withheld there
  /// (table::RowFilter) is deleted in the commit that hid or deleted it, without its values.
  bool deletes_withheld_rows = false;
};

/// A lower bound in the order of a cursor, and how many rows from there on have been read. Long
/// texts are cut, so that it stays small.
struct DiffPosition {
  std::uint64_t group = 0;
  std::string label = {};
  std::string id = {};
  std::uint64_t rows = 0;

  /// Base 64, at most 400 characters.
  std::string text() const;
  /// `bad_request` {field}.
  static Result<DiffPosition> parse(std::string_view text);
};

/// After an error it must not be used again.
class DiffCursor {
 public:
  using Visitor = std::function<Status(DiffCursor&)>;
  /// Gives `visit` a cursor that ends with the call. Errors: `history_reclaimed`; `bad_request`.
  static Status read(const Store& store, const manifest::Root& root, const Revision& from,
                     const Revision& to, const DiffSelection& selection, const Visitor& visit);
  /// A cursor that outlives the call. `store`, `root` and `selection` outlive it. With `merged`,
  /// the diff ends at this uncommitted result of merging `to` into `from` without conflicts.
  static Result<std::shared_ptr<DiffCursor>> open(const Store& store, const manifest::Root& root,
                                                  const Revision& from, const Revision& to,
                                                  const DiffSelection& selection,
                                                  const table::Image* merged = nullptr);
  /// The same for two views. `is_merged`: the image of `second` is such a result.
  static Result<std::shared_ptr<DiffCursor>> open(const Store& store, const manifest::Root& root,
                                                  CommitView first, CommitView second,
                                                  const DiffSelection& selection, bool is_merged);

  /// Without rows and totals.
  const Diff& summary() const { return summary_; }
  const schema::Schema& later_schema() const { return later_.image.schema(); }
  /// `limit` rows, or fewer at the end. They count against the budget until the next page.
  Result<std::vector<RowDiff>> next(std::uint64_t limit);
  /// Passes over rows without decoding them. Returns how many there were.
  Result<std::uint64_t> skip(std::uint64_t count);
  Result<bool> has_more();
  /// Behind the last row that was returned or skipped.
  std::string position() const { return position_.text(); }
  /// Of the whole selection, in Order::kSchema, at the cost of skipping it. The cursor stays.
  Result<std::vector<TypeChange>> totals(PropertyTotals* by_property = nullptr) const;
  /// The summary with the remaining rows and their totals, which count until the budget ends.
  Result<Diff> rest();

  struct Endpoint {
    std::string type;
    std::string id;
    /// Of a declared type, without its lists, vectors, Blobs and Json.
    RowState state;
  };
  /// The nodes of the edge that next() returned last: in the later commit, or else in the earlier
  /// one. In a typed graph it also sets the edge's `from_type` and `to_type`.
  Result<std::vector<Endpoint>> endpoints_of(RowDiff& edge) const;

  DiffCursor(const DiffCursor&) = delete;
  DiffCursor& operator=(const DiffCursor&) = delete;
  ~DiffCursor();

 private:
  friend class SelectedRows;
  struct Owner;
  /// For DiffSelection::deletes_withheld_rows. The cursor's earlier image then has those rows.
  struct Withholding {
    table::Image earlier_without;
    table::Image later_with;
  };
  /// Tables whose rows are listed together, by id.
  using Group = std::vector<PairedTable>;
  struct Found {
    const PairedTable* types = nullptr;
    std::string type;
    std::string id;
    std::optional<table::RowPointer> before = {};
    std::optional<table::RowPointer> after = {};
  };

  DiffCursor(const Store& store, const CommitView& earlier, const CommitView& later,
             const WrittenRows& written, const DiffSelection& selection);
  Status resume(std::string_view text);
  bool is_by_label() const;
  Result<std::unique_ptr<SelectedRows>> rows_of(const Group& group,
                                                const std::string& first_id) const;
  Result<std::optional<Found>> next_in_group();
  /// Fills `sorted_` with the first rows whose labels come after `label_`.
  Status sort_later_labels();
  /// Sets `head_` unless the cursor is at its end.
  Status look_ahead();
  Result<std::optional<Found>> pass();
  Result<std::optional<RowDiff>> take();

  const Store& store_;
  const CommitView& earlier_;
  const CommitView& later_;
  const WrittenRows& written_;
  const DiffSelection& selection_;
  /// Null unless the selection asks for it, and rows are withheld.
  std::unique_ptr<const Withholding> withholding_;
  Diff summary_;
  std::vector<Group> groups_;
  DiffPosition position_;
  std::optional<Found> head_;
  const PairedTable* last_table_ = nullptr;
  Charge page_memory_;

  std::size_t group_ = 0;
  /// Where `rows_` will start.
  std::string first_id_;
  std::unique_ptr<SelectedRows> rows_;
  // Only if is_by_label(): the current label, and the next rows as (label, id).
  std::optional<std::string> label_;
  std::set<std::pair<std::string, std::string>> sorted_;
  bool is_all_sorted_ = false;
  Charge sorted_memory_;
};

/// Puts the whole diff, or only its totals, into `diff`, which outlives the result.
DiffCursor::Visitor collect_into(Diff& diff, bool totals_only);

/// The whole diff. It ignores `options.branch` and `options.from_merge_base`.
Result<Diff> diff_commits(const Store& store, const manifest::Root& root, const Revision& from,
                          const Revision& to, const DiffOptions& options);

}  // namespace braid::history
