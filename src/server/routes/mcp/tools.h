// SPDX-License-Identifier: Apache-2.0
// The MCP tools of one caller. They reach a graph only through Call::dispatch(), so the permissions
// and limits of the HTTP API apply.
// Layer: routes. Threads: as the call.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "server/routes/mcp/pages.h"
#include "server/routes/mcp/tool_table.h"
#include "server/routes/routes.h"

namespace braid::routes::mcp {

class Tools {
 public:
  /// The call's fields `graph`, `read_only` and `tools` restrict the tools.
  explicit Tools(server::Call& call);

  Value::List list();
  /// A failure of the tool is a result with `isError`. Only an unknown tool is an error.
  Result<Value> run(const std::string& name, const Value::Object& arguments);
  /// The same for a resource, whose tool need not be offered.
  Result<Value> run_for_resource(const std::string& name, const Value::Object& arguments);
  /// The names of the graphs that the caller may use.
  std::vector<std::string> graphs();

 private:
  struct StoredTool {
    std::string name;
    const cluster::ServedGraph* graph;
    std::shared_ptr<const cluster::StoredQuery> query;
  };
  const server::Route* route_of(const BuiltInTool& tool) const;
  bool offers(const BuiltInTool& tool) const;
  std::vector<StoredTool> stored_tools();
  shape::Fields fields_of(const BuiltInTool& tool, const server::Route& route) const;
  Answer run_built_in(const BuiltInTool& tool, const server::Route& route, Value::Object arguments);
  Value result_of(const BuiltInTool& tool, const server::Route& route,
                  const Value::Object& arguments);
  /// For a tool with the field `vectors`. Decides its value if the arguments do not.
  Answer choose_vectors(Value::Object arguments, bool writes,
                        const std::function<Answer(const Value::Object&)>& attempt) const;
  Value run_stored(const StoredTool& tool, const Value::Object& arguments);
  Answer read_access(const Value::Object& arguments);
  Answer dispatch(std::string route, const Value::Object& arguments, bool writes,
                  std::size_t read_bytes_max = kReadResultBytesMax);

  server::Call& call_;
  bool is_read_only_;
  bool only_proposes_;
  std::vector<std::shared_ptr<const cluster::ServedGraph>> graphs_;
  /// Empty if each call must name its graph.
  std::string default_graph_;
};

/// The name of a stored query's tool where there is only one graph.
std::string stored_tool_name(const std::string& query);

}  // namespace braid::routes::mcp
