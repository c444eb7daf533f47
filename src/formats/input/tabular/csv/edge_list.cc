// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/edge_list.h"

#include <algorithm>
#include <set>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/mapping/header.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular::csv {
namespace {

class EdgeListFinder {
 public:
  EdgeListFinder(std::string_view text, const Input& input)
      : text_(text), input_(input), options_(input.options.csv) {}

  std::optional<EdgeList> find() {
    read_lines();
    if (lines_.empty()) return std::nullopt;
    if (find_attributes()) return list_;
    if (!find_blanks() && !find_commented_numbers()) return std::nullopt;
    if (!comments_.empty() && !find_konect_names()) find_commented_header();
    return list_;
  }

 private:
  using Fields = std::vector<std::string>;
  static constexpr Dialect kBlanks = {.delimiter = ' ', .splits_at_blanks = true};
  static constexpr std::size_t kExaminedBytes = 4'096;

  /// The next line that is not blank; empty at the end.
  static std::string_view take_line(std::string_view& text) {
    while (!text.empty()) {
      const std::string_view line = text.substr(0, text.find_first_of("\r\n"));
      text.remove_prefix(std::min(line.size() + 1, text.size()));
      if (!base::trim_blanks(line).empty()) return line;
    }
    return {};
  }

  static Fields split(std::string_view line, Dialect dialect) {
    Splitter splitter(line, dialect);
    SplitRow row;
    std::vector<Cell> cells;
    splitter.next(row, cells);
    Fields fields;
    for (const Cell& cell : cells) fields.emplace_back(cell.text);
    return fields;
  }

  static bool has_numbered_endpoints(const Fields& row) {
    return row.size() >= 2 && base::is_digits(row[0]) && base::is_digits(row[1]);
  }
  static bool is_number(const std::string& field) { return plain_number(field, '.').has_value(); }

  std::size_t offset_of(std::string_view part) const {
    return static_cast<std::size_t>(part.data() - text_.data());
  }
  bool has_any(std::string_view marks) const {
    return std::ranges::any_of(lines_, [marks](std::string_view line) {
      return line.find_first_of(marks) != std::string_view::npos;
    });
  }
  /// How many lines have as many fields as the first, if it has several.
  std::size_t count_agreeing(Dialect dialect) const {
    const std::size_t width = split(lines_.front(), dialect).size();
    const auto agrees = [&](std::string_view line) { return split(line, dialect).size() == width; };
    return width < 2 ? 0 : static_cast<std::size_t>(std::ranges::count_if(lines_, agrees));
  }

  void read_lines() {
    std::string_view rest = base::without_mark(text_);
    // The last line may be cut.
    if (text_.size() >= kExaminedBytes) rest = rest.substr(0, rest.find_last_of("\r\n"));
    const auto has_mark = [](std::string_view line) {
      return line.starts_with('#') || line.starts_with('%');
    };
    // Above numbers, `#text` is a comment too.
    std::string_view ahead = rest;
    std::string_view line = take_line(ahead);
    while (has_mark(line)) line = take_line(ahead);
    const bool has_numbers = !line.empty() && base::is_digit(base::trim_blanks(line)[0]);
    for (line = take_line(rest); has_numbers ? has_mark(line) : is_edge_list_comment(line);
         line = take_line(rest))
      comments_.push_back(line);
    if (!line.empty() && !comments_.empty()) list_.comment_bytes = offset_of(line);
    for (; !line.empty(); line = take_line(rest)) {
      if (!lines_.empty() && offset_of(line) + line.size() >= list_.comment_bytes + kExaminedBytes)
        break;
      if (!is_edge_list_comment(line)) lines_.push_back(line);
    }
  }

