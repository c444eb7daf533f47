// SPDX-License-Identifier: Apache-2.0
// Functions that the caller gives to the library throw: the call ends with an error, the process
// goes on, and the graph stays as it was.
#include <stdexcept>

#include "support/graph_fixture.h"

namespace braid::graph_test {
namespace {

/// "function: cause" of a call that was cancelled.
template <class T>
std::string thrown_in(const Result<T>& result) {
  if (result || result.error().code() != ErrorCode::cancelled) return text_of(result);
  return *result.error().detail("function") + ": " + *result.error().detail("cause");
}

class Callbacks : public testing::Test {
 protected:
  Callbacks() {
    std::string text;
    // More than one MiB, so that progress is told of while there is more to read.
    for (int i = 0; i < 30'000; ++i) text += item(fmt::format("n{}", i), i);
    text_ = std::move(text);
  }
  void expect_untouched() {
    EXPECT_TRUE(graph_.log()->empty());
    EXPECT_EQ(findings_of(graph_.verify()), "");
  }

  Graph graph_ = *Graph::in_memory(kSchema);
  std::string text_;
};

TEST_F(Callbacks, SourceThatThrowsAfterAnyNumberOfReadsThenTheLoadIsRefused) {
  for (const int good_reads : {0, 1, 2, 7}) {
    std::vector<LoadSource> sources = rows_of(text_);
    sources[0].read = [good_reads, reads = 0, read = sources[0].read](
                          char* out, std::size_t size) mutable -> Result<std::size_t> {
      if (reads++ == good_reads) throw std::runtime_error("the line was cut");
      return read(out, size);
    };
    EXPECT_EQ(thrown_in(graph_.load(std::move(sources))), "source: the line was cut");
    expect_untouched();
  }
}

TEST_F(Callbacks, ProgressThatThrowsAtAnyCallThenTheLoadIsRefused) {
  int calls = 0;
  LoadOptions options;
  options.progress = [&calls](const LoadProgress&) { ++calls; };
  {
    Graph other = *Graph::in_memory(kSchema);
    ASSERT_GOOD(other.load(rows_of(text_), options));
  }
  ASSERT_GT(calls, 2);
  for (int at = 0; at < calls; ++at) {
    options.progress = [at, told = 0](const LoadProgress&) mutable {
      if (told++ == at) throw 7;
    };
    EXPECT_EQ(thrown_in(graph_.load(rows_of(text_), options)), "progress: unknown") << at;
    expect_untouched();
  }
}

TEST_F(Callbacks, SourceThatClosesTheGraphOfARetryThenItIsAnsweredAllTheSame) {
  ASSERT_GOOD(graph_.load(rows_of(text_), keyed("k")));
  std::vector<LoadSource> sources = rows_of(text_);
  sources[0].read = [this, read = sources[0].read](char* out, std::size_t size) {
    EXPECT_GOOD(graph_.close());
    return read(out, size);
  };
  const auto again = graph_.load(std::move(sources), keyed("k"));
  ASSERT_GOOD(again);
  EXPECT_TRUE(again->replayed);
}

TEST_F(Callbacks, GraphThatIsClosedWhileALoadReadsThenItsSourceIsAskedNoMore) {
  int reads = 0;
  std::vector<LoadSource> sources = rows_of(text_);
  sources[0].read = [&, read = sources[0].read](char* out, std::size_t size) {
    if (++reads == 3) EXPECT_GOOD(graph_.close());
    return read(out, size);
  };
  EXPECT_EQ(code_of(graph_.load(std::move(sources))), ErrorCode::unavailable);
  EXPECT_EQ(reads, 3);
}

TEST_F(Callbacks, SinkThatThrowsThenTheExportEnds) {
  ASSERT_GOOD(graph_.load(rows_of(text_)));
  const Snapshot snapshot = *graph_.read();
  const ExportSink sink = [](std::string_view) -> Status { throw std::logic_error("full"); };
  const std::string query = "query q() { match { $i: Item } return { $i.count } }";

  EXPECT_EQ(thrown_in(snapshot.export_jsonl({}, sink)), "sink: full");
  EXPECT_EQ(thrown_in(snapshot.export_arrow("Item", sink)), "sink: full");
  EXPECT_EQ(thrown_in(snapshot.query_arrow(query, {}, {}, sink)), "sink: full");
}

TEST_F(Callbacks, SourceThatIsNoneOrSaysTooMuchThenTheLoadIsRefused) {
  std::vector<LoadSource> none(1);
  EXPECT_EQ(code_of(graph_.load(std::move(none))), ErrorCode::cancelled);
  std::vector<LoadSource> sources(1);
  sources[0].read = [](char*, std::size_t size) -> Result<std::size_t> { return size + 1; };
  EXPECT_EQ(code_of(graph_.load(std::move(sources))), ErrorCode::bad_request);
  expect_untouched();
}

}  // namespace
}  // namespace braid::graph_test
