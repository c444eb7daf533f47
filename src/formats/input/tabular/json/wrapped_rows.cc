// SPDX-License-Identifier: Apache-2.0
#include "formats/input/tabular/json/wrapped_rows.h"

#include <algorithm>
#include <set>
#include <string_view>

#include <fmt/format.h>

#include "base/util/quoting.h"
#include "formats/input/tabular/mapping/cells.h"
#include "formats/input/tabular/mapping/names.h"
#include "formats/input/tabular/mapping/stored_names.h"
#include "formats/input/tabular/nested_members.h"
#include "formats/input/tabular/value_rows.h"

namespace braid::tabular {
namespace wrapped {
namespace {

std::string_view first_step(std::string_view path) { return path.substr(0, path.find('.')); }

/// Whether a member of this name identifies a record. A reply has the id of its request.
bool is_identity(std::string_view name) {
  const std::vector<std::string> words = lower_words(name);
  if (words.empty() || words.size() > 2) return false;
  if (words.size() == 1 && is_one_of(words[0], {"name", "key", "slug", "sku", "email", "username"}))
    return true;
  return is_one_of(words.back(), {"id", "uuid", "guid"}) &&
         !is_one_of(words[0], {"request", "response", "trace", "correlation", "query", "next",
                               "last", "first", "max", "min", "since", "scroll"});
}

/// Whether the object, or one around the array, has such a member.
bool has_identity(const graph::ObjectMembers& object, std::string_view array) {
  return std::ranges::any_of(object.scalars, [&](std::string_view path) {
    const std::string_view owner = path.substr(0, path.rfind('.') + 1);
    return array.starts_with(owner) && is_identity(path.substr(owner.size()));
  });
}

/// Whether the last version of the input's source had the members of the object as its columns.
bool was_row(const graph::ObjectMembers& object, const Input& input) {
  Columns columns;
  for (const auto* names : {&object.tables, &object.others}) {
    for (const std::string& name : *names) columns.push_back({.name = name});
  }
  return input.planned.stored.header == header_hash(columns);
}

/// The match keys of the columns that the options, the plan and the type of the input have.
std::set<std::string> expected_keys(const Input& input) {
  NamedColumns named = NamedColumns::of(input);
  named.loaded.merge(named.skipped);
  for (std::string& name : input.known_columns()) named.loaded.insert(std::move(name));
  std::set<std::string> keys;
  for (const std::string& name : named.loaded)
    keys.insert({match_key(name), match_key(first_step(name))});
  return keys;
}

}  // namespace
}  // namespace wrapped

bool may_wrap_rows(const Input& input) {
  const std::string name = schema::folded_case(input.name.substr(input.name.rfind('/') + 1));
  if (name.find(".jsonl") != std::string::npos || name.find(".ndjson") != std::string::npos)
    return false;
  // Python names a list of dictionaries after its class or its key.
  return input.name.find_first_of("./") != std::string::npos ||
         (input.options.origin && !input.options.origin->location.empty()) ||
         is_one_of(input.name,
                   {"-", "standard input", "<body>", "<bytes>", "<BytesIO>", "<StringIO>"});
}

std::string json_rows_hint(std::vector<std::string> paths) {
  paths.resize(std::min<std::size_t>(paths.size(), 4));
  for (std::string& path : paths) path = "<json_rows '"_refs + base::hint_name(path) + "'>"_refs;
  return join_words(paths, " or ");
}

Result<std::string> find_wrapped_rows(const graph::ObjectMembers& object, const Input& input,
                                      load::Warnings& warnings) {
  std::vector<std::string> arrays = object.arrays.empty() ? object.empty_arrays : object.arrays;
  const bool is_geojson = object.type == "\"FeatureCollection\"" &&
                          std::ranges::count(arrays, std::string_view("features")) > 0;
  if (is_geojson) arrays = {"features"};
  if (arrays.empty() || !may_wrap_rows(input) || wrapped::was_row(object, input))
    return std::string();

  // What is expected of a row tells which of the two is one. So a graph keeps its first reading.
  const std::set<std::string> expected = wrapped::expected_keys(input);
  const auto is_expected = [&](std::string_view name) {
    return expected.contains(match_key(name));
  };
  const auto outer = std::ranges::count_if(object.tables, is_expected) +
                     std::ranges::count_if(object.others, is_expected);
  const auto inner = std::ranges::count_if(object.first_row, is_expected);
  const auto is_property = [&](const std::string& path) {
    return is_expected(path) || is_expected(wrapped::first_step(path));
  };
  if (outer >= inner && std::ranges::any_of(arrays, is_property)) return std::string();
  if (!is_geojson && (outer > inner ||
                      ((outer > 0 || inner == 0) && wrapped::has_identity(object, arrays.front()))))
    return std::string();
  if (object.arrays.empty()) {
    // A list without elements may as well be one of tags.
    const auto names_rows = [](const std::string& path) {
      return is_one_of(match_key(path.substr(path.rfind('.') + 1)),
                       {"data", "results", "items", "records", "rows", "features"});
    };
    if (expected.empty()) std::erase_if(arrays, std::not_fn(names_rows));
    if (arrays.empty()) return std::string();
    arrays.resize(1);
  } else if (!is_geojson && inner == 0 && !expected.empty()) {
    // The rows may be missing, and the array may hold errors.
    arrays.insert(arrays.end(), object.empty_arrays.begin(), object.empty_arrays.end());
  }
  if (arrays.size() > 1) {
    return Error(ErrorCode::bad_request,
                 "the file is one JSON object with several arrays: " + quoted_names(arrays))
        .with("file", input.name)
        .with("remedy", "name the one that holds the rows with " + json_rows_hint(arrays) +
                            "; to load the object as one row, enclose it in [ and ]");
  }
  warnings.add({"wrapped_json",
                fmt::format("the rows are the elements of \"{}\", and the rest of the object was "
                            "left out; pass {} to accept this",
                            excerpt_of(arrays.front()), json_rows_hint(arrays)),
                input.name});
  return arrays.front();
}

}  // namespace braid::tabular
