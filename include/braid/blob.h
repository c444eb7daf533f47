// SPDX-License-Identifier: Apache-2.0
// The blob store of a graph: large files, named by their SHA-256 (docs/user/data/blob.md).
//
//   auto stored = braid::blob::put(graph, braid::LoadSource::from_file("scan.tiff"));
//   auto header = braid::blob::get(*graph.read(), stored->digest, {.length = 512});
//
// To commit a blob together with other changes, stage it and pass its request to Graph::commit():
//
//   auto staged = braid::blob::stage(graph, bytes);
//   auto receipt = graph.commit({{staged->put_request()}, mutation, {{"id", staged->digest()}}});
//
// A digest is 64 hexadecimal digits, as `sha256sum` prints them.
//
// Layer: statements.
// Threads: any.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "braid/graph.h"
#include "braid/history.h"

namespace braid::blob {

inline constexpr std::string_view kDomain = "blob";
inline constexpr std::string_view kDefaultNamespace = "default";
inline constexpr std::uint64_t kBytesMax = std::uint64_t{64} << 30U;

/// A range that extends past the end of the blob is shortened. An offset greater than the size is
/// `bad_request`.
struct Range {
  std::uint64_t offset = 0;
  std::uint64_t length = UINT64_MAX;
};

struct Info {
  std::string digest;
  std::uint64_t size_bytes = 0;
  std::uint64_t references = 0;
  friend bool operator==(const Info&, const Info&) = default;
};

/// Bytes that are durable but not committed. The sweep spares them while a copy of this object
/// exists, so keep one until Graph::commit() has returned. It shares the graph handle.
class Staged {
 public:
  const std::string& digest() const;
  std::uint64_t size_bytes() const;
  /// As blob::read() and blob::get().
  Status read(const ExportSink& sink, const Range& range = {}) const;
  Result<std::string> get(const Range& range = {}) const;
  /// Inserts the blob unless it exists, and adds one reference. The commit fails with `not_found`
  /// if the blob neither exists nor is staged in that graph.
  DomainRequest put_request(std::string_view name_space = kDefaultNamespace) const;

 private:
  struct Parts;
  friend Result<Staged> stage(Graph& graph, const LoadSource& source, std::string_view name_space);
  explicit Staged(std::shared_ptr<const Parts> parts) : parts_(std::move(parts)) {}

  std::shared_ptr<const Parts> parts_;
};

/// Streams the source into chunks, without decompressing it. OpenOptions::authorise is asked at the
/// commit. Errors: `read_only`, `no_space`, `resource_limit` above kBytesMax, those of the source.
Result<Staged> stage(Graph& graph, const LoadSource& source);
Result<Staged> stage(Graph& graph, std::string_view bytes);
/// The same for a caller who may change only some namespaces. The other two need all of them.
Result<Staged> stage(Graph& graph, const LoadSource& source, std::string_view name_space);

// The result of each operation has the values `digest`, `size_bytes` and `references`.

/// Adds a reference. The commit fails with `not_found` if the blob does not exist.
DomainRequest ref_request(std::string_view digest, std::string_view name_space = kDefaultNamespace);
/// Removes a reference, and with the last one the blob. Fails as ref_request().
DomainRequest unref_request(std::string_view digest,
                            std::string_view name_space = kDefaultNamespace);

/// A blob as a commit left it.
struct Committed : Info {
  Receipt receipt;
};

// Each of these is one commit. Errors: those of stage() and Graph::commit().

Result<Committed> put(Graph& graph, const LoadSource& source, const WriteOptions& options = {},
                      std::string_view name_space = kDefaultNamespace);
Result<Committed> ref(Graph& graph, std::string_view digest, const WriteOptions& options = {},
                      std::string_view name_space = kDefaultNamespace);
Result<Committed> unref(Graph& graph, std::string_view digest, const WriteOptions& options = {},
                        std::string_view name_space = kDefaultNamespace);

/// Passes the range to `sink` in pieces of at most 1 MiB, each verified first. Errors: `not_found`,
/// `corrupt` {file}, those of the sink.
Status read(const Snapshot& snapshot, std::string_view digest, const ExportSink& sink,
            const Range& range = {}, std::string_view name_space = kDefaultNamespace);
/// read() into memory.
Result<std::string> get(const Snapshot& snapshot, std::string_view digest, const Range& range = {},
                        std::string_view name_space = kDefaultNamespace);
/// nullopt if the blob does not exist.
Result<std::optional<Info>> stat(const Snapshot& snapshot, std::string_view digest,
                                 std::string_view name_space = kDefaultNamespace);

struct ListOptions {
  /// Only digests greater than this one. Pass the last digest of a page to get the next page.
  std::string after = {};
  /// 0: no limit.
  std::uint64_t limit = 0;
};
/// The blobs in order of their digests.
Result<std::vector<Info>> list(const Snapshot& snapshot, const ListOptions& options = {},
                               std::string_view name_space = kDefaultNamespace);

// Blob properties of rows. They belong to a branch and its history, and have no reference count.
// Errors: `type_error` unless the type has this Blob property; `not_found` for the row.

/// Of a value that is stored as chunks, reads only those in the range. `not_found` if it is null.
Status read_property(const Snapshot& snapshot, const RowName& row, std::string_view property,
                     const ExportSink& sink, const Range& range = {});
/// Sets the property of an existing row. Also returns the errors of Graph::apply().
Result<Receipt> put_property(Graph& graph, const RowName& row, std::string_view property,
                             std::string_view bytes, const WriteOptions& options = {});

}  // namespace braid::blob
