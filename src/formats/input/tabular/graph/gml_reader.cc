// SPDX-License-Identifier: Apache-2.0
// GML, the Graph Modelling Language: nested lists of keys and values.
#include <algorithm>
#include <charconv>
#include <functional>
#include <utility>

#include "base/util/ascii.h"
#include "base/util/utf8.h"
#include "base/value/document.h"
#include "formats/input/tabular/graph/readers.h"
#include "formats/input/tabular/graph/text_scanner.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::graph {
namespace {

/// The character that `&name;` stands for, or 0.
char32_t gml_entity(std::string_view name) {
  constexpr std::pair<std::string_view, char32_t> kMarkup[] = {
      {"amp", U'&'}, {"quot", U'"'}, {"lt", U'<'}, {"gt", U'>'}, {"apos", U'\''}};
  static constexpr std::string_view kFromA0[] = {
      "nbsp",   "iexcl",  "cent",   "pound",  "curren", "yen",    "brvbar", "sect",   "uml",
      "copy",   "ordf",   "laquo",  "not",    "shy",    "reg",    "macr",   "deg",    "plusmn",
      "sup2",   "sup3",   "acute",  "micro",  "para",   "middot", "cedil",  "sup1",   "ordm",
      "raquo",  "frac14", "frac12", "frac34", "iquest", "Agrave", "Aacute", "Acirc",  "Atilde",
      "Auml",   "Aring",  "AElig",  "Ccedil", "Egrave", "Eacute", "Ecirc",  "Euml",   "Igrave",
      "Iacute", "Icirc",  "Iuml",   "ETH",    "Ntilde", "Ograve", "Oacute", "Ocirc",  "Otilde",
      "Ouml",   "times",  "Oslash", "Ugrave", "Uacute", "Ucirc",  "Uuml",   "Yacute", "THORN",
      "szlig",  "agrave", "aacute", "acirc",  "atilde", "auml",   "aring",  "aelig",  "ccedil",
      "egrave", "eacute", "ecirc",  "euml",   "igrave", "iacute", "icirc",  "iuml",   "eth",
      "ntilde", "ograve", "oacute", "ocirc",  "otilde", "ouml",   "divide", "oslash", "ugrave",
      "uacute", "ucirc",  "uuml",   "yacute", "thorn",  "yuml"};
  if (name.starts_with('#')) {
    const bool is_hex = name.starts_with("#x") || name.starts_with("#X");
    const std::uint32_t code =
        base::parse_number<std::uint32_t>(name.substr(is_hex ? 2 : 1), is_hex ? 16 : 10)
            .value_or(0);
    return code > 0x10FFFF || (code >= 0xD800 && code < 0xE000) ? 0 : code;
  }
  for (const auto& [known, character] : kMarkup) {
    if (name == known) return character;
  }
  const auto* const found = std::ranges::find(kFromA0, name);
  return found == std::end(kFromA0) ? 0 : static_cast<char32_t>(0xA0 + (found - kFromA0));
}

/// Replaces entities, and makes each line end an LF. Any other ampersand is text, as in "A&M".
std::string gml_string(std::string_view text) {
  constexpr std::size_t kEntityBytesMax = 12;
  std::string out;
  for (; !text.empty(); text.remove_prefix(1)) {
    const std::size_t end =
        text[0] == '&' ? text.substr(0, kEntityBytesMax).find(';') : std::string_view::npos;
    const char32_t entity = end == std::string_view::npos ? 0 : gml_entity(text.substr(1, end - 1));
    if (entity != 0) {
      base::append_utf8(out, entity);
      text.remove_prefix(end);
    } else if (!text.starts_with("\r\n")) {
      out += text[0] == '\r' ? '\n' : text[0];
    }
  }
  return out;
}

class GmlReader {
 public:
  GmlReader(load::ByteSource text, GraphBuilder& out) : in_(std::move(text), out), out_(out) {}

