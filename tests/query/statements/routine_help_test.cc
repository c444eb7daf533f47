// SPDX-License-Identifier: Apache-2.0
// SHOW describes every routine, and the tables of descriptions agree with the definitions.
#include "query/lang/cypher/help/routine_help.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"
#include "query/datum/functions/library.h"
#include "query/statements/fixture.h"

namespace braid::graph_test {
namespace {

struct ListedArgument {
  std::string name;
  std::string type;
  std::string description;
  bool is_optional = false;
};

struct ListedRoutine {
  std::string description;
  std::string signature;
  std::vector<ListedArgument> arguments;
};

constexpr const char* kRoutineKinds[] = {"FUNCTIONS", "PROCEDURES"};

class ShownRoutines : public testing::Test {
 protected:
  Result<StatementResult> execute(const std::string& text) {
    return graph_.execute(text, {}, in_cypher<MutateOptions>());
  }

  /// The message and the remedy of the statement's error, or nothing.
  std::string failure_of(const std::string& text) {
    const auto result = execute(text);
    if (result) return {};
    const std::string* const remedy = result.error().detail("remedy");
    return result.error().message() + "; " + (remedy != nullptr ? *remedy : "");
  }

  std::map<std::string, ListedRoutine> listed(const std::string& kind) {
    const auto result = execute(
        "SHOW " + kind +
        " YIELD name, description, signature, argumentDescription AS given "
        "RETURN name, description, signature, [each IN given | [each.name, each.type, "
        "each.description, each.default IS NOT NULL OR each.description STARTS WITH 'Optional.']]");
    std::map<std::string, ListedRoutine> all;
    for (const std::vector<Value>& row : result->returned.rows) {
      ListedRoutine& routine = all[*row[0].as<std::string>()];
      routine = {*row[1].as<std::string>(), *row[2].as<std::string>(), {}};
      for (const Value& each : *row[3].as<Value::List>()) {
        const Value::List& parts = *each.as<Value::List>();
        routine.arguments.push_back({*parts[0].as<std::string>(), *parts[1].as<std::string>(),
                                     *parts[2].as<std::string>(), *parts[3].as<bool>()});
      }
    }
    EXPECT_GT(all.size(), 200U);
    return all;
  }

