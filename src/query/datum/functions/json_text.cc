// SPDX-License-Identifier: Apache-2.0
#include "query/datum/functions/json_text.h"

#include <algorithm>
#include <deque>
#include <list>
#include <vector>

#include "base/temporal/calendar.h"
#include "base/temporal/iso.h"
#include "base/value/document_text.h"
#include "base/value/json_reader.h"
#include "query/datum/budget.h"
#include "query/datum/convert.h"
#include "query/datum/functions/lenient_json.h"
#include "query/datum/point.h"
#include "query/datum/temporal.h"

namespace braid::functions {
namespace {

using datum::Datum;
using datum::Type;

/// The last of equal names wins.
struct DatumTree {
  using Item = Datum;
  using Members = Datum::Map;
  static Datum make(bool value) { return Datum::boolean(value); }
  static Datum make(std::int64_t value) { return Datum::integer(value); }
  static Datum make(std::uint64_t value) { return Datum::natural(value); }
  static Datum make(double value) { return Datum::real(value); }
  static Datum make(std::string value) { return Datum::string(std::move(value)); }
  static Datum make(Datum::List value) { return Datum::list(std::move(value)); }
  static Datum make(Members value) { return Datum::map(std::move(value)); }
  static Datum& add(Members& members, std::string name) {
    return members.emplace_back(std::move(name), Datum()).second;
  }
};

/// Rules and a tree for a JsonReader that only validates a text and notes where its values are.
struct JsonOutline : columnar::PlainJson {
  using Item = Unit;
  using Members = Unit;
  struct Node {
    std::size_t byte = 0;
    std::string_view name;       ///< only of a member
    std::size_t end = SIZE_MAX;  ///< the next node that is not inside this one
  };

  columnar::JsonCursor cursor;
  std::deque<Node> nodes = {};
  std::vector<Node*> open = {};
  std::string_view name = {};
  std::list<std::string> unescaped = {};

  static Unit make(const auto& /*value*/) { return {}; }
  static Unit& add(Unit& members, const std::string& /*name*/) { return members; }
  Problem on_name(const columnar::JsonToken& token) {
    name =
        token.escaped ? unescaped.emplace_back(cursor.string(token)) : cursor.plain_string(token);
    return std::nullopt;
  }
  // NOLINTNEXTLINE(bugprone-derived-method-shadowing-base-method): the reader's calls are static
  Problem on_value(const columnar::JsonToken& token, std::size_t depth) {
    for (; open.size() > depth; open.pop_back()) open.back()->end = nodes.size();
    open.push_back(&nodes.emplace_back(Node{token.begin, name}));
    return PlainJson::on_value(token, depth);
  }
};

/// Collects the matches of a path in the order of the document, which a Datum::Map would lose.
struct JsonSelection {
  std::string_view text;
  const std::deque<JsonOutline::Node>& nodes;
  const JsonPath& path;
  datum::Budget& budget;
  columnar::PlainJson rules;
  Datum::List matches = {};

  /// Adds the value that `json` begins with.
  Status add(std::string_view json) {
    columnar::JsonCursor cursor(json);
    columnar::JsonReader<columnar::PlainJson, DatumTree> reader(cursor, rules);
    Datum match;
    if (columnar::JsonToken token; auto problem = reader.read(token, match)) return *problem;
    BRAID_TRY(budget.step((cursor.position() + match.total_bytes()) / sizeof(Datum)));
    BRAID_TRY(budget.admit(matches.size(), sizeof(Datum)));
    return matches.emplace_back(std::move(match)).charge(budget);
  }

