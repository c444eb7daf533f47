// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/amount_columns.h"

#include <algorithm>
#include <cstddef>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "base/util/ascii.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/wrapped_chunks.h"
#include "formats/input/tabular/written_amount.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular {
namespace {

struct AmountVotes {
  /// How many amounts have each unit, in the order of their first rows.
  std::vector<std::pair<std::string, std::size_t>> units;
  std::size_t amounts = 0;
  std::size_t others = 0;
  /// The amounts that can be read with only one decimal mark.
  std::size_t points = 0;
  std::size_t commas = 0;
  char planned_mark = 0;
  bool has_commas = false;
  bool has_money = false;

  void add(std::string_view text) {
    constexpr std::size_t kOthersMax = 100;
    if (text.empty() || (amounts == 0 && others >= kOthersMax)) return;
    const auto amount = split_amount(text);
    if (!amount) {
      const bool is_number = base::is_digit(text.back()) &&
                             text.find_first_not_of("0123456789.,-") == std::string_view::npos;
      if (!is_number) ++others;
      has_money = has_money || (is_number && has_form_of_money(text));
      return;
    }
    ++amounts;
    // Other amounts show that a column has money. So does 30.00- for 5-.
    has_money = has_money || (amount->evidence == WrittenAmount::Evidence::kText &&
                              amount->unit != kPercentUnit && !text.starts_with('\''));
    has_commas = has_commas || amount->number.find(',') != std::string::npos;
    if (!amount->unit.empty()) {
      const auto known =
          std::ranges::find(units, amount->unit, [](auto& each) { return each.first; });
      ++(known != units.end() ? *known : units.emplace_back(amount->unit, 0)).second;
    }
    if (!plain_number(amount->number, ',')) ++points;
    if (!plain_number(amount->number, '.')) ++commas;
  }
};

/// By the name of a column, because the columns of JSON differ between chunks.
using AmountColumns = std::map<std::string, AmountVotes>;

std::string amount_column_key(const Columns& columns, std::size_t index) {
  return columns[index].name.empty() ? '#' + std::to_string(index) : columns[index].name;
}

AmountColumns find_amount_columns(Chunk& chunk) {
  constexpr std::size_t kRowsMax = 1'000;
  if (!chunk.rewind()) return {};
  const Columns& columns = chunk.columns();
  std::vector<AmountVotes> votes(columns.size());
  Row row;
  for (std::size_t count = 0; count < kRowsMax; ++count) {
    // An error recurs when the rows are loaded.
    if (const Result<bool> has_row = chunk.next(row); !has_row || !*has_row) break;
    for (std::size_t i = 0; i < votes.size() && !row.fault; ++i) {
      const Cell& cell = row.cells[i];
      if (cell.kind >= Cell::Kind::kText && cell.kind <= Cell::Kind::kString)
        votes[i].add(base::trim_blanks(cell.text));
    }
  }
  chunk.rewind();
  AmountColumns found;
  for (std::size_t i = 0; i < votes.size(); ++i) {
    if (votes[i].amounts > 0) found.emplace(amount_column_key(columns, i), std::move(votes[i]));
  }
  return found;
}

class AmountChunk final : public WrappedChunk {
 public:
  AmountChunk(std::unique_ptr<Chunk> chunk, const AmountColumns& found, bool has_given_mark)
      : WrappedChunk(std::move(chunk)), found_(found), has_given_mark_(has_given_mark) {}

 protected:
  void adjust(Columns& columns) override {
    for (std::size_t i = 0; i < columns.size(); ++i) {
      const auto found = found_.find(amount_column_key(columns, i));
      if (found == found_.end()) continue;
      const AmountVotes& votes = found->second;
      ValueOptions& values = columns[i].values;
      if (values.unit.empty() && !votes.units.empty())
        values.unit =
            std::ranges::max(votes.units, {}, [](auto& each) { return each.second; }).first;
      columns[i].has_money = votes.has_money;
      if (values.decimal_mark == 0) values.decimal_mark = votes.planned_mark;
      columns[i].has_commas = columns[i].has_commas || votes.has_commas;
      if (!has_given_mark_ && votes.points + votes.commas > 0)
        values.decimal_mark = votes.points >= votes.commas ? '.' : ',';
    }
  }

 private:
  const AmountColumns& found_;
  bool has_given_mark_;
};

}  // namespace

std::unique_ptr<TableSource> with_amount_spelling(
    std::unique_ptr<TableSource> table, const ValueOptions& given,
    const std::map<std::string, std::string>& spellings) {
  const auto choose = [has_given_mark = given.decimal_mark != 0,
                       spellings](Chunk& first) -> ChunkWrapper {
    AmountColumns found = find_amount_columns(first);
    if (found.empty()) return {};
    for (auto& [name, votes] : found) {
      const auto planned = spellings.find(column_key(name));
      if (planned != spellings.end() && planned->second.size() == 1)
        votes.planned_mark = planned->second.front();
    }
    return [found = std::move(found), has_given_mark](std::unique_ptr<Chunk> chunk) {
      return std::make_unique<AmountChunk>(std::move(chunk), found, has_given_mark);
    };
  };
  return with_wrapped_chunks(std::move(table), choose);
}

}  // namespace braid::tabular
