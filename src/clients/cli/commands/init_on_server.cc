// SPDX-License-Identifier: Apache-2.0
// braid init URL
#include "clients/cli/groups.h"
#include "clients/cli/remote/remote_graph.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/groups/init.h"
#include "engine/operations/table.h"

namespace braid::cli::init_on_server_group {
namespace {

Status run_init(Context& context) {
  if (!ops::is_server_url(ops::graph_of(context.arguments())))
    return ops::row_named("init")->run(context);
  const auto loaded = [&](const ops::Inference& inference) -> Result<Value::Object> {
    BRAID_ASSIGN(Graph staging, Graph::in_memory(inference.proposal().schema));
    BRAID_TRY(inference.load(context, staging, {}));
    return remote::create_loaded_graph(context, inference.proposal().schema, staging);
  };
  return ops::init_group::run_with(
      context, {std::bind_front(remote::create_graph, std::cref(context)), loaded});
}

}  // namespace

void declare(Commands& commands) { position_of(commands, "init")->run = in_terminal<run_init>; }

}  // namespace braid::cli::init_on_server_group