  Status run() {
    out_.traits().is_directed = false;
    bool has_graph = false;
    BRAID_TRY(read_pairs([&](const std::string& key, Place place) -> Status {
      if (!base::same_name(key, "graph")) return read_setting(key, place);
      if (std::exchange(has_graph, true))
        return out_.error(place, "the file has a second graph", "put each graph in its own file");
      return read_list([&](const std::string& name, Place at) {
        return base::is_one_of(name, {"node", "edge"}) ? read_element(name, at)
                                                       : read_setting(name, at);
      });
    }));
    if (!in_.window().empty())
      return out_.error(in_.place(), "this ']' closes no list", "remove it");
    if (has_graph) return Unit{};
    return out_.error(in_.place(), "the file has no graph",
                      "put the nodes and edges into graph [ ... ]");
  }

 private:
  /// Reads the value of a key.
  using Visit = std::function<Status(const std::string&, Place)>;
  // A repeated key adds a second level to a document.
  static constexpr std::size_t kDepthMax = columnar::kDocumentDepthMax / 2;
  static constexpr std::string_view kWordEnds = " \t\r\n[]\"#";

  Status skip_comments() {
    for (;;) {
      BRAID_TRY(in_.skip_space());
      if (!in_.window().starts_with('#')) return Unit{};
      BRAID_TRY(in_.take_until("\r\n"));
    }
  }

  Result<std::string> take_text(std::string_view stops) {
    const Place place = in_.place();
    BRAID_ASSIGN(const std::string_view text, in_.take_until(stops));
    if (base::utf8_end(text) == text.size()) return std::string(text);
    return out_.error(place, "the text is not UTF-8", "name its encoding with <encoding>"_refs);
  }

  /// Stops before a ']', or at the end of the file.
  Status read_pairs(const Visit& visit) {
    for (;;) {
      BRAID_TRY(skip_comments());
      if (in_.window().empty() || in_.window().starts_with(']')) return Unit{};
      const Place place = in_.place();
      BRAID_ASSIGN(const std::string key, take_text(kWordEnds));
      if (key.starts_with('<') && depth_ == 0) {
        return out_.error(place, "the file is XML, not the Graph Modelling Language",
                          "convert Geography Markup Language to CSV");
      }
      if (!base::is_letter(key[0]) && key[0] != '_' && static_cast<unsigned char>(key[0]) < 0x80) {
        return out_.error(place, "expected a key",
                          "give each key one value, and write a quote in a string as &quot;");
      }
      BRAID_TRY(skip_comments());
      BRAID_TRY(visit(key, place));
    }
  }

  Status read_list(const Visit& visit) {
    const Place place = in_.place();
    if (in_.take(1) != "[")
      return out_.error(place, "expected '['", "write a graph, node or edge as a list in brackets");
    if (++depth_ > kDepthMax) {
      return out_.error(place, "the lists are nested too deeply",
                        "nest them at most " + std::to_string(kDepthMax) + " deep",
                        ErrorCode::resource_limit);
    }
    BRAID_TRY(read_pairs(visit));
    --depth_;
    if (in_.take(1) == "]") return Unit{};
    return out_.error(place, "this '[' is not closed", "check that the file is complete");
  }

  /// The values of a repeated key become a list.
  Result<Value::Object> read_members(Element& element) {
    Value::Object object;
    std::map<std::string, Value::List> values;
    BRAID_TRY(read_list([&](const std::string& key, Place place) -> Status {
      if (depth_ == 2 && (key == "node" || key == "edge") && in_.window().starts_with('['))
        return out_.error(place, "a node or edge is inside another list", "add the missing ']'");
      Value::List& list = values[key];
      if (list.empty()) object.names.push_back(key);
      BRAID_TRY(out_.reserve(element, key.size()));
      BRAID_ASSIGN(list.emplace_back(), read_value(key, element));
      return Unit{};
    }));
    for (const std::string& name : object.names) {
      Value::List& list = values[name];
      if (list.size() == 1) {
        object.values.push_back(std::move(list.front()));
        continue;
      }
      if (list.front() == Value("_networkx_list_start")) list.erase(list.begin());
      object.values.emplace_back(std::move(list));
    }
    return object;
  }