  bool find_attributes() {
    const std::string_view first = lines_.front();
    const std::size_t open = first.find('{');
    if (open == std::string_view::npos || open == 0) return false;
    const char delimiter = options_.delimiter != 0 ? options_.delimiter : first[open - 1];
    const bool is_python = text_.find("{'") != std::string_view::npos ||
                           (delimiter == ' ' && text_.find("{\"") == std::string_view::npos);
    if (!is_python || std::string_view(" \t,;|").find(delimiter) == std::string_view::npos)
      return false;
    std::vector<PythonMember> attributes;
    const bool is_valid = read_edge_attributes(first, delimiter, attributes);
    // Otherwise the words of the dictionary would become columns.
    if (!is_valid &&
        (delimiter != ' ' || !first.ends_with('}') || first.find_first_of(",;|\t") < open))
      return false;
    list_.dialect = {delimiter, Quoting::kNone, delimiter == ' '};
    list_.has_attributes = true;
    list_.names = {"source", "target"};
    std::set<std::string> seen;
    for (std::string_view rest = text_.substr(offset_of(first)); !rest.empty();) {
      const std::string_view line = take_line(rest);
      if (base::utf8_end(line) < line.size() || !read_edge_attributes(line, delimiter, attributes))
        continue;
      for (const PythonMember& attribute : attributes) {
        if (list_.names.size() == kColumnsMax || !seen.insert(attribute.name).second) continue;
        list_.names.push_back(attribute.name);
        if (!is_endpoint_name(match_key(attribute.name))) continue;
        list_.names[0] = ":START_ID";
        list_.names[1] = ":END_ID";
      }
    }
    return true;
  }

  bool is_known_as_edges() const {
    return has_edge_list_name(input_.name) || input_.options.create_nodes ||
           !input_.options.to_column.empty() ||
           std::ranges::count(input_.known_columns(), "dst") > 0;
  }

  /// Whether lines with spaces are rows of several fields, and not values such as "Ann Lee".
  bool has_spaced_fields() const {
    const Fields first = split(lines_.front(), kBlanks);
    if (first.size() < 2) return false;
    if (is_known_as_edges()) return true;
    const std::vector<std::string> known = input_.known_columns();
    if (known.size() == 2) return false;  // the id and one property
    if (has_numbered_endpoints(first)) return true;
    if (count_agreeing(kBlanks) * 10 < lines_.size() * 9) return false;
    if (is_endpoint_name(match_key(first[0])) && is_endpoint_name(match_key(first[1]))) return true;
    if (input_.name.find(".csv") != std::string::npos ||
        input_.name.find(".tsv") != std::string::npos)
      return false;
    if (has_numbered_endpoints(split(lines_.back(), kBlanks))) return true;
    std::set<std::string> sources;
    std::set<std::string> targets;
    for (const std::string_view line : lines_) {
      const Fields row = split(line, kBlanks);
      if (row.size() < 2) continue;
      sources.insert(row[0]);
      targets.insert({row[1], row.back()});
    }
    const auto shared = std::ranges::count_if(
        sources, [&](const std::string& source) { return targets.contains(source); });
    return static_cast<std::size_t>(shared) * 4 > sources.size();
  }

  /// Whether tabs alone do not separate the fields, but blanks do.
  bool has_mixed_blanks() const {
    if (count_agreeing(kBlanks) < lines_.size()) return false;
    const Fields last = split(lines_.back(), kBlanks);
    if (count_agreeing({'\t'}) < lines_.size())
      return has_numbered_endpoints(last) || has_edge_list_name(input_.name);
    const Fields tabbed = split(lines_.front(), {'\t'});
    return tabbed.size() != last.size() &&
           std::ranges::all_of(split(lines_.front(), kBlanks), is_number) &&
           (has_edge_list_name(input_.name) || !comments_.empty());
  }

  bool find_blanks() {
    const bool is_given = options_.delimiter == ' ';
    if (!is_given &&
        (options_.delimiter != 0 || input_.options.format != InputFormat::kDetect ||
         has_any(",;|") || !(has_any("\t") ? has_mixed_blanks() : has_spaced_fields())))
      return false;
    // Two spaces may also enclose an empty field.
    const std::size_t single = count_agreeing({' '});
    const std::size_t runs = count_agreeing(kBlanks);
    list_.dialect = single > runs || (single == runs && is_given) ? Dialect{' '} : kBlanks;
    return true;
  }

