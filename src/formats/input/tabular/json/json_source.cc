// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/json/json_source.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/util/line_ends.h"
#include "base/util/quoting.h"
#include "base/util/similar_name.h"
#include "base/util/utf8.h"
#include "base/value/json_text.h"
#include "formats/input/row_elements.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/graph/node_link.h"
#include "formats/input/tabular/graph/node_link_text.h"
#include "formats/input/tabular/json/json_chunk.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"

namespace braid::tabular {
namespace {

constexpr std::string_view kJsonSpace = " \t\r\n";

/// Finds where each object begins and ends. The chunks parse them.
class JsonSource final : public TableSource {
 public:
  /// `is_wrapped`: the rows are two levels deep, as in {"nodes": [...], "rels": [...]}.
  JsonSource(Input input, JsonShape shape, bool is_wrapped)
      : input_(std::move(input)), shape_(shape), is_wrapped_(is_wrapped) {}

  Result<std::unique_ptr<Chunk>> next() override {
    JsonObjects objects;
    while (objects.text.size() < kChunkBytes && !failure_) {
      const Result<bool> found = read_object(objects);
      if (!found) failure_ = found.error();
      if (!found || !*found) break;
    }
    if (!objects.places.empty())
      return make_json_chunk(std::move(objects), shape_, input_.name, input_.options.values);
    if (failure_) return *failure_;
    return std::unique_ptr<Chunk>();
  }

 private:
  static constexpr std::size_t kChunkBytes = std::size_t{256} << 10U;
  static constexpr std::size_t kKeyBytesMax = 4'096;

  std::string_view window() const { return std::string_view(buffer_).substr(begin_); }

  /// Makes the window at least this long, unless the input ends.
  Status fill(std::size_t size) {
    if (window().size() >= size || is_ended_) return Unit{};
    buffer_.erase(0, std::exchange(begin_, 0));
    std::size_t end = buffer_.size();
    buffer_.resize(size + kChunkBytes);
    while (end < buffer_.size() && !is_ended_) {
      BRAID_ASSIGN(const std::size_t count, input_.bytes(&buffer_[end], buffer_.size() - end));
      end += count;
      is_ended_ = count == 0;
    }
    buffer_.resize(end);
    return Unit{};
  }

  void consume(std::size_t size) {
    if (size == 0) return;
    const std::string_view text = window().substr(0, size);
    line_ += base::count_line_ends(text.substr(follows_cr_ && text.front() == '\n' ? 1 : 0));
    follows_cr_ = text.back() == '\r';
    byte_ += size;
    begin_ += size;
  }

  /// Leaves the window empty only at the end of the input.
  Status skip_space() {
    for (;;) {
      consume(std::min(window().find_first_not_of(kJsonSpace), window().size()));
      if (!window().empty() || is_ended_) return Unit{};
      BRAID_TRY(fill(1));
    }
  }

  Error error_here(std::string message, ErrorCode code = ErrorCode::parse_error) const {
    return Error(code, std::move(message))
        .with("file", input_.name)
        .with("line", line_)
        .with("byte", byte_);
  }

  Error too_large() const {
    return error_here("the row is too large", ErrorCode::resource_limit)
        .with("expected", std::to_string(input_.record_bytes_max) + " bytes at most");
  }

  /// Reads the comma and the member name before a value. Returns false for a closing bracket.
  Result<bool> read_separator() {
    const char close = closers_.back();
    if (window().empty())
      return error_here(std::string("the text ends before its '") + close + "'");
    const bool is_first = std::exchange(is_first_, false);
    if (window().front() == close) {
      consume(1);
      closers_.pop_back();
      return false;
    }
    BRAID_TRY(fill(kKeyBytesMax));
    columnar::JsonCursor cursor(window());
    columnar::JsonToken name;
    const auto step = close == ']' ? cursor.element(is_first) : cursor.member(is_first, name);
    if (step == columnar::JsonCursor::Step::fault) return error_here(cursor.fault().what);
    if (close == '}') member_ = cursor.string(name);
    consume(cursor.position());
    BRAID_TRY(skip_space());
    return true;
  }

  Error no_rows_error() const {
    return error_here("the file is not an object with an array \"" +
                          excerpt_of(input_.options.json_rows) + '"',
                      ErrorCode::bad_request)
        .with("remedy",
              "give <json_rows> the member that holds the rows, such as data or result.items"_refs);
  }

