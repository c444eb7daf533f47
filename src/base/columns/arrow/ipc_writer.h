// SPDX-License-Identifier: Apache-2.0
// Arrow IPC, written: the file format and the stream format (docs/inputs/arrow.md).
//
// Invariants
//   A8  Every body and every buffer in it begins at a multiple of 64 bytes of the file; a buffer
//       that was mapped can be used where it lies.
//   A9  The same batches give the same bytes.
// Layer: columnar.
// Threads: a writer belongs to one thread.
#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <vector>

#include "base/columns/arrow/buffer.h"
#include "base/columns/arrow/record_batch.h"
#include "base/columns/arrow/sink.h"
#include "braid/result.h"

namespace braid::columnar::arrow {

enum class Container : std::uint8_t {
  file,    ///< with a footer: batches are found without reading the others
  stream,  ///< one after the other
};

class IpcWriter {
 public:
  /// Writes the schema. `sink` outlives the writer. Requires: no dictionary, at any depth.
  static Result<std::unique_ptr<IpcWriter>> begin(Sink& sink, SchemaPointer schema,
                                                  Container container = Container::file);

  /// `type_error` if the batch's schema is another one; `corrupt` if the offsets of an array do not
  /// rise. After an error of the sink the writer is of no use.
  Status append(const RecordBatch& batch);
  /// What makes the file complete: the footer, with `metadata` in it; of a stream, its end. Call it
  /// once, last.
  Status finish(const Metadata& metadata = {});
  /// Bytes given to the sink.
  std::uint64_t size_bytes() const { return position_; }

 private:
  struct Block {
    std::uint64_t offset = 0;
    std::uint32_t metadata_size = 0;
    std::uint64_t body_size = 0;
  };
  struct Body;

  IpcWriter(Sink& sink, SchemaPointer schema, Container container)
      : sink_(sink), schema_(std::move(schema)), container_(container) {}

  Status put(std::string_view bytes);
  Status put_padding(std::size_t size);
  Result<Block> put_message(std::string_view metadata, const Body& body);
  Status put_schema();
  Status put_footer(const Metadata& metadata);
  static Result<Body> body_of(const RecordBatch& batch);

  Sink& sink_;
  SchemaPointer schema_;
  Container container_;
  std::uint64_t position_ = 0;
  std::vector<Block> batches_;
};

}  // namespace braid::columnar::arrow
