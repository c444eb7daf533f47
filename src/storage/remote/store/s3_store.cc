// SPDX-License-Identifier: Apache-2.0
// Objects below a prefix of an S3 bucket.
#include <algorithm>
#include <array>
#include <atomic>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/crew.h"
#include "base/env/real.h"
#include "base/util/ascii.h"
#include "storage/remote/store/back_ends.h"
#include "storage/remote/store/location.h"
#include "storage/remote/store/s3_client.h"
#include "storage/remote/store/s3_xml.h"

namespace braid::store {
namespace {

constexpr std::size_t kPartBytes = std::size_t{8} << 20;
constexpr std::size_t kPartsMax = 10'000;
constexpr std::size_t kUploadThreads = 4;
constexpr std::size_t kRemoveThreads = 8;
constexpr std::size_t kS3PageKeys = 1000;
/// Identifies a multipart upload's object after the reply to its completion was lost.
constexpr const char* kUploadHeader = "x-amz-meta-braid-upload";

Error malformed_reply(std::string_view expected) {
  return {ErrorCode::unavailable, fmt::format("the server's reply lacks a valid {}", expected)};
}

/// An ETag that is too short for a digest may be the same for different contents.
std::string fingerprint_of(const std::string& etag) { return etag.size() < 32 ? "" : etag; }

/// `unavailable` unless the reply has the range that was asked for, or the whole object.
Result<ObjectRange> range_in(env::HttpResponse reply, std::uint64_t offset, std::uint64_t size) {
  if (reply.status != 206) return ObjectRange{reply.body.size(), 0, std::move(reply.body)};
  const std::string stated = header_of(reply, "content-range");
  const auto total = base::parse_number<std::uint64_t>(stated.substr(stated.find('/') + 1));
  if (!total || *total <= offset) return malformed_reply("Content-Range");
  size = std::min(size, *total - offset);
  if (stated != fmt::format("bytes {}-{}/{}", offset, offset + size - 1, *total))
    return malformed_reply("Content-Range");
  if (reply.body.size() != size) return malformed_reply("range");
  return ObjectRange{*total, offset, std::move(reply.body)};
}

class S3Store final : public ObjectStore {
 public:
  S3Store(env::Workers& workers, S3Location location, AwsSettings settings, BucketAddress address)
      : workers_(workers),
        location_(std::move(location)),
        client_(std::move(settings), std::move(address)) {}

  Status put(std::string_view key, std::string_view bytes) override {
    BRAID_ASSIGN(const std::string path, path_of(key));
    if (bytes.size() > 2 * kPartBytes) return put_in_parts(path, bytes);
    BRAID_TRY(send({.kind = "s3.put", .method = "PUT", .key = path, .body = bytes}));
    return Unit{};
  }

  /// Never in parts: check_conditional_writes() vouches only for a single PUT.
  Result<bool> put_if_absent(std::string_view key, std::string_view bytes) override {
    BRAID_ASSIGN(const std::string path, path_of(key));
    BRAID_ASSIGN(const auto response,
                 send({"s3.put", "PUT", path, {}, {{"if-none-match", "*"}}, bytes},
                      ErrorCode::precondition_failed));
    return response.status != 0;
  }

  Result<std::optional<std::string>> get(std::string_view key) override {
    std::string bytes;
    BRAID_ASSIGN(const bool exists, fetch(key, pieces_into(bytes)));
    if (!exists) return std::nullopt;
    return std::optional(std::move(bytes));
  }

  Result<bool> download(std::string_view key, env::File& to) override {
    return fetch(key, pieces_into(to));
  }

  Result<std::optional<ObjectRange>> get_range(std::string_view key, std::uint64_t offset,
                                               std::uint64_t size) override {
    BRAID_ASSIGN(const std::string path, path_of(key));
    S3Request request{"s3.get", "GET", path};
    request.headers["range"] = fmt::format("bytes={}-{}", offset, offset + size - 1);
    Retry retry = client_.retry(Effect::kRead);
    ObjectRange range{0, offset, {}};
    const Status status = retry.run([&]() -> Status {
      BRAID_ASSIGN(env::HttpResponse response, client_.send(request, retry));
      BRAID_ASSIGN(range, range_in(std::move(response), offset, size));
      return Unit{};
    });
    if (status) return std::optional(std::move(range));
    if (status.error().code() == ErrorCode::not_found) return std::nullopt;
    const std::string* const refusal = status.error().detail("status");
    if (refusal == nullptr || *refusal != "416") return located(status.error(), path);
    BRAID_ASSIGN(const auto object_bytes, this->size(key));  // the object ends before `offset`
    if (!object_bytes) return std::nullopt;
    if (*object_bytes > offset) return located(malformed_reply("range"), path);
    return std::optional(ObjectRange{*object_bytes, offset, {}});
  }

