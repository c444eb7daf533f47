// SPDX-License-Identifier: Apache-2.0
// A fragment: rows of one table in an immutable file, ascending by id, each id once
// (docs/formats/fragments.md). Written by loads and folds, mapped and read in place: opening looks
// at the footer, finding a key at O(log rows) ids, a scan at the columns it is for. Its columns
// are either Arrow record batches or packed (columnar/packed/column.h).
//
// A fragment is written under one schema and read under a later one: columns are found by the
// identity of their property, and a property that the fragment does not have is null.
//
// Invariants
//   T8  The ids of a fragment ascend strictly by byte value, through all of its batches; check()
//       says `corrupt` where they do not, other readers may miss rows then.
//   T9  A row read is the row written: read(find(row.id)) = row for every appended row, and find()
//       is nothing for every other id.
//   T14 What is read is what was written, or reading it says `corrupt`: the checksum of a batch's
//       column is compared when a value of it is first read. The two copies of the schema are
//       compared at opening. Only fragments of before there were checksums have none.
// Errors: of reading, `corrupt` with details `file`, and `offset` where there is one.
// Threads: a FragmentWriter belongs to one thread; a Fragment is immutable to its users, any
// thread.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/columns/arrow/builder.h"
#include "base/columns/arrow/ipc_reader.h"
#include "base/columns/arrow/ipc_writer.h"
#include "base/env/mutex.h"
#include "base/value/document.h"
#include "braid/ids.h"
#include "braid/result.h"
#include "storage/schema/schema.h"
#include "storage/table/blob_manifest.h"
#include "storage/table/change_set.h"

namespace braid::columnar::packed {
class Column;
enum class MemberKind : std::uint8_t;
}  // namespace braid::columnar::packed

namespace braid::table {

class FragmentRanges;
class FragmentReferences;
struct FragmentStatistics;
class LabelCounts;
struct MemberArray;
struct RowView;
class ReferenceWriter;
class StatisticsBuilder;
struct UsedValueFile;

/// A row of a fragment with what commits need to know of it.
struct FragmentRow {
  RowImage row;
  /// The stamp of the row that it replaced where it was written; 0 for an insert.
  Position previous;
  /// Who wrote it; nullopt: whoever pinned the fragment.
  std::optional<Position> stamp;
  /// The row is gone from here on: it has its id and ends, and all of its values are null.
  bool removed = false;
  friend bool operator==(const FragmentRow&, const FragmentRow&) = default;
};

/// What the row is to the one that it replaced.
inline ChangeKind kind_of(const FragmentRow& row) {
  if (row.removed) return ChangeKind::remove;
  return row.previous == Position{} ? ChangeKind::insert : ChangeKind::update;
}

struct FragmentOptions {
  /// A batch ends with whichever comes first.
  std::size_t batch_rows = 65'536;
  std::size_t batch_bytes = std::size_t{64} << 20;
  /// Whether rows may replace others; without it, all are inserts.
  bool with_previous = false;
  /// Whether rows carry stamps of their own, as those of a fold do.
  bool with_stamps = false;
  /// Whether rows may be removed.
  bool with_removed = false;
  /// Stores nullable vectors as variable-size lists, in which a null has no elements.
  bool with_compact_vectors = false;
  /// If set, stores a large Blob value as chunks, and the fragment holds only its manifest.
  std::function<Result<BlobManifest>(std::string_view bytes)> store_blob = nullptr;
  /// If set, large values go into value files. It stores one, and returns its SHA-256.
  std::function<Result<base::Digest>(std::string_view bytes)> store_values = nullptr;
  bool with_statistics = false;
  /// The fragment is packed if its first batch has at least this many rows, or this many bytes.
  std::size_t packed_rows_min = SIZE_MAX;
  std::uint64_t packed_bytes_min = UINT64_MAX;
  /// Unless it is 0, a batch also ends where the file is expected to reach this size.
  std::uint64_t file_bytes = 0;
};

/// An edge of a fragment without its properties. The text stays as long as the fragment, or,
/// if that is packed, until the next edge is read.
struct FragmentEdge {
  std::string_view id;
  std::string_view src;
  std::string_view dst;
  /// Who wrote it; nullopt: whoever pinned the fragment.
  std::optional<Position> stamp;
  bool removed = false;
};

/// Where the edges of one batch begin and end.
struct EndColumns {
  columnar::arrow::ArrayPointer src;
  columnar::arrow::ArrayPointer dst;
};

/// The columns that hold ids. Only edges have the last two.
enum class IdColumn : std::uint8_t { id = 0, src = 1, dst = 2 };

/// What a pin says about a fragment, so that most look-ups need not open it.
struct FragmentSummary {
  std::uint64_t rows = 0;
  std::string first_id;
  std::string last_id;
  /// LabelCounts::bits() of a fragment that counts its labels; otherwise 0.
  std::uint64_t label_bits = 0;

