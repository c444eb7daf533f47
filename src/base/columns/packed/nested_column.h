// SPDX-License-Identifier: Apache-2.0
// A packed column whose body consists of other packed columns (docs/formats/packed.md). Column
// reads the start of its header, and hands all other work to it.
// Errors: `corrupt`. Layer: columns. Threads: any.
#pragma once

#include <atomic>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "base/columns/packed/column.h"

namespace braid::columnar::packed {

Error damaged_column();
/// Pads the header so that the columns of `body` are aligned.
std::string join_nested(base::ByteWriter header, std::string_view body);

/// One column in the body. It is loaded and opened on first use.
class InnerColumn {
 public:
  InnerColumn(arrow::Buffer bytes, arrow::TypeId type, std::size_t rows)
      : bytes_(std::move(bytes)), type_(type), rows_(rows) {}
  ~InnerColumn();
  InnerColumn(const InnerColumn&) = delete;
  InnerColumn& operator=(const InnerColumn&) = delete;

  /// `load` is that of the outer column.
  Result<const Column*> get(const Column::LoadPage& load) const {
    if (const Column* const column = column_.load(std::memory_order_acquire)) return column;
    return open(load);
  }

 private:
  Result<const Column*> open(const Column::LoadPage& load) const;

  const arrow::Buffer bytes_;
  const arrow::TypeId type_;
  const std::size_t rows_;
  /// Owned.
  mutable std::atomic<const Column*> column_{nullptr};
};

class NestedColumn {
 public:
  NestedColumn(const NestedColumn&) = delete;
  NestedColumn& operator=(const NestedColumn&) = delete;
  virtual ~NestedColumn() = default;

  /// The array that was encoded. `outer` has its type, length and nulls.
  virtual Result<arrow::ArrayPointer> assemble(const Column& outer) const = 0;
  // As those of Column.
  virtual Status check() const = 0;
  virtual Status check(std::size_t row) const = 0;

 protected:
  explicit NestedColumn(Column::LoadPage load) : load_(std::move(load)) {}
  const Column::LoadPage& load() const { return load_; }

 private:
  const Column::LoadPage load_;
};

}  // namespace braid::columnar::packed
