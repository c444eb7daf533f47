// SPDX-License-Identifier: Apache-2.0
// Treats the input as an effect of the series and broker domains, then reads and changes the
// entries that it wrote. A broker effect can write any entry, so it is also applied to the series
// domain.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <vector>

#include "base/env/seeded_random.h"
#include "base/value/fields.h"
#include "braid/broker_requests.h"
#include "braid/series_requests.h"
#include "storage/state/memory_state.h"
#include "txn/commit/domain_decision.h"
#include "txn/domain/registry.h"

namespace braid {
namespace {

void exercise(const std::string& input) {
  base::ByteReader reader(input);
  const Value::Object effect = columnar::read_fields(reader);
  const Value::Object raw = columnar::make_fields({{"entries", Blob{input}}});
  std::vector<state::StateWrite> writes;
  commit::DomainWrites entries("d", Position{1}, writes);
  if ((reader.failed() || !domain::series_handler()->apply("s", effect, entries)) &&
      !domain::broker_handler()->apply("s", raw, entries))
    return;
  commit::PendingState pending(state::Overlay::empty(),
                               std::make_shared<state::MemoryState>(GraphId{}));
  pending.add(writes);
  const commit::DomainView view(pending.view(), "d", Position{1});
  env::SeededRandom random(1);
  const broker::Queue queue{"q", "s"};
  for (const DomainRequest& request :
       {series::append({"s"}, {{{0}, 1}}), series::remove({"s"}, series::Range{.from = {1}}),
        broker::publish(broker::Topic{"t", "s"}, "x"), broker::consume(queue),
        broker::ack(queue, {1, 1}), broker::requeue(queue)}) {
    const auto* const handler =
        request.domain == series::kDomain ? domain::series_handler() : domain::broker_handler();
    static_cast<void>(handler->decide(request, {view, 5, random}).ok());
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  exercise(std::string(reinterpret_cast<const char*>(data), size));
  return 0;
}

}  // namespace braid
