// SPDX-License-Identifier: Apache-2.0
// Matrix Market. Each entry is an edge from its row to its column.
#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/graph/readers.h"
#include "formats/input/tabular/graph/text_scanner.h"
#include "formats/input/tabular/mapping/cells.h"

namespace braid::tabular::graph {
namespace {

class MatrixMarketReader {
 public:
  MatrixMarketReader(load::ByteSource text, GraphBuilder& out)
      : in_(std::move(text), out), out_(out) {}

  Status run() {
    BRAID_TRY(next_line());
    if (!has_banner_ && commented_size_.empty() && naturals().size() == 2) return read_edge_list();
    BRAID_TRY(read_size());
    out_.traits().checks_ids = false;
    out_.traits().is_directed = symmetry_ != Symmetry::kSymmetric;
    std::int64_t count = 0;
    for (; !words_.empty(); ++count) {
      if (count == 0) adapt_to_first_entry();
      if (count == entries_ && is_array_)
        return out_.error(place_, "the array has too many values", "correct the size line");
      BRAID_TRY(read_entry());
      BRAID_TRY(next_line());
    }
    const std::string counts =
        fmt::format("the size line announces {} entries, but the file has {}", entries_, count);
    if (count < entries_)
      return out_.error(size_place_, counts,
                        "check that the file is complete, or correct the line");
    if (count > entries_) out_.warn("entry_count", counts + "; all were loaded", size_place_.line);
    return add_nodes();
  }

 private:
  enum class Symmetry : std::uint8_t { kGeneral, kSymmetric, kSkew, kHermitian };
  using Kind = columnar::ScalarKind;

  /// -1 unless the word is a natural number.
  static std::int64_t natural(std::string_view word) {
    return base::is_digits(word) ? base::parse_number<std::int64_t>(word).value_or(-1) : -1;
  }

  /// Empty unless all words are natural numbers.
  std::vector<std::int64_t> naturals() const {
    std::vector<std::int64_t> numbers;
    for (const std::string_view word : words_) {
      if (numbers.emplace_back(natural(word)) < 0) return {};
    }
    return numbers;
  }

  void split(std::string_view line, std::string_view separators) {
    constexpr std::size_t kWordsMax = 8;
    words_.clear();
    while (words_.size() < kWordsMax) {
      line.remove_prefix(std::min(line.find_first_not_of(separators), line.size()));
      if (line.empty()) return;
      line.remove_prefix(
          words_.emplace_back(line.substr(0, line.find_first_of(separators))).size());
    }
  }

  /// Splits the next line that is not a comment. There are no words at the end of the file.
  Status next_line() {
    for (;;) {
      BRAID_TRY(in_.skip_space());
      place_ = in_.place();
      BRAID_ASSIGN(const std::string_view line, in_.take_until("\r\n"));
      if (!line.starts_with('%') && !line.starts_with('#')) {
        split(line.substr(0, line.find('%')), " \t");
        if (base::utf8_end(line) == line.size()) return Unit{};
        return out_.error(place_, "the text is not UTF-8",
                          "name its encoding with <encoding>"_refs);
      }
      split(line, "%# \t");
      if (naturals().size() == 3) commented_size_ = naturals();
      if (words_.size() > 2 && base::same_name(words_[0], "MatrixMarket") &&
          (line.starts_with("%%") || base::same_name(words_[1], "matrix")))
        BRAID_TRY(read_banner());
    }
  }

  Status read_banner() {
    if (has_size_)
      return out_.error(place_, "the file has a second matrix", "put each in its own file");
    has_banner_ = true;
    for (const std::string_view word : words_) {
      const auto is = [word](std::initializer_list<std::string_view> names) {
        return base::is_one_of(word, names);
      };
      if (is({"array"})) {
        is_array_ = true;
      } else if (is({"pattern", "complex"})) {
        value_count_ = is({"pattern"}) ? 0 : 2;
      } else if (is({"integer", "unsigned-integer"})) {
        kind_ = Kind::i64;
      } else if (is({"symmetric"})) {
        symmetry_ = Symmetry::kSymmetric;
      } else if (is({"skew-symmetric", "hermitian"})) {
        symmetry_ = is({"hermitian"}) ? Symmetry::kHermitian : Symmetry::kSkew;
      } else if (!is({"MatrixMarket", "matrix", "coordinate", "real", "double", "general",
                      "asymmetric", "unsymmetric"})) {
        return out_.error(place_, "unknown word \"" + excerpt_of(word) + "\" in the header",
                          "write it like %%MatrixMarket matrix coordinate real general");
      }
    }
    if (!is_array_ || value_count_ > 0) return Unit{};
    return out_.error(place_, "an array cannot be a pattern", "correct the header");
  }

