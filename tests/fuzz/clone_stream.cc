// SPDX-License-Identifier: Apache-2.0
// An input is a stream, whose checksums are also tried repaired. After a first byte below kModes,
// it is a list of edits to the frames of a real push or pull, after which the origin must verify.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <unistd.h>

#include "base/util/assert.h"
#include "support/clone_fixture.h"
#include "txn/clone/erased_ids.h"
#include "txn/clone/messages.h"

namespace {

namespace base = braid::base;
namespace clones = braid::clones;
using braid::ErrorCode;
using braid::Graph;
using braid::clone_test::Frames;
using braid::clone_test::frames_of;
using braid::clone_test::stream_of;
using braid::clone_test::Tamper;
using braid::clone_test::tampered;
using braid::clone_test::write_cypher;

constexpr std::uint8_t kModes = 4;
constexpr std::string_view kFuzzedSchema = R"(
node Shop { name: String @key  n: I64?  code: String? @unique  tags: [String]?  v: Vector(2)? }
node Part { data: Blob?  doc: Json?  day: Date?  kind: enum(a, b)? }
edge HAS: Shop -> Part @card(0..2) { n: F64? })";

void read_stream(std::string_view bytes) {
  static_cast<void>(clones::decode_erased_ids(bytes).ok());
  clones::Stream stream;
  if (!stream.append(bytes) || !stream.seal()) return;
  static_cast<void>(clones::decode_request(stream.message()).ok());
  static_cast<void>(clones::decode_reply(stream.message()).ok());
  for (const auto& write : stream.writes()) static_cast<void>(read_head(stream, write).ok());
}

/// An edit has a frame, an offset from its end, a number of bytes to remove, and their replacement.
void edit_frames(std::string& stream, std::string_view edits) {
  Frames frames = frames_of(stream);
  for (base::ByteReader in(edits); in.remaining() > 0 && !frames.empty();) {
    std::string& payload = frames[in.u8() % frames.size()].second;
    const std::size_t offset = payload.size() - in.u16() % (payload.size() + 1);
    const std::size_t removed = in.u8() % 16;
    payload.replace(offset, removed, in.raw(in.u8() % 16));
  }
  stream = stream_of(frames);
}

void change(Graph& graph, const std::string& name) {
  for (const std::string& text :
       {"MERGE (s:Shop {name: '" + name + "'}) SET s.tags = ['x'], s.v = [1.0, 2.0], s.code = '" +
            name + "' CREATE (s)-[:HAS {n: 0.5}]->(:Part {day: date('2020-01-02'), kind: 'a'})",
        "CREATE CONSTRAINT " + name + " FOR (s:Shop) REQUIRE s.n IS UNIQUE",
        std::string("MATCH (s:Shop {name: 'old'}) DETACH DELETE s")})
    BRAID_ASSERT(write_cypher(graph, text).ok());
}

void transfer_edited(std::uint8_t mode, std::string_view edits) {
  const std::filesystem::path path =
      std::filesystem::temp_directory_path() / ("braid-fuzz-clone-" + std::to_string(getpid()));
  std::filesystem::remove_all(path);
  const bool is_push = (mode & 1U) != 0;
  Graph origin = *Graph::in_memory((mode & 2U) != 0 ? kFuzzedSchema : "schemaless");
  BRAID_ASSERT(write_cypher(origin, "CREATE (:Shop {name: 'old'})-[:HAS]->(:Part)").ok());
  BRAID_ASSERT(clone_graph(origin_at(origin), path.string(), {}).ok());
  Graph clone = *Graph::open(path.string());
  change(is_push ? clone : origin, "new");
  const Tamper edit = [&](std::string& stream) { edit_frames(stream, edits); };
  const auto done =
      is_push ? push(clone, tampered(origin, edit, {})) : pull(clone, tampered(origin, {}, edit));
  BRAID_ASSERT(done.ok() || (!edits.empty() && done.error().code() != ErrorCode::internal));
  // A clone trusts the constraints of its origin, but an origin trusts nothing.
  const auto report = (is_push ? origin : clone).verify();
  BRAID_ASSERT(report.ok() && (report->findings.empty() || (!is_push && !edits.empty())));
  BRAID_ASSERT(clone.close().ok());
  std::filesystem::remove_all(path);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view input(reinterpret_cast<const char*>(data), size);
  if (input.empty() || data[0] >= kModes) {
    read_stream(input);
    read_stream(stream_of(frames_of(input)));
  } else {
    transfer_edited(data[0], input.substr(1));
  }
  return 0;
}
