// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/label_sample.h"

#include <algorithm>

#include "base/columns/packed/text_page.h"
#include "base/value/document.h"
#include "query/runtime/graph/stored_row.h"
#include "storage/index/label_entries.h"
#include "storage/schema/schemaless.h"
#include "storage/table/schemaless_row.h"

namespace braid::exec {
namespace {

constexpr std::uint64_t kSampledNodes = 32;
constexpr std::uint64_t kSampledEdges = 16;
// Only the endpoint ids of these edges are read.
constexpr std::uint64_t kSampledEndpoints = 64;
constexpr std::size_t kSampledPropertiesMax = 256;

/// Visits one row from each of at most `count` equal parts of the entries.
template <class Visit>
Status visit_sample(std::span<index::LabelEntries> parts, std::uint64_t count, const Visit& visit) {
  std::uint64_t total = 0;
  for (const index::LabelEntries& part : parts) total += part.size();
  count = std::min(count, total);
  for (std::uint64_t i = 0, skipped = 0; i < count; ++i) {
    const std::uint64_t position =
        i * total / count + columnar::packed::mix_bits(i + 1) % (total / count);
    for (; parts.size() > 1 && position - skipped >= parts[0].size(); parts = parts.subspan(1))
      skipped += parts[0].size();
    BRAID_ASSIGN(const std::uint32_t ordinal, parts[0].ordinal(position - skipped));
    BRAID_ASSIGN(const table::FragmentPlace place, parts[0].fragment().place_of(ordinal));
    BRAID_TRY(visit(parts[0].fragment(), place));
  }
  return Unit{};
}

Status sample_properties(const table::Fragment& rows, table::FragmentPlace place,
                         LabelSample& out) {
  ++out.size;
  BRAID_ASSIGN(const auto document, rows.bytes_at(place, schema::kPropertiesProperty));
  if (!document) return Unit{};
  return columnar::for_each_member(*document, [&](std::string_view name, std::string_view member) {
    if (out.properties.size() == kSampledPropertiesMax && !out.properties.contains(name)) return;
    LabelSample::Property& property = out.properties[std::string(name)];
    property.hashes.push_back(base::xxh3_128(member).low);
    out.memory_bytes += name.size() + LabelSample::kTextBytesMax;
    datum::Datum value;
    if (!runtime::view_scalar_document(member, value)) return;
    if (value.is(datum::Type::string))
      value = datum::Datum::string(std::string(value.text().substr(0, LabelSample::kTextBytesMax)));
    property.values.push_back(std::move(value));
  });
}

Result<std::vector<std::string>> sampled_labels(const table::Image& image, TableId nodes,
                                                const table::RowPointer& pointer) {
  const auto* const at = std::get_if<table::FragmentPointer>(&pointer.place);
  if (at == nullptr) {
    BRAID_ASSIGN(const table::StoredRow stored, image.read(nodes, pointer));
    return table::labels_or_type(stored.row);
  }
  table::RowImage row;
  BRAID_ASSIGN(row.values.emplace_back(), at->fragment->value(at->place, schema::kLabelsProperty));
  return table::labels_or_type(row);
}

Status sample_ends(const table::Image& image, TableId nodes, std::span<index::LabelEntries> parts,
                   LabelSample& out) {
  constexpr std::array kEnds{table::IdColumn::src, table::IdColumn::dst};
  for (std::size_t side = 0; side < 2; ++side) {
    std::vector<std::uint64_t> keys;
    const auto add_key = [&](const table::Fragment& rows, table::FragmentPlace place) -> Status {
      BRAID_ASSIGN(keys.emplace_back(), rows.key(place, kEnds[side]));
      return Unit{};
    };
    BRAID_TRY(visit_sample(parts, kSampledEndpoints, add_key));
    out.edges.same_end[side] = collision_rate(std::move(keys), 1);  // one pair may be chance
  }
  std::string scratch;
  const auto add_labels = [&](const table::Fragment& rows, table::FragmentPlace place) -> Status {
    std::array<std::vector<std::string>, 2> ends;
    for (std::size_t side = 0; side < 2; ++side) {
      BRAID_ASSIGN(const std::string_view id, rows.text(place, kEnds[side], scratch));
      BRAID_ASSIGN(const auto pointer, image.find(nodes, id));
      if (!pointer) return Unit{};
      BRAID_ASSIGN(ends[side], sampled_labels(image, nodes, *pointer));
      for (const std::string& label : ends[side])
        out.memory_bytes += sizeof(std::string) + label.size();
    }
    out.edges.labels.push_back(std::move(ends));
    return Unit{};
  };
  return visit_sample(parts, kSampledEdges, add_labels);
}

}  // namespace

Result<std::shared_ptr<const LabelSample>> LabelSample::of(const table::Image& image, TableId table,
                                                           const std::string& label,
                                                           index::IndexStore& store) {
  BRAID_ASSIGN(const auto fragments, table::FragmentRows::ordered_fragments(image, table));
  std::vector<index::LabelEntries> parts;
  for (const table::PinnedFragment& pinned : fragments) {
    BRAID_ASSIGN(auto entries, index::LabelEntries::open(image, pinned, label, store));
    parts.push_back(std::move(entries));
  }
  LabelSample out;
  const schema::EdgeType* const edge = image.schema().edge_type(table);
  const auto add = [&out](const table::Fragment& rows, table::FragmentPlace place) {
    return sample_properties(rows, place, out);
  };
  BRAID_TRY(visit_sample(parts, edge == nullptr ? kSampledNodes : kSampledEdges, add));
  if (edge != nullptr) BRAID_TRY(sample_ends(image, image.schema().to_type(*edge).id, parts, out));
  return std::make_shared<const LabelSample>(std::move(out));
}

double collision_rate(std::vector<std::uint64_t> hashes, double ignored) {
  std::ranges::sort(hashes);
  double equal = -ignored;
  double run = 0;
  for (std::size_t i = 1; i < hashes.size(); ++i) {
    run = hashes[i] == hashes[i - 1] ? run + 1 : 0;
    equal += run;
  }
  const auto count = static_cast<double>(hashes.size());
  return equal <= 0 ? 0 : 2 * equal / (count * (count - 1));
}

}  // namespace braid::exec