  /// False only if no row has this label or edge type.
  bool may_have_label(std::string_view label) const;
  friend bool operator==(const FragmentSummary&, const FragmentSummary&) = default;
};

class FragmentWriter {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// `sink` and `type` outlive the writer.
  static Result<std::unique_ptr<FragmentWriter>> begin(columnar::arrow::Sink& sink,
                                                       const schema::RecordType& type, bool is_edge,
                                                       const FragmentOptions& options = {});

  /// Requires: ids ascend (T8); the row fits the type; previous and stamp as the options say.
  Status append(const FragmentRow& row);
  /// The same for an insert. Requires: not `with_stamps`.
  Status insert(const RowView& row);
  /// Completes the file. Call it once, last. Requires: at least one row.
  Result<FragmentSummary> finish();
  /// What the rows that are not written yet hold in memory.
  std::size_t memory_bytes() const;
  /// Whether the file has about FragmentOptions::file_bytes. It still takes further rows.
  bool is_full() const { return is_full_; }
  /// Valid after finish().
  bool is_packed() const { return is_packed_; }

  FragmentWriter(Token, columnar::arrow::Sink& sink, const schema::RecordType& type, bool is_edge,
                 const FragmentOptions& options);
  ~FragmentWriter();

 private:
  Status begin_row(std::string_view id, std::string_view src, std::string_view dst);
  Status append_value(std::size_t property, const Value& value);
  Status append_inline(std::size_t property, const Value& value);
  /// `bytes` is a text, or an encoded document.
  Status append_bytes(std::size_t property, std::string_view bytes, bool is_document);
  Status end_row(Position previous, Position stamp, bool removed);
  Status write_batch();
  /// Decides after each batch how large the next one may be.
  void plan_batch();
  Result<std::string> packed_column(std::size_t index,
                                    const columnar::arrow::ArrayPointer& array) const;
  Status write_packed(std::span<const columnar::arrow::ArrayPointer> columns);

