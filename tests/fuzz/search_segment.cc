// SPDX-License-Identifier: Apache-2.0
// Reads the input as a text segment, a vector segment and a vector graph, and indexes it as a text,
// which must then be found by itself.
#include <algorithm>
#include <array>
#include <cstdint>
#include <cstdlib>

#include "storage/search/text_search.h"
#include "storage/search/vector_graph.h"

namespace braid::search {
namespace {

/// Returns in how many of the five modes the only row is found.
std::size_t search_body(std::string body, const std::string& query) {
  const auto segment = TextSegment::open(SegmentBytes::of(std::move(body)), 1);
  if (!segment) return 0;
  TextView view{.language = "english", .documents = 1, .words = 1};
  view.parts.push_back(
      {0, std::make_shared<TextSegment>(*segment), std::make_shared<std::vector<RowNumber>>(1)});
  view.unflushed.set(0, 1);
  std::size_t found = 0;
  using enum TextQuery::Mode;
  for (const auto mode : {any, all, phrase, prefix, fuzzy}) {
    if (const auto hits = find_text(view, {query, mode}, table::go_on)) found += hits->size();
  }
  return found;
}

void check_text(std::string_view bytes) {
  search_body(std::string(bytes), "a graph runs");
  const std::string text = std::string(bytes.substr(0, 400)) + " graph";
  TextSegmentBuilder builder(*Analyzer::make("english"));
  if (!builder.add(text)) std::abort();
  std::string body = std::move(builder).finish();
  if (search_body(body, text) != 5) std::abort();
  if (bytes.size() < 2) return;
  body[static_cast<std::uint8_t>(bytes[0]) % body.size()] = bytes[1];
  search_body(body, text);
}

// Each byte becomes one number, so that links are often in range.
void check_vectors(std::string_view bytes) {
  constexpr std::size_t kNodes = 24;
  std::array<float, kNodes> values{};
  VectorSegment vectors{1};
  for (std::uint32_t i = 0; i < kNodes; ++i) {
    values[i] = static_cast<float>(i);
    vectors.values.push_back(&values[i]);
    vectors.rows.push_back(i);
  }
  base::ByteWriter body;
  for (const char byte : bytes) body.u32(static_cast<std::uint8_t>(byte) - 1U);
  if (const auto segment = VectorSegment::open(SegmentBytes::of(body.view()))) {
    env::LargeVector<char> again;
    segment->write(again);
    if (!std::ranges::equal(again, body.view())) std::abort();
  }
  GraphMembers members = VectorGraph::members_in(body.view());
  for (GraphMember& member : members) member.vectors = std::make_shared<VectorSegment>(vectors);
  const auto graph = VectorGraph::open(SegmentBytes::of(body.view()), members, Metric::l2);
  if (!graph) return;
  const auto number_of = [](std::uint32_t member, std::uint32_t row) {
    return (100 * member) + row;
  };
  std::size_t visits = 0;
  const auto hits = graph->search({values.data(), 2, 4 * kNodes, number_of}, visits);
  if (hits && (hits->size() < 2 || hits->front().row == hits->back().row)) std::abort();
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  check_text(bytes);
  check_vectors(bytes);
  return 0;
}

}  // namespace braid::search