  /// Skips a member's value of any size, up to the comma or bracket after it.
  Status skip_value() {
    std::size_t depth = 0;
    bool is_in_string = false;
    bool is_escaped = false;
    while (!window().empty()) {
      const std::string_view text = window();
      for (std::size_t i = 0; i < text.size(); ++i) {
        const char c = text[i];
        if (is_in_string) {
          is_in_string = is_escaped || c != '"';
          is_escaped = !is_escaped && c == '\\';
          continue;
        }
        if (depth == 0 && (c == ',' || c == '}' || c == ']')) {
          consume(i);
          return Unit{};
        }
        is_in_string = c == '"';
        if (c == '{' || c == '[') ++depth;
        if (c == '}' || c == ']') --depth;
      }
      consume(text.size());
      BRAID_TRY(fill(1));
    }
    return Unit{};
  }

  /// Enters the next value if it is on the path of InputOptions::json_rows, and otherwise skips it.
  Status approach_rows() {
    const std::string& wanted = input_.options.json_rows;
    prefixes_.resize(closers_.size());
    const std::string path = closers_.empty() ? "" : prefixes_.back() + member_;
    const std::string prefix = closers_.empty() ? "" : path + '.';
    const bool is_rows = path == wanted;
    if (!is_rows && !wanted.starts_with(prefix)) return skip_value();
    if (!window().starts_with(is_rows ? '[' : '{')) return no_rows_error();
    has_found_rows_ = has_found_rows_ || is_rows;
    prefixes_.push_back(prefix);
    closers_ += is_rows ? ']' : '}';
    is_first_ = true;
    consume(1);
    return Unit{};
  }

  Result<bool> skip_to_object() {
    BRAID_TRY(fill(base::kByteOrderMark.size()));
    if (byte_ == 0 && window().starts_with(base::kByteOrderMark))
      consume(base::kByteOrderMark.size());
    for (;;) {
      BRAID_TRY(skip_space());
      if (closers_.empty() && window().empty()) {
        if (input_.options.json_rows.empty() || has_found_rows_) return false;
        return no_rows_error();
      }
      if (!closers_.empty()) {
        BRAID_ASSIGN(const bool has_value, read_separator());
        if (!has_value) continue;
      }
      if (!input_.options.json_rows.empty()) {
        if (closers_.ends_with(']')) return true;
        BRAID_TRY(approach_rows());
        continue;
      }
      const bool is_array = window().starts_with('[');
      const bool opens = is_wrapped_
                             ? closers_.size() < 2 && (is_array || window().starts_with('{'))
                             : closers_.empty() && is_array;
      if (!opens) return true;
      closers_ += is_array ? ']' : '}';
      is_first_ = true;
      consume(1);
    }
  }

  /// The size of a malformed row of JSON Lines: up to the next line that begins with '{'.
  Result<std::size_t> size_of_malformed() {
    std::size_t at = 1;
    for (;; ++at) {
      if (at > input_.record_bytes_max) return too_large();
      BRAID_TRY(fill(at + 1));
      if (at == window().size() || (window()[at] == '{' && base::is_line_end(window()[at - 1])))
        break;
    }
    return window().find_last_not_of(kJsonSpace, at - 1) + 1;
  }

  Result<std::size_t> size_of_object() {
    using Outcome = columnar::JsonFrame::Outcome;
    if (!closers_.empty() && window().starts_with(']'))
      return error_here("JSON allows no comma before ']'");
    if (!window().starts_with('{'))
      return closers_.empty() ? size_of_malformed() : error_here("a row begins with '{'");
    columnar::JsonFrame frame;
    for (;;) {
      const std::size_t scanned = frame.position();
      const Outcome outcome = frame.scan(window());
      if (frame.position() > input_.record_bytes_max) return too_large();
      if (outcome == Outcome::complete) return frame.position();
      if (outcome != Outcome::unfinished || is_ended_) break;
      // A row that is not closed would otherwise take in the rest of the file.
      if (closers_.empty() && (window().find("}\n{", scanned) != std::string_view::npos ||
                               window().find("}\r\n{", scanned) != std::string_view::npos))
        break;
      BRAID_TRY(fill(window().size() + 1));
    }
    if (closers_.empty()) return size_of_malformed();
    // The next element of an array cannot be found. The chunk reports the exact place.
    failure_ = error_here("the rest of the array cannot be read after this malformed row");
    return std::min(frame.position() + 1, window().size());
  }

  Result<bool> read_object(JsonObjects& objects) {
    BRAID_ASSIGN(const bool found, skip_to_object());
    if (!found) return false;
    BRAID_ASSIGN(const std::size_t size, size_of_object());
    if (load::has_more_elements(window().substr(0, size), input_.elements_max)) {
      return load::too_many_elements(input_.elements_max)
          .with("file", input_.name)
          .with("line", line_);
    }
    objects.places.push_back({objects.text.size(), size, line_, byte_});
    objects.text += window().substr(0, size);
    consume(size);
    return true;
  }

