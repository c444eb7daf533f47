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

std::string wide_csv(int columns) {
  std::string header = "id";
  std::string row = "1";
  for (int i = 1; i < columns; ++i) {
    header += ",c" + std::to_string(i);
    row += ",0.5";
  }
  return header + '\n' + row + '\n';
}

TEST(Infer, ATableHasMoreColumnsThanJsonMayThenEachGetsItsType) {
  const std::string text = wide_csv(4'100);

  const auto proposal =
      infer_schema({{"samples.csv", load::source_of(text)}}, {.is_schemaless = true});

  ASSERT_TRUE(proposal.ok());
  EXPECT_NE(proposal->declarations.find("column(c4099, double)"), std::string::npos);
}

TEST(Infer, ProgressFailsOnceAtAnyCallThenTheInferenceEndsWithThatError) {
  const std::string people = "id,name\n1,Ann\n2,Bob\n";
  const std::string pets = "id,person_id\n7,1\n8,2\n";
  int calls = 0;
  int calls_after_rows = 0;
  const auto infer = [&](int failing_call) {
    calls = calls_after_rows = 0;
    const auto progress = [&](const LoadProgress& done) -> Status {
      if (done.rows_parsed == 4) ++calls_after_rows;
      if (++calls == failing_call) return Error(ErrorCode::cancelled, "stop");
      return Unit{};
    };
    return infer_schema(
        {{"people.csv", load::source_of(people)}, {"pets.csv", load::source_of(pets)}},
        {.progress = progress});
  };
  ASSERT_TRUE(infer(0).ok());
  ASSERT_GT(calls_after_rows, 4) << "the search for keys must report too";

  for (int call = calls; call > 0; --call) {
    const auto proposal = infer(call);

    ASSERT_FALSE(proposal.ok()) << call;
    EXPECT_EQ(proposal.error().code(), ErrorCode::cancelled);
  }
}

}  // namespace
}  // namespace braid::tabular
