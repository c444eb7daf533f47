// SPDX-License-Identifier: Apache-2.0
#include "txn/domain/blob/blob_domain.h"

#include <string>
#include <utility>
#include <vector>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/domain/arguments.h"

namespace braid::domain {
namespace blob_rules {
namespace {

using columnar::find_field_as;

constexpr std::string_view kName = "blob";
// The prefixes of the two entries of a blob. A change of the count does not rewrite the manifest.
constexpr const char* kCountPrefix = "c";
constexpr const char* kManifestPrefix = "m";

constexpr Parameter kDigest{"digest", Parameter::Type::kText, 4'096};
constexpr Parameter kManifest{"manifest", Parameter::Type::kBytes, kTransactionBytesMax};

struct Count {
  std::uint64_t size_bytes = 0;
  std::uint64_t references = 0;
};

Result<Count> decode_count(std::string_view bytes) {
  base::ByteReader reader(bytes);
  const Count count{reader.u64(), reader.u64()};
  BRAID_TRY(reader.finish("the reference count of a blob"));
  return count;
}

const std::string& digest_of(const DomainRequest& request) {
  return argument<std::string>(request, "digest");
}

/// No references if the blob does not exist.
Result<Count> count_of(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_ASSIGN(const auto stored, view.get(request.scope, kCountPrefix + digest_of(request)));
  return stored ? decode_count(*stored) : Count{};
}

Status check_digest(const DomainRequest& request) {
  BRAID_TRY(check_arguments(request, {kDigest}));
  const std::string& digest = digest_of(request);
  if (digest.size() == 64 && digest.find_first_not_of("0123456789abcdef") == std::string::npos) {
    return Unit{};
  }
  return Error(ErrorCode::bad_request,
               "a digest must be 64 hexadecimal digits, as `blob put` and `sha256sum` print them")
      .with("argument", "digest")
      .with("actual", digest);
}

Status check_put(const DomainRequest& request) {
  BRAID_TRY(check_arguments(request, {kDigest, kManifest}));
  const auto manifest =
      table::decode_blob_manifest(find_field_as<Blob>(request.arguments, "manifest")->bytes);
  if (manifest && base::hex_of(manifest->digest) == digest_of(request)) return Unit{};
  return Error(ErrorCode::bad_request, "the manifest is malformed; use Staged::put_request()")
      .with("argument", "manifest");
}

QueryResult no_rows() { return {{"digest", "size_bytes", "references"}, {}}; }

Result<QueryResult> read_list(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_arguments(request, {{"after", Parameter::Type::kText, kDigest.bytes_max},
                                      {"limit", Parameter::Type::kCount}}));
  const std::string after = kCountPrefix + argument<std::string>(request, "after");
  const std::uint64_t limit = argument<std::uint64_t>(request, "limit");
  QueryResult result = no_rows();
  const auto add = [&](std::string_view key, std::string_view value) -> Result<bool> {
    BRAID_ASSIGN(const Count count, decode_count(value));
    result.rows.push_back({std::string(key.substr(1)), count.size_bytes, count.references});
    return result.rows.size() != limit;
  };
  BRAID_TRY(view.scan(request.scope, {kCountPrefix, after}, add));
  return result;
}

Result<QueryResult> read_stat(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_digest(request));
  BRAID_ASSIGN(const Count count, count_of(request, view));
  QueryResult result = no_rows();
  if (count.references > 0) {
    result.rows.push_back({digest_of(request), count.size_bytes, count.references});
  }
  return result;
}

Result<QueryResult> read_manifest(const DomainRequest& request, const commit::DomainView& view) {
  BRAID_TRY(check_digest(request));
  BRAID_ASSIGN(auto stored, view.get(request.scope, kManifestPrefix + digest_of(request)));
  if (!stored) return no_such_blob(request.scope, digest_of(request));
  QueryResult result{{"manifest"}, {}};
  result.rows.emplace_back().emplace_back(Blob{*std::move(stored)});
  return result;
}

// An effect holds the new count, not a difference, so applying it twice changes nothing.
class Handler final : public commit::DomainHandler {
 public:
  std::string_view name() const override { return kName; }
  commit::Domain durability_domain() const override { return commit::Domain::blob_store; }

  Status validate(const DomainRequest& request) const override {
    if (request.operation == "put") return check_put(request);
    if (request.operation == "ref" || request.operation == "unref") return check_digest(request);
    return unknown_operation(request);
  }