  Input input_;
  JsonShape shape_;
  bool is_wrapped_;
  std::string buffer_;
  std::size_t begin_ = 0;
  bool is_ended_ = false;
  std::uint64_t line_ = 1;
  std::uint64_t byte_ = 0;
  bool follows_cr_ = false;
  /// The closing brackets of the arrays and objects around the rows.
  std::string closers_;
  bool is_first_ = false;
  /// The name of the latest member, and the path of each object in `closers_`.
  std::string member_;
  std::vector<std::string> prefixes_;
  bool has_found_rows_ = false;
  /// Reported after the rows before it.
  std::optional<Error> failure_;
};

/// The members of the first object of a text, as far as they can be read.
class FirstObject {
 public:
  explicit FirstObject(std::string_view text) {
    text = base::without_mark(text);
    is_in_array_ = text.find('[') < text.find('{');
    text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n["), text.size()));
    is_cut_ = text.empty();
    columnar::JsonCursor cursor(text);
    columnar::JsonToken token;
    if (!text.starts_with('{') || !cursor.value(token)) return;
    is_cut_ = columnar::JsonFrame().scan(text) == columnar::JsonFrame::Outcome::unfinished;
    while (cursor.member(members_.empty(), token) == columnar::JsonCursor::Step::more) {
      std::string_view& value = members_[cursor.string(token)];
      if (!cursor.value_or_non_finite(token)) return;
      value = cursor.raw(token);
      if (value != "{" && value != "[") continue;
      columnar::JsonFrame frame;
      const auto outcome = frame.scan(text.substr(token.begin));
      value = text.substr(token.begin, frame.position());
      if (outcome != columnar::JsonFrame::Outcome::complete) return;
      cursor.seek(token.begin + frame.position());
    }
  }

  bool is_cut() const { return is_cut_; }

  bool is_apoc_wrapper() const {
    if (!has_only({"nodes", "rels"})) return false;
    const std::string_view nodes = value_of("nodes");
    return (nodes.starts_with('[') || nodes.starts_with('{')) &&
           (has("rels") || nodes.find("\"node\"") != std::string_view::npos);
  }

  bool is_apoc() const {
    if (value_of("type") == "\"relationship\"") return value_of("start").starts_with('{');
    return value_of("type") == "\"node\"" && has_only({"type", "id", "labels", "properties"}) &&
           (value_of("properties").starts_with('{') || (has("id") && has("labels")));
  }

  /// Only the whole text can tell. The object is one row if the options or its type say so.
  bool may_be_node_link(const Input& input) const {
    if (!input.options.table.empty()) return true;
    if (!input.options.type.empty() || !input.options.from_column.empty() || has("rels") ||
        FirstObject(value_of("nodes")).is_apoc())
      return false;
    return std::ranges::any_of(members_, [&](const auto& member) {
      return is_one_of(member.first, {"nodes", "links", "edges", "elements", "graph"}) &&
             member.second.find_first_of("[{") == 0 &&
             std::ranges::count(input.known_columns(), member.first) == 0;
    });
  }

  bool may_be_cytoscape_array(const Input& input) const {
    if (!is_in_array_ || !value_of("data").starts_with('{') ||
        !has_only({"data", "group", "position", "renderedPosition", "classes", "style", "css",
                   "scratch", "removed", "selected", "selectable", "locked", "grabbed", "grabbable",
                   "pannable"}))
      return false;
    const FirstObject data(value_of("data"));
    if (!data.has("id") && !data.has("source")) return false;
    return !input.options.table.empty() ||
           (input.options.type.empty() && std::ranges::count(input.known_columns(), "data") == 0);
  }

  /// The paths of the members that are arrays of objects, at most `depth` objects further down.
  std::vector<std::string> row_arrays(int depth) const {
    std::vector<std::string> paths;
    for (const auto& [name, value] : members_) {
      const std::size_t first = value.find_first_not_of(kJsonSpace, 1);
      if (first == std::string_view::npos) continue;
      if (value[0] == '[' && value[first] == '{') paths.push_back(name);
      if (value[0] != '{' || depth == 0) continue;
      for (const std::string& path : FirstObject(value).row_arrays(depth - 1))
        paths.emplace_back(name + '.').append(path);
    }
    return paths;
  }

  /// How to load this object if it is a whole table; empty if it looks like a row.
  std::string unwrapping_remedy() const {
    if (auto paths = row_arrays(2); !paths.empty()) {
      paths.resize(std::min<std::size_t>(paths.size(), 4));
      for (std::string& path : paths)
        path = "<json_rows '"_refs + base::hint_name(path) + "'>"_refs;
      return "to load the elements of an array, pass " + join_words(paths, " or ");
    }
    const bool is_frame =
        !members_.empty() && std::all_of(members_.begin(), members_.end(), [](const auto& member) {
          return member.second.find_first_of("{[") == 0;
        });
    return is_frame ? "if it is a table, write one object for each row, in pandas with "
                      "to_json(orient=\"records\")"
                    : "";
  }

  bool has_misspelt_type() const {
    constexpr std::array<std::string_view, 3> kNames = {"type", "edge", "labels"};
    return members_.size() <= (has("from") && has("to") ? 4U : 2U) &&
           std::any_of(members_.begin(), members_.end(), [&](const auto& member) {
             return member.second.find_first_of("\"[") == 0 &&
                    base::similar_name(member.first, kNames, [](std::string_view name) {
                      return name;
                    }).has_value();
           });
  }

  bool is_record(const Input& input) const {
    if (members_.empty()) return true;
    const bool has_type = !input.options.type.empty();
    const bool has_data = value_of("data").starts_with('{');
    const bool is_edge = has("edge") && has("from") && has("to");
    const bool is_named = has("type") || has("edge") || value_of("labels").starts_with('[');
    const auto is_known = [&] { return has_type || !input.known_columns().empty(); };
    if (!has_only({"type", "edge", "from", "to", "from_type", "to_type", "id", "labels", "data"}))
      return !is_known() && (is_edge || (has_data && (is_named || has_misspelt_type())));
    if (!is_named && value_of("data").starts_with('[') && !row_arrays(0).empty()) return false;
    if (has_data) return is_named || !is_known();
    if (is_edge) return true;
    if (has_type || (has("from") && has("to"))) return false;
    // A typed graph has no record without a type, or with a number as its id.
    return has("edge") || (has("type") && (!has("id") || value_of("id").starts_with('"'))) ||
           !is_known();
  }

 private:
  bool has(const std::string& name) const { return members_.contains(name); }
  std::string_view value_of(const std::string& name) const {
    return has(name) ? members_.at(name) : std::string_view();
  }
  bool has_only(std::initializer_list<std::string_view> names) const {
    return std::all_of(members_.begin(), members_.end(),
                       [&](const auto& member) { return is_one_of(member.first, names); });
  }

  std::map<std::string, std::string_view> members_;
  bool is_cut_ = false;
  bool is_in_array_ = false;
};

/// Whether the text is one object, or the beginning of one.
bool is_single_object(std::string_view text) {
  text = base::without_mark(text);
  text.remove_prefix(std::min(text.find_first_not_of(kJsonSpace), text.size()));
  if (!text.starts_with('{')) return false;
  columnar::JsonFrame frame;
  return frame.scan(text) == columnar::JsonFrame::Outcome::unfinished ||
         text.find_first_not_of(kJsonSpace, frame.position()) == std::string_view::npos;
}

/// The arrays of objects in one object.
class JsonTables final : public TableSet {
 public:
  JsonTables(Input input, std::shared_ptr<const env::Spool> text,
             const std::vector<std::string>& names)
      : input_(std::move(input)), text_(std::move(text)) {
    for (const std::string& name : names) tables_.push_back({name, input_.name + '/' + name});
  }

