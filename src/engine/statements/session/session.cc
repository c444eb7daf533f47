// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/session/session.h"

#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/handles.h"
#include "engine/core/projected_graphs.h"
#include "engine/statements/graphql/graphql_state.h"

namespace braid::engine {

Result<Graph> Session::reader(const OpenOptions& options) {
  if (writer_) return *writer_;
  if (reader_ && Handles::core(*reader_)->is_at(path_)) {
    const auto resumed = guarded([this] { return Handles::core(*reader_)->resume_reading(); });
    if (resumed && *resumed) return *reader_;
    if (!resumed && resumed.error().code() == ErrorCode::locked) return resumed.error();
  }
  reader_.reset();
  BRAID_ASSIGN(reader_, open_graph(path_, options));
  share_projections(*reader_);
  return *reader_;
}

void Session::reset() {
  reader_.reset();
  writer_.reset();
}

void Session::share_projections(const Graph& opened) {
  GraphCore& core = *Handles::core(opened);
  auto& catalog = core.slot<ProjectedGraphs>().catalog;
  if (projections_ && projected_graph_ == core.graph()) catalog = projections_;
  projections_ = catalog;
  projected_graph_ = core.graph();
}

Result<Graph> Session::writer(const OpenOptions& options) {
  if (!writer_) {
    BRAID_ASSIGN(writer_, open_graph(path_, options));
    share_projections(*writer_);
    GraphCore& core = *Handles::core(*writer_);
    auto& state = core.slot<GraphqlSlot>().state;
    if (graphql_state_ && written_graph_ == core.graph()) state = graphql_state_;
    graphql_state_ = state;
    written_graph_ = core.graph();
  }
  return *writer_;
}

bool Session::should_close_writer() const {
  if (!writer_) return false;
  GraphCore& core = *Handles::core(*writer_);
  return core.has_waiting_writer() || !core.is_at(path_);
}

}  // namespace braid::engine
