// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/python_literal.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include <fmt/format.h>

#include "base/util/ascii.h"
#include "base/value/document.h"
#include "base/value/value_text.h"
#include "formats/input/tabular/written_list.h"
#include "formats/input/tabular/written_number.h"

namespace braid::tabular {
namespace {

/// Each method that returns a bool returns false if the text is malformed or a visitor stops.
class PythonScanner {
 public:
  /// `on_mark` gets the brackets, commas and colons that JSON would have.
  PythonScanner(std::string_view text, std::function<bool(char)> on_mark,
                std::function<bool(const PythonElement&)> on_element)
      : rest_(text), on_mark_(std::move(on_mark)), on_element_(std::move(on_element)) {}

  bool run() {
    if (!value(0)) return false;
    skip_space();
    return rest_.empty();
  }

 private:
  using Kind = PythonElement::Kind;

  void skip_space() {
    rest_.remove_prefix(std::min(rest_.find_first_not_of(" \t\r\n"), rest_.size()));
  }
  bool take(std::string_view mark) {
    skip_space();
    return base::take_prefix(rest_, mark);
  }
  bool is_at_quote() const { return rest_.starts_with('\'') || rest_.starts_with('"'); }

  /// A number, or a name with its modules.
  std::string_view take_word() {
    skip_space();
    const auto* const end = std::ranges::find_if_not(
        rest_, [](char c) { return base::is_word_byte(c) || c == '.' || c == '-' || c == '+'; });
    const std::string_view word(rest_.begin(), end);
    rest_.remove_prefix(word.size());
    return word;
  }

  static bool is_number(std::string_view word) {
    if (word.starts_with('-')) word.remove_prefix(1);
    if (word == "inf") return true;
    return !word.empty() && base::is_digit(word[0]) &&
           (word.size() == 1 || word[0] != '0' || !base::is_digit(word[1])) &&
           plain_number(word, '.');
  }

  bool value(std::size_t depth) {
    if (depth > columnar::kDocumentDepthMax) return false;
    if (take("[")) return sequence("]", depth);
    if (take("(")) return sequence(")", depth);
    if (depth > 0 && take("{}")) return on_mark_('{') && on_mark_('}');
    if (take("{")) return is_at_key() ? dictionary(depth) : sequence("}", depth);
    if (take("<NA>")) return on_element_({Kind::kNone});
    std::string_view word = take_word();
    if ((word.empty() || word == "u") && is_at_quote()) {
      std::string text;
      return take_quoted_element(rest_, text) && on_element_({Kind::kString, text});
    }
    if (is_number(word)) return on_element_({Kind::kNumber, word});
    for (const std::string_view module : {"np.", "numpy.", "pd.", "datetime."}) {
      if (word.starts_with(module)) word.remove_prefix(module.size());
    }
    return rest_.starts_with('(') && take("(") ? call(word, depth) : constant(word);
  }

  bool constant(std::string_view word) const {
    if (word == "True_" || word == "False_") word.remove_suffix(1);
    if (base::is_one_of(word, {"true", "false"})) return on_element_({Kind::kBoolean, word});
    if (base::same_name(word, "nan")) return on_element_({Kind::kNaN, word});
    return (word == "None" || word == "null" || word == "NaT") && on_element_({Kind::kNone});
  }

  /// NumPy separates elements with spaces. In parentheses, only a comma makes a tuple.
  bool sequence(std::string_view close, std::size_t depth) {
    if (!on_mark_('[')) return false;
    std::optional<bool> has_commas;
    for (bool is_first = true; !take(close); is_first = false) {
      if ((!is_first && !on_mark_(',')) || !value(depth + 1)) return false;
      const bool is_spaced = rest_.find_first_of(" \t\r\n") == 0;
      const bool has_comma = take(",");
      if (!has_comma && rest_.starts_with(close)) {
        if (is_first && close == ")") return false;
        continue;
      }
      if (has_comma != has_commas.value_or(has_comma)) return false;
      if (!has_comma && (!is_spaced || close != "]")) return false;
      has_commas = has_comma;
    }
    return on_mark_(']');
  }

  /// Reads a string or a number as the name of a member.
  bool take_key(std::string& key) {
    key = take_word();
    if (is_at_quote() && (key.empty() || std::exchange(key, {}) == "u"))
      return take_quoted_element(rest_, key) && take(":");
    return is_number(key) && take(":");
  }

  bool is_at_key() {
    const std::string_view before = rest_;
    std::string key;
    const bool is_key = take_key(key);
    rest_ = before;
    return is_key;
  }

  bool dictionary(std::size_t depth) {
    for (char mark = '{';; mark = ',') {
      std::string key;
      if (!take_key(key) || !on_mark_(mark) || !on_element_({Kind::kString, key}) ||
          !on_mark_(':') || !value(depth + 1))
        return false;
      if (!take(",")) return take("}") && on_mark_('}');
    }
  }

  /// Reads what follows `name(`.
  bool call(std::string_view name, std::size_t depth) {
    if (name == "date" || name == "datetime") return date_arguments(name == "date");
    if (name == "set" && take(")")) return on_mark_('[') && on_mark_(']');
    if (name == "Decimal") {
      std::string text;
      return is_at_quote() && take_quoted_element(rest_, text) && is_number(text) &&
             on_element_({Kind::kNumber, text}) && take(")");
    }
    const std::string_view family = base::trim_end(name, "0123456789_");
    return base::is_one_of(family, {"array", "tensor", "list", "set", "frozenset", "str", "bool",
                                    "int", "uint", "float", "datetime", "Timestamp", "UUID"}) &&
           value(depth + 1) && skip_keyword_arguments();
  }

