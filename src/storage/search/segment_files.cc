// SPDX-License-Identifier: Apache-2.0
#include "storage/search/segment_files.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/util/hash.h"
#include "base/util/references.h"
#include "storage/search/field_values.h"
#include "storage/search/text_segment.h"

namespace braid::search {
namespace {

constexpr std::string_view kSegmentMagic = "BRAIDSG";
constexpr char kSegmentVersion = '1';
constexpr std::size_t kSegmentHeaderBytes = 64;
constexpr std::string_view kGraphSuffix = ".hnsw";

std::string segment_header(const base::Digest& subject, const Field& field, std::string_view body) {
  base::ByteWriter out;
  out.raw(kSegmentMagic);
  out.u8(kSegmentVersion);
  out.array(subject);
  out.u64(field.identity);
  out.u64(body.size());
  out.u64(base::xxh3_128(body).low);
  return std::move(out).take();
}

std::string_view body_of(std::string_view file) {
  return file.substr(std::min(file.size(), kSegmentHeaderBytes));
}

base::Digest digest_of_members(const GraphMembers& members) {
  base::Sha256 hash;
  for (const GraphMember& member : members) hash.update(base::as_view(member.fragment));
  return hash.finish();
}

}  // namespace

Result<SegmentBytes> segment_file(const table::Pin& pin,
                                  const std::shared_ptr<const table::Fragment>& fragment,
                                  const Field& field, const MayGoOn& may_go_on, Tally& tally) {
  std::vector<table::RowBlock> blocks(fragment->batch_count());
  std::uint32_t ordinal = 0;
  for (std::size_t i = 0; i < blocks.size(); ++i) {
    table::RowBlock& block = blocks[i];
    BRAID_ASSIGN(const std::size_t rows, fragment->batch_rows(i));
    block.rows = static_cast<std::uint32_t>(rows);
    block.source = fragment;
    block.batch = i;
    block.ordinal = std::exchange(ordinal, ordinal + block.rows);
  }
  if (field.kind == Kind::text) {
    BRAID_ASSIGN(std::string bytes, build_text_segment(blocks, field, may_go_on, &tally));
    bytes.insert(0, segment_header(pin.digest, field, bytes));
    return SegmentBytes::of(std::move(bytes));
  }
  BRAID_ASSIGN(const VectorSegment vectors, VectorSegment::of(blocks, field, may_go_on));
  const auto bytes = std::make_shared<env::LargeVector<char>>(kSegmentHeaderBytes);
  vectors.write(*bytes);
  const std::string_view file(bytes->data(), bytes->size());
  segment_header(pin.digest, field, body_of(file)).copy(bytes->data(), kSegmentHeaderBytes);
  return SegmentBytes{file, bytes};
}

std::string graph_file(std::string body, const Field& field) {
  body.insert(0, segment_header(digest_of_members(VectorGraph::members_in(body)), field, body));
  return body;
}

std::string segment_name(const base::Digest& fragment, const Field& field) {
  return fmt::format("{:.32}-{:016x}.seg", base::hex_of(fragment), field.identity);
}

std::string graph_name(const GraphMembers& members, const Field& field) {
  return fmt::format("{:.32}-{:016x}{}", base::hex_of(digest_of_members(members)), field.identity,
                     kGraphSuffix);
}

Result<std::string> build_text_segment(Blocks blocks, const Field& field, const MayGoOn& may_go_on,
                                       Tally* tally) {
  BRAID_ASSIGN(Analyzer analyzer, Analyzer::make(field.language));
  TextSegmentBuilder builder(std::move(analyzer), may_go_on);
  Texts texts;
  for (const table::RowBlock& block : blocks) {
    BRAID_ASSIGN(const BlockValues values, BlockValues::of(block, field));
    for (std::size_t row = 0; row < block.rows; ++row) {
      BRAID_TRY(values.read_texts(row, texts));
      BRAID_TRY(builder.add_all(texts));
      if (tally != nullptr) ++tally->done;
    }
  }
  return std::move(builder).finish();
}

std::string SegmentFiles::path_of(Kind kind, std::string_view name) const {
  return env::join(env::join(directory_, name_of(kind)), name);
}

Result<SegmentBytes> SegmentFiles::map(Kind kind, std::string_view name) const {
  const auto file = files_.map(path_of(kind, name));
  if (file) return SegmentBytes{(*file)->bytes(), *file};
  if (file.error().code() == ErrorCode::not_found) return SegmentBytes();
  return file.error();
}

Error SegmentFiles::unusable(Kind kind, std::string_view name, std::string_view bytes) const {
  const bool is_unknown = bytes.size() >= kSegmentHeaderBytes && bytes.starts_with(kSegmentMagic) &&
                          bytes[kSegmentMagic.size()] != kSegmentVersion;
  return Error(is_unknown ? ErrorCode::format_mismatch : ErrorCode::corrupt,
               fmt::format("a file of the {} index {}", name_of(kind),
                           is_unknown ? "has an unknown version" : "is damaged"))
      .with("file", path_of(kind, name))
      .with("remedy", fmt::format("run <@projection rebuild <graph|GRAPH> <name {0}|{0}>>"_refs,
                                  name_of(kind)));
}

Result<std::optional<SegmentBytes>> SegmentFiles::read(const base::Digest& fragment,
                                                       const Field& field) const {
  const std::string name = segment_name(fragment, field);
  BRAID_ASSIGN(const SegmentBytes file, map(field.kind, name));
  if (file.owner == nullptr) return std::optional<SegmentBytes>();
  const std::string_view body = body_of(file.bytes);
  if (!file.bytes.starts_with(segment_header(fragment, field, body)))
    return unusable(field.kind, name, file.bytes);
  return std::optional<SegmentBytes>({body, file.owner});
}

Result<VectorSegment::Pointer> SegmentFiles::read_vectors(const base::Digest& fragment,
                                                          const Field& field) const {
  BRAID_ASSIGN(const auto body, read(fragment, field));
  if (!body) return VectorSegment::Pointer();
  auto vectors = VectorSegment::open(*body);
  if (!vectors) return unusable(Kind::vector, segment_name(fragment, field));
  return std::make_shared<const VectorSegment>(*std::move(vectors));
}

Result<VectorGraph::Pointer> SegmentFiles::read_graph(
    const std::string& name, const Field& field,
    const std::function<Result<VectorSegment::Pointer>(const base::Digest&)>& vectors_of) const {
  BRAID_ASSIGN(const SegmentBytes file, map(Kind::vector, name));
  if (file.owner == nullptr) return VectorGraph::Pointer();
  const std::string_view body = body_of(file.bytes);
  GraphMembers members = VectorGraph::members_in(body);
  if (name != graph_name(members, field) ||
      !file.bytes.starts_with(segment_header(digest_of_members(members), field, body)))
    return unusable(Kind::vector, name, file.bytes);
  for (GraphMember& member : members) {
    BRAID_ASSIGN(member.vectors, vectors_of(member.fragment));
    if (member.vectors == nullptr) return VectorGraph::Pointer();
  }
  auto graph = VectorGraph::open({body, file.owner}, std::move(members), field.metric);
  if (!graph) return unusable(Kind::vector, name);
  return std::make_shared<const VectorGraph>(*std::move(graph));
}

Result<std::vector<std::string>> SegmentFiles::graph_names(const Field& field) const {
  auto names = files_.list(env::join(directory_, name_of(Kind::vector)));
  if (!names && names.error().code() == ErrorCode::not_found) return std::vector<std::string>();
  const std::string suffix = fmt::format("{:016x}{}", field.identity, kGraphSuffix);
  if (names)
    std::erase_if(*names, [&](const std::string& name) { return !name.ends_with(suffix); });
  return names;
}

Result<VectorGraph::Trailer> SegmentFiles::trailer_of(const std::string& name) const {
  BRAID_ASSIGN(const SegmentBytes file, map(Kind::vector, name));
  return VectorGraph::trailer_in(body_of(file.bytes));
}

Result<GraphMembers> SegmentFiles::members_of(const std::string& name) const {
  if (!name.ends_with(kGraphSuffix)) return GraphMembers();
  BRAID_ASSIGN(const SegmentBytes file, map(Kind::vector, name));
  GraphMembers members = VectorGraph::members_in(body_of(file.bytes));
  if (!name.starts_with(fmt::format("{:.32}", base::hex_of(digest_of_members(members)))))
    members.clear();
  return members;
}

Result<std::vector<GraphMembers>> SegmentFiles::members_of(
    std::span<const std::string> names) const {
  std::vector<GraphMembers> graphs;
  for (const std::string& name : names) {
    BRAID_ASSIGN(GraphMembers members, members_of(name));
    if (!members.empty()) graphs.push_back(std::move(members));
  }
  std::ranges::stable_sort(graphs, {}, vector_count);
  return graphs;
}

}  // namespace braid::search