  Result<std::optional<std::uint64_t>> size(std::string_view key) override {
    BRAID_ASSIGN(const std::string path, path_of(key));
    const auto response = get_first_byte(path);
    if (!response) {
      const std::string* const status = response.error().detail("status");
      if (status != nullptr && *status == "416") return std::uint64_t{0};  // it has no first byte
      return response.error();
    }
    if (response->status == 0) return std::nullopt;
    if (response->status != 206) return response->body.size();
    const std::string range = header_of(*response, "content-range");
    const auto total = base::parse_number<std::uint64_t>(range.substr(range.find('/') + 1));
    if (!total) return located(malformed_reply("Content-Range"), path);
    return total;
  }

  Result<std::vector<ObjectInfo>> list(const Listing& listing) override {
    BRAID_TRY(check_prefix(listing.prefix));
    std::vector<ObjectInfo> found;
    const std::string prefix = location_.prefix + listing.prefix;
    const std::string after = location_.prefix + listing.start_after;
    S3Request request{"s3.list", "GET", "", {{"list-type", "2"}, {"prefix", prefix}}};
    if (after > prefix) {
      if (!after.starts_with(prefix)) return found;
      request.query["start-after"] = after;
    }
    while (found.size() < listing.count_max) {
      request.query["max-keys"] =
          std::to_string(std::min(kS3PageKeys, listing.count_max - found.size()));
      BRAID_ASSIGN(S3Document page, request_document(request, Effect::kRead, "ListBucketResult"));
      for (const ObjectInfo& object : page.objects) {
        // Consoles create a key that ends with '/' for a folder.
        if (object.key.starts_with(prefix) && object.key > after && !object.key.ends_with('/'))
          found.push_back({object.key.substr(location_.prefix.size()), object.size_bytes,
                           listing.with_fingerprints ? fingerprint_of(object.fingerprint) : ""});
      }
      if (page.fields["IsTruncated"] != "true") break;
      // MinIO answers a continuation token by building a cache of the whole listing.
      const bool by_key = !page.objects.empty() && !request.query.contains("continuation-token");
      const std::string& next =
          by_key ? page.objects.back().key : page.fields["NextContinuationToken"];
      if (std::exchange(request.query[by_key ? "start-after" : "continuation-token"], next) ==
              next ||
          next.empty())
        return located(malformed_reply("continuation of the listing"), prefix);
    }
    std::ranges::sort(found, {}, &ObjectInfo::key);
    found.resize(std::min(found.size(), listing.count_max));
    return found;
  }

  Status remove(std::string_view key) override {
    BRAID_ASSIGN(const std::string path, path_of(key));
    BRAID_TRY(send({"s3.delete", "DELETE", path}, ErrorCode::not_found));
    return Unit{};
  }

  Status remove_all(std::span<const std::string> keys) override {
    while (!keys.empty()) {
      const auto batch = keys.first(std::min(keys.size(), kRemoveBatchKeys));
      keys = keys.subspan(batch.size());
      BRAID_TRY(batch.size() == 1 || lacks_batch_delete_ ? remove_each(batch)
                                                         : remove_batch(batch));
    }
    return Unit{};
  }

  Versioning versioning() override {
    if (client_.has_seen_versions()) return Versioning::kOn;
    const auto reply = send({"s3.versioning", "GET", "", {{"versioning", ""}}});
    auto document = parse_s3_document(reply ? reply->body : "").value_or(S3Document{});
    if (document.root != "VersioningConfiguration") return Versioning::kUnknown;
    const std::string& status = document.fields["Status"];
    return status == "Enabled" || status == "Suspended" ? Versioning::kOn : Versioning::kOff;
  }

  bool has_seen_versions() const override { return client_.has_seen_versions(); }

  Result<std::vector<ObjectVersion>> list_versions(std::string_view key_prefix,
                                                   std::size_t count_max) override {
    const std::string prefix = location_.prefix + std::string(key_prefix);
    S3Request request{"s3.list_versions", "GET", "", {{"versions", ""}, {"prefix", prefix}}};
    request.query["max-keys"] = std::to_string(std::min(kS3PageKeys, count_max));
    BRAID_ASSIGN(S3Document page, request_document(request, Effect::kRead, "ListVersionsResult"));
    std::erase_if(page.versions, [&](const auto& found) { return !found.key.starts_with(prefix); });
    for (ObjectVersion& version : page.versions) version.key.erase(0, location_.prefix.size());
    return std::move(page.versions);
  }

  Status remove_version(const ObjectVersion& version) override {
    BRAID_ASSIGN(const std::string path, path_of(version.key));
    const auto removed = send({"s3.delete_version", "DELETE", path, {{"versionId", version.id}}},
                              ErrorCode::not_found);
    if (!removed) return removed.error();
    return Unit{};
  }

