// SPDX-License-Identifier: Apache-2.0
#include "storage/search/segment_files.h"

#include <fmt/format.h>

#include "base/util/hash.h"
#include "storage/search/field_values.h"
#include "storage/search/text_segment.h"
#include "storage/search/vector_segment.h"

namespace braid::search {
namespace {

constexpr std::string_view kSegmentMagic = "BRAIDSG";
constexpr char kSegmentVersion = '1';
constexpr std::size_t kSegmentHeaderBytes = 64;

std::string segment_header(const table::Pin& pin, const Field& field, std::string_view body) {
  base::ByteWriter out;
  out.raw(kSegmentMagic);
  out.u8(kSegmentVersion);
  out.array(pin.digest);
  out.u64(field.identity);
  out.u64(body.size());
  out.u64(base::xxh3_128(body).low);
  return std::move(out).take();
}

}  // namespace

Result<std::string> segment_file(const table::Pin& pin,
                                 const std::shared_ptr<const table::Fragment>& fragment,
                                 const Field& field, const MayGoOn& may_go_on) {
  std::vector<table::RowBlock> blocks(fragment->batch_count());
  std::uint32_t ordinal = 0;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    table::RowBlock& block = blocks[i];
    BRAID_ASSIGN(const std::size_t rows, fragment->batch_rows(i));
    block.rows = static_cast<std::uint32_t>(rows);
    block.source = fragment;
    block.batch = i;
    block.ordinal = std::exchange(ordinal, ordinal + block.rows);
  }
  BRAID_ASSIGN(std::string bytes, build_segment(blocks, field, may_go_on));
  bytes.insert(0, segment_header(pin, field, bytes));
  return bytes;
}

std::string segment_name(const table::Pin& pin, const Field& field) {
  return fmt::format("{:.32}-{:016x}.seg", base::hex_of(pin.digest), field.identity);
}

Result<std::string> build_segment(Blocks blocks, const Field& field, const MayGoOn& may_go_on) {
  if (field.kind == Kind::vector) {
    BRAID_ASSIGN(const FragmentVectors vectors, FragmentVectors::of(blocks, field, may_go_on));
    return build_vector_segment(vectors, may_go_on);
  }
  BRAID_ASSIGN(Analyzer analyzer, Analyzer::make(field.language));
  TextSegmentBuilder builder(std::move(analyzer), may_go_on);
  Texts texts;
  for (const table::RowBlock& block : blocks) {
    BRAID_ASSIGN(const BlockValues values, BlockValues::of(block, field));
    for (std::size_t row = 0; row < block.rows; ++row) {
      BRAID_TRY(values.read_texts(row, texts));
      BRAID_TRY(builder.add_all(texts));
    }
  }
  return std::move(builder).finish();
}

Result<std::optional<SegmentBytes>> SegmentFiles::read(const table::Pin& pin,
                                                       const Field& field) const {
  const std::string path =
      env::join(env::join(directory_, name_of(field.kind)), segment_name(pin, field));
  const auto file = files_.map(path);
  if (!file && file.error().code() == ErrorCode::not_found) return std::optional<SegmentBytes>();
  if (!file) return file.error();
  const std::string_view header = (*file)->bytes().substr(0, kSegmentHeaderBytes);
  const std::string_view body = (*file)->bytes().substr(header.size());
  if (header == segment_header(pin, field, body)) return std::optional<SegmentBytes>({body, *file});
  const bool is_unknown = header.size() == kSegmentHeaderBytes &&
                          header.starts_with(kSegmentMagic) &&
                          header[kSegmentMagic.size()] != kSegmentVersion;
  return Error(is_unknown ? ErrorCode::format_mismatch : ErrorCode::corrupt,
               fmt::format("a file of the {} index {}", name_of(field.kind),
                           is_unknown ? "has an unknown version" : "is damaged"))
      .with("file", path)
      .with("remedy", fmt::format("run braid projection rebuild GRAPH {}", name_of(field.kind)));
}

}  // namespace braid::search
