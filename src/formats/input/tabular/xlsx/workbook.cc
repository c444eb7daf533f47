// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/xlsx/workbook.h"

#include <set>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/utf8.h"

namespace braid::tabular::xlsx {
namespace {

constexpr std::size_t kSheetsMax = 10'000;
constexpr std::size_t kNameBytesMax = 1'024;
constexpr std::size_t kStringBytesMax = std::size_t{4} << 20U;
constexpr std::size_t kEscapeBytes = 7;

/// The UTF-16 code unit of the escape that the text begins with.
std::optional<std::uint32_t> escaped_unit(std::string_view text) {
  if (text.size() < kEscapeBytes || !text.starts_with("_x") || text[6] != '_') return std::nullopt;
  return base::parse_number<std::uint32_t>(text.substr(2, 4), 16);
}

Status read_sheet_list(XmlReader& xml, const std::map<std::string, Relationship>& links,
                       Workbook& book) {
  std::set<std::string> names;
  std::set<std::string> parts;
  const auto add_sheet = [&](const XmlEvent& element) -> Status {
    if (element.name != "sheet") return Unit{};
    const auto link = links.find(std::string(element.attribute("id").value_or("")));
    Sheet sheet{unescaped_text(element.attribute("name").value_or("")), "",
                element.attribute("state").value_or("visible") != "visible"};
    if (link == links.end() && sheet.is_hidden) return Unit{};  // a module of macros
    if (link == links.end()) return damaged_workbook("a sheet has no part");
    sheet.part = link->second.part;
    if (sheet.name.empty() || sheet.name.size() > kNameBytesMax ||
        !names.insert(sheet.name).second || !parts.insert(sheet.part).second)
      return damaged_workbook("a sheet has no name or part of its own");
    book.sheets.push_back(std::move(sheet));
    if (book.sheets.size() <= kSheetsMax) return Unit{};
    return Error(ErrorCode::resource_limit, "the workbook has too many sheets")
        .with("limit", kSheetsMax);
  };
  return for_each_child(xml, 1, [&](const XmlEvent& element) -> Status {
    if (element.name == "workbookPr") book.is_1904 = is_set(element, "date1904");
    if (element.name == "calcPr") book.needs_calculation = is_set(element, "fullCalcOnLoad");
    if (element.name != "sheets") return Unit{};
    return for_each_child(xml, 2, add_sheet);
  });
}

Status read_shared_strings(XmlReader& xml, const Input& input, Workbook& book) {
  std::uint64_t bytes = 0;
  return for_each_child(xml, 1, [&](const XmlEvent& element) -> Status {
    if (element.name != "si") return Unit{};
    BRAID_ASSIGN(std::string text, read_rich_text(xml, 2));
    bytes += (2 * sizeof(std::string)) + text.size();
    book.strings.push_back(std::move(text));
    return check_held_bytes(bytes, input, "strings");
  });
}

Status read_styles(XmlReader& xml, const Input& input, Workbook& book) {
  std::uint64_t bytes = 0;
  const auto add = [&](const XmlEvent& element) -> Status {
    const auto id = base::parse_number<std::uint32_t>(element.attribute("numFmtId").value_or("0"));
    const std::string_view code = element.attribute("formatCode").value_or("");
    if (!id || code.size() > kNameBytesMax) return damaged_workbook("a number format is malformed");
    if (element.name == "numFmt") book.formats[*id] = parse_number_format(code);
    if (element.name == "xf") book.styles.push_back(*id);
    bytes += (2 * sizeof(NumberFormat)) + code.size();
    return check_held_bytes(bytes, input, "styles");
  };
  return for_each_child(xml, 1, [&](const XmlEvent& element) -> Status {
    if (element.name != "numFmts" && element.name != "cellXfs") return Unit{};
    return for_each_child(xml, 2, add);
  });
}

std::string part_of_type(const std::map<std::string, Relationship>& links, std::string_view type,
                         std::string usual) {
  for (const auto& [id, link] : links) {
    if (link.type == type) return link.part;
  }
  return usual;
}

Error other_archive_error() {
  return Error(ErrorCode::parse_error,
               "cannot load this file: it is a zip archive, but not an xlsx workbook")
      .with("remedy", "unzip the archive, or save an ods or xlsb spreadsheet as xlsx");
}

}  // namespace

Result<Workbook> read_workbook(const Package& package, const Input& input) {
  BRAID_ASSIGN(const auto roots, package.relationships(""));
  const std::string main = part_of_type(roots, "officeDocument", "xl/workbook.xml");
  if (!package.has(main) || main.ends_with(".bin")) return other_archive_error();
  BRAID_ASSIGN(const auto links, package.relationships(main));
  Workbook book;
  BRAID_ASSIGN(auto xml, package.read(main));
  BRAID_TRY(read_sheet_list(*xml, links, book));
  if (book.sheets.empty()) return other_archive_error();
  const std::string strings = part_of_type(links, "sharedStrings", "xl/sharedstrings.xml");
  if (package.has(strings)) {
    BRAID_ASSIGN(xml, package.read(strings));
    BRAID_TRY(read_shared_strings(*xml, input, book));
  }
  const std::string styles = part_of_type(links, "styles", "xl/styles.xml");
  if (package.has(styles)) {
    BRAID_ASSIGN(xml, package.read(styles));
    BRAID_TRY(read_styles(*xml, input, book));
  }
  if (book.styles.empty()) book.styles.push_back(0);
  return book;
}

Result<std::string> read_rich_text(XmlReader& xml, std::size_t depth) {
  std::string out;
  const auto add_text = [&](const XmlEvent& element) -> Status {
    if (element.name != "t") return Unit{};
    BRAID_ASSIGN(const std::string text, xml.read_text());
    out += unescaped_text(text);
    if (out.size() <= kStringBytesMax) return Unit{};
    return xml.error("the text of a cell exceeds 4 MiB", ErrorCode::resource_limit);
  };
  const auto add_run = [&](const XmlEvent& element) {
    return element.name == "r" ? for_each_child(xml, depth + 1, add_text) : add_text(element);
  };
  BRAID_TRY(for_each_child(xml, depth, add_run));
  return out;
}

std::string unescaped_text(std::string_view text) {
  std::string out;
  for (std::size_t at = text.find("_x"); at != std::string_view::npos; at = text.find("_x")) {
    out += text.substr(0, at);
    text.remove_prefix(at);
    const std::optional<std::uint32_t> unit = escaped_unit(text);
    const std::uint32_t low = unit ? escaped_unit(text.substr(kEscapeBytes)).value_or(0) : 0;
    if (unit && (*unit & 0xF800U) != 0xD800U) {
      base::append_utf8(out, *unit);
      text.remove_prefix(kEscapeBytes);
    } else if (unit && *unit < 0xDC00U && (low & 0xFC00U) == 0xDC00U) {
      base::append_utf8(out, 0x10000U + ((*unit & 0x3FFU) << 10U) + (low & 0x3FFU));
      text.remove_prefix(2 * kEscapeBytes);
    } else {
      out += '_';
      text.remove_prefix(1);
    }
  }
  out += text;
  return out;
}

bool is_set(const XmlEvent& element, std::string_view attribute) {
  const std::string_view value = element.attribute(attribute).value_or("");
  return value == "1" || value == "true";
}

}  // namespace braid::tabular::xlsx