 private:
  struct Received {
    std::uint64_t size_bytes = 0;
    std::string etag;
    /// The most that any attempt reached.
    std::uint64_t furthest_bytes = 0;
  };

  Status remove_each(std::span<const std::string> keys) {
    std::vector<Status> outcomes(keys.size(), Unit{});
    std::atomic<bool> has_failed = false;
    env::Crew(workers_, kRemoveThreads).run(keys.size(), [&](std::size_t i) {
      if (!has_failed) outcomes[i] = remove(keys[i]);
      if (!outcomes[i]) has_failed = true;
    });
    for (const Status& outcome : outcomes) BRAID_TRY(outcome);
    return Unit{};
  }

  /// What DeleteObjects leaves is removed by single requests, which retry or report the cause.
  Status remove_batch(std::span<const std::string> keys) {
    std::string body = "<Delete><Quiet>true</Quiet>";
    for (const std::string& key : keys) {
      BRAID_ASSIGN(const std::string path, path_of(key));
      body += fmt::format("<Object><Key>{}</Key></Object>", base::escape_xml(path));
    }
    body += "</Delete>";
    S3Request request{"s3.delete_batch", "POST", "", {{"delete", ""}}, {}, body};
    request.headers.emplace("content-type", "application/xml");
    const auto reply = request_document(request, Effect::kBulkWrite, "DeleteResult");
    if (!reply) {
      BRAID_TRY(remove_each(keys));
      if (reply.error().kind() != ErrorKind::kUnavailable) lacks_batch_delete_ = true;
      return Unit{};
    }
    std::vector<std::string> left;
    for (const std::string& path : reply->refused_keys) {
      left.push_back(path.substr(std::min(location_.prefix.size(), path.size())));
      if (std::ranges::find(keys, left.back()) == keys.end()) return remove_each(keys);
    }
    return remove_each(left);
  }

  Result<std::string> path_of(std::string_view key) const {
    BRAID_TRY(check_key(key));
    return location_.prefix + std::string(key);
  }

  Error located(const Error& error, const std::string& path) const {
    return error
        .prefixed(
            fmt::format("s3://{}/{}", location_.bucket, path.empty() ? location_.prefix : path))
        .with("endpoint", client_.endpoint());
  }

  /// With retries. The error `expected` gives a response with status 0.
  Result<env::HttpResponse> send(const S3Request& request,
                                 std::optional<ErrorCode> expected = std::nullopt) {
    Retry retry =
        client_.retry(request.method == "GET" ? Effect::kRead : effect_of_writing(request.body));
    env::HttpResponse response;
    const Status status = retry.run([&]() -> Status {
      auto reply = client_.send(request, retry);
      if (!reply && reply.error().code() == expected) return Unit{};
      BRAID_ASSIGN(response, std::move(reply));
      // A proxy's own page with status 200 must not acknowledge a write.
      if (request.method == "PUT" && !response.headers.contains("etag"))
        return malformed_reply("ETag");
      return Unit{};
    });
    if (!status) return located(status.error(), request.key);
    return response;
  }

  /// With retries, also of a reply that is not the expected document.
  Result<S3Document> request_document(const S3Request& request, Effect effect,
                                      std::string_view root) {
    Retry retry = client_.retry(effect);
    S3Document document;
    const Status status = retry.run([&]() -> Status {
      BRAID_ASSIGN(const auto response, client_.send(request, retry));
      document = parse_s3_document(response.body).value_or(S3Document{});
      if (document.root == root) return Unit{};
      return malformed_reply(root).with("s3_code", document.fields["Code"].substr(0, 100));
    });
    if (!status) return located(status.error(), request.key);
    return document;
  }

  /// Not HEAD, whose reply does not tell a missing bucket from an absent key.
  Result<env::HttpResponse> get_first_byte(const std::string& path) {
    return send({"s3.get", "GET", path, {}, {{"range", "bytes=0-0"}}}, ErrorCode::not_found);
  }

  Result<bool> fetch(std::string_view key, const env::PieceVisitor& visit) {
    BRAID_ASSIGN(const std::string path, path_of(key));
    Retry retry = client_.retry(Effect::kRead);
    Received received;
    const Status status = retry.run([&] { return fetch_rest(path, received, retry, visit); });
    if (status || status.error().code() == ErrorCode::not_found) return status.ok();
    return located(status.error(), path);
  }

