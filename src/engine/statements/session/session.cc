// SPDX-License-Identifier: Apache-2.0
#include "engine/statements/session/session.h"

#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/handles.h"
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
  return *reader_;
}

void Session::reset() {
  reader_.reset();
  writer_.reset();
}

Result<Graph> Session::writer(const OpenOptions& options) {
  if (!writer_) {
    BRAID_ASSIGN(writer_, open_graph(path_, options));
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
