// SPDX-License-Identifier: Apache-2.0
#include "braid/infer.h"

#include <string>

#include <gtest/gtest.h>

#include "formats/input/jsonl_reader.h"

namespace braid::tabular {
namespace {

TEST(Infer, ValuesExceedTheMemoryThenASampleFindsKeysAndEndpoints) {
  std::string people = "id\n";
  std::string pets = "id\n";
  std::string owns = "from,to\n";
  for (int i = 0; i < 3'000; ++i) {
    people += std::to_string(i) + '\n';
    pets += std::to_string(i + 2'000) + '\n';
    owns += std::to_string(i / 2) + ',' + std::to_string(i + 2'000) + '\n';
  }

  const auto proposal = infer_schema({{"people.csv", load::source_of(people)},
                                      {"pets.csv", load::source_of(pets)},
                                      {"owns.csv", load::source_of(owns)}},
                                     {.memory_bytes = 48'000});

  ASSERT_TRUE(proposal.ok());
  EXPECT_EQ(proposal->schema,
            "node Person {\n  id: I64 @key\n}\n\nnode Pet {\n  id: I64 @key\n}\n\n"
            "edge Owns: Person -> Pet\n\nload node Person {\n  inferred\n  guessed(id, I64)\n}\n"
            "load node Pet {\n  inferred\n  guessed(id, I64)\n}\n"
            "load edge Owns {\n  from(from, Person)\n"
            "  to(to, Pet)\n  match(\"@src\", \"@dst\")\n  inferred\n}\n");
  ASSERT_EQ(proposal->warnings.size(), 1U);
  EXPECT_EQ(proposal->warnings.front().kind, "sampled");
}

}  // namespace
}  // namespace braid::tabular
