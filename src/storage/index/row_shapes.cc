// SPDX-License-Identifier: Apache-2.0
#include "storage/index/row_shapes.h"

#include <algorithm>

#include "storage/index/shape_file.h"

namespace braid::index {
namespace {

constexpr std::uint32_t kNoShape = UINT32_MAX;

/// Numbers the shapes from `count` on.
Status read_shapes(const IndexFile& file, std::span<std::uint32_t> rows, std::uint32_t& count) {
  std::ranges::fill(rows, kNoShape);
  IndexBlock block;
  std::string previous;
  for (std::uint64_t i = 0; i < file.entries(); ++i) {
    const std::size_t at = i % file.block_entries();
    if (at == 0) BRAID_TRY(file.read(i / file.block_entries(), block));
    if (i == 0 || block.key(at) != previous) {
      previous = block.key(at);
      ++count;
    }
    rows[block.ordinal(at)] = count - 1;
  }
  std::uint32_t shape = rows.front();
  if (shape == kNoShape)
    return Error(ErrorCode::corrupt, "an index file does not match the rows of its data file");
  for (std::uint32_t& row : rows) row = shape = row == kNoShape ? shape : row;
  return Unit{};
}

}  // namespace

Result<RowShapes> RowShapes::of(const table::Image& image, const table::FragmentRows& rows,
                                IndexStore& store, const table::MayGoOn& may_go_on) {
  RowShapes out{env::LargeVector<std::uint32_t>(rows.end())};
  for (std::size_t i = 0; i < rows.fragments().size(); ++i) {
    BRAID_TRY(may_go_on());
    const table::Pin& pin = *rows.fragments()[i].pin;
    const FragmentIndex target{pin, *rows.block_of(rows.first_of(i)).source,
                               *table::type_of(image.schema(), pin.table), shape_index()};
    const bool is_stored = has_shape_file(pin, target.type);
    const auto part = std::span(out.of_rows).subspan(rows.first_of(i), pin.summary.rows);
    BRAID_ASSIGN(IndexFile file, is_stored ? store.file(target, {}) : build_shape_index(target));
    if (read_shapes(file, part, out.count)) continue;
    BRAID_ASSIGN(file, store.repair(target));  // I7
    BRAID_TRY(read_shapes(file, part, out.count));
  }
  return out;
}

}  // namespace braid::index