  /// Applies the steps from `at` on.
  Status visit(std::size_t node, std::size_t at) {
    if (at == path.steps.size()) return add(text.substr(nodes[node].byte));
    const JsonPath::Step& step = path.steps[at];
    std::vector<std::size_t> children;
    const std::size_t end = std::min(nodes[node].end, nodes.size());
    for (std::size_t i = node + 1; i < end; i = nodes[i].end) children.push_back(i);
    std::optional<std::size_t> chosen;
    if (text[nodes[node].byte] == '{') {
      for (const std::size_t child : children) {
        if (step.name == nodes[child].name) chosen = child;
      }
      if (step.name && !chosen && path.fills_leaves && at + 1 == path.steps.size())
        BRAID_TRY(add("null"));
    } else {
      std::int64_t position = step.position.value_or(INT64_MAX);
      if (position < 0) position += std::ssize(children);
      if (position >= 0 && position < std::ssize(children))
        chosen = children[static_cast<std::size_t>(position)];
    }
    BRAID_TRY(budget.step(1 + children.size()));
    if (chosen) BRAID_TRY(visit(*chosen, at + 1));
    if (!step.name && !step.position) {
      for (const std::size_t child : children) BRAID_TRY(visit(child, at + 1));
    }
    if (step.is_deep) {
      for (const std::size_t child : children) BRAID_TRY(visit(child, at));
    }
    return Unit{};
  }
};

Result<Datum> select_json(JsonSelection selection) {
  const JsonPath& path = selection.path;
  BRAID_TRY(selection.visit(0, 0));
  if (path.is_list) return Datum::list(std::move(selection.matches));
  if (!selection.matches.empty()) return selection.matches[0];
  if (path.needs_match) return temporal::invalid("the JSON has no value at this path");
  return Datum();
}

Datum point_members(const PointValue& point) {
  const bool is_geographic = point.is_geographic();
  return Datum::map(
      {{"crs", Datum::view(datum::crs_name(point.system))},
       {is_geographic ? "longitude" : "x", Datum::real(point.x)},
       {is_geographic ? "latitude" : "y", Datum::real(point.y)},
       {is_geographic ? "height" : "z", point.has_z() ? Datum::real(point.z) : Datum()}});
}

/// Replaces the values that APOC writes in a form of its own.
Datum in_apoc_form(const Datum& value) {
  if (value.is(Type::point)) return point_members(point_of(value));
  if (value.is(Type::date_time)) return Datum::string(temporal::to_text(moment_of(value)));
  if (value.is(Type::map)) {
    Datum::Map entries = value.entries();
    for (auto& entry : entries) entry.second = in_apoc_form(entry.second);
    return Datum::map(std::move(entries));
  }
  if (!value.is(Type::list)) return value;
  Datum::List items;
  for (const Datum& item : value.elements()) items.push_back(in_apoc_form(item));
  return Datum::list(std::move(items));
}

}  // namespace

Result<Datum> from_json(std::string_view given, datum::Budget& budget, const JsonPath& path,
                        JsonSyntax syntax) {
  constexpr std::uint64_t kBytesPerCharacterMax = 80;
  BRAID_TRY(budget.check_room(given.size() * kBytesPerCharacterMax));
  const bool is_lenient = syntax == JsonSyntax::kLenient;
  const std::string rewritten = is_lenient ? rewrite_lenient_json(given) : std::string();
  const std::string_view text = is_lenient ? std::string_view(rewritten) : given;
  const columnar::PlainJson rules{.levels_max = datum::kDatumDepthMax,
                                  .allows_non_finite = is_lenient};
  const auto invalid = [given](const Error& error) {
    return temporal::invalid(temporal::excerpt(given) + " is not valid JSON: " + error.message());
  };
  if (!path.steps.empty() || path.is_list) {
    JsonOutline outline{rules, columnar::JsonCursor(text)};
    columnar::JsonReader<JsonOutline, JsonOutline> reader(outline.cursor, outline);
    columnar::JsonToken token;
    if (Unit none;
        !reader.read(token, none) && base::trim(text.substr(outline.cursor.position())).empty())
      return select_json({text, outline.nodes, path, budget, rules});
    return invalid(columnar::read_json<JsonOutline>(text, rules).error());
  }
  Result<Datum> whole = columnar::read_json<DatumTree>(text, rules);
  return whole ? std::move(whole) : invalid(whole.error());
}

Result<Datum> to_json(const Datum& value, datum::Budget& budget) {
  constexpr std::uint64_t kGrowthMax = 8;  // a copy, and an escape for each character
  BRAID_TRY(budget.check_room(value.total_bytes() * kGrowthMax));
  BRAID_ASSIGN(const Value plain,
               datum::to_value(in_apoc_form(value), [](const Datum&) -> Result<Value> {
                 return temporal::invalid(
                     "a node or relationship cannot become JSON; pass its properties()");
               }));
  std::string out;
  columnar::append_plain_json(out, plain);
  return Datum::string(std::move(out));
}

}  // namespace braid::functions
