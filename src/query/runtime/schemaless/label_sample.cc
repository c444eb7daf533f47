// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/schemaless/label_sample.h"

#include <algorithm>
#include <atomic>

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

struct SampledRow {
  std::shared_ptr<const table::Fragment> rows;
  table::FragmentPlace place;
};

/// Returns `read(row)` for one row from each of at most `count` equal parts of the entries. Several
/// threads may call `read` at once.
template <class T, class Read>
Result<std::vector<T>> read_sample(std::span<const index::LabelEntries> parts, std::uint64_t count,
                                   const Read& read) {
  std::vector<std::uint64_t> ends;
  std::uint64_t total = 0;
  for (const index::LabelEntries& part : parts) ends.push_back(total += part.size());
  std::vector<T> out(std::min(count, total));
  BRAID_TRY(env::read_together(out.size(), [&](std::size_t i) -> Status {
    const std::uint64_t position =
        i * total / out.size() + columnar::packed::mix_bits(i + 1) % (total / out.size());
    const auto at =
        static_cast<std::size_t>(std::ranges::upper_bound(ends, position) - ends.begin());
    index::LabelEntries part = parts[at];
    BRAID_ASSIGN(const std::uint32_t ordinal, part.ordinal(position - (ends[at] - part.size())));
    SampledRow row;
    BRAID_ASSIGN(row.rows, part.fragment());
    BRAID_ASSIGN(row.place, row.rows->place_of(ordinal));
    BRAID_ASSIGN(out[i], read(row));
    return Unit{};
  }));
  return out;
}

Status sample_properties(const table::Fragment& rows, table::FragmentPlace place,
                         LabelSample& out) {
  ++out.size;
  std::string scratch;
  BRAID_ASSIGN(
      const std::string_view document,
      rows.bytes_at(place, schema::kPropertiesProperty, scratch, table::Reading::kReferences));
  if (document.empty()) return Unit{};
  return columnar::for_each_member(document, [&](std::string_view name, std::string_view member) {
    if (out.properties.size() == kSampledPropertiesMax && !out.properties.contains(name)) return;
    LabelSample::Property& property = out.properties[std::string(name)];
    property.hashes.push_back(base::xxh3_128(member).low);
    out.memory_bytes += name.size() + LabelSample::kTextBytesMax;
    datum::Datum value;
    if (!runtime::view_scalar_document(columnar::view_document(member), value)) return;
    if (value.is(datum::Type::string))
      value = datum::Datum::string(std::string(value.text().substr(0, LabelSample::kTextBytesMax)));
    property.values.push_back(std::move(value));
  });
}

Result<std::vector<std::string>> sampled_labels(const table::Image& image, TableId nodes,
                                                const table::RowPointer& pointer) {
  const auto* const at = std::get_if<table::FragmentPointer>(&pointer.place);
  if (at == nullptr) {
    BRAID_ASSIGN(const table::StoredRow stored,
                 image.read(nodes, pointer, table::Reading::kReferences));
    return table::labels_or_type(stored.row);
  }
  table::RowImage row;
  BRAID_ASSIGN(row.values.emplace_back(), at->fragment->value(at->place, schema::kLabelsProperty));
  return table::labels_or_type(row);
}

Status sample_ends(const table::Image& image, TableId nodes,
                   std::span<const index::LabelEntries> parts, LabelSample& out) {
  static constexpr std::array kEnds{table::IdColumn::src, table::IdColumn::dst};
  using Labels = std::array<std::vector<std::string>, 2>;
  const auto labels_of = [&](const SampledRow& row) -> Result<std::optional<Labels>> {
    Labels ends;
    std::atomic<bool> has_both = true;
    BRAID_TRY(env::read_together(2, [&](std::size_t side) -> Status {
      std::string scratch;
      BRAID_ASSIGN(const std::string_view id, row.rows->text(row.place, kEnds[side], scratch));
      BRAID_ASSIGN(const auto pointer, image.whole().find(nodes, id));
      if (!pointer) has_both = false;
      if (!pointer) return Unit{};
      BRAID_ASSIGN(ends[side], sampled_labels(image, nodes, *pointer));
      return Unit{};
    }));
    return has_both ? std::optional(std::move(ends)) : std::nullopt;
  };
  std::vector<std::optional<Labels>> labels;
  BRAID_TRY(env::read_together(3, [&](std::size_t task) -> Status {
    if (task == 2) {
      BRAID_ASSIGN(labels, read_sample<std::optional<Labels>>(parts, kSampledEdges, labels_of));
      return Unit{};
    }
    const auto key_of = [&](const SampledRow& row) {
      return row.rows->key(row.place, kEnds[task]);
    };
    BRAID_ASSIGN(auto keys, read_sample<std::uint64_t>(parts, kSampledEndpoints, key_of));
    out.edges.same_end[task] = collision_rate(std::move(keys), 1);  // one pair may be chance
    return Unit{};
  }));
  for (std::optional<Labels>& ends : labels) {
    if (!ends) continue;
    for (const std::vector<std::string>& side : *ends) {
      for (const std::string& label : side) out.memory_bytes += sizeof(std::string) + label.size();
    }
    out.edges.labels.push_back(*std::move(ends));
  }
  return Unit{};
}

}  // namespace

Result<std::shared_ptr<const LabelSample>> LabelSample::of(const table::Image& image, TableId table,
                                                           const std::string& label,
                                                           index::IndexStore& store) {
  BRAID_ASSIGN(const auto fragments, table::FragmentRows::ordered_fragments(image, table));
  BRAID_ASSIGN(const auto parts, index::LabelEntries::open(image, fragments, label, store));
  LabelSample out;
  const schema::EdgeType* const edge = image.schema().edge_type(table);
  const auto load = [](const SampledRow& row) -> Result<SampledRow> {
    BRAID_TRY(row.rows->load(row.place, schema::kPropertiesProperty));
    return row;
  };
  BRAID_ASSIGN(
      const auto sample,
      read_sample<SampledRow>(parts, edge == nullptr ? kSampledNodes : kSampledEdges, load));
  for (const SampledRow& row : sample) BRAID_TRY(sample_properties(*row.rows, row.place, out));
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
