// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "query/lang/cypher/compile.h"
#include "query/plan/analysis.h"
#include "support/schema_fixture.h"

namespace braid::cypher {
namespace {

const algebra::ProcedureSignature* listed_signature = nullptr;
algebra::ProcedureSignatures list_built_ins() { return {&listed_signature, 1}; }

TEST(RegisteredProcedure, WithTheNameOfABuiltInThenItIsCalledAndOnlyReads) {
  for (const std::string name : {"apoc.create.node", "apoc.merge.node", "apoc.other", "db.indexes",
                                 "db.create.setNodeVectorProperty", "db.index.fulltext.drop"}) {
    const auto own = std::make_shared<const Procedure>(Procedure{name, {{"a"}}, {{"mine"}}, {}});
    const algebra::ProcedureSignature built_in{name, {}, 0, {}, true};
    listed_signature = &built_in;
    const std::string call = "CALL " + name + "('x')";
    for (const std::string& text : {call, call + " YIELD mine RETURN mine",
                                    "RETURN EXISTS { " + call + " YIELD mine } AS mine"}) {
      const auto statement =
          compile(text, schema::schema_of("schemaless"), {&own, 1}, list_built_ins);
      ASSERT_TRUE(statement.ok()) << text;
      EXPECT_EQ(statement->outputs.size(), 1U) << text;
      EXPECT_FALSE(algebra::writes(statement->relation)) << text;
    }
  }
}

}  // namespace
}  // namespace braid::cypher
