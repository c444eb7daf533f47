// SPDX-License-Identifier: Apache-2.0
#include "txn/property/request.h"

#include <fmt/format.h>

#include "braid/input.h"
#include "txn/property/random_change.h"

namespace braid::model {

void Request::draw_change(env::Xoshiro256& chance, const Schema& schema, const Graph& before) {
  RandomChange change(chance, schema, before);
  mode.reset();
  all = !chance.one_in(4);
  if (chance.one_in(2)) {
    statements = change.statements();
    text = mutation_text(schema, statements);
    return;
  }
  mode = chance.one_in(2)   ? LoadMode::kAppend
         : chance.one_in(5) ? LoadMode::kOverwrite
                            : LoadMode::kMerge;
  const std::uint64_t count = chance.below(chance.one_in(10) ? 30 : 6);
  rows = change.rows(count, mode != LoadMode::kMerge || chance.one_in(2));
  if (mode != LoadMode::kAppend && chance.one_in(6)) rows = change.copy();
  text = rows_text(schema, rows);
}

Outcome Request::outcome(const Schema& schema, const Graph& before) const {
  return mode ? load(schema, before, rows, *mode) : mutate(schema, before, statements, all);
}

std::string Request::identity() const {
  const int kind = mode ? static_cast<int>(*mode) : all ? 8 : 9;
  return fmt::format("{} {} {}", branch, kind, text);
}

std::string Request::told() const {
  const std::string what = mode ? fmt::format("load in mode {}", static_cast<int>(*mode))
                                : fmt::format("mutation, all {}", all);
  return fmt::format("{} on {}{}, key '{}', if {}\n{}", what, branch,
                     from.empty() ? "" : ", made from " + from, key,
                     if_commit ? if_commit->to_string() : "any", text);
}

Result<Receipt> Request::send(engine::GraphCore& core) const {
  const auto fill = [&](auto options) {
    options.branch = branch;
    options.key = key;
    options.if_commit = if_commit;
    return options;
  };
  if (!mode) {
    MutateOptions options = fill(MutateOptions());
    options.all = all;
    return handle_of(core).mutate(text, {}, options);
  }
  LoadOptions options = fill(LoadOptions());
  options.mode = *mode;
  options.from = from;
  std::vector<LoadSource> sources;
  InputOptions input;
  input.values.ids = IdStyle::kBraid;
  sources.push_back(LoadSource::from_text("rows", text).with(input));
  return handle_of(core).load(std::move(sources), options);
}

}  // namespace braid::model