  /// One attempt, which continues where the previous one was cut off.
  Status fetch_rest(const std::string& path, Received& received, Retry& retry,
                    const env::PieceVisitor& visit) {
    S3Request request{"s3.get", "GET", path};
    if (received.size_bytes > 0 && !received.etag.empty()) {
      request.headers = {{"range", fmt::format("bytes={}-", received.size_bytes)},
                         {"if-match", received.etag}};
    }
    const auto opened = client_.open(request, retry);
    if (!opened) {
      if (request.headers.empty() || opened.error().kind() == ErrorKind::kUnavailable)
        return opened.error();
      received.etag.clear();
      return Error(ErrorCode::unavailable, "the object changed while it was read");
    }
    env::HttpStream& stream = **opened;
    if (stream.head().status != 206) {
      if (received.size_bytes > 0) BRAID_TRY(visit(0, ""));
      received = {0, header_of(stream.head(), "etag"), received.furthest_bytes};
    }
    std::array<char, 65'536> buffer{};
    while (true) {
      BRAID_ASSIGN(const std::size_t count, stream.read(buffer.data(), buffer.size()));
      if (count == 0) return Unit{};
      BRAID_TRY(visit(received.size_bytes, {buffer.data(), count}));
      received.size_bytes += count;
      if (received.size_bytes <= received.furthest_bytes) continue;
      received.furthest_bytes = received.size_bytes;
      retry.note_progress();
    }
  }

  Status put_in_parts(const std::string& path, std::string_view bytes) {
    const std::string mark = std::to_string(env::system_random().u64());
    S3Request begin{"s3.multipart", "POST", path, {{"uploads", ""}}, {{kUploadHeader, mark}}};
    // S3 accepts the SHA-256 of a part only if it is announced here and repeated on completion.
    if (uses_sha256_checksums()) begin.headers["x-amz-checksum-algorithm"] = "SHA256";
    BRAID_ASSIGN(S3Document begun,
                 request_document(begin, Effect::kWrite, "InitiateMultipartUploadResult"));
    const std::string id = begun.fields["UploadId"];
    if (id.empty()) return located(malformed_reply("UploadId"), path);
    Status status = upload_and_complete(path, id, mark, bytes);
    // If this fails too, the parts stay until a lifecycle rule of the bucket removes them.
    if (!status) std::ignore = send({"s3.multipart", "DELETE", path, {{"uploadId", id}}});
    return status;
  }

  Status upload_and_complete(const std::string& path, const std::string& id, std::string_view mark,
                             std::string_view bytes) {
    const std::size_t part_bytes = std::max(kPartBytes, (bytes.size() / kPartsMax) + 1);
    std::vector<Result<env::HttpResponse>> replies((bytes.size() + part_bytes - 1) / part_bytes,
                                                   env::HttpResponse{});
    std::atomic<bool> has_failed = false;
    env::Crew(workers_, kUploadThreads).run(replies.size(), [&](std::size_t i) {
      if (has_failed) return;
      S3Request part{"s3.put_part", "PUT", path};
      part.query = {{"partNumber", std::to_string(i + 1)}, {"uploadId", id}};
      part.body = bytes.substr(i * part_bytes, part_bytes);
      replies[i] = send(part);
      if (!replies[i]) has_failed = true;
    });
    std::string parts = "<CompleteMultipartUpload>";
    for (std::size_t i = 0; i < replies.size(); ++i) {
      if (!replies[i]) return replies[i].error();
      parts += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag>", i + 1,
                           base::escape_xml(header_of(*replies[i], "etag")));
      if (uses_sha256_checksums()) {
        parts += fmt::format("<ChecksumSHA256>{}</ChecksumSHA256>",
                             sha256_checksum(bytes.substr(i * part_bytes, part_bytes)));
      }
      parts += "</Part>";
    }
    parts += "</CompleteMultipartUpload>";
    S3Request complete{"s3.multipart", "POST", path, {{"uploadId", id}}, {}, parts};
    complete.headers.emplace("content-type", "application/xml");
    complete.is_slow = true;
    const auto completed =
        request_document(complete, Effect::kBulkWrite, "CompleteMultipartUploadResult");
    if (completed) return Unit{};
    const auto stored = get_first_byte(path);
    if (stored && header_of(*stored, kUploadHeader) == mark) return Unit{};
    return completed.error();
  }

  env::Workers& workers_;
  const S3Location location_;
  S3Client client_;
  std::atomic<bool> lacks_batch_delete_{false};
};

}  // namespace

Result<std::shared_ptr<ObjectStore>> open_s3(const env::Env& env, std::string_view location) {
  BRAID_ASSIGN(S3Location parsed, parse_s3_location(location));
  BRAID_ASSIGN(AwsSettings settings, load_aws_settings());
  BRAID_ASSIGN(BucketAddress address,
               bucket_address(settings.endpoint, settings.aws_host, parsed.bucket));
  return std::make_shared<S3Store>(env.workers, std::move(parsed), std::move(settings),
                                   std::move(address));
}

}  // namespace braid::store
