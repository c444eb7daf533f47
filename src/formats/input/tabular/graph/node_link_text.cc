// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/graph/node_link_text.h"

#include <algorithm>
#include <string_view>
#include <utility>

#include <simdjson.h>

#include "base/util/line_ends.h"
#include "base/util/utf8.h"
#include "formats/input/document_reader.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/graph/text_scanner.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular::graph {
namespace {

constexpr const char* kJsonRemedy = "correct the JSON, and check that the file is complete";

Place place_after(Place start, std::string_view text) {
  return {start.line + base::count_line_ends(text), start.byte + text.size()};
}

/// Steps through objects and arrays of any size. Only one of their values is in memory.
class JsonWalker {
 public:
  JsonWalker(const std::shared_ptr<const env::Spool>& text, Place start, const GraphBuilder& out)
      : in_(bytes_of_spool(text, out.input(), start.byte), out, start), out_(out) {}

  Place place() const { return in_.place(); }
  bool is_at(char c) const { return in_.window().starts_with(c); }
  Result<bool> is_at_end() {
    BRAID_TRY(in_.skip_space());
    return in_.window().empty();
  }

  /// Requires: an object or array is next. `visit` gets the name of a member, and takes its value.
  Status for_each(const std::function<Result<bool>(const std::string&)>& visit) {
    BRAID_TRY(in_.skip_space());
    const char close = in_.take(1) == "{" ? '}' : ']';
    BRAID_TRY(in_.skip_space());
    for (bool is_first = true; !is_at(close); is_first = false) {
      if (!is_first) BRAID_TRY(expect(',', std::string("expected ',' or '") + close + "'"));
      std::string name;
      if (close == '}') BRAID_TRY(read_name(name));
      BRAID_ASSIGN(const bool wants_more, visit(name));
      if (!wants_more) return Unit{};
      BRAID_TRY(in_.skip_space());
    }
    in_.take(1);
    return Unit{};
  }

  /// Of an object or array, only the brackets and strings are checked.
  Result<std::string_view> take_value() {
    columnar::JsonFrame frame;
    for (bool has_more = true;;) {
      const std::string_view text = in_.window();
      columnar::JsonCursor cursor(text);
      columnar::JsonToken token;
      if (is_at('{') || is_at('[')) {
        const auto outcome = frame.scan(text);
        if (outcome == columnar::JsonFrame::Outcome::complete) return take_utf8(frame.position());
        if (outcome == columnar::JsonFrame::Outcome::too_deep)
          return error(frame.position(), "the value is nested too deeply");
        if (outcome == columnar::JsonFrame::Outcome::malformed || !has_more)
          return error(frame.position(), "a bracket or quote is not closed");
      } else if (cursor.value_or_non_finite(token)) {
        if (token.end < text.size() || !has_more) return take_utf8(token.end);
      } else if (cursor.fault().at + kEscapeBytesMax < text.size() || !has_more) {
        return error(cursor.fault().at, cursor.fault().what);
      }
      BRAID_ASSIGN(has_more, in_.extend());
    }
  }

  /// Returns false if the value is empty.
  Result<bool> skip_value() {
    if (!is_at('{') && !is_at('[')) {
      BRAID_ASSIGN(const std::string_view text, take_value());
      return text != "null" && text != "\"\"";
    }
    bool has_items = false;
    BRAID_TRY(for_each([&](const std::string&) -> Result<bool> {
      has_items = true;
      BRAID_TRY(take_value());
      return true;
    }));
    return has_items;
  }

 private:
  /// A fault this close to the end of the window may be a token that is cut off.
  static constexpr std::size_t kEscapeBytesMax = 12;

  Error error(std::size_t at, std::string message, std::string remedy = kJsonRemedy) const {
    return out_.error(place_after(place(), in_.window().substr(0, at)), std::move(message),
                      std::move(remedy));
  }

  Result<std::string_view> take_utf8(std::size_t size) {
    if (simdjson::validate_utf8(in_.window().substr(0, size))) return in_.take(size);
    return error(base::utf8_end(in_.window()), "the text is not UTF-8",
                 "name its encoding with <encoding>"_refs);
  }

  Status expect(char mark, const std::string& message) {
    BRAID_TRY(in_.skip_space());
    if (!is_at(mark)) return error(0, message);
    in_.take(1);
    return in_.skip_space();
  }

  Status read_name(std::string& name) {
    if (!is_at('"')) return error(0, "expected the name of a member");
    BRAID_ASSIGN(const std::string_view text, take_value());
    columnar::JsonCursor cursor(text);
    columnar::JsonToken token;
    if (cursor.value(token)) cursor.string(token, name);
    return expect(':', "expected ':'");
  }

