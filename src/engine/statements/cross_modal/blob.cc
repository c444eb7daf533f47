// SPDX-License-Identifier: Apache-2.0
#include "braid/blob.h"

#include <functional>

#include "base/util/ascii.h"
#include "base/value/fields.h"
#include "engine/core/graph_core.h"
#include "engine/core/guarded.h"
#include "engine/core/handles.h"
#include "engine/core/snapshot_core.h"
#include "engine/statements/cross_modal/blob_range.h"
#include "storage/fragments/chunk_store.h"
#include "txn/write/callers_function.h"

namespace braid::engine {

Status check_blob_range(const blob::Range& range, std::uint64_t size_bytes) {
  if (range.offset <= size_bytes) return Unit{};
  return Error(ErrorCode::bad_request, "the offset is beyond the end of the blob")
      .with("offset", range.offset)
      .with("size_bytes", size_bytes);
}

Status read_blob_range(const GraphCore& core, const table::BlobManifest& manifest,
                       const blob::Range& range, const ExportSink& sink) {
  BRAID_TRY(check_blob_range(range, manifest.size_bytes));
  Status read = core.fragments().chunks().read(
      manifest, range.offset, range.length,
      [&](std::string_view piece) { return write::call_out("sink", [&] { return sink(piece); }); });
  const bool is_past = core.options().open.up_to != Position{};
  if (read || !is_past || !fragments::is_missing_chunk(read.error())) return read;
  return Error(ErrorCode::history_reclaimed, "the blob is no longer stored")
      .with("digest", base::hex_of(manifest.digest));
}

}  // namespace braid::engine

namespace braid::blob {

struct Staged::Parts {
  explicit Parts(std::shared_ptr<engine::GraphCore> owner)
      : core(std::move(owner)), chunks(core->fragments().chunks()) {}

