// SPDX-License-Identifier: Apache-2.0
#include "query/runtime/graph/property_reader.h"

#include <algorithm>
#include <bit>

#include "query/runtime/graph/text_reader.h"

namespace braid::runtime {
namespace {

constexpr unsigned kRowsPerEntryLog2 = 12;
constexpr std::size_t kEntriesMax = 16'384;

std::size_t entry_number(Element element) {
  constexpr std::size_t kTableStride = 40'503;  // spreads tables over a cache of any size
  return (static_cast<std::size_t>(element) >> kRowsPerEntryLog2) +
         table_position(element) * kTableStride;
}

std::optional<columnar::ScalarKind> scalar_kind(const schema::Property* property) {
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

/// True only if a fragment has a value for the property. It reads no value file.
Result<bool> has_reference(TableReader& table, Element element,
                           std::optional<std::size_t> property) {
  if (!property) return false;
  BRAID_ASSIGN(const StoredRow row, table.row(element));
  if (row.image != nullptr || !row.block->source->has_references(row.block->batch, *property))
    return false;
  BRAID_ASSIGN(const columnar::DocumentView view,
               row.block->source->document_at({row.block->batch, row.offset}, *property,
                                              table::Reading::kReferences));
  return view.kind != columnar::DocumentView::Kind::kNull;
}

}  // namespace

PropertyReader::PropertyReader(GraphView& graph, std::string_view name, Element sample)
    : graph_(graph),
      name_(name),
      kind_(scalar_kind(graph.table_of(sample).type().property(name))),
      cache_(1) {}

PropertyReader::Block& PropertyReader::entry_of(Element element) {
  return cache_[entry_number(element) & (cache_.size() - 1)];
}

std::optional<std::size_t> PropertyReader::position_in(const TableReader& table) {
  if (std::exchange(last_table_, &table) != &table)
    last_position_ = table.type().property_index(name_);
  return last_position_;
}

Status PropertyReader::consider_block(Element element, std::size_t rows) {
  const TableReader& table = graph_.table_of(element);
  const table::NumberedRows* const all = table.shared_rows().get();
  if ((element & kLocalBit) != 0 || row_number(element) >= all->base()->end()) return Unit{};
  const table::RowBlock& block = all->base()->block_of(row_number(element));
  const auto position = position_in(table);
  if (!position) return Unit{};
  if (scalar_kind(&table.type().properties[*position]) != kind_) return Unit{};
  BRAID_ASSIGN(
      const columnar::arrow::Array* const array,
      block.source->values_if_due(block.batch, *position, std::min<std::size_t>(rows, block.rows)));
  if (array == nullptr) return Unit{};
  if (kind_ == columnar::ScalarKind::string && !TextReader::can_read(*array)) return Unit{};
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

template <class TakeFrom>
Result<Selection> PropertyReader::visit(const Column& elements, const TakeFrom& take_from) {
  const std::span<const Element> bits = elements.bits();
  const std::span<const std::uint8_t> nulls = elements.nulls();
  Selection others;
  std::uint32_t at = 0;
  // The rows of a scan are in one block, also after a filter.
  if (nulls.empty() && !entry_of(bits.front()).contains(bits.front())) {
    const bool are_near =
        static_cast<std::size_t>(bits.back() - bits.front()) >> kRowsPerEntryLog2 == 0;
    BRAID_TRY(consider_block(bits.front(), elements.is_sequence() ? SIZE_MAX
                                           : are_near             ? bits.size()
                                                                  : 1));
  }
  if (const Block block = entry_of(bits.front());
      nulls.empty() && block.contains(bits.front()) && block.contains(bits.back())) {
    const auto take = take_from(block);
    if (elements.is_sequence()) {
      const auto offset = static_cast<std::size_t>(bits.front() - block.first);
      for (std::size_t i = 0; i < bits.size(); ++i) take(i, offset + i);
      const table::RowNumber first = row_number(bits.front());
      const table::RowNumber end = row_number(bits.back()) + 1;
      for (auto row = first;
           block.changed && row < end && (row = block.changed->next_changed(row, end)) < end; ++row)
        others.push_back(row - first);
      return others;
    }
    for (; at < bits.size() && block.contains(bits[at]); ++at)
      take(at, static_cast<std::size_t>(bits[at] - block.first));
    for (std::uint32_t i = 0; block.changed && i < at; ++i) {
      if (block.changed->delta(row_number(bits[i]))) others.push_back(i);
    }
  }
  for (std::span<const Block> cache = cache_; at < bits.size(); ++at) {
    const Element element = bits[at];
    const Block& block = cache[entry_number(element) & (cache.size() - 1)];
    const bool is_null = !nulls.empty() && nulls[at] != 0;
    if (!is_null && block.contains(element) &&
        !(block.changed && block.changed->delta(row_number(element)))) [[likely]] {
      take_from(block)(at, static_cast<std::size_t>(element - block.first));
      continue;
    }
    others.push_back(at);
    if (!is_null && !block.contains(element))
      BRAID_TRY(consider_block(element, elements.is_sequence() ? SIZE_MAX : 1));
    cache = cache_;
  }
  return others;
}

Result<Datum> PropertyReader::read_one(const Column& elements, std::size_t position) {
  if (elements.is_null(position)) return Datum();
  const Element element = elements.bits()[position];
  TableReader& table = graph_.table_of(element);
  const auto property = position_in(table);
  if (!property) return Datum();
  BRAID_ASSIGN(const StoredRow row, table.row(element));
  const ReadContext& context = graph_.context();
  return row.property_at(table.type(), *property, context.f32_as, &context.budget);
}

template <class Stored>
Result<std::optional<Column>> PropertyReader::read_packed(const Column& elements, Type type) {
  const std::size_t size = elements.size();
  std::vector<std::int64_t> bits(size);
  std::vector<std::uint8_t> nulls;
  const auto take_from = [&](const Block& block) {
    if (block.has_nulls) nulls.resize(size);
    return [block, out = bits.data(), is_null = nulls.data()](std::size_t at, std::size_t offset) {
      if (block.has_nulls && !block.array->validity()[offset]) {
        is_null[at] = 1;
      } else if constexpr (std::is_same_v<Stored, bool>) {
        out[at] = block.array->bits()[offset] ? 1 : 0;
      } else if constexpr (std::is_integral_v<Stored>) {
        out[at] = static_cast<const Stored*>(block.values)[offset];
      } else {
        out[at] =
            std::bit_cast<std::int64_t>(double{static_cast<const Stored*>(block.values)[offset]});
      }
    };
  };
  BRAID_ASSIGN(const Selection others, visit(elements, take_from));
  for (const std::uint32_t at : others) {
    BRAID_ASSIGN(const Datum value, read_one(elements, at));
    if (value.is_null()) {
      nulls.resize(size);
    } else if (!value.is(type) || !value.is_packed()) {
      return std::nullopt;
    }
    if (!nulls.empty()) nulls[at] = value.is_null() ? 1 : 0;
    bits[at] = value.bits();
  }
  if (std::ranges::find(nulls, 1) == nulls.end()) nulls.clear();
  return Column(type, std::move(bits), std::move(nulls));
}

Result<Selection> PropertyReader::view_bytes(const Column& elements, std::vector<Datum>& values) {
  values.resize(elements.size());
  return visit(elements, [&](const Block& block) {
    return
        [out = values.data(), texts = TextReader(*block.array), validity = block.array->validity(),
         has_nulls = block.has_nulls](std::size_t at, std::size_t offset) {
          // It replaces a null, which needs no destructor.
          if (!has_nulls || validity[offset])
            std::construct_at(out + at, Datum::view(texts[offset]));
        };
  });
}

Result<std::optional<Column>> PropertyReader::read_text(const Column& elements) {
  std::vector<Datum> values;
  BRAID_ASSIGN(const Selection others, view_bytes(elements, values));
  for (const std::uint32_t at : others) {
    BRAID_ASSIGN(values[at], read_one(elements, at));
    if (!values[at].is_null() && !values[at].is(Type::string)) return std::nullopt;
  }
  return Column::of_datums(std::move(values));
}

Result<std::optional<Column>> PropertyReader::read_presence(const Column& elements) {
  std::vector<std::uint8_t> nulls(elements.size());
  const auto take_from = [&nulls](const Block& block) {
    return [&nulls, array = block.array](std::size_t at, std::size_t offset) {
      nulls[at] = array->is_null(offset) ? 1 : 0;
    };
  };
  BRAID_ASSIGN(const Selection others, visit(elements, take_from));
  for (const std::uint32_t at : others) {
    nulls[at] = 0;
    if (!elements.is_null(at)) {
      TableReader& table = graph_.table_of(elements.bits()[at]);
      BRAID_ASSIGN(const bool is_large,
                   has_reference(table, elements.bits()[at], position_in(table)));
      if (is_large) continue;
    }
    BRAID_ASSIGN(const Datum value, read_one(elements, at));
    nulls[at] = value.is_null() ? 1 : 0;
  }
  return Column(Type::boolean, std::vector<std::int64_t>(elements.size()), std::move(nulls));
}

Result<std::optional<Column>> PropertyReader::read(const Column& elements, Wanted wanted) {
  using columnar::ScalarKind;
  if (wanted == Wanted::kPresence && (!kind_ || kind_ == ScalarKind::string))
    return read_presence(elements);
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
