// SPDX-License-Identifier: Apache-2.0
// Records an inspection in one commit: a node, its vector, a photo, measurements and a message.
// Run it twice on the same directory: the second run receives the receipt of the first.
#include "braid/cross_modal.h"

#include <cstdio>
#include <string>

#include "braid/broker.h"

namespace {

constexpr const char* kSchema =
    "node Pump { name: String @key  photo: String  sound: Vector(3)?  peak: F64? }";

braid::Result<braid::Receipt> record_inspection(braid::Graph& graph) {
  braid::MutateOptions options;
  options.key = "inspection-17";
  options.language = braid::Language::kCypher;
  BRAID_ASSIGN(auto transaction, braid::CrossModalTransaction::begin(graph, options));

  BRAID_ASSIGN(const std::string photo,
               transaction.put_blob(braid::LoadSource::from_text("photo", "pixels")));
  BRAID_TRY(transaction.apply({braid::AddNode{{"Pump"}, {{"name", "p1"}, {"photo", photo}}}}));
  BRAID_TRY(transaction.set_vector({"p1"}, "sound", {0.5F, 0.25F, 1.5F}));
  BRAID_TRY(transaction.append({"pressure", "Pump:p1"},
                               {{{1'798'000'000'000}, 2.5}, {{1'798'000'060'000}, 3.5}}));
  // This statement reads the staged node and the staged measurements.
  const auto updated = transaction.execute(
      "MATCH (p:Pump {name: 'p1'}) CALL series.range(p, 'pressure') YIELD value "
      "WITH p, max(value) AS peak SET p.peak = peak");
  if (!updated) return updated.error();
  BRAID_TRY(transaction.stage(braid::broker::publish(braid::broker::Queue{"inspected"}, "p1")));
  return transaction.commit();
}

braid::Status run(const char* directory) {
  auto graph = braid::Graph::open(directory);
  if (!graph && graph.error().code() == braid::ErrorCode::not_found)
    graph = braid::Graph::init(directory, kSchema);
  if (!graph) return graph.error();
  BRAID_ASSIGN(const braid::Receipt receipt, record_inspection(*graph));
  std::printf("{\"replayed\": %s}\n", receipt.replayed ? "true" : "false");
  return graph->close();
}

}  // namespace

int main(int argc, char** argv) {
  if (argc != 2) {
    std::fputs("usage: cross_modal DIRECTORY\n", stderr);
    return 2;
  }
  const braid::Status status = run(argv[1]);
  if (!status) std::fprintf(stderr, "%s\n", to_string(status.error()).c_str());
  return status ? 0 : 1;
}