  columnar::arrow::Sink& sink_;
  const schema::RecordType& type_;
  bool is_edge_;
  FragmentOptions options_;
  columnar::arrow::SchemaPointer schema_;
  std::unique_ptr<columnar::arrow::IpcWriter> writer_;
  std::vector<std::unique_ptr<columnar::arrow::ArrayBuilder>> builders_;
  std::size_t batch_rows_ = 0;
  /// An upper estimate of what was appended since memory_bytes() was last compared with the limit.
  std::size_t unmeasured_bytes_ = 0;
  /// The bytes before packing: of the current batch, their limit, and of the earlier batches.
  std::uint64_t raw_bytes_ = 0;
  std::uint64_t raw_bytes_max_ = UINT64_MAX;
  std::uint64_t earlier_raw_bytes_ = 0;
  std::uint64_t packed_bytes_ = 0;
  std::size_t batches_ = 0;
  bool is_full_ = false;
  bool is_packed_ = false;
  /// The row counts and column sizes of the packed batches.
  std::string directory_;
  std::unique_ptr<StatisticsBuilder> statistics_;
  /// Only of a packed schemaless fragment.
  std::unique_ptr<LabelCounts> labels_;
  /// Of each batch, of each column.
  std::vector<std::uint32_t> sums_;
  ChunkedCells chunked_;
  std::size_t chunk_count_ = 0;
  /// Null if all values stay in their rows.
  std::unique_ptr<ReferenceWriter> references_;
  FragmentSummary summary_;
};

/// Where a row stands.
struct FragmentPlace {
  std::size_t batch = 0;
  std::size_t row = 0;
  friend bool operator==(const FragmentPlace&, const FragmentPlace&) = default;
};

/// The values of a fragment file that are stored as chunks, under any schema. Reads the footer.
Result<ChunkedCells> chunked_cells_in(std::string_view bytes, std::shared_ptr<const void> owner);

class Fragment {
  struct Token {
    explicit Token() = default;
  };

 public:
  /// `bytes` is the whole file and stays as long as `owner` is kept; `file`: what errors of reading
  /// call it. `corrupt` unless it is a fragment of this type's table; `format_mismatch` for one of
  /// a later format. `blobs` outlives all reads; without it, chunked values cannot be read.
  /// With `partial`, which is the same file, it must be packed and load_footer() must have
  /// succeeded.
  static Result<std::shared_ptr<const Fragment>> open(
      std::string_view bytes, std::shared_ptr<const void> owner,
      std::shared_ptr<const schema::RecordType> type, bool is_edge, std::string file = {},
      const BlobSource* blobs = nullptr, std::shared_ptr<const env::PartialFile> partial = nullptr);

  std::uint64_t rows() const { return rows_; }
  /// Of the type that it was opened with.
  std::uint64_t layout() const { return type_->layout(); }
  std::size_t batch_count() const { return batch_count_; }
  Result<std::size_t> batch_rows(std::size_t batch) const;
  bool is_packed() const { return !packed_.empty(); }
  /// Decoded on the first call. Null if the file has none or if they are damaged.
  const FragmentStatistics* statistics() const BRAID_EXCLUDES(mutex_);
  /// Whether a read has met damage. Another file may have its name by now, a good copy.
  bool is_damaged() const { return is_damaged_.load(std::memory_order_relaxed); }

  // These two matter only to a fragment that is read in ranges (fragment_ranges.h).
  /// Downloads one property of a row, or all of it. Of a schemaless row, `name` limits that to one
  /// member of the properties.
  Status load(FragmentPlace place, std::optional<std::size_t> property = std::nullopt,
              std::string_view name = {}) const;
  /// Says that a scan reads `next` after this fragment.
  void precede(const Fragment& next) const;

  Result<std::optional<FragmentPlace>> find(std::string_view id) const;
  /// Counts the rows of all batches from 0. Requires: a place of this fragment.
  Result<std::uint32_t> ordinal_of(FragmentPlace place) const;
  /// The reverse. `corrupt` if there is no such row.
  Result<FragmentPlace> place_of(std::uint32_t ordinal) const;
  /// Requires: a place of this fragment.
  Result<std::string> id_at(FragmentPlace place) const;
  /// Its references get its stamp as their holder, or `stamp` if it has none. Requires: a place of
  /// this fragment.
  Result<FragmentRow> read(FragmentPlace place, Reading reading = Reading::kValues,
                           Position stamp = {}) const;
  /// One property of a row. Requires: a place of this fragment.
  Result<Value> value(FragmentPlace place, std::size_t property, Reading reading = Reading::kValues,
                      Position stamp = {}) const;

