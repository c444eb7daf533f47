// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/element_table.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/value/document.h"
#include "base/value/document_text.h"

namespace braid::tabular::graph {
namespace {

struct ElementLayout {
  std::vector<SlotColumn> slots;
  Columns columns = {};
  std::vector<std::optional<std::size_t>> column_of_slot = {};
};

class ElementChunk final : public Chunk {
 public:
  ElementChunk(const ElementLayout& layout, std::string bytes)
      : layout_(layout), bytes_(std::move(bytes)), in_(bytes_) {}

  const Columns& columns() override { return layout_.columns; }

  Result<bool> next(Row& row) override {
    if (in_.remaining() == 0) {
      BRAID_TRY(in_.finish("temporary file"));
      return false;
    }
    row.line = in_.varint();
    row.byte = in_.varint();
    row.fault = read_fault();
    row.cells.resize(layout_.slots.size());
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      Cell& cell = row.cells[i];
      cell.text = {};
      cell.value = layout_.slots[i].fallback;
      cell.kind = cell.value.is_null() ? Cell::Kind::kNull : Cell::Kind::kValue;
    }
    while (const std::uint64_t number = in_.varint()) {
      const std::string_view document = in_.bytes();
      if (number > layout_.column_of_slot.size()) continue;
      if (const auto column = layout_.column_of_slot[number - 1])
        BRAID_TRY(decode(document, layout_.slots[*column], row.cells[*column]));
    }
    return true;
  }

  std::string text_of(const Row& row) override {
    std::string text = "{";
    for (std::size_t i = 0; i < row.cells.size(); ++i) {
      const Cell& cell = row.cells[i];
      if (cell.kind == Cell::Kind::kNull) continue;
      if (text.size() > 1) text += ',';
      columnar::append_json_string(text, layout_.columns[i].name);
      text += ':';
      if (cell.kind == Cell::Kind::kString) columnar::append_json_string(text, cell.text);
      if (cell.kind == Cell::Kind::kValue) columnar::append_plain_json(text, cell.value);
      if (cell.kind == Cell::Kind::kJson) text += cell.text;
    }
    return text + '}';
  }

 private:
  std::optional<Error> read_fault() {
    if (in_.u8() == 0) return std::nullopt;
    const auto code = static_cast<ErrorCode>(in_.varint());
    Error error(code, std::string(in_.bytes()));
    while (in_.u8() != 0) {
      std::string name(in_.bytes());
      error = error.with(std::move(name), std::string(in_.bytes()));
    }
    return error;
  }

  static Status decode(std::string_view document, const SlotColumn& column, Cell& cell) {
    using Kind = columnar::DocumentView::Kind;
    const columnar::DocumentView view = columnar::view_document(document);
    if (view.kind == Kind::kString && !column.has_documents) {
      cell.kind = Cell::Kind::kString;
      cell.text = view.bytes;
    } else if (view.kind == Kind::kFloat && std::isnan(view.real)) {
      cell.kind = Cell::Kind::kJson;  // which inference takes for a missing value
      cell.text = "NaN";
    } else {
      cell.kind = Cell::Kind::kValue;
      BRAID_ASSIGN(cell.value, columnar::decode_document(document));
    }
    return Unit{};
  }

  const ElementLayout& layout_;
  std::string bytes_;
  base::ByteReader in_;
};

class ElementSource final : public TableSource {
 public:
  ElementSource(ElementLayout layout, env::Spool spool, std::vector<std::uint64_t> bounds,
                const Input& input)
      : layout_(std::move(layout)),
        spool_(std::move(spool)),
        bounds_(std::move(bounds)),
        count_chunk_bytes_(input.count_chunk_bytes),
        known_columns_(input.known_columns) {}

  Result<std::unique_ptr<Chunk>> next() override {
    if (next_ + 1 == bounds_.size()) return std::unique_ptr<Chunk>();
    // The type is known only once the table has been opened.
    if (next_ == 0 && layout_.slots.back().is_optional &&
        std::ranges::count(known_columns_(), layout_.columns.back().name) == 0) {
      layout_.column_of_slot[layout_.slots.back().slot].reset();
      layout_.slots.pop_back();
      layout_.columns.pop_back();
    }
    const std::uint64_t begin = bounds_[next_++];
    BRAID_ASSIGN(std::string bytes, spool_.read_at(begin, bounds_[next_] - begin));
    count_chunk_bytes_(bytes.size());
    return std::unique_ptr<Chunk>(std::make_unique<ElementChunk>(layout_, std::move(bytes)));
  }

 private:
  ElementLayout layout_;
  env::Spool spool_;
  std::vector<std::uint64_t> bounds_;
  std::function<void(std::uint64_t)> count_chunk_bytes_;
  std::function<std::vector<std::string>()> known_columns_;
  std::size_t next_ = 0;
};

}  // namespace

void ElementTable::begin_row(Place place, const std::optional<Error>& fault) {
  constexpr std::size_t kChunkBytes = std::size_t{256} << 10U;
  if (spool_.size() - bounds_.back() >= kChunkBytes) bounds_.push_back(spool_.size());
  ++row_count_;
  row_.varint(place.line);
  row_.varint(place.byte);
  if (fault) {
    row_.u8(1);
    row_.varint(static_cast<std::uint64_t>(fault->code()));
    row_.bytes(fault->message());
    for (const auto& [name, value] : fault->details()) {
      row_.u8(1);
      row_.bytes(name);
      row_.bytes(value);
    }
  }
  row_.u8(0);
}

void ElementTable::put(std::size_t slot, const Value& value) {
  row_.varint(slot + 1);
  row_.bytes(columnar::encode_document(value));
}

Status ElementTable::end_row() {
  row_.varint(0);
  return spool_.append(std::exchange(row_, {}).view());
}

std::unique_ptr<TableSource> ElementTable::into_source(std::vector<SlotColumn> columns,
                                                       const Input& input) && {
  ElementLayout layout{std::move(columns)};
  for (const SlotColumn& each : layout.slots) {
    if (each.slot >= layout.column_of_slot.size()) layout.column_of_slot.resize(each.slot + 1);
    layout.column_of_slot[each.slot] = layout.columns.size();
    layout.columns.push_back(each.column);
  }
  bounds_.push_back(spool_.size());
  return std::make_unique<ElementSource>(std::move(layout), std::move(spool_), std::move(bounds_),
                                         input);
}

}  // namespace braid::tabular::graph
