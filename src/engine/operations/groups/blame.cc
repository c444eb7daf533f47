// SPDX-License-Identifier: Apache-2.0
// Operation: blame.
#include "braid/blame.h"

#include <utility>

#include "base/util/utf8.h"
#include "base/value/fields.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/text/rows.h"
#include "engine/operations/vectors.h"

namespace braid::ops::blame_group {
namespace {

// A schemaless node may have no label.
constexpr Field kNode = kOneNode.with_help("The type and id of a node").with_check(nullptr);
constexpr Field kEdge = kOneEdge.with_help("The type and id of an edge");

Value actor_value(const CommitInfo& commit) {
  return commit.actor ? Value(*commit.actor) : Value();
}

/// A long text would push the other columns of a table off the screen.
std::string short_text(const Value& value, Vectors shown) {
  constexpr std::size_t kCharactersMax = 40;
  if (shown == Vectors::kWhole && vector_size(value) != 0) return cell_text(value);
  std::string text = cell_text(with_vector_sizes(value));
  std::size_t characters = 0;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (!base::starts_character(text[i])) continue;
    if (++characters > kCharactersMax) return text.substr(0, i) + "…";
  }
  return text;
}

/// A table shows only the actors, and only if there are several finders.
Value finders_value(const std::vector<Finder>& finders, bool is_table) {
  Value::List all;
  for (const Finder& finder : finders) {
    const Value actor = finder.actor ? Value(*finder.actor) : Value();
    all.push_back(
        is_table ? actor
                 : columnar::make_fields(
                       {{"actor", actor},
                        {"purpose", finder.purpose.empty() ? Value() : Value(finder.purpose)},
                        {"commit", finder.commit ? Value(finder.commit->to_string()) : Value()}}));
  }
  if (!is_table) return all;
  return all.size() > 1 ? Value(short_text(all, Vectors::kSize)) : Value();
}

Status run_blame(Call& call) {
  const Arguments& arguments = call.arguments();
  BRAID_ASSIGN(const Snapshot snapshot, call.read_version());
  BRAID_ASSIGN(std::vector<PropertyBlame> all, blame(snapshot, named_row(arguments)));
  QueryResult result;
  result.columns = {"property", "value",     "commit",       "actor",    "time",
                    "purpose",  "merged_by", "merge_commit", "complete", "finders"};
  for (PropertyBlame& one : all) {
    const CommitInfo& commit = one.commit;
    if (format_of(arguments) == Format::table)
      one.value = short_text(one.value, shown_vectors(arguments));
    result.rows.push_back({std::move(one.property), std::move(one.value),
                           commit.id == CommitId{} ? Value() : Value(commit.id.to_string()),
                           actor_value(commit), DateTime{commit.committed_ms},
                           commit.purpose.empty() ? Value() : Value(commit.purpose),
                           one.merge ? actor_value(*one.merge) : Value(),
                           one.merge ? Value(one.merge->id.to_string()) : Value(), one.is_complete,
                           finders_value(one.finders, format_of(arguments) == Format::table)});
  }
  return call.reply_rows(result);
}

}  // namespace

void declare(Operations& table) {
  table.push_back({.name = "blame",
                   .summary = "Show who last changed each property of a row",
                   .examples = {"braid blame shop.braid --node Person ann"},
                   .fields = fields(kGraph, kNode, kEdge, kReadFields, kRowFields),
                   .access = reads_graph(),
                   .check = check_row_is_named,
                   .run = run_blame,
                   .not_in = {.cypher = "Cypher has history.blame()"},
                   .has_property_values = true});
}

}  // namespace braid::ops::blame_group