  // These are about large values (large_values.h). The other functions read them as any value.
  std::span<const UsedValueFile> value_files() const;
  /// Whether the file has a property that the type lacks.
  bool has_dropped_columns() const { return has_dropped_columns_; }
  /// Whether the batch has references in the column. values() would then copy their values.
  bool has_references(std::size_t batch, std::size_t property) const;
  /// A typed property as a document, which lives as long as the fragment. Requires:
  /// has_references().
  Result<columnar::DocumentView> document_at(FragmentPlace place, std::size_t property,
                                             Reading reading = Reading::kValues) const;
  /// Returns the value if the view is a reference of this fragment, and otherwise the view.
  Result<columnar::DocumentView> resolve(const columnar::DocumentView& view) const;

  /// Null unless the value is stored as chunks.
  const BlobManifest* chunks_of(FragmentPlace place, std::size_t property) const;
  /// A property of a whole batch, verified and decoded once. The array lives as long as the
  /// fragment, and text may be a dictionary. Null if the fragment lacks the property. A Blob that
  /// is stored as chunks is empty here; value() reads it. `corrupt` {file, batch, column}.
  Result<const columnar::arrow::Array*> values(std::size_t batch, std::size_t property) const;
  /// The same array, in which only the row at `place` is certain to be decoded.
  Result<const columnar::arrow::Array*> values_at(FragmentPlace place, std::size_t property) const;
  /// Counts reads of single rows of a batch. Null until they have cost as much as values().
  Result<const columnar::arrow::Array*> values_if_due(std::size_t batch, std::size_t property,
                                                      std::size_t reads) const;
  // These two decode as little as possible, and return nothing for a null.
  /// Requires: a scalar integer, Date or DateTime. A signed value is sign-extended.
  Result<std::optional<std::uint64_t>> integer_at(FragmentPlace place, std::size_t property) const;
  /// Lives as long as the fragment. Requires: a String, an enum or Json.
  Result<std::optional<std::string_view>> bytes_at(FragmentPlace place, std::size_t property) const;
  /// The same without caching: it may point into `scratch`. Empty for a null.
  Result<std::string_view> bytes_at(FragmentPlace place, std::size_t property, std::string& scratch,
                                    Reading reading = Reading::kValues) const;

  // These read a schemaless table. The views that they give live as long as the fragment.
  /// Whether the common properties are stored as columns.
  bool is_shredded() const { return is_shredded_; }
  /// Null unless the footer has them.
  const LabelCounts* label_counts() const { return label_counts_.get(); }
  /// Appends the labels of a node, or the type of an edge.
  Status labels(FragmentPlace place, std::vector<std::string_view>& out) const;
  using LabelRunVisitor = std::function<Status(std::size_t first, std::size_t end,
                                               std::span<const std::string_view> labels)>;
  /// Divides a batch into ranges of rows that have the same labels or type.
  Status for_each_label_run(std::size_t batch, const LabelRunVisitor& visit) const;
  /// One property. Its kind is kNull if the row lacks it.
  Result<columnar::DocumentView> member(FragmentPlace place, std::string_view name,
                                        Reading reading = Reading::kValues) const;
  /// Replaces `out` by all properties, in the order of their names.
  Status members(FragmentPlace place, std::vector<columnar::NamedView>& out,
                 Reading reading = Reading::kValues) const;
  /// As values_if_due(), for one property (fragment_members.h). A row that is in none of the arrays
  /// lacks it, and of two arrays the first counts. If the batch has only documents, they are
  /// parsed.
  Result<std::optional<std::vector<MemberArray>>> member_if_due(std::size_t batch,
                                                                std::string_view name,
                                                                std::size_t reads) const;
  /// The columns of all properties and of the rest, with copies of the values of the kinds from
  /// `first_read` on. Their large values are references. Nothing if the batch has only documents.
  Result<std::optional<std::vector<MemberArray>>> all_members(
      std::size_t batch, columnar::packed::MemberKind first_read) const;

