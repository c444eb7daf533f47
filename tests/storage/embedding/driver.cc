// SPDX-License-Identifier: Apache-2.0
// embedding_driver GRAPH URL: lets library_test.py make concurrent calls on one handle. Each input
// line, "CALL TEXT", runs on its own thread and prints "ok" or an error code when it ends.
#include <iostream>
#include <memory>
#include <mutex>
#include <string>
#include <thread>
#include <vector>

#include "braid/braid.h"

namespace {

template <class T>
std::string outcome(const braid::Result<T>& result) {
  return result ? "ok" : std::string(name_of(result.error().code()));
}

std::string run(braid::Graph& graph, const braid::Cancellation& cancellation,
                const std::string& line) {
  const std::string call = line.substr(0, line.find(' '));
  const std::string text = line.substr(line.find(' ') + 1);
  const braid::AddNode document{{"Doc"}, {{"name", "a"}, {"text", text}}};
  if (call == "apply") return outcome(graph.apply({document}));
  if (call == "replace") {
    const braid::AddNode chunk{{"Chunk"}, {{"text", text}}};
    return outcome(graph.replace({{document, chunk}}, graph.read()->version()));
  }
  if (call == "load") return outcome(graph.load({braid::LoadSource::from_text("a.jsonl", text)}));
  if (call == "backfill") return outcome(braid::backfill_embeddings(graph, {.actor = text}));
  if (call == "close") return outcome(graph.close());
  if (call == "cancel") {
    cancellation.cancel();
    return "ok";
  }
  braid::MutateOptions options;
  options.language = braid::Language::kCypher;
  options.cancellation = cancellation;
  if (call == "guest") options.actor = "guest";
  if (call == "keyed") options.key = "k";
  if (call == "transaction")
    return outcome(graph.commit({{braid::kv::put("k", "v")}, text}, options));
  return outcome(graph.execute(text, {}, options));
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 3) return 2;
  braid::OpenOptions options;
  options.embedding = std::make_shared<braid::EmbeddingOptions>(braid::EmbeddingOptions{argv[2]});
  options.authorise = [](const braid::Access& access) { return access.actor != "guest"; };
  auto graph = braid::Graph::open(argv[1], options);
  if (!graph) return 1;
  const braid::Cancellation cancellation;
  std::mutex output;
  std::vector<std::jthread> threads;
  std::cin.tie(nullptr);
  for (std::string line; std::getline(std::cin, line);) {
    threads.emplace_back([&, line] {
      const std::string result = run(*graph, cancellation, line);
      const std::scoped_lock lock(output);
      std::cout << result << '\n' << std::flush;
    });
  }
  return 0;
}