  std::shared_ptr<engine::GraphCore> core;
  fragments::StagedChunks chunks;
  table::BlobManifest manifest;
  std::string digest;
};

namespace {

DomainRequest request_for(std::string operation, std::string_view digest,
                          std::string_view name_space) {
  return {std::string(kDomain), std::move(operation), std::string(name_space),
          columnar::make_fields({{"digest", base::lower_case(digest)}})};
}

Info info_of(const std::vector<Value>& row) {
  return {*row[0].as<std::string>(), *row[1].as<std::uint64_t>(), *row[2].as<std::uint64_t>()};
}

Result<Committed> commit_one(Graph& graph, DomainRequest request, const WriteOptions& options) {
  Transaction transaction;
  transaction.operations.push_back(std::move(request));
  BRAID_ASSIGN(Receipt receipt, graph.commit(transaction, MutateOptions{options}));
  Info info = info_of(receipt.results.front().values.values);
  return Committed{std::move(info), std::move(receipt)};
}

Result<std::string> collect(const std::function<Status(const ExportSink&)>& read_into) {
  std::string bytes;
  BRAID_TRY(read_into([&](std::string_view piece) {
    return engine::guarded([&]() -> Status {
      bytes += piece;
      return Unit{};
    });
  }));
  return bytes;
}

Status check_size(std::uint64_t size_bytes) {
  if (size_bytes <= kBytesMax) return Unit{};
  return Error(ErrorCode::resource_limit, "the blob is too large")
      .with("resource", "blob_bytes")
      .with("limit", kBytesMax)
      .with("remedy", "split it into several blobs");
}

/// Fills the buffer unless the source ends first.
Result<std::string_view> fill(const LoadSource& source, std::string& buffer) {
  std::size_t size = 0;
  while (size < buffer.size()) {
    const std::size_t room = buffer.size() - size;
    BRAID_ASSIGN(const std::size_t count,
                 write::call_out("read", [&] { return source.read(&buffer[size], room); }));
    if (count == 0) break;
    if (count > room) {
      return Error(ErrorCode::bad_request, "the source returned more bytes than were requested");
    }
    size += count;
  }
  return std::string_view(buffer).substr(0, size);
}

Status write_source(engine::GraphCore& core, const LoadSource& source,
                    fragments::StagedChunks& chunks) {
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  BRAID_TRY(writer->check_writable());
  if (!source.path.empty()) {
    if (const auto file = core.env().files.stat(source.path))
      BRAID_TRY(check_size(file->size_bytes));
  }
  std::string buffer(table::kBlobChunkBytes, '\0');
  for (std::uint64_t size = 0;;) {
    BRAID_ASSIGN(const std::string_view chunk, fill(source, buffer));
    size += chunk.size();
    BRAID_TRY(check_size(size));
    // If the graph is closed now, the next writer waits until this root is released.
    BRAID_ASSIGN(const auto root, writer->root());
    BRAID_TRY(writer->claim_space(/*only_deletes=*/false));
    BRAID_TRY(chunks.append(chunk));
    if (chunk.size() < buffer.size()) return Unit{};
  }
}

}  // namespace

const std::string& Staged::digest() const { return parts_->digest; }

std::uint64_t Staged::size_bytes() const { return parts_->manifest.size_bytes; }

Status Staged::read(const ExportSink& sink, const Range& range) const {
  BRAID_TRY(parts_->core->check_open());
  return engine::guarded(
      [&] { return engine::read_blob_range(*parts_->core, parts_->manifest, range, sink); });
}

Result<std::string> Staged::get(const Range& range) const {
  return collect([&](const ExportSink& sink) { return read(sink, range); });
}

DomainRequest Staged::put_request(std::string_view name_space) const {
  DomainRequest request = request_for("put", digest(), name_space);
  request.arguments.names.emplace_back("manifest");
  request.arguments.values.emplace_back(Blob{table::encode_blob_manifest(parts_->manifest)});
  return request;
}

Result<Staged> stage(Graph& graph, const LoadSource& source) { return stage(graph, source, {}); }

Result<Staged> stage(Graph& graph, const LoadSource& source, std::string_view name_space) {
  std::shared_ptr<Staged::Parts> parts;
  BRAID_TRY(engine::guarded([&]() -> Status {
    const engine::Permit permit(graph);
    BRAID_ASSIGN(auto* const allowed,
                 permit.core({engine::need::domain_change(kDomain, name_space)}));
    engine::GraphCore& core = *allowed;
    parts = std::make_shared<Staged::Parts>(core.shared_from_this());
    BRAID_TRY(
        write_source(core, permit.caller() ? permit.interruptible(source) : source, parts->chunks));
    parts->manifest = parts->chunks.end_blob();
    parts->digest = base::hex_of(parts->manifest.digest);
    return parts->chunks.finish();
  }));
  return Staged(std::move(parts));
}

Result<Staged> stage(Graph& graph, std::string_view bytes) {
  const auto take = [&bytes](char* out, std::size_t size) -> Result<std::size_t> {
    const std::size_t count = bytes.copy(out, size);
    bytes.remove_prefix(count);
    return count;
  };
  return stage(graph, LoadSource{"bytes", take});
}

DomainRequest ref_request(std::string_view digest, std::string_view name_space) {
  return request_for("ref", digest, name_space);
}

DomainRequest unref_request(std::string_view digest, std::string_view name_space) {
  return request_for("unref", digest, name_space);
}

Result<Committed> put(Graph& graph, const LoadSource& source, const WriteOptions& options,
                      std::string_view name_space) {
  // A request that will be denied must not fill the disk first.
  const DomainRequest intended = request_for("put", {}, name_space);
  const engine::Permit permit(graph);
  BRAID_ASSIGN(auto* const allowed,
               permit.core({engine::need::domain_change(kDomain, name_space)}));
  engine::GraphCore& core = *allowed;
  BRAID_ASSIGN(const write::Writer* const writer, core.writer());
  BRAID_TRY(writer->enter(write::Method::commit, *permit.options(options), {&intended, 1}));
  Graph unrestricted = engine::Handles::graph(core.shared_from_this());
  BRAID_ASSIGN(const Staged staged,
               stage(unrestricted, permit.caller() ? permit.interruptible(source) : source));
  return commit_one(graph, staged.put_request(name_space), options);
}

Result<Committed> ref(Graph& graph, std::string_view digest, const WriteOptions& options,
                      std::string_view name_space) {
  return commit_one(graph, ref_request(digest, name_space), options);
}

Result<Committed> unref(Graph& graph, std::string_view digest, const WriteOptions& options,
                        std::string_view name_space) {
  return commit_one(graph, unref_request(digest, name_space), options);
}

Status read(const Snapshot& snapshot, std::string_view digest, const ExportSink& sink,
            const Range& range, std::string_view name_space) {
  return engine::guarded([&]() -> Status {
    BRAID_ASSIGN(const QueryResult found,
                 snapshot.read(request_for("manifest", digest, name_space)));
    BRAID_ASSIGN(const table::BlobManifest stored,
                 table::decode_blob_manifest(found.rows.front().front().as<Blob>()->bytes));
    BRAID_ASSIGN(auto* const core,
                 engine::authorised_core(snapshot, engine::need::domain_read(kDomain, name_space)));
    return engine::read_blob_range(*core, stored, range,
                                   engine::permit_of(snapshot).interruptible(sink));
  });
}

Result<std::string> get(const Snapshot& snapshot, std::string_view digest, const Range& range,
                        std::string_view name_space) {
  return collect(
      [&](const ExportSink& sink) { return read(snapshot, digest, sink, range, name_space); });
}

Result<std::optional<Info>> stat(const Snapshot& snapshot, std::string_view digest,
                                 std::string_view name_space) {
  BRAID_ASSIGN(const QueryResult found, snapshot.read(request_for("stat", digest, name_space)));
  if (found.rows.empty()) return std::optional<Info>();
  return std::optional(info_of(found.rows.front()));
}

Result<std::vector<Info>> list(const Snapshot& snapshot, const ListOptions& options,
                               std::string_view name_space) {
  const DomainRequest request{std::string(kDomain), "list", std::string(name_space),
                              columnar::make_fields({{"after", base::lower_case(options.after)},
                                                     {"limit", options.limit}})};
  BRAID_ASSIGN(const QueryResult found, snapshot.read(request));
  std::vector<Info> blobs;
  blobs.reserve(found.rows.size());
  for (const std::vector<Value>& row : found.rows) blobs.push_back(info_of(row));
  return blobs;
}

}  // namespace braid::blob