  TextScanner in_;
  const GraphBuilder& out_;
};

constexpr std::size_t kMembersMax = 1'024;

void add_member_name(const std::string& name, std::vector<std::string>& names) {
  if (names.size() <= kMembersMax && std::ranges::count(names, name) == 0) names.push_back(name);
}

/// Takes the value of a member. Returns whether it is an array that begins with an object.
Result<bool> outline_value(JsonWalker& json, const std::string& path, int depth,
                           ObjectMembers& out) {
  if (json.is_at('{') && depth > 0) {
    BRAID_TRY(json.for_each([&](const std::string& name) -> Result<bool> {
      BRAID_TRY(outline_value(json, path + '.' + name, depth - 1, out));
      return true;
    }));
    return false;
  }
  if (json.is_at('{') || (json.is_at('[') && path.empty())) {
    BRAID_TRY(json.skip_value());
    return false;
  }
  if (!json.is_at('[')) {
    BRAID_ASSIGN(const std::string_view text, json.take_value());
    if (path == "type") out.type = text;
    if (text != "null") add_member_name(path, out.scalars);
    return false;
  }
  std::optional<bool> has_rows;
  const auto note_member = [&](const std::string& name) -> Result<bool> {
    add_member_name(name, out.first_row);
    BRAID_TRY(json.take_value());
    return true;
  };
  BRAID_TRY(json.for_each([&](const std::string&) -> Result<bool> {
    const bool is_first_row = !has_rows && json.is_at('{') && out.arrays.empty();
    if (!has_rows) has_rows = json.is_at('{');
    if (is_first_row) {
      BRAID_TRY(json.for_each(note_member));
    } else {
      BRAID_TRY(json.take_value());
    }
    return true;
  }));
  if (has_rows != false) add_member_name(path, has_rows ? out.arrays : out.empty_arrays);
  return has_rows.value_or(false);
}

/// `owner`: the member that holds this object; empty for the outermost.
Status outline_members(JsonWalker& json, const std::string& owner, GraphBuilder& out,
                       NodeLinkOutline& outline) {
  constexpr std::size_t kEdgeArraysMax = 4;
  return json.for_each([&](const std::string& name) -> Result<bool> {
    const Place place = json.place();
    const bool is_array = json.is_at('[');
    if (owner.empty() && json.is_at('{') && is_one_of(name, {"elements", "graph", "options"})) {
      NodeLinkOutline inner;
      BRAID_TRY(outline_members(json, name, out, inner));
      if (!inner.nodes && inner.edges.empty()) return true;
      if (outline.nodes || !outline.edges.empty() || (!inner.nodes && name != "elements")) {
        out.leave_out("the graph's " + name, place.line);
      } else {
        outline = std::move(inner);
      }
      return true;
    }
    if (name == (owner == "options" ? "type" : "directed") && !is_array) {
      BRAID_ASSIGN(const std::string_view text, json.take_value());
      out.traits().is_directed = text != "false" && text != "\"undirected\"";
      return true;
    }
    bool is_used = is_array;
    if (is_array && name == "nodes" && !outline.nodes) {
      outline.nodes = place;
    } else if (is_array && name == "elements" && owner.empty() && !outline.elements) {
      outline.elements = place;
    } else if (is_array && is_one_of(name, {"links", "edges"}) &&
               outline.edges.size() < kEdgeArraysMax) {
      outline.edges.push_back(place);
    } else {
      is_used = is_one_of(name, {"multigraph", "multi", "allowSelfLoops"});
    }
    BRAID_ASSIGN(const bool has_content, json.skip_value());
    if (has_content && !is_used) out.leave_out("the graph's " + name, place.line);
    return true;
  });
}

/// Turns the text of one row into attributes.
class NodeLinkRow {
 public:
  NodeLinkRow(std::string_view text, Element& element, GraphBuilder& out)
      : text_(text), cursor_(text), element_(element), out_(out) {}

  Status read() {
    columnar::JsonToken token;
    if (!cursor_.value_or_non_finite(token)) return malformed();
    if (token.kind != Kind::object) return read_attribute("id", token);
    std::optional<columnar::JsonToken> data;
    std::optional<columnar::JsonToken> attributes;
    BRAID_TRY(read_members([&](const std::string& name) -> std::optional<columnar::JsonToken>* {
      if (name == "data") return &data;
      return name == "attributes" ? &attributes : nullptr;
    }));
    const bool is_cytoscape = !has({"id", "key", "name", "source", "from", "src"});
    const bool is_graphology = !has({"id"}) && has({"key", "source"});
    if (data) BRAID_TRY(read_deferred("data", *data, is_cytoscape));
    if (attributes) BRAID_TRY(read_deferred("attributes", *attributes, is_graphology));
    return Unit{};
  }

 private:
  using Kind = columnar::JsonToken::Kind;
  /// Where to note an object that is read later, or null.
  using Defer = std::function<std::optional<columnar::JsonToken>*(const std::string&)>;

  bool has(std::initializer_list<std::string_view> names) const {
    return std::ranges::any_of(element_.attributes,
                               [&](const Attribute& each) { return is_one_of(each.name, names); });
  }

  Error malformed() const {
    return out_.error(place_after(element_.place, text_.substr(0, cursor_.fault().at)),
                      cursor_.fault().what, kJsonRemedy);
  }

