// SPDX-License-Identifier: Apache-2.0
#include "txn/load/load_table.h"

#include <algorithm>
#include <cstddef>
#include <iterator>
#include <memory>
#include <optional>
#include <utility>

#include "formats/input/tabular/mapping/stored_names.h"

namespace braid::write {
namespace {

constexpr std::size_t kChunksPerThread = 16;
constexpr std::uint64_t kUsualChunkBytes = std::uint64_t{256} << 10U;

struct ChunkWindow {
  std::vector<std::unique_ptr<tabular::Chunk>> chunks;
  /// The error that follows the chunks.
  Status status = Unit{};
  bool is_last = false;
};

void fill_window(tabular::TableSource& table, const TableDecoding& decoding, std::size_t chunks_max,
                 ChunkWindow& window) {
  const std::uint64_t end = decoding.bytes_read() + decoding.window_bytes;
  while (window.chunks.size() < chunks_max && decoding.bytes_read() < end) {
    auto chunk = table.next();
    if (!chunk) window.status = chunk.error();
    window.is_last = !chunk || *chunk == nullptr;
    if (window.is_last) return;
    window.chunks.push_back(*std::move(chunk));
  }
}

Status decode_chunk(tabular::Chunk& chunk, tabular::RowMapper& mapper,
                    const TableDecoding& decoding, DecodedRows& out) {
  const bool skips_bad_rows = decoding.skips_bad_rows;
  load::BlockBuilder blocks(/*in_columns=*/true);
  tabular::MappedRows mapped;
  mapped.good = [&](const tabular::Row& source, load::LoadRow& row) {
    row.line = source.line;
    row.byte = source.byte;
    if (skips_bad_rows) {
      blocks.add(row, chunk.text_of(source));
    } else {
      blocks.add(row, std::nullopt);
    }
    return true;
  };
  mapped.bad = [&](const tabular::Row& source, Error error) {
    const load::RowPlace place{source.line, source.byte};
    const std::string* const constraint = error.detail("constraint");
    if (decoding.skips_dangling && constraint != nullptr && *constraint == "endpoint") {
      out.invalid_keys.push_back({place, *error.detail("field"), *error.detail("value")});
      return true;
    }
    out.bad.emplace_back(
        BadRow{.error = std::move(error), .text = skips_bad_rows ? chunk.text_of(source) : ""},
        place);
    return skips_bad_rows || out.bad.size() < kBadRowsReported;
  };
  if (skips_bad_rows) {
    mapped.bad_node = [&](tabular::BadNode node) { out.bad_nodes.push_back(std::move(node)); };
  } else {
    mapped.columns = [&](const auto& rows, std::uint64_t line) { blocks.add(rows, line); };
  }
  Status status = mapper.map(chunk, mapped, out.warnings);
  out.blocks = std::move(blocks).take();
  return status;
}

void append_decoded(DecodedRows more, DecodedRows& all) {
  std::move(more.blocks.begin(), more.blocks.end(), std::back_inserter(all.blocks));
  std::move(more.bad.begin(), more.bad.end(), std::back_inserter(all.bad));
  std::ranges::move(more.invalid_keys, std::back_inserter(all.invalid_keys));
  std::move(more.bad_nodes.begin(), more.bad_nodes.end(), std::back_inserter(all.bad_nodes));
  for (const load::Warning& warning : more.warnings.all()) all.warnings.add(warning);
}

}  // namespace

Status decode_table(tabular::TableSource& table, tabular::RowMapper& mapper,
                    const TableDecoding& decoding) {
  ChunkWindow window;
  fill_window(table, decoding, 1, window);
  if (window.chunks.empty()) return window.status;
  DecodedRows all;
  BRAID_ASSIGN(const bool is_parallel, mapper.prepare(*window.chunks.front(), all.warnings));
  all.header = tabular::header_hash(window.chunks.front()->columns());
  const std::size_t chunks_max =
      is_parallel ? std::clamp<std::size_t>(decoding.window_bytes / kUsualChunkBytes, 1,
                                            kChunksPerThread * decoding.crew.threads())
                  : 1;
  fill_window(table, decoding, std::min(chunks_max, decoding.crew.threads()), window);
  for (bool is_first = true;; is_first = false) {
    const std::size_t count = window.chunks.size();
    std::vector<DecodedRows> decoded(count);
    std::vector<Status> statuses(count, Unit{});
    ChunkWindow ahead;
    Status status = Unit{};
    // One more task reads ahead and stores the earlier rows. A small input needs none.
    const std::size_t readers = window.is_last && is_first ? 0 : 1;
    decoding.crew.run(readers + count, [&](std::size_t task) {
      if (task < readers) {
        status = decoding.store();
        if (!window.is_last) fill_window(table, decoding, chunks_max, ahead);
        return;
      }
      const std::size_t i = task - readers;
      statuses[i] = decode_chunk(*window.chunks[i], mapper, decoding, decoded[i]);
    });
    for (std::size_t i = 0; i < count && status; ++i) {
      append_decoded(std::move(decoded[i]), all);
      status = statuses[i];
    }
    BRAID_TRY(decoding.take(std::exchange(all, {})));
    if (!status || window.is_last) {
      BRAID_TRY(decoding.store());
      return status ? window.status : status;
    }
    window = std::move(ahead);
  }
}

}  // namespace braid::write