  Result<commit::Decision> decide(const DomainRequest& request,
                                  const commit::DecideContext& context) const override {
    BRAID_ASSIGN(Count count, count_of(request, context.view));
    const Blob* inserted = nullptr;
    if (count.references == 0) {
      inserted = find_field_as<Blob>(request.arguments, "manifest");
      if (inserted == nullptr) return no_such_blob(request.scope, digest_of(request));
      if (context.blobs == nullptr || !context.blobs->is_staged(inserted->bytes)) {
        return Error(ErrorCode::not_found, "the bytes of the blob are not staged in this graph")
            .with("digest", digest_of(request))
            .with("remedy", "call blob::stage() and keep its result until the commit returns");
      }
      BRAID_ASSIGN(const auto manifest, table::decode_blob_manifest(inserted->bytes));
      count.size_bytes = manifest.size_bytes;
    }
    count.references = request.operation == "unref" ? count.references - 1 : count.references + 1;
    Value::Object result = columnar::make_fields({{"digest", digest_of(request)},
                                                  {"size_bytes", count.size_bytes},
                                                  {"references", count.references}});
    Value::Object effect = result;
    if (inserted != nullptr) {
      columnar::append_field(effect, "manifest", *inserted);
    }
    return commit::Decision{std::move(effect), std::move(result)};
  }

  Status apply(std::string_view scope, const Value::Object& effect,
               commit::DomainWrites& writes) const override {
    const auto* const digest = find_field_as<std::string>(effect, "digest");
    const auto* const size = find_field_as<std::uint64_t>(effect, "size_bytes");
    const auto* const references = find_field_as<std::uint64_t>(effect, "references");
    const auto* const manifest = find_field_as<Blob>(effect, "manifest");
    if (digest == nullptr || size == nullptr || references == nullptr ||
        effect.names.size() != (manifest == nullptr ? 3U : 4U)) {
      return Error(ErrorCode::corrupt, "a blob effect cannot be read");
    }
    if (*references == 0) {
      writes.remove(scope, kCountPrefix + *digest);
      writes.remove(scope, kManifestPrefix + *digest);
      return Unit{};
    }
    base::ByteWriter count;
    count.u64(*size);
    count.u64(*references);
    writes.put(scope, kCountPrefix + *digest, count.view());
    if (manifest != nullptr) writes.put(scope, kManifestPrefix + *digest, manifest->bytes);
    return Unit{};
  }

  Result<QueryResult> read(const DomainRequest& request,
                           const commit::DomainView& view) const override {
    if (request.operation == "stat") return read_stat(request, view);
    if (request.operation == "list") return read_list(request, view);
    if (request.operation == "manifest") return read_manifest(request, view);
    return unknown_operation(request);
  }
};

}  // namespace
}  // namespace blob_rules

const commit::DomainHandler* blob_handler() {
  static const blob_rules::Handler handler;
  return &handler;
}

Error no_such_blob(std::string_view name_space, std::string_view digest) {
  return Error(ErrorCode::not_found, "the blob does not exist in this namespace")
      .with("namespace", std::string(name_space))
      .with("digest", std::string(digest));
}

Status for_each_blob_since(const manifest::Root& root, Position since,
                           const std::function<void(const table::BlobManifest&)>& visit) {
  std::string finished;  // version prefix of the last key whose version at `since` was visited
  const auto step = [&](std::string_view key) -> Status {
    if (!finished.empty() && key.starts_with(finished)) return Unit{};
    BRAID_ASSIGN(const state::DomainEntryKey entry, state::decode_domain_entry_key(key));
    if (!entry.key.starts_with(blob_rules::kManifestPrefix)) return Unit{};
    if (entry.position <= since) finished = key.substr(0, key.size() - state::kVersionSuffixBytes);
    const commit::DomainView view(root.view(), blob_rules::kName, entry.position);
    BRAID_ASSIGN(const auto value, view.get(entry.scope, entry.key));
    if (!value) return Unit{};
    BRAID_ASSIGN(const table::BlobManifest blob, table::decode_blob_manifest(*value));
    visit(blob);
    return Unit{};
  };
  Status status = Unit{};
  const std::string prefix = state::domain_prefix(blob_rules::kName);
  BRAID_TRY(root.view().scan(prefix, prefix, [&](std::string_view key, std::string_view) {
    status = step(key);
    return status.ok();
  }));
  return status;
}

Status for_each_blob(const manifest::Root& root,
                     const std::function<void(const table::BlobManifest&)>& visit) {
  const commit::DomainView view(root.view(), blob_rules::kName, root.position);
  BRAID_ASSIGN(const std::vector<std::string> scopes, view.scopes());
  const auto step = [&](std::string_view, std::string_view value) -> Result<bool> {
    BRAID_ASSIGN(const table::BlobManifest blob, table::decode_blob_manifest(value));
    visit(blob);
    return true;
  };
  for (const std::string& scope : scopes)
    BRAID_TRY(view.scan(scope, {blob_rules::kManifestPrefix}, step));
  return Unit{};
}

}  // namespace braid::domain
