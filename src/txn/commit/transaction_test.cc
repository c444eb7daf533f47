// SPDX-License-Identifier: Apache-2.0
// The expected bytes are written by hand from docs/formats/records.md.
#include "txn/commit/transaction.h"

#include <gtest/gtest.h>

#include "base/util/coding.h"
#include "base/value/fields.h"
#include "txn/commit/receipt.h"

namespace braid::commit {
namespace {

DomainSection sample_domain_section() {
  return {
      "kv",
      Position{3},
      Sequence{4},
      {{"put", "s", 5, Value::Object{{"key", "value"}, {"k", Blob{"v"}}}}, {"delete", "s", 5, {}}}};
}

TEST(TransactionSections, HaveTheDocumentedBytes) {
  const TransactionHeader header{CommitId{}, 258};
  EXPECT_EQ(base::hex(encode(header)), "0101" + std::string(32, '0') + "0201000000000000");
  EXPECT_EQ(*decode_transaction_header(encode(header)), header);
  // clang-format off
  EXPECT_EQ(base::hex(encode(sample_domain_section())),
            "01" "026b76" "0300000000000000" "0400000000000000" "02"
            "03707574" "0173" "05" "01" "02" "036b6579" "09016b" "0576616c7565" "0a0176"
            "0664656c657465" "0173" "05" "00");
  // clang-format on
  EXPECT_EQ(*decode_domain_section(encode(sample_domain_section())), sample_domain_section());
}

TEST(TransactionSections, ReceiptAndOutboxHaveTheDocumentedBytes) {
  StoredReceipt receipt;
  receipt.results = {{"kv", "put", "s", 5, {{"e"}, {true}}}};
  const std::vector<OutboxEvent> events = {
      {Sequence{2}, Sequence{1}, {}, VersionScope::non_graph, {}, "x", "kv"}};
  // clang-format off
  EXPECT_EQ(base::hex(encode(receipt)), "0300" + std::string(std::size_t{2} * (24 + 6 + 8), '0') +
            "01" "026b76" "03707574" "0173" "05" "01" "0165" "02");
  EXPECT_EQ(base::hex(encode(events)), "0201" "0200000000000000" "0100000000000000"
            "0000000000000000" "02" "0000000000000000" "0178" "026b76");
  // clang-format on
  EXPECT_EQ(*decode_receipt(encode(receipt)), receipt);
  EXPECT_EQ(*decode_outbox(encode(events)), events);
}

TEST(TransactionSections, ThatAreCutShortOrExtendedAreCorrupt) {
  const std::string bytes = encode(sample_domain_section());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    EXPECT_FALSE(decode_domain_section(bytes.substr(0, size)).ok()) << size;
  }
  EXPECT_FALSE(decode_domain_section(bytes + '\0').ok());
}

TEST(TransactionSections, EveryValueThatPassesTheCheckReadsBack) {
  Value nested = Value::List{
      Value(), false, std::int32_t{-1}, std::int64_t{-2}, std::uint32_t{3}, std::uint64_t{4},
      0.5F,    -0.25, Date{-6},         DateTime{7},      Value::Vector{8}};
  for (int depth = 2; depth <= columnar::kFieldDepthMax + 1; ++depth) {
    DomainSection section = sample_domain_section();
    section.operations.front().effect = columnar::make_fields({{"a", nested}});
    const auto decoded = decode_domain_section(encode(section));
    EXPECT_EQ(columnar::check_fields(*section.operations.front().effect).ok(),
              depth <= columnar::kFieldDepthMax);
    EXPECT_EQ(decoded && *decoded == section, depth <= columnar::kFieldDepthMax);
    nested = columnar::make_fields({{"b", nested}});
  }
}

}  // namespace
}  // namespace braid::commit