  bool find_commented_numbers() {
    if (comments_.empty()) return false;
    for (const char delimiter : {'\t', ',', ';'}) {
      const Fields row = split(lines_.front(), {delimiter});
      if ((options_.delimiter != 0 && options_.delimiter != delimiter) ||
          !has_numbered_endpoints(row) || (delimiter == ',' && has_any(";|\t")))
        continue;
      list_.dialect = {delimiter};
      // A header such as `#,name` or `% change,year` needs no help.
      const Fields names = split(comments_.front(), {delimiter});
      return comments_.size() > 1 || names.size() == 1 || is_source_name(names.front());
    }
    return false;
  }

  bool find_konect_names() {
    const Fields format = split(comments_.front(), kBlanks);
    const std::size_t width = split(lines_.front(), list_.dialect).size();
    if (format.size() < 2 || format[0] != "%" || !is_one_of(format[1], {"sym", "asym", "bip"}) ||
        width < 2 || width > 4)
      return false;
    list_.format_line = "% " + format[1];
    // Each side of a bipartite graph numbers its nodes from 1.
    const bool is_bipartite = format[1] == "bip";
    list_.names = {is_bipartite ? ":START_ID(Left)" : "source",
                   is_bipartite ? ":END_ID(Right)" : "target", "weight", "timestamp"};
    list_.names.resize(width);
    return true;
  }

  void find_commented_header() {
    const std::string_view line = comments_.back();
    const bool is_spaced = list_.dialect.delimiter == ' ';
    const bool keeps_mark = !is_spaced && line.starts_with('#');
    const std::string_view header =
        line.substr(keeps_mark ? 0 : std::min(line.find_first_not_of("#% \t"), line.size()));
    const Fields names = split(header, list_.dialect);
    const Fields row = split(lines_.front(), list_.dialect);
    if (options_.has_header == false || names.size() < 2 || names.size() != row.size() ||
        std::ranges::any_of(names, is_number) || is_source_name(row[0]))
      return;
    // Any comment has spaces between its words.
    if (is_spaced && header.find('\t') == std::string_view::npos && !is_source_name(names[0]) &&
        (options_.has_header != true || !has_numbered_endpoints(row)))
      return;
    list_.comment_bytes = comments_.size() > 1 ? offset_of(line) : 0;
    list_.header_offset = offset_of(header);
  }

  std::string_view text_;
  const Input& input_;
  const CsvOptions& options_;
  std::vector<std::string_view> comments_;
  /// The first lines of the table.
  std::vector<std::string_view> lines_;
  EdgeList list_;
};

}  // namespace

bool has_edge_list_name(std::string_view path) {
  path.remove_prefix(path.rfind('/') + 1);
  const auto suffix = [&path] { return path.substr(std::min(path.rfind('.'), path.size())); };
  if (is_one_of(suffix(), {".gz", ".zst", ".bz2", ".xz"})) path.remove_suffix(suffix().size());
  return path.find(".edgelist") != std::string_view::npos ||
         is_one_of(suffix(), {".edges", ".cites", ".el", ".ncol"}) ||
         (path.starts_with("out.") && file_stem("x" + std::string(suffix())) != "x");
}

bool is_source_name(std::string_view name) {
  const std::string key = match_key(name.substr(0, 64));
  return !name.ends_with(':') &&
         (is_endpoint_name(key) || is_one_of(key, {"sourcenode", "srcnode", "id1", "nodeid1",
                                                   "head", "subject", "citing", "cited"}));
}

bool is_edge_list_comment(std::string_view line) {
  return (line.starts_with('#') || line.starts_with('%')) &&
         (line.size() == 1 || line[1] == ' ' || line[1] == line[0]);
}

bool read_edge_attributes(std::string_view line, char delimiter, std::vector<PythonMember>& out) {
  for (int field = 0; field < 2; ++field) {
    line = base::trim_blanks(line);
    const std::size_t end = delimiter == ' ' ? line.find_first_of(" \t") : line.find(delimiter);
    if (end == std::string_view::npos) return false;
    line.remove_prefix(end + 1);
  }
  return read_python_members(line, out) && out.size() <= 1'024 &&
         std::ranges::all_of(out, [&](const PythonMember& each) {
           return std::ranges::count(out, each.name, &PythonMember::name) == 1;
         });
}

std::optional<EdgeList> find_edge_list(std::string_view text, const Input& input) {
  return EdgeListFinder(text, input).find();
}

}  // namespace braid::tabular::csv
