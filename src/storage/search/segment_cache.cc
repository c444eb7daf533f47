// SPDX-License-Identifier: Apache-2.0
#include "storage/search/segment_cache.h"

#include <algorithm>

#include "base/env/cache_memory.h"
#include "base/util/hash.h"
#include "storage/search/source_text.h"

namespace braid::search {
namespace {

template <class T>
Result<std::shared_ptr<const T>> shared(Result<T> value) {
  if (!value) return value.error();
  return std::make_shared<const T>(*std::move(value));
}

/// A damaged file counts as missing. `verify` reports it, and `optimize` replaces it.
template <class T>
Result<T> if_usable(Result<T> stored) {
  if (stored || stored.error().kind() != ErrorKind::kCorrupt) return stored;
  return T();
}

bool fits_fragment(const VectorSegment& vectors, const table::Pin& pin, const Field& field) {
  return vectors.rows.empty() ||
         (vectors.dimensions == field.dimensions && vectors.rows.back() < pin.summary.rows);
}

env::ReadAhead::Reads reads_of_segments(const SegmentFiles& files, const table::FragmentRows& rows,
                                        const Field& field) {
  env::ReadAhead::Reads reads;
  for (const table::PinnedFragment& pinned : rows.fragments()) {
    reads.emplace_back([&files, &pinned, &field]() -> Status {
      BRAID_TRY(files.read(pinned.pin->digest, field));
      return Unit{};
    });
  }
  return reads;
}

Result<TextSegment> text_of_fragment(const SegmentFiles& files, const table::FragmentRows& rows,
                                     std::size_t fragment, const Field& field,
                                     const MayGoOn& may_go_on) {
  const table::Pin& pin = *rows.fragments()[fragment].pin;
  BRAID_ASSIGN(const auto stored, if_usable(files.read(pin.digest, field)));
  if (stored) return TextSegment::open(*stored, pin.summary.rows);
  BRAID_ASSIGN(const std::string built,
               build_text_segment(blocks_of(rows, fragment), field, may_go_on));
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
  const auto [source, changed] = views_.nearest(rows, field.identity);
  if (source && changed.empty()) return source;
  rows_indexed_ += source ? changed.size() : rows->changed().size();
  BRAID_ASSIGN(auto view,
               shared(source ? derive_text_view(*source, changed, *rows, field, may_go_on)
                             : build_text(*rows, field, may_go_on)));
  env::CacheCost cost;
  for (const TextView::Part& part : view->parts) {
    cost.bytes += sizeof(part);
    if (part.rows == nullptr) continue;
    // Each word has two numbers besides its entry, and each document has one besides its length.
    const std::size_t numbers =
        (std::size_t{2} * part.segment->entry_count()) + part.rows->capacity();
    cost.shared.emplace_back(part.segment.get(), sizeof(TextSegment) + part.segment->size_bytes() +
                                                     (sizeof(std::uint32_t) * numbers));
  }
  views_.add(rows, field.identity, view, source, std::move(cost));
  return view;
}

Result<TextView> SegmentCache::build_text(const table::NumberedRows& rows, const Field& field,
                                          const MayGoOn& may_go_on) {
  const table::FragmentRows& stored = *rows.base();
  std::vector<TextView::Part> parts;
  const env::ReadAhead ahead([&] { return reads_of_segments(files_, stored, field); });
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
  vector_views_.clear();
  const env::Lock lock(mutex_);
  entries_.clear();
}

Result<VectorSegment::Pointer> SegmentCache::vector_file(const Base& base,
                                                         const base::Digest& fragment,
                                                         const Field& field) {
  return cached<VectorSegment>(Key(base::as_view(fragment), field.identity), base,
                               [&] { return if_usable(files_.read_vectors(fragment, field)); });
}

Result<VectorSegment::Pointer> SegmentCache::vectors_of(const Base& base, std::size_t fragment,
                                                        const Field& field,
                                                        const MayGoOn& may_go_on) {
  const table::Pin& pin = *base->fragments()[fragment].pin;
  BRAID_TRY(may_go_on());
  BRAID_ASSIGN(auto stored, vector_file(base, pin.digest, field));
  if (stored != nullptr && fits_fragment(*stored, pin, field)) return stored;
  const Key key(base::as_view(pin.digest), field.identity + field.dimensions);
  return cached<VectorSegment>(key, base, [&] {
    vectors_read_ += pin.summary.rows;
    return shared(VectorSegment::of(blocks_of(*base, fragment), field, may_go_on));
  });
}

Status SegmentCache::choose_parts(const Base& base, const Field& field, StoredVectors& out,
                                  const MayGoOn& may_go_on) {
  std::map<base::Digest, std::size_t> positions;
  std::set<base::Digest> all;
  std::set<std::size_t> scanned;
  for (std::size_t i = 0; i < out.segments.size(); ++i) {
    all.insert(base->fragments()[i].pin->digest);
    positions[base->fragments()[i].pin->digest] = i;
    scanned.insert(i);
  }
  const auto read_member = [&](const base::Digest& fragment) -> Result<VectorSegment::Pointer> {
    BRAID_TRY(may_go_on());
    return vector_file(base, fragment, field);
  };
  BRAID_ASSIGN(std::vector<GraphMembers> graphs, files_.members_of(out.graph_names));
  std::set<base::Digest> uncovered = all;
  while (const auto chosen = choose_graph(graphs, all, uncovered)) {
    const std::string name = graph_name(std::exchange(graphs[*chosen], {}), field);
    const auto open = [&] { return if_usable(files_.read_graph(name, field, read_member)); };
    StoredVectors::Part part;
    BRAID_ASSIGN(part.graph, cached<VectorGraph>(Key(name, 0), base, open));
    if (part.graph == nullptr || part.graph->distance().dimensions != field.dimensions) continue;
    for (const GraphMember& member : part.graph->members()) {
      const bool is_own = uncovered.erase(member.fragment) > 0 &&
                          member.vectors->rows == out.segments[positions[member.fragment]]->rows;
      part.fragments.push_back(is_own ? positions[member.fragment] : StoredVectors::kNoFragment);
      if (scanned.erase(part.fragments.back()) > 0) part.size += member.size;
    }
    out.parts.push_back(std::move(part));
  }
  out.parts.push_back({nullptr, {scanned.begin(), scanned.end()}});
  for (const std::size_t i : scanned) out.parts.back().size += out.segments[i]->rows.size();
  return Unit{};
}

Result<std::shared_ptr<const StoredVectors>> SegmentCache::stored_vectors(
    const Base& base, const Field& field, const MayGoOn& may_go_on) {
  constexpr std::uint64_t kUsesBetweenListings = 64;
  const bool uses_graphs = field.is_indexed && base->end() >= kGraphVectorsMin;
  Key key(uses_graphs ? "graphs" : "scan", field.identity + field.dimensions);
  for (const auto& each : base->fragments()) key.first += base::as_view(each.pin->digest);
  const auto make = [&]() -> Result<std::shared_ptr<const StoredVectors>> {
    const auto out = std::make_shared<StoredVectors>();
    if (uses_graphs) {
      BRAID_ASSIGN(out->graph_names, files_.graph_names(field));
    }
    const env::ReadAhead ahead([&] { return reads_of_segments(files_, *base, field); });
    for (std::size_t i = 0; i < base->fragments().size(); ++i) {
      BRAID_ASSIGN(out->segments.emplace_back(), vectors_of(base, i, field, may_go_on));
    }
    BRAID_TRY(choose_parts(base, field, *out, may_go_on));
    return std::shared_ptr<const StoredVectors>(out);
  };
  BRAID_ASSIGN(auto known, cached<StoredVectors>(key, base, make));
  // Graphs appear some time after their fragments, and a damaged one is replaced under its name.
  const bool lacks_graph = known->parts.back().size >= kGraphVectorsMin;
  const bool is_due = ++known->uses % kUsesBetweenListings == 0;
  if (!uses_graphs || !(lacks_graph || (is_due && known->parts.size() > 2))) return known;
  const auto names = files_.graph_names(field);
  if (!names || (*names == known->graph_names && !(lacks_graph && is_due))) return known;
  {
    const env::Lock lock(mutex_);
    entries_.erase(key);
  }
  return cached<StoredVectors>(key, base, make);
}

Result<std::vector<RowNumber>> SegmentCache::rows_without_vector(const table::NumberedRows& rows,
                                                                 const Field& vector,
                                                                 const Field& text,
                                                                 const MayGoOn& may_go_on) {
  using Offsets = std::vector<std::uint32_t>;
  const Base& base = rows.base();
  std::vector<RowNumber> found;
  for (std::size_t i = 0; i < base->fragments().size(); ++i) {
    const auto make = [&]() -> Result<std::shared_ptr<const Offsets>> {
      BRAID_ASSIGN(const auto present, vectors_of(base, i, vector, may_go_on));
      return shared(rows_lacking_vectors(blocks_of(*base, i), *present, vector, text, may_go_on));
    };
    const Key key("lacking" + std::string(base::as_view(base->fragments()[i].pin->digest)),
                  vector.identity + vector.dimensions + text.identity);
    BRAID_ASSIGN(const auto offsets, cached<Offsets>(key, base, make));
    for (const std::uint32_t offset : *offsets) {
      const RowNumber row = base->first_of(i) + offset;
      if (rows.is_live(row) && rows.delta(row) == nullptr) found.push_back(row);
    }
  }
  std::size_t steps = 0;
  for (const RowNumber row : rows.changed()) {
    if (steps++ % table::kRowsBetweenAsking == 0) BRAID_TRY(may_go_on());
    BRAID_ASSIGN(const table::RowImage* const image, rows.whole_delta(row));
    if (image != nullptr && rows.is_live(row) && lacks_vector(*image, vector, text))
      found.push_back(row);
  }
  std::ranges::sort(found);
  return found;
}

Result<VectorIndex> SegmentCache::vectors(const std::shared_ptr<const table::NumberedRows>& rows,
                                          const Field& field, const MayGoOn& may_go_on) {
  constexpr std::size_t kBytesPerVector = 96;  // besides its numbers
  BRAID_ASSIGN(const auto stored, stored_vectors(rows->base(), field, may_go_on));
  const std::uint64_t identity = field.identity + field.dimensions;
  const auto [source, changed] = vector_views_.nearest(rows, identity);
  if (source && changed.empty()) return VectorIndex{stored, source, &distances_};
  vectors_read_ += source ? changed.size() : rows->changed().size();
  const VectorView start = source ? *source : VectorView{table::NumberedRows(rows->base())};
  BRAID_ASSIGN(const auto view, shared(start.derived(*rows, *stored, field, may_go_on)));
  const std::size_t bytes =
      view->unflushed_count * (kBytesPerVector + (sizeof(float) * field.dimensions));
  vector_views_.add(rows, identity, view, source, {.charged_bytes = bytes});
  return VectorIndex{stored, view, &distances_};
}

}  // namespace braid::search