  /// A pattern whose header was removed.
  Status read_edge_list() {
    has_size_ = true;
    out_.warn("matrix_header", "there is no header or size line, so each line was read as an edge",
              place_.line);
    while (!words_.empty()) {
      const std::vector<std::int64_t> pair = naturals();
      if (pair.size() != 2) {
        return out_.error(place_, "expected a row and a column",
                          "add the %%MatrixMarket line and the size line");
      }
      BRAID_TRY(out_.add({.is_edge = true, .place = place_, .from = pair[0], .to = pair[1]}));
      BRAID_TRY(next_line());
    }
    return Unit{};
  }

  Status read_size() {
    has_size_ = true;
    size_place_ = place_;
    std::vector<std::int64_t> size = naturals();
    const bool is_commented = !is_array_ && size.size() != 3 && !commented_size_.empty();
    if (is_commented) {
      size = commented_size_;
      // Files that come from KONECT have the number of entries first.
      if (size[0] != size[1] && size[1] == size[2]) std::swap(size[0], size[2]);
      out_.warn("matrix_size", "the size of the matrix was taken from a comment", place_.line);
    }
    if (size.size() != (is_array_ ? 2U : 3U)) {
      return out_.error(place_, "expected the size of the matrix",
                        is_array_ ? "add a line with the numbers of rows and columns"
                                  : "add a line with the numbers of rows, columns and entries, or "
                                    "load an edge list with <input_format csv>"_refs);
    }
    rows_ = size[0];
    columns_ = size[1];
    BRAID_TRY(check_size());
    if (!has_banner_) {
      out_.warn(
          "matrix_header",
          "there is no %%MatrixMarket line; this line was read as the size of a general matrix",
          place_.line);
    }
    entries_ = is_array_ ? rows_ * columns_ : size[2];
    if (is_array_ && symmetry_ != Symmetry::kGeneral)
      entries_ = (entries_ + (symmetry_ == Symmetry::kSkew ? -rows_ : rows_)) / 2;
    next_row_ = first_row_of(1);
    return is_commented ? Status(Unit{}) : next_line();
  }

  Status check_size() const {
    if (rows_ != columns_ && symmetry_ != Symmetry::kGeneral)
      return out_.error(place_, "a symmetric matrix must be square", "correct the size line");
    // One short line can ask for any number of nodes.
    const auto limit = std::min<std::uint64_t>(out_.input().memory_bytes / 8, INT32_MAX);
    if (std::cmp_less_equal(std::max(rows_, columns_), limit)) return Unit{};
    return out_
        .error(place_, "the matrix has too many rows or columns",
               "check the size line, or raise <memory>"_refs, ErrorCode::resource_limit)
        .with("limit", limit);
  }

  /// An array lists its columns in order. With a symmetry, it has only the lower triangle.
  std::int64_t first_row_of(std::int64_t column) const {
    if (symmetry_ == Symmetry::kGeneral) return 1;
    return symmetry_ == Symmetry::kSkew ? column + 1 : column;
  }

  void adapt_to_first_entry() {
    if (is_array_ || value_count_ > 1 || words_.size() != 3 - value_count_) return;
    value_count_ = 1 - value_count_;
    out_.warn("matrix_header",
              value_count_ == 0 ? "the header announces values, but the entries have none"
                                : "the header says pattern, but the entries have values; they were "
                                  "loaded as weight",
              place_.line);
  }

  Value node_id(char axis, std::int64_t number) const {
    return rows_ == columns_ ? Value(number) : Value(axis + std::to_string(number));
  }

