// SPDX-License-Identifier: Apache-2.0
// The references of a fragment to its large values (docs/formats/large-values.md).
//
// In a schemaless fragment, a reference is a member of the row's document. In a typed one, the
// column of a batch that has references holds a document for each row. Within table only.
#pragma once

#include <atomic>
#include <cstddef>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/columns/arrow/array.h"
#include "base/env/mutex.h"
#include "storage/table/large_values.h"
#include "storage/table/value_file.h"

namespace braid::table {

/// Errors: `corrupt`. Threads: any.
class FragmentReferences {
 public:
  /// `listed` is from the footer, and `slots` is the number of columns of all batches.
  static Result<std::unique_ptr<const FragmentReferences>> decode(std::string_view listed,
                                                                  const ChunkedCells& chunked,
                                                                  std::size_t slots,
                                                                  const BlobSource* source);

  /// Whether this column, counted through all batches, has references.
  bool is_in(std::size_t slot) const { return slots_[slot]; }
  const std::vector<UsedValueFile>& files() const { return files_; }
  /// Returns the encoding of the value that a stored reference names. See ValueFile::value().
  Result<std::string_view> encoding(std::string_view reference, std::string* scratch) const;
  /// Replaces the value, if it is a stored reference, by its value or by a reference in memory.
  Status resolve(Value& value, Reading reading, Position holder, bool is_vector) const;

 private:
  struct Place {
    std::size_t file = 0;
    std::uint64_t ordinal = 0;
    std::string_view identity;
  };
  Result<Place> place_in(std::string_view reference) const;

  const BlobSource* source_ = nullptr;
  std::vector<bool> slots_;
  std::vector<UsedValueFile> files_;
  /// An entry is null until its file is opened.
  mutable std::vector<std::atomic<const ValueFile*>> open_;
  mutable env::Mutex mutex_;
  mutable std::vector<std::shared_ptr<const ValueFile>> owned_ BRAID_GUARDED_BY(mutex_);
};

/// Takes the large values out of the rows of a FragmentWriter. Threads: one.
class ReferenceWriter {
 public:
  ReferenceWriter(ValueFileWriter::Store store, std::size_t file_bytes)
      : files_(std::move(store), file_bytes) {}

  // These two return the document of a schemaless row with references.
  Result<std::string> document(std::size_t column, const Value::Object& properties);
  Result<std::string> document(std::size_t column, std::string_view encoded);
  /// Takes a typed value if it is large, and then returns its digest. The caller appends any value
  /// in its place.
  Result<std::optional<std::string>> take(std::size_t column, std::size_t row, const Value& value);

  /// Whether the current batch has references in any column.
  bool has_any() const { return !taken_.empty(); }
  /// Returns what to store for a column of the batch. `type` is null in a schemaless table.
  Result<columnar::arrow::ArrayPointer> end_column(std::size_t slot, std::size_t column,
                                                   columnar::arrow::ArrayPointer array,
                                                   const columnar::PropertyType* type);
  /// Stores the files, and adds them to `chunked`. Returns the list for the footer, if there is
  /// one.
  Result<std::optional<std::string>> finish(ChunkedCells& chunked) &&;
  std::size_t memory_bytes() const { return files_.memory_bytes() + taken_bytes_; }
  /// An estimate of the values that the current batch refers to.
  std::uint64_t referred_bytes() const { return referred_bytes_; }

 private:
  Result<std::string> add(const Value& reference);
  Status append_member(base::ByteWriter& out, std::size_t column, std::string_view encoded);

  ValueFileWriter files_;
  /// For each column of the batch that has references, those of its typed rows.
  std::map<std::size_t, std::vector<std::pair<std::size_t, std::string>>> taken_;
  std::size_t taken_bytes_ = 0;
  std::uint64_t referred_bytes_ = 0;
  std::vector<std::size_t> slots_;
};

}  // namespace braid::table
