// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/graph_file.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/graph/readers.h"

namespace braid::tabular {
namespace graph {
namespace {

void drop_space(std::string_view& text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
}

std::string_view cut_before(std::string_view& text, std::string_view stops) {
  const std::string_view front = text.substr(0, text.find_first_of(stops));
  text.remove_prefix(front.size());
  return front;
}

/// Also of malformed XML, so that the reader can report the fault.
std::string_view root_element_of(std::string_view text) {
  while (text.starts_with("<?") || text.starts_with("<!")) {
    text.remove_prefix(text.starts_with("<!--") ? std::min(text.find("-->"), text.size()) : 1);
    cut_before(text, "<");
  }
  const std::string_view tag = cut_before(text, " \t\r\n/>");
  return tag.substr(tag.find_last_of("<:") + 1);
}

/// Whether `graph [` follows after comments and the usual keys about the file.
bool begins_as_gml(std::string_view text) {
  for (;;) {
    drop_space(text);
    if (text.starts_with('#')) {
      cut_before(text, "\r\n");
      continue;
    }
    const std::string_view key = cut_before(text, " \t\r\n[");
    drop_space(text);
    if (key == "graph" && text.starts_with('[')) {
      // A table can have a column such as "graph [id]".
      text.remove_prefix(1);
      const std::string_view line = cut_before(text, "\r\n");
      return line.find(']') >= line.find('[');
    }
    if (!base::is_one_of(key, {"creator", "version", "comment"})) return false;
    cut_before(text, "\r\n");
  }
}

}  // namespace
}  // namespace graph

InputFormat graph_format_of(std::string_view head) {
  head = base::without_mark(head);
  graph::drop_space(head);
  if (head.starts_with('<')) {
    const std::string_view root = graph::root_element_of(head);
    if (root == "graphml") return InputFormat::kGraphMl;
    return root == "gexf" ? InputFormat::kGexf : InputFormat::kDetect;
  }
  if (!head.starts_with('%'))
    return graph::begins_as_gml(head) ? InputFormat::kGml : InputFormat::kDetect;
  head.remove_prefix(std::min(head.find_first_not_of("% "), head.size()));
  return base::same_name(graph::cut_before(head, " \t\r\n"), "MatrixMarket")
             ? InputFormat::kMatrixMarket
             : InputFormat::kDetect;
}

Result<std::unique_ptr<TableSet>> open_graph_file(Input input, InputFormat format,
                                                  load::Warnings& warnings) {
  load::ByteSource text = std::move(input.bytes);
  std::pair reader(&graph::read_graphml, ".graphml");
  if (format == InputFormat::kGexf) reader = {&graph::read_gexf, ".gexf"};
  if (format == InputFormat::kGml) reader = {&graph::read_gml, ".gml"};
  if (format == InputFormat::kMatrixMarket) reader = {&graph::read_matrix_market, ".mtx"};
  graph::GraphBuilder builder(input, warnings);
  BRAID_TRY(reader.first(std::move(text), builder));
  return builder.finish(reader.second);
}

}  // namespace braid::tabular