  /// Such as `, dtype='<U1')`.
  bool skip_keyword_arguments() {
    while (take(",")) {
      if (!base::is_identifier(take_word()) || !take("=")) return false;
      std::string unused;
      if (is_at_quote() ? !take_quoted_element(rest_, unused) : take_word().empty()) return false;
    }
    return take(")");
  }

  /// Reads the arguments of datetime.date or datetime.datetime.
  bool date_arguments(bool is_date) {
    std::array<unsigned, 7> parts{};
    std::size_t count = 0;
    do {
      if (take("tzinfo=datetime.timezone.utc")) break;
      const auto part = base::parse_number<unsigned>(take_word());
      if (!part || count == parts.size()) return false;
      parts[count++] = *part;
    } while (take(","));
    if (parts[6] > 999'999) return false;
    std::string text = fmt::format("{:04}-{:02}-{:02}", parts[0], parts[1], parts[2]);
    if (!is_date) text += fmt::format("T{:02}:{:02}:{:02}", parts[3], parts[4], parts[5]);
    if (parts[6] != 0) text += fmt::format(".{:06}", parts[6]);
    return (is_date ? count == 3 : count >= 3) && take(")") && on_element_({Kind::kString, text});
  }

  std::string_view rest_;
  std::function<bool(char)> on_mark_;
  std::function<bool(const PythonElement&)> on_element_;
};

bool may_be_python_container(std::string_view text) {
  return text.ends_with(']') || text.ends_with(')') || text.ends_with('}');
}

bool append_python_element(std::string& json, const PythonElement& element) {
  if (element.kind == PythonElement::Kind::kString) {
    columnar::append_json_string(json, element.text);
  } else if (element.kind == PythonElement::Kind::kBoolean) {
    json += base::lower_case(element.text);
  } else if (element.kind != PythonElement::Kind::kNumber) {
    json += "null";
  } else {
    const auto number = plain_number(element.text, '.');
    if (!number) return false;
    json += *number;
    if (element.text.ends_with('.')) json += ".0";
  }
  return true;
}

}  // namespace

bool visit_python_list(std::string_view text,
                       const std::function<void(const PythonElement&)>& visit) {
  if (!may_be_python_container(text)) return false;
  std::size_t lists = 0;
  const auto is_flat = [&](char mark) { return mark != '{' && (mark != '[' || ++lists == 1); };
  if (!PythonScanner(text, is_flat, [&](const PythonElement&) { return lists == 1; }).run())
    return false;
  const auto pass_on = [&](const PythonElement& element) {
    visit(element);
    return true;
  };
  return PythonScanner(text, [](char) { return true; }, pass_on).run();
}

std::optional<std::string> python_as_json(std::string_view text) {
  if (!may_be_python_container(text)) return std::nullopt;
  std::string json;
  const auto add_mark = [&](char mark) {
    json += mark;
    return true;
  };
  const auto add_element = [&](const PythonElement& element) {
    return !json.empty() && append_python_element(json, element);
  };
  if (!PythonScanner(text, add_mark, add_element).run()) return std::nullopt;
  return json;
}

bool read_python_members(std::string_view text, std::vector<PythonMember>& out) {
  out.clear();
  std::size_t depth = 0;
  bool is_at_name = false;
  const auto add_mark = [&](char mark) {
    if (depth == 0 && mark != '{') return false;
    if (mark == '{' || mark == '[') ++depth;
    if (depth > 1) out.back().text += mark;
    is_at_name = depth == 1 && mark != ':';
    if (mark == '}' || mark == ']') --depth;
    return true;
  };
  const auto add_element = [&](const PythonElement& element) {
    using Kind = PythonElement::Kind;
    if (is_at_name) out.push_back({std::string(element.text)});
    if (depth == 0 || is_at_name) return is_at_name;
    PythonMember& member = out.back();
    if (depth == 1 && (element.kind == Kind::kString || element.kind == Kind::kNone)) {
      member.kind = element.kind == Kind::kNone ? Cell::Kind::kNull : Cell::Kind::kString;
      member.text = element.text;
    } else if (element.kind == Kind::kNumber && element.text.ends_with("inf")) {
      member.text += element.text == "inf" ? "Infinity" : "-Infinity";
    } else if (element.kind == Kind::kNaN) {
      member.text += "NaN";
    } else {
      return append_python_element(member.text, element);
    }
    return true;
  };
  return base::trim(text) == "{}" || PythonScanner(text, add_mark, add_element).run();
}

bool ListSuffix::add(std::string_view text) {
  using Kind = PythonElement::Kind;
  return visit_python_list(text, [this](const PythonElement& element) {
    has_strings_ = has_strings_ || element.kind == Kind::kString;
    has_booleans_ = has_booleans_ || element.kind == Kind::kBoolean;
    if (element.kind != Kind::kNumber) return;
    has_numbers_ = true;
    has_fractions_ = has_fractions_ || !base::parse_number<std::int64_t>(element.text);
  });
}

std::string_view ListSuffix::narrowest() const {
  if (has_strings_ || has_booleans_ == has_numbers_) return "string[]";
  if (has_booleans_) return "boolean[]";
  return has_fractions_ ? "double[]" : "long[]";
}

}  // namespace braid::tabular
