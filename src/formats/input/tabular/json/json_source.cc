// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/json/json_source.h"

#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "base/util/similar_name.h"
#include "base/util/utf8.h"
#include "base/value/json_text.h"
#include "formats/input/tabular/encoding.h"
#include "formats/input/tabular/graph/node_link.h"
#include "formats/input/tabular/graph/node_link_text.h"
#include "formats/input/tabular/json/json_objects.h"
#include "formats/input/tabular/json/wrapped_rows.h"
#include "formats/input/tabular/lookahead.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/planned_input.h"
#include "formats/input/tabular/nested_members.h"

namespace braid::tabular {
namespace {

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

  /// Whether a member is an array of objects or an empty one, at most `depth` objects further down.
  bool may_have_rows(int depth) const {
    return std::ranges::any_of(members_, [depth](const auto& member) {
      const std::string_view value = member.second;
      const std::size_t first = value.find_first_not_of(kJsonSpace, 1);
      if (first == std::string_view::npos) return false;
      if (value[0] == '[') return value[first] == '{' || value[first] == ']';
      return value[0] == '{' && depth > 0 && FirstObject(value).may_have_rows(depth - 1);
    });
  }

  /// Whether it is like {"data": {"users": [...]}}, the reply to a query of GraphQL.
  bool has_only_rows_in_data() const {
    const FirstObject data(value_of("data"));
    return members_.size() == 1 && data.members_.size() == 1 && data.may_have_rows(1);
  }

