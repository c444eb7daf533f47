// SPDX-License-Identifier: Apache-2.0
#include "engine/local/file_export.h"

#include <utility>

#include "engine/api/command_request.h"
#include "engine/operations/call.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "formats/json/json.h"

namespace braid::local {
namespace {

class ExportCall final : public ops::Call, private engine::OutputTarget {
 public:
  ExportCall(const ops::Arguments& given, const Graph& graph, const Cancellation& cancellation)
      : Call(given),
        graph_(graph),
        cancellation_(cancellation),
        files_(env::real_env(), original_for(graph)) {}

  Result<ExportedFiles> run() {
    BRAID_TRY(arguments().operation().run(*this));
    return std::move(result_);
  }

 private:
  static std::string original_for(const Graph& graph) {
    const Result<Snapshot> head = graph.read();
    return head ? engine::original_of(*head) : engine::kUnknownOriginal;
  }
  static Error only_exports() { return {ErrorCode::internal, "an export only writes files"}; }

  bool holds_graph() const override { return true; }
  Result<Graph> reader(OpenOptions /*open*/) const override { return graph_; }
  env::FileSystem& files() const override { return env::real_env().files; }
  Result<engine::OutputTarget*> output_files() override { return static_cast<OutputTarget*>(this); }
  void notify(const ops::Notice& notice) const override {
    if (notice.warning) result_.notes.push_back(*notice.warning);
  }
  LoadSource stream_input(const std::string& name) override { return LoadSource::from_file(name); }
  Status with_writer(const std::function<Status(Graph&)>& /*body*/) const override {
    return only_exports();
  }
  Status send_bytes(std::string_view /*bytes*/) override { return only_exports(); }

  bool is_directory(const std::string& path) override { return files_.is_directory(path); }
  Result<Parts> list(const std::string& directory) override { return files_.list(directory); }
  Status create_directory(const std::string& path) override {
    return files_.create_directory(path);
  }
  Status write(const std::string& path,
               const std::function<Status(const ExportSink&)>& produce) override {
    result_.paths.push_back(path);
    return files_.write(path, [&](const ExportSink& sink) {
      return produce([&](std::string_view bytes) -> Status {
        if (!cancellation_.is_cancelled()) return sink(bytes);
        return Error(ErrorCode::cancelled, "the export was cancelled");
      });
    });
  }
  Status publish() override { return files_.publish(); }

  const Graph& graph_;
  const Cancellation& cancellation_;
  engine::OutputFiles files_;
  mutable ExportedFiles result_;
};

std::string note_in(std::string_view message) {
  constexpr std::string_view kPrefix = "note: ";
  if (message.starts_with(kPrefix)) message.remove_prefix(kPrefix.size());
  std::string text(message.substr(0, message.rfind('\n')));
  // The prefix was the class, which belongs before the code.
  if (const std::size_t label = text.rfind(" ["); label != std::string::npos)
    text.insert(label + 2, kPrefix);
  return text;
}

}  // namespace

FileExport::FileExport(ops::Arguments arguments) : arguments_(std::move(arguments)) {}

Result<FileExport> FileExport::of(const std::string& output, const Value::Object& fields) {
  const ops::Operation& row = *ops::find_operation(ops::all_operations(), {"export"});
  BRAID_ASSIGN(api::CommandRequest request, api::request_of(row, fields, false));
  ops::Arguments& arguments = request.arguments;
  arguments.set(api::kOutputOption, {output == "-" ? "./-" : output});
  arguments.set(ops::kGraphArgument, {"graph"});
  BRAID_TRY(arguments.check_values());
  BRAID_TRY(arguments.check_together());
  return FileExport(std::move(arguments));
}

Result<ExportedFiles> FileExport::run(const Graph& graph, const Cancellation& cancellation) const {
  return ExportCall(arguments_, graph, cancellation).run();
}

std::string FileExport::request() const {
  std::string out;
  for (const ops::Field& field : arguments_.operation().fields) {
    if (!arguments_.has(field)) continue;
    Parts parts = arguments_.texts(field);
    parts.insert(parts.begin(), field.spelled());
    append_frame(out, FrameKind::kOption, parts);
  }
  if (const auto names = env::real_env().files.list(arguments_.text(api::kOutputOption)))
    append_frame(out, FrameKind::kListing, *names);
  append_frame(out, FrameKind::kEnd);
  return out;
}

Result<ExportedFiles> FileExport::receive(const ReadBytes& read) const {
  const auto next_frame = [&] { return read_frame(read); };
  const auto produce = [&](const ExportSink& sink) { return receive_file(next_frame, sink); };
  engine::OutputFiles files(env::real_env(), engine::kUnknownOriginal);
  ExportedFiles result;
  for (;;) {
    BRAID_ASSIGN(const Frame frame, next_frame());
    const std::string& text = frame.part(0);
    if (frame.kind == FrameKind::kDirectory || frame.kind == FrameKind::kFile)
      BRAID_TRY(check_output_path(arguments_.text(api::kOutputOption), text));
    switch (frame.kind) {
      case FrameKind::kDirectory: BRAID_TRY(files.create_directory(text)); break;
      case FrameKind::kFile:
        result.paths.push_back(text);
        BRAID_TRY(files.write(text, produce));
        break;
      case FrameKind::kMessage: result.notes.push_back(note_in(text)); break;
      case FrameKind::kProgress:
      case FrameKind::kPublish: break;
      case FrameKind::kEnd:
        if (text != "0") return error_in(frame, 1);
        BRAID_TRY(files.publish());
        return result;
      default: return malformed_frames("a frame has an unknown kind");
    }
  }
}

Status check_output_path(std::string output, const std::string& path) {
  while (output.size() > 1 && output.ends_with('/')) output.pop_back();
  const std::string name = path.substr(path.rfind('/') + 1);
  const bool is_inside = path == env::join(output, name) && !name.starts_with('.') &&
                         name.find('\0') == std::string::npos;
  if (!output.empty() && (path == output || is_inside)) return Unit{};
  return malformed_frames("the server sent a file that was not requested");
}

Status receive_file(const std::function<Result<Frame>()>& next_frame, const ExportSink& sink) {
  for (;;) {
    BRAID_ASSIGN(const Frame frame, next_frame());
    if (frame.kind == FrameKind::kFileEnd) return Unit{};
    if (frame.kind != FrameKind::kData) return malformed_frames("a file is incomplete");
    BRAID_TRY(sink(frame.part(0)));
  }
}

}  // namespace braid::local
