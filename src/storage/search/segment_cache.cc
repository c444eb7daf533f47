// SPDX-License-Identifier: Apache-2.0
#include "storage/search/segment_cache.h"

#include "base/env/cache_memory.h"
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
  BRAID_ASSIGN(const std::string built, build_segment(blocks_of(rows, fragment), field, may_go_on));
  const std::shared_ptr<char> kept = env::CacheMemory::of_process().allocate(built.size());
  return TextSegment::open({{kept.get(), built.copy(kept.get(), built.size())}, kept},
                           pin.summary.rows);
}

}  // namespace

template <class T, class Make>
Result<std::shared_ptr<const T>> SegmentCache::cached(const Key& key,
                                                      const std::shared_ptr<const void>& user,
                                                      const Make& make) {
  {
    const env::Lock lock(mutex_);
    const auto found = entries_.find(key);
    if (found != entries_.end()) {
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
  const auto [source, changed] = views_.nearest(rows, field);
  if (source && changed.empty()) return source;
  rows_indexed_ += source ? changed.size() : rows->changed().size();
  BRAID_ASSIGN(auto view,
               shared(source ? derive_text_view(*source, changed, *rows, field, may_go_on)
                             : build_text(*rows, field, may_go_on)));
  views_.add(rows, field, view, source);
  return view;
}

Result<TextView> SegmentCache::build_text(const table::NumberedRows& rows, const Field& field,
                                          const MayGoOn& may_go_on) {
  const table::FragmentRows& stored = *rows.base();
  std::vector<TextView::Part> parts;
  for (std::size_t i = 0; i < stored.fragments().size(); ++i) {
    BRAID_TRY(may_go_on());
    const Key key(base::as_view(stored.fragments()[i].pin->digest), field.identity);
    const auto open = [&] { return shared(text_of_fragment(files_, stored, i, field, may_go_on)); };
    BRAID_ASSIGN(auto segment, cached<TextSegment>(key, rows.base(), open));
    parts.push_back({stored.first_of(i), std::move(segment)});
  }
  return build_text_view(std::move(parts), rows, field, may_go_on);
}

void SegmentCache::clear() {
  views_.clear();
  const env::Lock lock(mutex_);
  entries_.clear();
}

Result<std::shared_ptr<const VectorSegment>> SegmentCache::graph(const table::NumberedRows& rows,
                                                                 std::size_t fragment,
                                                                 const Field& field,
                                                                 const VectorSegment* known) {
  const table::Pin& pin = *rows.base()->fragments()[fragment].pin;
  if (!field.is_indexed || pin.summary.rows < kGraphVectorsMin)
    return std::shared_ptr<const VectorSegment>();
  const auto open = [&]() -> Result<std::shared_ptr<const VectorSegment>> {
    BRAID_ASSIGN(const auto stored, read_if_usable(files_, pin, field));
    if (!stored) return std::shared_ptr<const VectorSegment>();
    if (known != nullptr) return shared(VectorSegment::open(*stored, known->vectors()));
    BRAID_ASSIGN(auto values, FragmentVectors::of(blocks_of(*rows.base(), fragment), field));
    return shared(VectorSegment::open(*stored, std::move(values)));
  };
  return cached<VectorSegment>(Key(base::as_view(pin.digest), field.identity), rows.base(), open);
}

Result<VectorSegments> SegmentCache::vectors(const table::NumberedRows& rows, const Field& field) {
  VectorSegments out(rows.base()->fragments().size());
  for (std::size_t i = 0; i < out.size(); ++i) {
    BRAID_ASSIGN(out[i], graph(rows, i, field, nullptr));
  }
  return out;
}

Result<VectorSegments> SegmentCache::vectors(const table::NumberedRows& rows, const Field& field,
                                             std::size_t dimensions, const MayGoOn& may_go_on) {
  VectorSegments out(rows.base()->fragments().size());
  for (std::size_t i = 0; i < out.size(); ++i) {
    const auto without_graph = [&](std::size_t length) {
      const auto read = [&]() -> Result<std::shared_ptr<const VectorSegment>> {
        Field sized = field;
        sized.dimensions = length;
        BRAID_ASSIGN(auto values,
                     FragmentVectors::of(blocks_of(*rows.base(), i), sized, may_go_on));
        return shared(VectorSegment::open({}, std::move(values)));
      };
      const Key key(base::as_view(rows.base()->fragments()[i].pin->digest),
                    field.identity + 1 + length);
      return cached<VectorSegment>(key, rows.base(), read);
    };
    BRAID_ASSIGN(out[i], without_graph(field.dimensions));
    if (out[i]->vectors().rows.empty()) continue;
    BRAID_ASSIGN(auto better, out[i]->vectors().distance.dimensions == dimensions
                                  ? graph(rows, i, field, out[i].get())
                                  : without_graph(dimensions));
    if (better != nullptr) out[i] = std::move(better);
  }
  return out;
}

}  // namespace braid::search
