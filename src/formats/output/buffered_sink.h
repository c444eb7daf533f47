// SPDX-License-Identifier: Apache-2.0
// Collects the many small writes of an export into large pieces.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "base/columns/arrow/ipc_writer.h"
#include "braid/export_types.h"

namespace braid::output {

class BufferedSink final : public columnar::arrow::Sink {
 public:
  static constexpr std::size_t kPieceBytes = std::size_t{64} << 10U;

  explicit BufferedSink(const ExportSink& sink) : sink_(sink) {}

  Status append(std::string_view bytes) override {
    piece_.append(bytes);
    return piece_.size() < kPieceBytes ? Status(Unit{}) : flush();
  }
  Status flush() {
    if (piece_.empty()) return Unit{};
    BRAID_TRY(sink_(piece_));
    piece_.clear();
    return Unit{};
  }

 private:
  const ExportSink& sink_;
  std::string piece_;
};

}  // namespace braid::output
