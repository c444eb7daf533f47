// SPDX-License-Identifier: Apache-2.0
#include "storage/search/text_view.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "storage/search/field_values.h"

namespace braid::search {
namespace {

/// A segment is merged into the one before it unless that is this many times as large.
constexpr std::size_t kSegmentSizeRatio = 4;

/// Of the row's current document; kNoText if it has none.
std::uint32_t current_length(const TextView& view, RowNumber row) {
  const std::uint32_t unflushed = view.unflushed[row];
  if (unflushed == 0 && row >= view.rows->base()->end()) return kNoText;
  const std::uint32_t document = unflushed == 0 ? row : unflushed - 1;
  const TextView::Part& part =
      *std::prev(std::ranges::upper_bound(view.parts, document, {}, &TextView::Part::first));
  const std::uint32_t offset = document - part.first;
  return view.is_current(part, offset) ? part.segment->lengths()[offset] : kNoText;
}

void count_document(TextView& view, std::uint32_t length) {
  if (length == kNoText) return;
  view.documents += 1;
  view.words += length;
}

Status append_part(TextView& view, std::string body, std::vector<RowNumber> rows) {
  BRAID_ASSIGN(TextSegment segment,
               TextSegment::open(SegmentBytes::of(std::move(body)), rows.size()));
  std::uint32_t first = 0;
  if (!view.parts.empty()) {
    const TextView::Part& last = view.parts.back();
    first = last.first + static_cast<std::uint32_t>(last.segment->lengths().size());
  }
  for (std::uint32_t i = 0; i < rows.size(); ++i) view.unflushed.set(rows[i], first + i + 1);
  view.parts.push_back({first, std::make_shared<const TextSegment>(std::move(segment)),
                        std::make_shared<const std::vector<RowNumber>>(std::move(rows))});
  return Unit{};
}

/// Merges the last segments of unflushed rows if they are of similar size, and drops their
/// outdated documents.
Status merge_last_parts(TextView& view, const MayGoOn& may_go_on) {
  auto first = std::prev(view.parts.end());
  for (std::size_t bytes = first->segment->size_bytes(); first != view.parts.begin(); --first) {
    const TextView::Part& before = *std::prev(first);
    if (before.rows == nullptr || before.segment->size_bytes() >= kSegmentSizeRatio * bytes) break;
    bytes += before.segment->size_bytes();
  }
  if (std::next(first) == view.parts.end()) return Unit{};
  std::vector<TextMergeInput> inputs;
  std::vector<RowNumber> rows;
  for (auto part = first; part != view.parts.end(); ++part) {
    inputs.push_back({part->segment.get()});
    for (std::uint32_t i = 0; i < part->rows->size(); ++i) {
      const bool is_kept = view.is_current(*part, i);
      inputs.back().new_rows.push_back(is_kept ? static_cast<RowNumber>(rows.size())
                                               : table::kNoRow);
      if (is_kept) rows.push_back((*part->rows)[i]);
    }
  }
  BRAID_ASSIGN(std::string body, merge_text_segments(inputs, may_go_on));
  view.parts.erase(first, view.parts.end());
  return append_part(view, std::move(body), std::move(rows));
}

Status index_unflushed(TextView& view, std::span<const RowNumber> changed, const Field& field,
                       const MayGoOn& may_go_on) {
  BRAID_ASSIGN(Analyzer analyzer, Analyzer::make(field.language));
  TextSegmentBuilder builder(std::move(analyzer), may_go_on);
  std::vector<RowNumber> rows;
  Texts texts;
  for (const RowNumber row : changed) {
    const table::RowImage* image = nullptr;
    if (row < view.rows->end()) {
      BRAID_ASSIGN(image, view.rows->whole_delta(row));
    }
    if (image != nullptr) read_texts(*image, field, texts);
    if (image != nullptr && !texts.empty()) {
      rows.push_back(row);
      BRAID_TRY(builder.add_all(texts));
    } else if (view.unflushed[row] != 0) {
      view.unflushed.set(row, 0);
    }
  }
  if (rows.empty()) return Unit{};
  BRAID_TRY(append_part(view, std::move(builder).finish(), std::move(rows)));
  return merge_last_parts(view, may_go_on);
}

}  // namespace

Result<TextView> build_text_view(std::vector<TextView::Part> fragments,
                                 const table::NumberedRows& rows, const Field& field,
                                 const MayGoOn& may_go_on) {
  TextView view{field.language, rows, std::move(fragments)};
  BRAID_TRY(index_unflushed(view, rows.changed(), field, may_go_on));
  for (const TextView::Part& part : view.parts) {
    BRAID_TRY(may_go_on());
    const auto lengths = part.segment->lengths();
    for (std::uint32_t i = 0; i < lengths.size(); ++i) {
      if (view.is_current(part, i)) count_document(view, lengths[i]);
    }
  }
  return view;
}

Result<TextView> derive_text_view(const TextView& other, std::span<const RowNumber> changed,
                                  const table::NumberedRows& rows, const Field& field,
                                  const MayGoOn& may_go_on) {
  TextView view = other;
  view.rows = rows;
  BRAID_TRY(index_unflushed(view, changed, field, may_go_on));
  for (const RowNumber row : changed) {
    count_document(view, current_length(view, row));
    const std::uint32_t before = current_length(other, row);
    if (before == kNoText) continue;
    view.documents -= 1;
    view.words -= before;
  }
  return view;
}

}  // namespace braid::search
