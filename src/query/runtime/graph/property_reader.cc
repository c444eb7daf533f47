// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/property_reader.h"

#include <algorithm>
#include <bit>

namespace braid::runtime {
namespace {

constexpr unsigned kRowsPerEntryLog2 = 12;
constexpr std::size_t kEntriesMax = 16'384;
/// By then most pages of a block have been decoded for single rows.
constexpr std::size_t kRowsForWholeBlock = 48;

std::size_t entry_number(Element element) {
  constexpr std::size_t kTableStride = 40'503;  // spreads tables over a cache of any size
  return (static_cast<std::size_t>(element) >> kRowsPerEntryLog2) +
         table_position(element) * kTableStride;
}

std::optional<columnar::ScalarKind> scalar_kind(const schema::RecordType& type,
                                                std::string_view name) {
  const auto* const property = type.property(name);
  if (property == nullptr) return std::nullopt;
  const columnar::PropertyType& declared = property->type;
  const bool is_text =
      declared.kind == columnar::ScalarKind::string && declared.shape != columnar::Shape::list;
  return is_text || declared.shape == columnar::Shape::scalar ? std::optional(declared.kind)
                                                              : std::nullopt;
}

template <class... Stored>
const void* numbers_of(const columnar::arrow::Array& array) {
  const void* out = nullptr;
  ((out = columnar::arrow::holds<Stored>(array.type().id()) ? array.values<Stored>().data() : out),
   ...);
  return out;
}

}  // namespace

PropertyReader::PropertyReader(GraphView& graph, std::string_view name, Element sample)
    : graph_(graph),
      name_(name),
      kind_(scalar_kind(graph.table_of(sample).type(), name)),
      cache_(1) {}

PropertyReader::Block& PropertyReader::entry_of(Element element) {
  return cache_[entry_number(element) & (cache_.size() - 1)];
}

Status PropertyReader::consider_block(Element element, std::size_t rows) {
  const TableReader& table = graph_.table_of(element);
  const table::NumberedRows* const all = table.shared_rows().get();
  if ((element & kLocalBit) != 0 || row_number(element) >= all->base()->end()) return Unit{};
  const table::RowBlock& block = all->base()->block_of(row_number(element));
  const std::size_t asked = rows_asked_[&block] += rows;
  if (asked < std::min<std::size_t>(kRowsForWholeBlock, block.rows / 1024)) return Unit{};
  if (scalar_kind(table.type(), name_) != kind_) return Unit{};
  BRAID_ASSIGN(const columnar::arrow::Array* const array,
               block.values(*table.type().property_index(name_)));
  if (array == nullptr) return Unit{};
  // An entry that a larger cache leaves in the wrong place is only missed.
  const std::size_t entries = std::bit_ceil(8 + 3 * (std::size_t{all->end()} >> kRowsPerEntryLog2));
  if (cache_.size() < std::min(entries, kEntriesMax)) cache_.resize(std::min(entries, kEntriesMax));
  const Block found{table.first() + block.first,
                    block.rows,
                    array->null_count() > 0,
                    array,
                    numbers_of<std::int32_t, std::uint32_t, std::int64_t, float, double>(*array),
                    all->changes(block) ? all : nullptr};
  // The first entry can be shared with the block before, and is taken only when it is needed.
  constexpr Element kStep = Element{1} << kRowsPerEntryLog2;
  if (entry_of(element).rows == 0) {
    for (Element each = found.first + kStep; each < found.first + found.rows; each += kStep)
      entry_of(each) = found;
  }
  entry_of(element) = found;
  return Unit{};
}

template <class Take>
Result<Selection> PropertyReader::visit(const Column& elements, const Take& take) {
  const std::span<const Element> bits = elements.bits();
  const std::span<const std::uint8_t> nulls = elements.nulls();
  Selection others;
  std::span<const Block> cache = cache_;
  for (std::uint32_t at = 0; at < bits.size(); ++at) {
    const Element element = bits[at];
    const Block& block = cache[entry_number(element) & (cache.size() - 1)];
    const auto offset = static_cast<std::size_t>(element - block.first);
    const bool is_null = !nulls.empty() && nulls[at] != 0;
    if (!is_null && offset < block.rows &&
        !(block.changed && block.changed->delta(row_number(element)))) [[likely]] {
      take(at, block, offset);
      continue;
    }
    others.push_back(at);
    if (!is_null && offset >= block.rows)
      BRAID_TRY(consider_block(element, elements.is_sequence() ? bits.size() : 1));
    cache = cache_;
  }
  return others;
}

Result<Datum> PropertyReader::read_one(const Column& elements, std::size_t position) {
  return elements.is_null(position) ? Datum() : graph_.property(elements.bits()[position], name_);
}

template <class Stored>
Result<std::optional<Column>> PropertyReader::read_packed(const Column& elements, Type type) {
  const std::size_t size = elements.size();
  if constexpr (std::is_integral_v<Stored> && !std::is_same_v<Stored, bool>) {
    // The rows of a scan are in one block, also after a filter.
    const std::span<const Element> rows = elements.bits();
    const Block block = entry_of(rows.front());
    const auto is_inside = [&](Element row) {
      return static_cast<std::size_t>(row - block.first) < block.rows;
    };
    if (is_inside(rows.front()) && is_inside(rows.back()) && !block.has_nulls && !block.changed &&
        elements.nulls().empty()) {
      const auto* const values = static_cast<const Stored*>(block.values);
      const Stored* const first = values + (rows.front() - block.first);
      if (elements.is_sequence())
        return Column(type, std::vector<std::int64_t>(first, first + size));
      std::vector<std::int64_t> out(size);
      std::size_t at = 0;
      for (; at < size && is_inside(rows[at]); ++at) out[at] = values[rows[at] - block.first];
      if (at == size) return Column(type, std::move(out));
    }
  }
  std::vector<std::int64_t> bits(size);
  std::vector<std::uint8_t> nulls;
  const auto set_null = [&](std::size_t at) {
    nulls.resize(size);
    nulls[at] = 1;
  };
  const auto take = [&, out = bits.data()](std::size_t at, const Block& block, std::size_t offset) {
    if (block.has_nulls && block.array->is_null(offset)) return set_null(at);
    if constexpr (std::is_same_v<Stored, bool>) {
      out[at] = block.array->bits()[offset] ? 1 : 0;
    } else if constexpr (std::is_integral_v<Stored>) {
      out[at] = static_cast<const Stored*>(block.values)[offset];
    } else {
      out[at] =
          std::bit_cast<std::int64_t>(double{static_cast<const Stored*>(block.values)[offset]});
    }
  };
  BRAID_ASSIGN(const Selection others, visit(elements, take));
  for (const std::uint32_t at : others) {
    BRAID_ASSIGN(const Datum value, read_one(elements, at));
    if (value.is_null()) {
      set_null(at);
    } else if (!value.is(type) || !value.is_packed()) {
      return std::nullopt;
    }
    bits[at] = value.bits();
  }
  return Column(type, std::move(bits), std::move(nulls));
}

Result<std::optional<Column>> PropertyReader::read_text(const Column& elements) {
  std::vector<Datum> values(elements.size());
  const auto take = [&](std::size_t at, const Block& block, std::size_t offset) {
    if (!block.has_nulls || !block.array->is_null(offset))
      values[at] = Datum::view(block.array->bytes(offset));
  };
  BRAID_ASSIGN(const Selection others, visit(elements, take));
  for (const std::uint32_t at : others) {
    BRAID_ASSIGN(values[at], read_one(elements, at));
    if (!values[at].is_null() && !values[at].is(Type::string)) return std::nullopt;
  }
  if (std::all_of(values.begin(), values.end(), [](const Datum& each) { return each.is_null(); })) {
    return Column(Type::null, std::vector<std::int64_t>(values.size()),
                  std::vector<std::uint8_t>(values.size(), 1));
  }
  return Column::of_datums(std::move(values));
}

Result<std::optional<Column>> PropertyReader::read(const Column& elements) {
  using columnar::ScalarKind;
  switch (kind_.value_or(ScalarKind::json)) {
    case ScalarKind::boolean: return read_packed<bool>(elements, Type::boolean);
    case ScalarKind::i32: return read_packed<std::int32_t>(elements, Type::integer);
    case ScalarKind::u32: return read_packed<std::uint32_t>(elements, Type::integer);
    case ScalarKind::i64: return read_packed<std::int64_t>(elements, Type::integer);
    case ScalarKind::f64: return read_packed<double>(elements, Type::real);
    case ScalarKind::date: return read_packed<std::int32_t>(elements, Type::date);
    case ScalarKind::date_time: return read_packed<std::int64_t>(elements, Type::date_time);
    case ScalarKind::string: return read_text(elements);
    case ScalarKind::f32:
      if (graph_.context().f32_as == datum::F32As::exact)
        return read_packed<float>(elements, Type::real);
      return std::nullopt;
    default: return std::nullopt;
  }
}

}  // namespace braid::runtime