  /// An id that lives as long as the fragment.
  Result<std::string_view> text(FragmentPlace place, IdColumn which) const;
  /// The same without caching: it may point into `scratch`.
  Result<std::string_view> text(FragmentPlace place, IdColumn which, std::string& scratch) const;
  /// The columnar::packed::text_key() of one id, and of those of a batch, which are appended.
  Result<std::uint64_t> key(FragmentPlace place, IdColumn which) const;
  Status append_keys(std::size_t batch, IdColumn which, std::vector<std::uint64_t>& out) const;
  /// Verifies the checksums of the ids and stamps of a batch.
  Status check_ids(std::size_t batch) const;
  bool has_removed() const { return is_removing_; }
  /// Of a row that has one of its own. Requires: a place of this fragment.
  Result<std::optional<Position>> stamp(FragmentPlace place) const;
  /// FragmentRow::previous. Requires: a place of this fragment.
  Result<Position> previous(FragmentPlace place) const;
  /// Whether the row is one that goes. Requires: a place of this fragment.
  Result<bool> is_removed(FragmentPlace place) const;
  /// The rows with these ordinals, which count from 0 through all batches; an error ends it and is
  /// passed on. `corrupt` if there is no such row. Requires: of edges; `ordinals` ascend.
  Status edges_at(std::span<const std::uint32_t> ordinals,
                  const std::function<Status(FragmentPlace, const FragmentEdge&)>& visit) const;
  /// Both ends of a batch's edges, not kept. Requires: of edges; batch < batch_count().
  Result<EndColumns> ends(std::size_t batch) const;
  /// Looks at every row: T8, T14, text, offsets, the number of rows.
  Status check() const;

  Fragment(Token, std::shared_ptr<const columnar::arrow::FileReader> file,
           std::shared_ptr<const schema::RecordType> type, bool is_edge, std::string name);
  ~Fragment();

 private:
  friend class FragmentCursor;
  using Column = columnar::packed::Column;
  struct Columns {
    std::optional<std::size_t> previous;
    std::optional<std::size_t> stamp;
    std::optional<std::size_t> removed;
    /// By property of the type; nullopt: the fragment has none.
    std::vector<std::optional<std::size_t>> properties;
  };

  struct DerivedMember {
    std::size_t reads = 0;
    /// One of `owned_`, or null.
    const Column* column = nullptr;
  };

  /// Null unless it is due.
  Result<const Column*> derived_member(std::size_t batch, const Column& documents,
                                       std::string_view name, std::size_t reads) const
      BRAID_EXCLUDES(mutex_);
  Status resolve_columns();
  /// The column of our own that has this name; nullptr: there is none.
  std::optional<std::size_t>* number_column(std::string_view name);
  Status read_footer(const columnar::arrow::Buffer& file);
  Status read_directory(const columnar::arrow::Buffer& file);
  /// T14
  Status check_sum(std::size_t batch, std::size_t index, const columnar::arrow::Array& array) const;
  void read_in_ranges(std::shared_ptr<const env::PartialFile> partial);
  /// Succeeds if the read that failed is worth another attempt.
  Status repair_after(const Error& error) const;
  Error located(const Error& error, std::size_t batch, std::size_t index) const;
  /// Gives the error with the name of the file.
  Error note_damage(const Error& error) const;
  Result<std::unique_ptr<const Column>> open_stored(std::size_t batch, std::size_t index) const;
  /// Opens a column in the current type of its property, and keeps it.
  Result<const Column*> open_column(std::size_t batch, std::size_t index, Reading reading) const
      BRAID_EXCLUDES(mutex_);
  /// Returns a copy of a column with references, which has their values.
  Result<columnar::arrow::ArrayPointer> with_values(std::size_t batch, std::size_t index) const;
  /// The index in `open_`. A column with references has a second one, for a copy with their values.
  std::size_t slot_of(std::size_t batch, std::size_t index, Reading reading) const;
  bool is_referring(std::size_t batch, std::size_t index) const;
  /// Returns `use(column)`, and adds the place to an error.
  template <class Use>
  auto with_column(std::size_t batch, std::size_t index, const Use& use,
                   Reading reading = Reading::kValues) const;
  Result<std::uint64_t> number(FragmentPlace place, std::size_t index) const;
  Result<Value> stored_value(FragmentPlace place, std::size_t property) const;
  /// The ordinal behind the last row of each batch.
  Result<const std::vector<std::uint64_t>*> batch_ends() const BRAID_EXCLUDES(mutex_);
  /// The first place whose id is not below `id`; past the end if there is none.
  Result<FragmentPlace> lower_bound(std::string_view id) const;