  /// How to load this object if it has the columns of a table; empty if it looks like a row.
  std::string frame_remedy() const {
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
    if (!is_named && value_of("data").starts_with('[') && may_have_rows(0)) return false;
    if (has_data && !is_named && NamedColumns::of(input).has_member_of("data")) return false;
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
    input.bytes = graph::counted_bytes_of_spool(text_, input);
    return flat_json_table(std::move(input));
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

/// Returns null unless the arrays of the object are tables.
std::unique_ptr<TableSet> tables_of_object(const std::shared_ptr<const env::Spool>& text,
                                           const graph::ObjectMembers& members, const Input& input,
                                           load::Warnings& warnings) {
  const bool is_row = std::ranges::any_of(members.others, [](const std::string& name) {
    return is_one_of(match_key(name), {"id", "name"});
  });
  const bool is_apoc = members.tables == std::vector<std::string>{"nodes", "rels"};
  if (members.tables.empty() ||
      (input.options.table.empty() && (is_row || is_apoc || members.tables.size() == 1)))
    return nullptr;
  if (!members.others.empty() && input.options.table.empty()) {
    warnings.add({"skipped_table",
                  "members that are not arrays of objects were left out: " +
                      excerpt_of(join_words(members.others, ", ")),
                  input.name});
  }
  return std::make_unique<JsonTables>(input, text, members.tables);
}

/// The arrays of the object, if the graph has a type for one of them and none for the file. An
/// array without elements counts only if it has a type, or if the options name it.
std::vector<std::string> known_tables(const graph::ObjectMembers& members, const Input& input) {
  const auto is_empty_array = [&](const std::string& name) {
    return std::ranges::count(members.empty_arrays, name) > 0 &&
           std::ranges::count(members.others, name) > 0;
  };
  if (!input.options.table.empty() && is_empty_array(input.options.table))
    return {input.options.table};
  const InputPlan* const plan = input.plans;
  if (plan == nullptr || !input.options.type.empty() || !input.options.table.empty() ||
      plan->knows(input.name))
    return {};
  const auto has_type = [&](const std::string& name) {
    return plan->knows(input.name + '/' + name);
  };
  std::vector<std::string> names = members.tables;
  for (const std::string& name : members.empty_arrays) {
    if (is_empty_array(name) && has_type(name)) names.push_back(name);
  }
  if (names.size() < 2 || std::ranges::none_of(names, has_type)) names.clear();
  return names;
}

/// Opens a text that may be one object with arrays. Returns neither a table nor tables if that
/// object is a row, and then sets `remedy` if it has arrays of objects.
Result<OpenedInput> open_json_object(Input& input, bool may_be_graph, bool is_apoc,
                                     load::Warnings& warnings, std::string& remedy) {
  BRAID_ASSIGN(const auto text, graph::spool_input(input));
  OpenedInput opened;
  if (may_be_graph) {
    BRAID_ASSIGN(opened.tables, open_node_link(text, input, warnings));
    if (opened.tables != nullptr) return opened;
  }
  BRAID_ASSIGN(const graph::ObjectMembers members, graph::members_of_object(text, input));
  if (const auto names = known_tables(members, input); !names.empty() && !is_apoc) {
    opened.tables = std::make_unique<JsonTables>(input, text, names);
  } else if (wants_json_tables(input)) {
    opened.tables = tables_of_object(text, members, input, warnings);
  }
  if (opened.tables != nullptr || is_apoc) return opened;
  input.bytes = graph::counted_bytes_of_spool(text, input);
  BRAID_ASSIGN(input.options.json_rows, find_wrapped_rows(members, input, warnings));
  if (!input.options.json_rows.empty()) {
    BRAID_ASSIGN(opened.table, flat_json_table(input));
  } else if (!members.arrays.empty()) {
    remedy = "to load the elements of an array, pass " + json_rows_hint(members.arrays);
  }
  return opened;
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

/// Requires: fill_first_object() has returned `size`.
Result<bool> has_single_object(Lookahead& head, std::size_t size) {
  BRAID_TRY(head.fill(size * 2));
  return is_single_object(head.text().substr(0, size * 2));
}

/// The same requirement.
Result<bool> is_first_record(Lookahead& head, std::size_t size, const Input& input) {
  const FirstObject first(head.text().substr(0, size));
  if (first.is_apoc_wrapper() || first.is_apoc() || !first.is_record(input)) return false;
  if (!first.has_only_rows_in_data() || !may_wrap_rows(input)) return true;
  BRAID_ASSIGN(const bool is_single, has_single_object(head, size));
  return !is_single;
}

}  // namespace

Result<bool> begins_with_record(Input input) {
  if (!input.options.json_rows.empty()) return false;
  Lookahead head(std::move(input.bytes));
  BRAID_ASSIGN(const std::size_t size, fill_first_object(head));
  return is_first_record(head, size, input);
}

Result<OpenedInput> open_json(Input input, load::Warnings* warnings) {
  OpenedInput opened;
  if (!input.options.json_rows.empty()) {
    BRAID_ASSIGN(opened.table, flat_json_table(std::move(input)));
    return opened;
  }
  Lookahead head(std::move(input.bytes));
  BRAID_ASSIGN(const std::size_t size, fill_first_object(head));
  BRAID_ASSIGN(const bool is_record, is_first_record(head, size, input));
  const FirstObject first(head.text().substr(0, size));
  const bool may_be_elements = warnings != nullptr && first.may_be_cytoscape_array(input);
  if (is_record && !may_be_elements) return OpenedInput{.records = std::move(head).into_source()};
  const bool is_wrapped = first.is_apoc_wrapper();
  const bool is_apoc = is_wrapped || first.is_apoc();
  std::string remedy = is_apoc ? "" : first.frame_remedy();
  const bool may_be_graph = first.may_be_node_link(input);
  const bool may_have_rows =
      !is_apoc && (first.is_cut() || first.may_have_rows(graph::kRowsDepthMax));
  bool is_single = false;
  if (warnings != nullptr && (may_be_graph || may_have_rows || !remedy.empty())) {
    BRAID_ASSIGN(is_single, has_single_object(head, size));
  }
  input.bytes = std::move(head).into_source();
  if (may_be_elements) {
    BRAID_ASSIGN(const auto text, graph::spool_input(input));
    BRAID_ASSIGN(opened.tables, open_node_link(text, input, *warnings));
  } else if (is_single && (may_be_graph || may_have_rows)) {
    BRAID_ASSIGN(opened, open_json_object(input, may_be_graph, is_apoc, *warnings, remedy));
  }
  if (opened.tables != nullptr || opened.table != nullptr) return opened;
  if (is_record) return OpenedInput{.records = std::move(input.bytes)};
  if (is_apoc)
    return OpenedInput{.table = table_of_objects(std::move(input), JsonShape::kApoc, is_wrapped)};
  if (is_single && !remedy.empty()) {
    warnings->add({"wrapped_json",
                   "the file is one JSON object, which was read as one row; " + remedy,
                   input.name});
  }
  BRAID_ASSIGN(opened.table, flat_json_table(std::move(input)));
  return opened;
}

std::unique_ptr<TableSource> records_as_table(Input input) {
  return table_of_objects(std::move(input), JsonShape::kRecords);
}

}  // namespace braid::tabular
