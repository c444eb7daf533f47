// SPDX-License-Identifier: Apache-2.0
// Runs and times the requests of compare.py. systems.py describes the input and the output.
#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "base/env/env.h"
#include "base/util/assert.h"
#include "base/value/value_text.h"
#include "braid/graph.h"
#include "formats/json/json.h"

namespace braid {
namespace {

double now_ms() { return static_cast<double>(env::real_env().clock.steady_ns()) / 1e6; }

template <class T>
T member(const Value& value, std::string_view name, T absent = {}) {
  const Value::Object& object = *value.as<Value::Object>();
  const auto found = std::find(object.names.begin(), object.names.end(), name);
  if (found == object.names.end()) return absent;
  const T* typed = object.values[static_cast<std::size_t>(found - object.names.begin())].as<T>();
  BRAID_ASSERT(typed != nullptr);
  return *typed;
}

struct Step {
  explicit Step(const Value& step)
      : text(member<std::string>(step, "text")),
        branch(member<std::string>(step, "branch", "main")),
        revision(member<std::string>(step, "revision")),
        is_write(member<bool>(step, "write")),
        is_timed(member<bool>(step, "timed", true)) {
    const auto given = member<Value::Object>(step, "parameters");
    for (std::size_t i = 0; i < given.names.size(); ++i) {
      parameters.emplace(given.names[i], given.values[i]);
    }
  }

  std::string text;
  std::string branch;
  std::string revision;
  bool is_write;
  bool is_timed;
  Parameters parameters;
};

class Runner {
 public:
  Runner(Graph graph, QueryOptions options)
      : graph_(std::move(graph)), options_(std::move(options)) {}

  Result<Value> answer(const Value& request) {
    for (const Value& name : member<Value::List>(request, "branches")) {
      BRAID_TRY(graph_.create_branch(*name.as<std::string>()));
    }
    const auto given = member<Value::List>(request, "steps");
    const std::vector<Step> steps(given.begin(), given.end());
    const double end = now_ms() + static_cast<double>(member<std::int64_t>(request, "repeat_ms"));
    std::vector<double> times;
    QueryResult last;
    do {
      for (const Step& step : steps) {
        const double began = now_ms();
        BRAID_ASSIGN(QueryResult result, run(step));
        if (step.is_timed) times.push_back(now_ms() - began);
        last = std::move(result);
      }
    } while (now_ms() < end);
    std::sort(times.begin(), times.end());
    return Value(Value::Object{{"ms", "rows"},
                               {times.empty() ? 0.0 : times[times.size() / 2],
                                Value::List(last.rows.begin(), last.rows.end())}});
  }

 private:
  Result<QueryResult> run(const Step& step) {
    auto prepared = statements_.find(step.text);
    if (prepared == statements_.end()) {
      BRAID_ASSIGN(const Snapshot head, graph_.read());
      BRAID_ASSIGN(PreparedStatement statement, head.prepare(step.text, Language::kCypher));
      prepared = statements_.emplace(step.text, std::move(statement)).first;
    }
    if (step.is_write) {
      MutateOptions options;
      options.branch = step.branch;
      BRAID_ASSIGN(StatementResult done,
                   graph_.execute(prepared->second, step.parameters, options));
      return std::move(done.returned);
    }
    ReadAt at;
    at.branch = step.branch;
    if (!step.revision.empty()) {
      std::optional<CommitId>& commit = commits_[step.revision];
      if (!commit) {
        BRAID_ASSIGN(commit, graph_.resolve(step.revision));
      }
      at.commit = commit;
    }
    BRAID_ASSIGN(const Snapshot snapshot, graph_.read(at));
    return snapshot.query(prepared->second, step.parameters, options_);
  }

  Graph graph_;
  QueryOptions options_;
  std::map<std::string, PreparedStatement> statements_;
  std::map<std::string, std::optional<CommitId>> commits_;
};

Status serve(const char* path, const QueryOptions& options) {
  BRAID_ASSIGN(Graph graph, Graph::open(path));
  Runner runner(std::move(graph), options);
  for (std::string line; std::getline(std::cin, line);) {
    BRAID_ASSIGN(const Value request, json::parse(line));
    const Result<Value> answer = runner.answer(request);
    std::string out;
    columnar::append_json(
        out, answer ? *answer : Value(Value::Object{{"error"}, {to_string(answer.error())}}));
    fmt::print("{}\n", out);
  }
  return Unit{};
}

}  // namespace
}  // namespace braid

int main(int argc, char** argv) {
  if (argc != 4) {
    fmt::print(stderr, "usage: cypher_bench GRAPH TIMEOUT_MS THREADS <REQUESTS\n");
    return 2;
  }
  braid::QueryOptions options;
  options.time_ms_max = std::strtoul(argv[2], nullptr, 10);
  options.threads = static_cast<std::uint32_t>(std::strtoul(argv[3], nullptr, 10));
  const braid::Status done = braid::serve(argv[1], options);
  if (!done) fmt::print(stderr, "{}\n", to_string(done.error()));
  return done ? 0 : 1;
}