  const std::vector<TableInfo>& tables() const override { return tables_; }

  Result<std::unique_ptr<TableSource>> open(std::size_t index) override {
    Input input = input_;
    input.name = tables_[index].source_name;
    input.options.json_rows = tables_[index].name;
    input.bytes = [read = graph::bytes_of_spool(text_, input), count = input.count_chunk_bytes](
                      char* out, std::size_t size) {
      Result<std::size_t> got = read(out, size);
      if (got) count(*got);
      return got;
    };
    return std::unique_ptr<TableSource>(
        std::make_unique<JsonSource>(std::move(input), JsonShape::kFlat, false));
  }

 private:
  Input input_;
  std::shared_ptr<const env::Spool> text_;
  std::vector<TableInfo> tables_;
};

/// A load without inference and without --table reads an object of arrays as one row.
bool wants_json_tables(const Input& input) {
  return !input.options.table.empty() ||
         (!input.is_schemaless.has_value() && input.options.type.empty());
}

/// Returns null if the object is one row.
Result<std::unique_ptr<TableSet>> open_json_object(Input& input, bool may_be_graph,
                                                   load::Warnings& warnings) {
  BRAID_ASSIGN(const auto text, graph::spool_input(input));
  if (may_be_graph) {
    Result<std::unique_ptr<TableSet>> tables = open_node_link(text, input, warnings);
    if (!tables || *tables != nullptr || !wants_json_tables(input)) return tables;
  }
  BRAID_ASSIGN(const graph::ObjectMembers members, graph::members_of_object(text, input));
  const bool is_row = std::ranges::any_of(members.others, [](const std::string& name) {
    return is_one_of(match_key(name), {"id", "name"});
  });
  const bool is_apoc = members.tables == std::vector<std::string>{"nodes", "rels"};
  if (members.tables.empty() ||
      (input.options.table.empty() && (is_row || is_apoc || members.tables.size() == 1)))
    return std::unique_ptr<TableSet>();
  if (!members.others.empty() && input.options.table.empty()) {
    warnings.add({"skipped_table",
                  "members that are not arrays of objects were left out: " +
                      excerpt_of(join_words(members.others, ", ")),
                  input.name});
  }
  return std::unique_ptr<TableSet>(std::make_unique<JsonTables>(input, text, members.tables));
}

/// Returns a number of bytes that includes the first object, unless that is very large.
Result<std::size_t> fill_first_object(Lookahead& head) {
  constexpr std::size_t kExaminedBytesMax = std::size_t{1} << 20U;
  for (std::size_t size = 16;; size *= 4) {
    BRAID_TRY(head.fill(size));
    if (size == kExaminedBytesMax || head.text().size() < size ||
        !FirstObject(head.text().substr(0, size)).is_cut())
      return size;
  }
}

}  // namespace

Result<bool> begins_with_record(Input input) {
  Lookahead head(std::move(input.bytes));
  BRAID_ASSIGN(const std::size_t size, fill_first_object(head));
  const FirstObject first(head.text().substr(0, size));
  return input.options.json_rows.empty() && !first.is_apoc_wrapper() && !first.is_apoc() &&
         first.is_record(input);
}

Result<OpenedInput> open_json(Input input, load::Warnings* warnings) {
  if (!input.options.json_rows.empty())
    return OpenedInput{.table =
                           std::make_unique<JsonSource>(std::move(input), JsonShape::kFlat, false)};
  Lookahead head(std::move(input.bytes));
  BRAID_ASSIGN(const std::size_t size, fill_first_object(head));
  const FirstObject first(head.text().substr(0, size));
  const bool is_wrapped = first.is_apoc_wrapper();
  const bool is_apoc = is_wrapped || first.is_apoc();
  const bool is_record = !is_apoc && first.is_record(input);
  const std::string remedy = is_record || is_apoc ? "" : first.unwrapping_remedy();
  const bool may_be_graph = !is_record && first.may_be_node_link(input);
  const bool may_be_elements = warnings != nullptr && first.may_be_cytoscape_array(input);
  bool is_single = false;
  if (warnings != nullptr && (may_be_graph || !remedy.empty())) {
    BRAID_TRY(head.fill(size * 2));
    is_single = is_single_object(head.text());
  }
  input.bytes = std::move(head).into_source();
  if (may_be_elements) {
    BRAID_ASSIGN(const auto text, graph::spool_input(input));
    BRAID_ASSIGN(std::unique_ptr<TableSet> tables, open_node_link(text, input, *warnings));
    if (tables != nullptr) return OpenedInput{.tables = std::move(tables)};
  }
  if (is_single && (may_be_graph || wants_json_tables(input))) {
    BRAID_ASSIGN(std::unique_ptr<TableSet> tables,
                 open_json_object(input, may_be_graph, *warnings));
    if (tables != nullptr) return OpenedInput{.tables = std::move(tables)};
  }
  if (is_single && !remedy.empty()) {
    warnings->add({"wrapped_json",
                   "the file is one JSON object, which was read as one row; " + remedy,
                   input.name});
  }
  if (is_record) return OpenedInput{.records = std::move(input.bytes)};
  const JsonShape shape = is_apoc ? JsonShape::kApoc : JsonShape::kFlat;
  return OpenedInput{.table = std::make_unique<JsonSource>(std::move(input), shape, is_wrapped)};
}

std::unique_ptr<TableSource> records_as_table(Input input) {
  return std::make_unique<JsonSource>(std::move(input), JsonShape::kRecords, false);
}

}  // namespace braid::tabular
