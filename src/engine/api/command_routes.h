// SPDX-License-Identifier: Apache-2.0
// The routes `commands/NAME`, which are derived from the table of operations
// (docs/user/interfaces/remote.md). Layer: api. Threads: that of the call.
#pragma once

#include "base/env/memory_file_system.h"
#include "engine/api/call.h"
#include "engine/api/command_request.h"
#include "engine/operations/call.h"

namespace braid::api {

/// Requires: the row has a function, and outlives the route.
Route command_route(const ops::Operation& command);

// For a handler that reads and answers the same route in another format.

/// Adds the caller's actor, write options and cancellation, and checks the values.
Status apply_caller(const Call& call, ops::Arguments& arguments);
/// Opens the cursor of a KnowledgeStream, and makes the stream seal its cursors for this caller.
Status seal_stream(const Call& call, job::StreamOptions& options);

/// An operation that runs for a request: with the caller's handle and the request's inputs. Its
/// file system is empty. A subclass sends the results.
class ServedCall : public ops::Call {
 public:
  ServedCall(api::Call& request_call, const CommandRequest& request)
      : Call(request.arguments), outer_(request_call), inputs_(request.inputs) {}

  ops::Host& host() const final { return outer_; }
  bool holds_graph() const final { return true; }
  Result<std::uint64_t> folder_bytes(const char* folder) const final;
  Status seal_stream(job::StreamOptions& options) const final {
    return api::seal_stream(outer_, options);
  }
  LoadSource stream_input(const std::string& name) final;
  void show_progress(std::string_view text) const override { outer_.show_progress(text); }
  env::FileSystem& files() const final { return no_files_; }

 protected:
  api::Call& outer() const { return outer_; }
  Error without_location(const Error& error) const;
  bool reports_errors() const { return arguments().operation().reports_errors; }

 private:
  Result<Graph> reader(OpenOptions open) const final;
  Status with_writer(const std::function<Status(Graph&)>& body) const final {
    return body(outer_.graph());
  }

  api::Call& outer_;
  const CarriedInputs& inputs_;
  mutable env::MemoryFileSystem no_files_;
};

}  // namespace braid::api