  Graph graph_ = *Graph::in_memory("schemaless");
};

TEST_F(ShownRoutines, EachHasSentencesAndNamedArguments) {
  for (const char* const kind : kRoutineKinds) {
    for (const auto& [name, routine] : listed(kind)) {
      SCOPED_TRACE(name + ": describe it in src/query/lang/cypher/help");
      const std::string& text = routine.description;
      EXPECT_TRUE(text.ends_with('.') && text[0] >= 'A' && text[0] <= 'Z') << text;
      EXPECT_NE(text, routine.signature);
      std::set<std::string> names;
      for (const ListedArgument& argument : routine.arguments) {
        EXPECT_FALSE(argument.name.empty() || argument.name.starts_with("argument"));
        EXPECT_TRUE(names.insert(argument.name).second) << argument.name;
        EXPECT_FALSE(argument.type.empty()) << argument.name;
        const bool has_keys = argument.name == "options" || argument.name.starts_with("config");
        EXPECT_TRUE(argument.description.ends_with('.') ||
                    (argument.description.empty() && !has_keys))
            << argument.name;
      }
    }
  }
}

TEST_F(ShownRoutines, EachEntryHasARoutineAndEachNoteAnArgument) {
  for (const std::string kind : kRoutineKinds) {
    const auto all = listed(kind);
    for (const auto& [key, help] :
         kind == "FUNCTIONS" ? cypher::function_help() : cypher::procedure_help()) {
      ASSERT_TRUE(all.contains(help.name)) << help.name;
      for (const cypher::FieldHelp& field : help.arguments) {
        EXPECT_EQ(
            std::ranges::count(all.at(help.name).arguments, field.name, &ListedArgument::name), 1)
            << help.name << ": " << field.name;
      }
    }
  }
}

TEST_F(ShownRoutines, EntryOfAFunctionHasTheArityOfItsDefinition) {
  for (const std::string_view name : functions::names()) {
    const std::string key = base::lower_case(name);
    ASSERT_TRUE(cypher::function_help().contains(key)) << name;
    const std::vector<cypher::FieldHelp>& arguments = cypher::function_help().at(key).arguments;
    const functions::Definition& definition = *functions::find(key);
    EXPECT_EQ(arguments.size(), definition.arguments.size()) << name;
    for (std::size_t i = 0; i < arguments.size(); ++i)
      EXPECT_EQ(arguments[i].is_optional, i >= definition.required) << name;
  }
}

TEST_F(ShownRoutines, CompilerAcceptsAsManyArgumentsAsAreShown) {
  const std::set<std::string> special = {"all",        "allReduce", "any",       "coalesce",
                                         "count",      "none",      "normalize", "property_exists",
                                         "reduce",     "single",    "vector",    "vector_distance",
                                         "vector_norm"};
  for (const std::string kind : kRoutineKinds) {
    for (const auto& [name, routine] : listed(kind)) {
      if (special.contains(name)) continue;
      const std::size_t most = routine.arguments.size();
      const auto least = static_cast<std::size_t>(
          std::ranges::count(routine.arguments, false, &ListedArgument::is_optional));
      for (std::size_t count = 0; count <= most + 1; ++count) {
        const std::string text =
            fmt::format("EXPLAIN {} {}({})", kind == "FUNCTIONS" ? "RETURN" : "CALL", name,
                        fmt::join(std::vector<std::string>(count, "null"), ", "));
        const bool is_miscounted = failure_of(text).find("` takes ") != std::string::npos;
        EXPECT_EQ(is_miscounted, count < least || count > most) << text;
      }
    }
  }
}

TEST_F(ShownRoutines, ProceduresThatTheCompilerLowersShowTheirColumns) {
  for (const std::string call :
       {"apoc.help()", "gds.list()", "dbms.functions()", "dbms.procedures()", "db.labels()",
        "db.propertyKeys()", "db.relationshipTypes()", "apoc.merge.node(['A'], {k: 1})",
        "search.text('A', 'p', 'x')", "search.vector('A', 'v', [1])",
        "search.hybrid('A', 'p', 'x', 'v', [1], {limit: 1})"}) {
    const auto result = execute("CALL " + call);
    ASSERT_TRUE(result.ok()) << call;
    EXPECT_EQ(run(graph_,
                  "SHOW PROCEDURES YIELD name, returnDescription WHERE name = $name "
                  "RETURN [each IN returnDescription | each.name]",
                  {{"name", call.substr(0, call.find('('))}}),
              fmt::format(R"([["{}"]])", fmt::join(result->returned.columns, R"(",")")));
  }
}

/// The keys that an error lists after an unknown one.
std::vector<std::string> keys_offered_in(const std::string& failure) {
  std::vector<std::string> keys;
  for (const std::string lead : {"use only ", "its options are ", "its keys can be "}) {
    if (failure.find(lead) == std::string::npos) continue;
    keys.emplace_back();
    for (const char c : failure.substr(failure.find(lead) + lead.size())) {
      if (c == ';') break;
      if (c == ',') keys.emplace_back();
      if (c != ',' && c != ' ') keys.back() += c;
    }
  }
  return keys;
}

TEST_F(ShownRoutines, MapOfOptionsNamesTheKeysThatItsProcedureAccepts) {
  // These tune GDS's own execution, and Braid ignores them.
  const std::set<std::string> ignored = {
      "concurrency", "readConcurrency", "writeConcurrency", "jobId",       "logProgress",   "sudo",
      "sampleRate",  "deltaThreshold",  "perturbationRate", "randomJoins", "initialSampler"};
  ASSERT_TRUE(execute("CREATE (:A)-[:R]->(:A)").ok());
  ASSERT_TRUE(execute("CALL gds.graph.project('g', '*', '*')").ok());
  std::size_t compared = 0;
  for (const auto& [name, routine] : listed("PROCEDURES")) {
    if (routine.arguments.empty() || routine.arguments.back().type != "MAP") continue;
    std::vector<std::string> values;
    for (const ListedArgument& argument : routine.arguments)
      values.emplace_back(argument.type == "STRING" ? "'g'" : "null");
    values.back() = "{zzzzzzzz: 1}";
    const std::string text = fmt::format("CALL {}({})", name, fmt::join(values, ", "));
    const std::vector<std::string> keys = keys_offered_in(failure_of(text));
    compared += keys.empty() ? 0U : 1U;
    for (const std::string& key : keys) {
      if (ignored.contains(key) || (name.starts_with("gds.knn.") && key == "maxIterations"))
        continue;
      EXPECT_NE(routine.arguments.back().description.find('`' + key + '`'), std::string::npos)
          << name << ": " << key;
    }
  }
  EXPECT_GT(compared, 90U);
}

TEST_F(ShownRoutines, RowsHaveNamesTypesAndDefaults) {
  const auto row = [this](const std::string& kind, const std::string& name) {
    return run(graph_,
               "SHOW " + kind +
                   " YIELD * WHERE name = $name RETURN signature, description, "
                   "[each IN argumentDescription | each.default]",
               {{"name", name}});
  };
  EXPECT_EQ(row("FUNCTIONS", "coll.flatten"),
            R"j(["coll.flatten(list :: LIST<ANY>, depth :: INTEGER) :: LIST<ANY>",)j"
            R"("Replaces the lists inside a list by their elements, down to `depth` levels.",)"
            R"([null,"1"]])");
  EXPECT_EQ(row("FUNCTIONS", "startNode"),
            R"j(["startNode(relationship :: RELATIONSHIP) :: NODE",)j"
            R"("Returns the node that a relationship leaves.",[null]])");
  EXPECT_EQ(row("PROCEDURES", "braid.tag.create"),
            R"j(["braid.tag.create(name :: STRING, options :: MAP) :: (value :: MAP)",)j"
            R"("Give a commit a permanent name.",[null,"{}"]])");
  EXPECT_EQ(run(graph_,
                "SHOW PROCEDURES YIELD * WHERE name = 'braid.kv.get' "
                "RETURN description, [each IN argumentDescription | each.description]"),
            R"(["Return the value of a key.",["The key.","The only key is `namespace`."]])");
  EXPECT_EQ(run(graph_, "CALL apoc.help('coll.occurrences') YIELD text RETURN text"),
            R"(["Counts how often a value occurs in a list."])");
  EXPECT_EQ(run(graph_, "CALL gds.list('wcc.write') YIELD description RETURN description"),
            R"(["Finds the weakly connected components of a projection. )"
            R"(It stores the result in a property of the graph's nodes."])");
}

TEST_F(ShownRoutines, TypedGraphListsTheSame) {
  Graph typed = *Graph::in_memory(kAccounts);
  for (const std::string kind : kRoutineKinds) {
    const std::string text = "SHOW " + kind + " YIELD *";
    EXPECT_TRUE(run(typed, text) == run(graph_, text)) << kind;
  }
}

TEST_F(ShownRoutines, RegisteredProcedureDoesNotTakeTheDescriptionOfTheOneThatItReplaces) {
  OpenOptions options;
  options.procedures.push_back({"db.ping", {{"host"}}, {}, {}});
  Graph graph = *Graph::in_memory("schemaless", options);
  EXPECT_EQ(
      run(graph, "SHOW PROCEDURES YIELD * WHERE name = 'db.ping' RETURN signature, description"),
      R"j(["db.ping(host :: ANY) :: ()",)j"
      R"("Calls code that the embedding program has registered."])");
}

}  // namespace
}  // namespace braid::graph_test
