// SPDX-License-Identifier: Apache-2.0
#include "storage/search/segment_cache.h"

#include <fmt/format.h>

#include "base/util/hash.h"

namespace braid::search {
namespace {

template <class T>
Result<std::shared_ptr<const T>> shared(Result<T> value) {
  if (!value) return value.error();
  return std::make_shared<const T>(*std::move(value));
}

/// A damaged file counts as missing. `verify` reports it, and `optimize` replaces it.
Result<std::optional<SegmentBytes>> read_if_usable(const SegmentFiles& files, const table::Pin& pin,
                                                   const Field& field) {
  auto stored = files.read(pin, field);
  if (stored || stored.error().kind() != ErrorKind::kCorrupt) return stored;
  return std::optional<SegmentBytes>();
}

Result<TextSegment> text_of_fragment(const SegmentFiles& files, const table::FragmentRows& rows,
                                     std::size_t fragment, const Field& field,
                                     const MayGoOn& may_go_on) {
  const table::Pin& pin = *rows.fragments()[fragment].pin;
  BRAID_ASSIGN(const auto stored, read_if_usable(files, pin, field));
  if (stored) return TextSegment::open(*stored, pin.summary.rows);
  BRAID_ASSIGN(std::string built, build_segment(blocks_of(rows, fragment), field, may_go_on));
  return TextSegment::open(SegmentBytes::of(std::move(built)), pin.summary.rows);
}

Status add_unflushed(const table::NumberedRows& rows, const Field& field, const MayGoOn& may_go_on,
                     TextView& view) {
  BRAID_ASSIGN(Analyzer analyzer, Analyzer::make(field.language));
  TextSegmentBuilder builder(std::move(analyzer));
  for (const table::NumberedRows::Delta& delta : rows.deltas()) {
    if (delta.number < rows.base()->end()) view.is_current.clear(delta.number);
    const auto* const text =
        delta.is_live ? delta.row.values[field.property].as<std::string>() : nullptr;
    if (text == nullptr) continue;
    if (view.unflushed.size() % 256 == 0) BRAID_TRY(may_go_on());
    view.unflushed.push_back(delta.number);
    BRAID_TRY(builder.add(*text));
  }
  BRAID_ASSIGN(auto segment, shared(TextSegment::open(SegmentBytes::of(std::move(builder).finish()),
                                                      view.unflushed.size())));
  view.parts.push_back({rows.base()->end(), std::move(segment)});
  return Unit{};
}

void count_documents(const table::NumberedRows& rows, TextView& view) {
  for (const TextView::Part& part : view.parts) {
    RowNumber document = part.first;
    for (const std::uint32_t length : part.segment->lengths()) {
      if (document < rows.base()->end() && !rows.is_live(document)) view.is_current.clear(document);
      if (!view.is_current[document++] || length == kNoText) continue;
      view.documents += 1;
      view.words += length;
    }
  }
}

}  // namespace

template <class T, class Make>
Result<std::shared_ptr<const T>> SegmentCache::cached(const Key& key,
                                                      const std::shared_ptr<const void>& user,
                                                      const Make& make) {
  {
    const env::Lock lock(mutex_);
    const auto found = entries_.find(key);
    if (found != entries_.end() && !found->second.user.expired()) {
      found->second.user = user;
      return std::static_pointer_cast<const T>(found->second.value);
    }
  }
  BRAID_ASSIGN(std::shared_ptr<const T> made, make());
  if (made == nullptr) return made;
  const env::Lock lock(mutex_);
  std::erase_if(entries_, [](const auto& entry) { return entry.second.user.expired(); });
  entries_[key] = {user, made};
  return made;
}

Result<std::shared_ptr<const TextView>> SegmentCache::text(
    const std::shared_ptr<const table::NumberedRows>& rows, const Field& field,
    const MayGoOn& may_go_on) {
  const auto make = [&]() -> Result<std::shared_ptr<const TextView>> {
    const table::FragmentRows& stored = *rows->base();
    TextView view{.language = field.language, .is_current = table::RowBits(rows->end())};
    for (std::size_t i = 0; i < stored.fragments().size(); ++i) {
      const Key key(base::as_view(stored.fragments()[i].pin->digest), field.identity);
      const auto open = [&] {
        return shared(text_of_fragment(files_, stored, i, field, may_go_on));
      };
      BRAID_ASSIGN(auto segment, cached<TextSegment>(key, rows->base(), open));
      view.parts.push_back({stored.first_of(i), std::move(segment)});
    }
    BRAID_TRY(add_unflushed(*rows, field, may_go_on, view));
    count_documents(*rows, view);
    return std::make_shared<const TextView>(std::move(view));
  };
  return cached<TextView>({fmt::to_string(fmt::ptr(rows)), field.identity}, rows, make);
}

Result<VectorSegments> SegmentCache::vectors(const table::NumberedRows& rows, const Field& field) {
  VectorSegments out(rows.base()->fragments().size());
  for (std::size_t i = 0; i < out.size() && field.is_indexed; ++i) {
    const table::Pin& pin = *rows.base()->fragments()[i].pin;
    if (pin.summary.rows < kGraphVectorsMin) continue;
    const auto open = [&]() -> Result<std::shared_ptr<const VectorSegment>> {
      BRAID_ASSIGN(const auto stored, read_if_usable(files_, pin, field));
      if (!stored) return std::shared_ptr<const VectorSegment>();
      BRAID_ASSIGN(auto values, FragmentVectors::of(blocks_of(*rows.base(), i), field));
      return shared(VectorSegment::open(*stored, std::move(values)));
    };
    const Key key(base::as_view(pin.digest), field.identity);
    BRAID_ASSIGN(out[i], cached<VectorSegment>(key, rows.base(), open));
  }
  return out;
}

}  // namespace braid::search
