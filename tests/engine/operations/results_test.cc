// SPDX-License-Identifier: Apache-2.0
// Every operation and command declares its result. tests/clients/interfaces compares the
// declarations with real results.
#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <gtest/gtest.h>

#include "clients/cli/arguments.h"
#include "clients/cli/groups.h"
#include "clients/cli/result_help.h"
#include "engine/operations/returns.h"
#include "engine/operations/table.h"
#include "engine/operations/words.h"

namespace braid::ops::returns {
namespace {

bool is_sentence(std::string_view text) {
  return text.size() > 1 && text.front() >= 'A' && text.front() <= 'Z' && text.back() == '.' &&
         text.find('\n') == std::string_view::npos && text.find("  ") == std::string_view::npos;
}

void expect_described(Shape shape, const std::string& path) {
  std::set<std::string_view> names;
  for (const Member& member : shape.members()) {
    const std::string own = path + "." + std::string(member.name);
    EXPECT_TRUE(names.insert(member.name).second) << own << " is declared twice";
    EXPECT_TRUE(is_sentence(member.help)) << own;
    EXPECT_TRUE(member.shape.empty() || member.type.kind == Type::Kind::kObject) << own;
    expect_described(member.shape, own);
  }
}

void expect_complete(const Declaration& result) {
  const std::string name(result.operation);
  EXPECT_TRUE(result.help.starts_with("Returns ") && is_sentence(result.help)) << name;
  if (result.form == Form::kOne || result.form == Form::kOneOrProof) {
    EXPECT_FALSE(result.shape.empty()) << name;
  }
  if (result.form == Form::kBytes || result.form == Form::kNothing) {
    EXPECT_TRUE(result.shape.empty()) << name;
  }
  expect_described(result.shape, name);
}

TEST(Results, AreDeclaredByEveryOperation) {
  for (const Operation& row : all_operations()) {
    const Declaration* const result = row.result();
    EXPECT_EQ(result != nullptr, row.run != nullptr) << row.name;
    if (result == nullptr) continue;
    expect_complete(*result);
    EXPECT_EQ(result->form == Form::kBytes, row.output == Operation::Output::kBytes) << row.name;
  }
}

TEST(Results, BelongToOneOperationOrCommandEach) {
  std::set<std::string_view> names;
  for (const Declaration& each : all_declarations()) {
    EXPECT_TRUE(row_named(each.operation) != nullptr) << each.operation;
    EXPECT_TRUE(names.insert(each.operation).second) << each.operation;
  }
  names.clear();
  for (const Declaration& each : cli::command_results()) {
    EXPECT_EQ(std::ranges::count(cli::all_commands(), each.operation, &Operation::name), 1)
        << each.operation;
    EXPECT_TRUE(names.insert(each.operation).second) << each.operation;
    expect_complete(each);
  }
}

TEST(Results, PrecedeTheExamplesInTheHelpOfEveryCommand) {
  for (const Operation& row : cli::all_commands()) {
    std::vector<std::string> words = split_words(row.name).value_or(std::vector<std::string>());
    words.emplace_back("--help");

    const auto parsed = cli::parse_arguments(cli::all_commands(), words, {});

    const std::string& text = std::get<cli::Usage>(parsed).text;
    const std::size_t section = text.find("\n\nResult:\n  Returns ");
    EXPECT_EQ(section < text.find("\n\nExample:\n"), row.run != nullptr) << row.name;
  }
}

TEST(Results, HaveALineForEachMemberWithNestedMembersIndented) {
  static constexpr Member kInner[] = {{"id", nullable(kInteger), "It has this id."}};
  static constexpr Member kOuter[] = {{"rows", kObjects, "These are the rows.", kInner},
                                      maybe_with(kInner)};

  EXPECT_EQ(cli::result_help({"sample", Form::kOne, "Returns an object.", kOuter}),
            "Result:\n"
            "  Returns an object.\n"
            "  rows  list of objects           These are the rows.\n"
            "    id  integer or null           It has this id.\n"
            "  id    optional integer or null  It has this id.\n");
}

}  // namespace
}  // namespace braid::ops::returns