  Status read_entry() {
    Element edge{.is_edge = true, .place = place_};
    const std::size_t first = is_array_ ? 0 : 2;
    if (words_.size() != first + value_count_) {
      return out_.error(place_,
                        fmt::format("expected {} numbers in the line", first + value_count_),
                        "write one entry in each line, with spaces between its numbers");
    }
    const std::int64_t row = is_array_ ? next_row_ : natural(words_[0]);
    const std::int64_t column = is_array_ ? next_column_ : natural(words_[1]);
    if (is_array_ && ++next_row_ > rows_) next_row_ = first_row_of(++next_column_);
    if (row < 1 || row > rows_ || column < 1 || column > columns_) {
      return out_.error(place_,
                        fmt::format("the entry is outside the {} by {} matrix", rows_, columns_),
                        "number the rows and columns from 1, or correct the size line");
    }
    edge.from = node_id('r', row);
    edge.to = node_id('c', column);
    BRAID_TRY(read_values(edge, false));
    const auto is_zero = [](const Attribute& each) {
      return each.value == Value(0.0) || each.value == Value(std::int64_t{0});
    };
    if (is_array_ && std::ranges::all_of(edge.attributes, is_zero)) {
      out_.release(edge);
      out_.leave_out("zeros of the array", place_.line);
      return Unit{};
    }
    if (symmetry_ > Symmetry::kSymmetric && row != column) {
      Element mirror{.is_edge = true, .place = place_, .from = edge.to, .to = edge.from};
      BRAID_TRY(read_values(mirror, true));
      BRAID_TRY(out_.add(std::move(mirror)));
    }
    return out_.add(std::move(edge));
  }

  Status read_values(Element& edge, bool is_mirror) {
    for (std::size_t i = 0; i < value_count_; ++i) {
      std::string text(words_[words_.size() - value_count_ + i]);
      // Fortran writes 1.5D+00.
      const std::size_t mark = text.find_first_not_of("+-.0123456789");
      if (mark != std::string::npos && base::to_lower(text[mark]) == 'd') text[mark] = 'e';
      if (is_mirror && (symmetry_ == Symmetry::kSkew || i == 1))
        text = text[0] == '-' ? text.substr(1)
                              : fmt::format("-{}", text.substr(text[0] == '+' ? 1 : 0));
      const std::string name = i == 0 ? "weight" : "imaginary";
      BRAID_ASSIGN(Value value, out_.parse(edge, name, text, type_of_kind(kind_)));
      edge.attributes.push_back({name, std::move(value), type_of_kind(kind_)});
    }
    return Unit{};
  }

  Status add_nodes() {
    const bool is_square = rows_ == columns_;
    if (!is_square) {
      out_.warn("bipartite_matrix",
                "the matrix is not square, so its rows (r1, r2, ...) and its columns (c1, c2, ...) "
                "are separate nodes",
                size_place_.line);
    }
    for (const auto& [axis, count] :
         {std::pair("row", rows_), std::pair("column", is_square ? 0 : columns_)}) {
      for (std::int64_t number = 1; number <= count; ++number) {
        Element node{.place = size_place_, .id = node_id(axis[0], number)};
        if (!is_square) node.attributes.push_back({axis, number, type_of_kind(Kind::i64)});
        BRAID_TRY(out_.add(std::move(node)));
      }
    }
    return Unit{};
  }

  TextScanner in_;
  GraphBuilder& out_;
  /// Of the current line.
  std::vector<std::string_view> words_;
  Place place_;
  bool has_banner_ = false;
  bool is_array_ = false;
  std::size_t value_count_ = 1;
  Kind kind_ = Kind::f64;
  Symmetry symmetry_ = Symmetry::kGeneral;
  std::vector<std::int64_t> commented_size_;
  bool has_size_ = false;
  Place size_place_;
  std::int64_t rows_ = 0;
  std::int64_t columns_ = 0;
  std::int64_t entries_ = 0;
  /// Of an array.
  std::int64_t next_row_ = 1;
  std::int64_t next_column_ = 1;
};

}  // namespace

Status read_matrix_market(load::ByteSource text, GraphBuilder& out) {
  return MatrixMarketReader(std::move(text), out).run();
}

}  // namespace braid::tabular::graph