  Status read_deferred(const std::string& name, const columnar::JsonToken& token, bool is_wrapper) {
    cursor_.seek(token.end);
    return is_wrapper ? read_members({}) : read_attribute(name, token);
  }

  Status read_members(const Defer& defer) {
    for (bool is_first = true;; is_first = false) {
      columnar::JsonToken token;
      const auto step = cursor_.member(is_first, token);
      if (step == columnar::JsonCursor::Step::end) return Unit{};
      if (step == columnar::JsonCursor::Step::fault) return malformed();
      const std::string name = cursor_.string(token);
      if (!cursor_.value_or_non_finite(token)) return malformed();
      auto* const later = defer && token.kind == Kind::object ? defer(name) : nullptr;
      if (later == nullptr || later->has_value()) {
        BRAID_TRY(read_attribute(name, token));
        continue;
      }
      *later = token;
      columnar::JsonFrame frame;
      frame.scan(text_.substr(token.begin));
      cursor_.seek(token.begin + frame.position());
    }
  }

  Status read_attribute(const std::string& name, const columnar::JsonToken& token) {
    Value value;
    if (const auto problem = load::read_document(cursor_, token, value)) {
      return out_.error(place_after(element_.place, text_.substr(0, problem->token.begin)),
                        problem->message, problem->remedy.empty() ? kJsonRemedy : problem->remedy,
                        problem->code);
    }
    if (value.is<double>() && !token.fractional) {
      out_.warn("large_integer", "integers beyond 64 bits were read as strings",
                element_.place.line);
      value = std::string(cursor_.raw(token));
    }
    element_.attributes.push_back({name, std::move(value)});
    return Unit{};
  }

  std::string_view text_;
  columnar::JsonCursor cursor_;
  Element& element_;
  GraphBuilder& out_;
};

}  // namespace

Result<ObjectMembers> members_of_object(const std::shared_ptr<const env::Spool>& text,
                                        const Input& input) {
  load::Warnings unused;
  const GraphBuilder errors(input, unused);
  JsonWalker json(text, {}, errors);
  ObjectMembers members;
  const Status read = json.for_each([&](const std::string& name) -> Result<bool> {
    BRAID_ASSIGN(const bool is_table, outline_value(json, name, kRowsDepthMax, members));
    add_member_name(name, is_table ? members.tables : members.others);
    return members.tables.size() + members.others.size() <= kMembersMax;
  });
  if (!read && read.error().detail("line") == nullptr) return read.error();
  if (!read) return ObjectMembers();
  BRAID_ASSIGN(const bool is_single, json.is_at_end());
  return is_single ? members : ObjectMembers();
}

Result<std::shared_ptr<const env::Spool>> spool_input(Input& input) {
  const auto text = std::make_shared<env::Spool>(std::size_t{1} << 20U);
  BRAID_TRY(text->append_all(input.bytes));
  input.bytes = bytes_of_spool(text, input);
  return std::shared_ptr<const env::Spool>(text);
}

load::ByteSource bytes_of_spool(std::shared_ptr<const env::Spool> spool, const Input& input,
                                std::uint64_t offset) {
  return [held = std::move(spool), poll = input.poll, offset](
             char* out, std::size_t size) mutable -> Result<std::size_t> {
    BRAID_TRY(poll());
    return held->read(offset, out, size);
  };
}

load::ByteSource counted_bytes_of_spool(std::shared_ptr<const env::Spool> spool,
                                        const Input& input) {
  return [read = bytes_of_spool(std::move(spool), input), count = input.count_chunk_bytes](
             char* out, std::size_t size) {
    Result<std::size_t> got = read(out, size);
    if (got) count(*got);
    return got;
  };
}

Result<bool> outline_node_link(const std::shared_ptr<const env::Spool>& text, GraphBuilder& out,
                               NodeLinkOutline& outline) {
  JsonWalker json(text, {}, out);
  BRAID_TRY(json.is_at_end());
  outline.is_array = json.is_at('[');
  if (outline.is_array) {
    outline.elements = json.place();
    BRAID_TRY(json.skip_value());
  } else {
    BRAID_TRY(outline_members(json, {}, out, outline));
  }
  return json.is_at_end();
}

Status read_node_link_rows(const std::shared_ptr<const env::Spool>& text, Place array,
                           GraphBuilder& out, const std::function<Result<bool>(Element&)>& visit) {
  JsonWalker json(text, array, out);
  return json.for_each([&](const std::string&) -> Result<bool> {
    Element element{.place = json.place()};
    BRAID_ASSIGN(const std::string_view row, json.take_value());
    if (load::has_more_elements(row, out.input().elements_max)) {
      return load::too_many_elements(out.input().elements_max)
          .with("file", out.input().name)
          .with("line", element.place.line);
    }
    BRAID_TRY(NodeLinkRow(row, element, out).read());
    return visit(element);
  });
}

}  // namespace braid::tabular::graph
