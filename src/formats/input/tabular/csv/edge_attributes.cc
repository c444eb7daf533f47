// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/csv/edge_attributes.h"

#include <algorithm>
#include <utility>

#include "base/util/ascii.h"
#include "base/value/json_text.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/written_list.h"

namespace braid::tabular::csv {
namespace {

class PythonLiteralReader {
 public:
  explicit PythonLiteralReader(std::string_view text) : rest_(text) {}

  bool read_attributes(std::vector<EdgeAttribute>& out) {
    const auto read_member = [&] {
      EdgeAttribute member;
      if (out.size() == kAttributesMax || !read_key(member.name) ||
          std::ranges::count(out, member.name, &EdgeAttribute::name) > 0)
        return false;
      if (is_at_string()) {
        member.kind = Cell::Kind::kString;
        if (!take_quoted_element(rest_, member.text)) return false;
      } else if (take("None")) {
        member.kind = Cell::Kind::kNull;
      } else if (!read_value(member.text, 0)) {
        return false;
      }
      out.push_back(std::move(member));
      return true;
    };
    return take("{") && read_items("}", read_member) && rest_.empty();
  }

 private:
  static constexpr std::size_t kAttributesMax = 1'024;
  static constexpr int kDepthMax = 64;

  bool take(std::string_view mark) {
    rest_ = base::trim_blanks(rest_);
    if (!rest_.starts_with(mark)) return false;
    rest_.remove_prefix(mark.size());
    return true;
  }

  bool is_at_string() {
    rest_ = base::trim_blanks(rest_);
    if (rest_.starts_with("u'") || rest_.starts_with("u\"")) rest_.remove_prefix(1);  // Python 2
    return rest_.starts_with('\'') || rest_.starts_with('"');
  }

  template <class ReadItem>
  bool read_items(std::string_view close, const ReadItem& read_item) {
    while (!take(close)) {
      if (!read_item()) return false;
      if (!take(",")) return take(close);
    }
    return true;
  }

  bool read_key(std::string& key) {
    return (is_at_string() ? take_quoted_element(rest_, key) : read_word(key)) && take(":");
  }

  bool read_word(std::string& json) {
    constexpr std::pair<std::string_view, std::string_view> kWords[] = {
        {"True", "true"}, {"False", "false"}, {"np.True_", "true"}, {"np.False_", "false"},
        {"None", "null"}, {"nan", "NaN"},     {"inf", "Infinity"},  {"-inf", "-Infinity"}};
    for (const auto& [word, meaning] : kWords) {
      if (!take(word)) continue;
      json += meaning;
      return true;
    }
    const std::string_view number = rest_.substr(0, rest_.find_first_not_of("0123456789+-.e"));
    rest_.remove_prefix(number.size());
    json += number;
    columnar::JsonCursor cursor(number);
    columnar::JsonToken token;
    return cursor.value(token) && token.end == number.size();
  }

  bool read_collection(std::string_view close, std::string& json, int depth) {
    const bool is_object = close == "}";
    json += is_object ? '{' : '[';
    const std::size_t begin = json.size();
    const bool is_read = read_items(close, [&] {
      if (json.size() > begin) json += ',';
      if (is_object) {
        std::string key;
        if (!read_key(key)) return false;
        columnar::append_json_string(json, key);
        json += ':';
      }
      return read_value(json, depth + 1);
    });
    json += is_object ? '}' : ']';
    return is_read;
  }

  bool read_value(std::string& json, int depth) {
    if (depth > kDepthMax) return false;
    if (is_at_string()) {
      std::string text;
      if (!take_quoted_element(rest_, text)) return false;
      columnar::append_json_string(json, text);
      return true;
    }
    if (take("[")) return read_collection("]", json, depth);
    if (take("(")) return read_collection(")", json, depth);
    if (take("{")) return read_collection("}", json, depth);
    if (!take("np.float") && !take("np.int") && !take("np.uint")) return read_word(json);
    rest_.remove_prefix(std::min(rest_.find_first_not_of("0123456789"), rest_.size()));
    return take("(") && read_word(json) && take(")");
  }

  std::string_view rest_;
};

}  // namespace

bool read_edge_attributes(std::string_view line, char delimiter, std::vector<EdgeAttribute>& out) {
  out.clear();
  for (int field = 0; field < 2; ++field) {
    line = base::trim_blanks(line);
    const std::size_t end = delimiter == ' ' ? line.find_first_of(" \t") : line.find(delimiter);
    if (end == std::string_view::npos) return false;
    line.remove_prefix(end + 1);
  }
  return PythonLiteralReader(line).read_attributes(out);
}

}  // namespace braid::tabular::csv
