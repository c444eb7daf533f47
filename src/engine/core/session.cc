// SPDX-License-Identifier: Apache-2.0
#include "engine/core/session.h"

#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/handles.h"
#include "storage/remote/storage.h"

namespace braid::engine {

bool GraphCore::is_at(std::string_view path) {
  if (shared_ != nullptr) return env_.files.check_place().ok();
  const auto resolved = env_.files.canonical(path);
  return resolved && *resolved == path_ && env_.files.check_place().ok();
}

bool GraphCore::has_waiting_writer() {
  if (shared_ != nullptr) return shared_->log().has_waiting_writer();
  return !path_.empty() && backend::GraphDirectory(env_, path_).has_waiting_writer();
}

Result<bool> GraphCore::resume_reading() {
  const backend::GraphDirectory directory(env_, path_);
  BRAID_ASSIGN(const backend::FormatStamp stamp, directory.read_format());
  if (stamp.graph != graph_) return false;
  const std::shared_ptr<const manifest::Root> before = roots_.get();
  BRAID_TRY(log_->refresh());
  // A backup may have been restored into the same directory.
  bool has_same_history = false;
  BRAID_TRY(log_->read(before->position, before->position, [&](const log::Record& record) {
    has_same_history = record.hash == before->hash;
    return Status(Unit{});
  }));
  if (!has_same_history) return false;
  // Cleanup may have deleted mapped files; their space is freed only when this core is closed.
  BRAID_ASSIGN(const auto current, root());
  return current->layers == before->layers;
}

Result<Graph> Session::reader(const OpenOptions& options) {
  if (writer_) return *writer_;
  if (reader_ && Handles::core(*reader_)->is_at(path_)) {
    const auto resumed = guarded([this] { return Handles::core(*reader_)->resume_reading(); });
    if (resumed && *resumed) return *reader_;
    if (!resumed && resumed.error().code() == ErrorCode::locked) return resumed.error();
  }
  reader_.reset();
  BRAID_ASSIGN(reader_, Graph::open(path_, options));
  return *reader_;
}

void Session::reset() {
  reader_.reset();
  writer_.reset();
}

Result<Graph> Session::writer(const OpenOptions& options) {
  if (!writer_) {
    BRAID_ASSIGN(writer_, Graph::open(path_, options));
    GraphCore& core = *Handles::core(*writer_);
    if (graphql_state_ && written_graph_ == core.graph()) core.graphql_state() = graphql_state_;
    graphql_state_ = core.graphql_state();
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