  std::shared_ptr<const columnar::arrow::FileReader> file_;
  const std::shared_ptr<const schema::RecordType> type_;
  const bool is_edge_;
  const std::string name_;
  Columns columns_;
  /// Properties whose column has a narrower type: their index and that type.
  std::vector<std::pair<std::size_t, columnar::PropertyType>> widened_;
  /// By its footer, it has rows that are removed.
  bool is_removing_ = false;
  bool is_shredded_ = false;
  bool has_dropped_columns_ = false;
  std::unique_ptr<const LabelCounts> label_counts_;
  std::size_t batch_count_ = 0;
  std::size_t column_count_ = 0;
  /// Of each batch, of each column; empty unless the fragment is packed.
  std::vector<columnar::arrow::Buffer> packed_;
  /// Of each batch, of each column; empty: the file has none.
  std::vector<std::uint32_t> sums_;
  /// Null if the whole file is there.
  std::shared_ptr<FragmentRanges> ranges_;
  std::uint64_t rows_ = 0;
  ChunkedCells chunked_;
  const BlobSource* blobs_ = nullptr;
  /// Null if all values are in their rows.
  std::unique_ptr<const FragmentReferences> references_;
  mutable env::Mutex mutex_;
  /// Of each batch, of each column; null until it is opened.
  mutable std::vector<std::atomic<const Column*>> open_;
  mutable std::vector<std::unique_ptr<const Column>> owned_ BRAID_GUARDED_BY(mutex_);
  /// By batch and name.
  mutable std::map<std::pair<std::size_t, std::string>, DerivedMember> derived_
      BRAID_GUARDED_BY(mutex_);
  mutable std::atomic<bool> is_damaged_{false};
  // Each of these is written under the mutex before its flag is set, and never afterwards.
  mutable std::vector<std::uint64_t> batch_ends_;
  mutable std::atomic<bool> has_batch_ends_{false};
  mutable std::unique_ptr<const FragmentStatistics> statistics_;
  mutable std::atomic<bool> has_read_statistics_{false};
};

/// Goes over the rows of a fragment by id. Belongs to one thread.
class FragmentCursor {
 public:
  explicit FragmentCursor(std::shared_ptr<const Fragment> fragment)
      : fragment_(std::move(fragment)) {}

  /// To the first row whose id is not below `from`.
  Status seek(std::string_view from);
  bool valid() const { return batch_rows_ != 0; }
  Status next();
  // Require: valid(). The id stays until the cursor moves.
  std::string_view id() const { return id_; }
  FragmentPlace place() const { return place_; }
  /// Counts the rows of all batches from 0.
  std::uint32_t ordinal() const { return ordinal_; }
  Result<FragmentRow> row(Reading reading = Reading::kValues) const {
    return fragment_->read(place_, reading);
  }
  Result<std::optional<Position>> stamp() const { return fragment_->stamp(place_); }
  Result<bool> is_removed() const { return fragment_->is_removed(place_); }

 private:
  Status enter();
  Status read_id();

  std::shared_ptr<const Fragment> fragment_;
  FragmentPlace place_;
  std::uint32_t ordinal_ = 0;
  std::size_t batch_rows_ = 0;
  std::string id_;
};

}  // namespace braid::table