  Result<Value> read_value(const std::string& key, Element& element) {
    if (in_.window().starts_with('[')) {
      BRAID_ASSIGN(Value::Object object, read_members(element));
      columnar::sort_members(object);
      return Value(std::move(object));
    }
    if (!in_.window().starts_with('"')) return read_word(key, element);
    const Place place = in_.place();
    in_.take(1);
    BRAID_ASSIGN(const std::string text, take_text("\""));
    BRAID_TRY(out_.reserve(element, text.size(), 0));
    const bool is_closed = !in_.take(1).empty();
    BRAID_ASSIGN(const std::string_view rest, in_.take_until(kWordEnds));
    if (is_closed && rest.empty()) return Value(gml_string(text));
    return out_.error(place, "the string is not closed, or contains a quote",
                      "close it, and write a quote in a string as &quot;");
  }

  Result<Value> read_word(const std::string& key, Element& element) {
    const Place place = in_.place();
    BRAID_ASSIGN(const std::string word, take_text(kWordEnds));
    BRAID_TRY(out_.reserve(element, word.size(), 0));
    const char* const begin = word.data() + (word.starts_with('+') ? 1 : 0);
    const char* const end = word.data() + word.size();
    std::int64_t integer = 0;
    if (const auto read = std::from_chars(begin, end, integer); read.ptr == end && begin != end) {
      if (read.ec == std::errc()) return Value(integer);
      out_.warn("large_integer", "integers beyond 64 bits were read as strings", place.line);
      return Value(word);
    }
    if (double real = 0; begin != end && std::from_chars(begin, end, real).ptr == end)
      return out_.parse(element, key, word, type_of_kind(columnar::ScalarKind::f64));
    if (!word.empty() && is_one_of(key, {"id", "label", "source", "target"})) return Value(word);
    if (base::is_one_of(word, {"true", "false"})) return Value(base::same_name(word, "true"));
    return out_
        .error(place, "expected a number, a string or a list",
               "write numbers like -1234.5, and put text in double quotes")
        .with("field", excerpt_of(key))
        .with("value", excerpt_of(word));
  }

  static std::optional<bool> flag_of(const Value& value) {
    const std::string text = id_text(value);
    if (!is_one_of(text, {"0", "1", "false", "true"})) return std::nullopt;
    return text == "1" || text == "true";
  }

  Status read_setting(const std::string& key, Place place) {
    if (base::is_one_of(key, {"node", "edge"}))
      return out_.error(place, "a node or edge is outside the graph", "move it into graph [ ... ]");
    Element owner{.place = place};
    BRAID_ASSIGN(const Value value, read_value(key, owner));
    out_.release(owner);
    if (key == "directed" && flag_of(value)) {
      out_.traits().is_directed = *flag_of(value);
    } else if (!base::is_one_of(key, {"creator", "version", "multigraph"})) {
      out_.leave_out("the graph's " + key, place.line);
    }
    return Unit{};
  }

  Status read_element(const std::string& kind, Place place) {
    Element element{.is_edge = base::same_name(kind, "edge"), .place = place};
    BRAID_ASSIGN(Value::Object members, read_members(element));
    for (std::size_t i = 0; i < members.names.size(); ++i) {
      const std::string& name = members.names[i];
      Value& value = members.values[i];
      if (name == "id" || (element.is_edge && (name == "source" || name == "target"))) {
        if (value.is<Value::List>() || value.is<Value::Object>())
          out_.reject(element, "the " + name + " is repeated, or is a list", "give it one value");
        Value& endpoint = name == "source" ? element.from : element.to;
        (name == "id" ? element.id : endpoint) = std::move(value);
      } else if (element.is_edge && name == "directed" && flag_of(value)) {
        element.is_directed = flag_of(value);
      } else {
        std::optional<columnar::PropertyType> type;
        if (value.is<std::string>()) type.emplace();
        element.attributes.push_back({name, std::move(value), std::move(type)});
      }
    }
    return out_.add(std::move(element));
  }

  TextScanner in_;
  GraphBuilder& out_;
  std::size_t depth_ = 0;
};

}  // namespace

Status read_gml(load::ByteSource text, GraphBuilder& out) {
  return GmlReader(std::move(text), out).run();
}

}  // namespace braid::tabular::graph
