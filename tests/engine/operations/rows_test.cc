// SPDX-License-Identifier: Apache-2.0
// What the interfaces assume of every row of the table of operations, and of every command.
#include <algorithm>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <gtest/gtest.h>

#include "clients/cli/arguments.h"
#include "clients/cli/groups.h"
#include "engine/operations/common_fields.h"
#include "engine/operations/table.h"
#include "engine/operations/words.h"
#include "txn/write/gateway.h"

namespace braid::ops {
namespace {

/// The table, and the command line's version of it.
Operations all_rows() {
  Operations rows = all_operations();
  rows.insert(rows.end(), cli::all_commands().begin(), cli::all_commands().end());
  return rows;
}

/// The arguments that a shell would give to `braid`.
std::vector<std::string> words_of(std::string_view example) {
  std::string line(example.substr(example.find("braid ") + 6));
  if (example.starts_with("source <(")) line.pop_back();
  std::vector<std::string> words;
  for (const std::string& word : split_words(line).value_or(std::vector<std::string>())) {
    if (word == "|" || word == ">" || word == "<") break;
    words.push_back(word);
  }
  return words;
}

TEST(Rows, HaveUniqueNamesAndFollowTheirGroup) {
  for (const Operations* const table : {&all_operations(), &cli::all_commands()}) {
    std::set<std::string_view> names = {""};
    for (const Operation& row : *table) {
      EXPECT_TRUE(names.contains(row.parent_name())) << row.name;
      EXPECT_TRUE(names.insert(row.name).second) << row.name;
    }
  }
}

TEST(Rows, HaveASummary) {
  for (const Operation& row : all_rows()) EXPECT_FALSE(row.summary.empty()) << row.name;
}

TEST(Rows, HaveExamplesThatParse) {
  for (const Operation& row : cli::all_commands()) {
    EXPECT_FALSE(row.examples.empty()) << row.name;
    for (const std::string_view example : row.examples) {
      const auto parsed = cli::parse_arguments(cli::all_commands(), words_of(example), {{}, "ada"});
      if (const auto* const usage = std::get_if<cli::Usage>(&parsed)) {
        EXPECT_EQ(usage->exit_status, 0) << example << "\n" << usage->message;
      } else {
        const std::string_view name = cli::without_alias(cli::all_commands(), row).name;
        EXPECT_TRUE(std::get<Arguments>(parsed).operation().name.starts_with(name)) << example;
      }
    }
  }
}

TEST(Rows, HaveFieldsWithUniqueNamesAndSpellings) {
  for (const Operation& row : all_rows()) {
    for (const Field& field : row.fields) {
      EXPECT_EQ(row.find(field.name), &field) << row.name << ": " << field.name;
      EXPECT_EQ(row.find_spelled(field.spelled()), &field) << row.name << ": " << field.name;
    }
  }
}

TEST(Rows, HaveTheFieldsThatTheirFieldsNeedOrExclude) {
  for (const Operation& row : all_rows()) {
    for (const Field& field : row.fields) {
      for (const std::string_view other : {field.needs, field.excludes}) {
        if (other.empty() || other == kJson.name) continue;  // every row has --json
        EXPECT_TRUE(other != field.name && row.find(other) != nullptr)
            << row.name << ": " << field.name << " names " << other;
      }
    }
  }
}

TEST(Rows, HaveActionsOrAReasonNotToBeServed) {
  for (const Operation& row : all_operations()) {
    if (row.run == nullptr || !row.not_in.http.empty()) continue;
    EXPECT_FALSE(row.access.actions.empty()) << row.name;
  }
}

TEST(Rows, NameMethodsOfTheGatewayAsCommitOwners) {
#define BRAID_METHOD_NAME(method, ...) #method,
  const std::set<std::string> methods = {BRAID_CHANGING_METHODS(BRAID_METHOD_NAME)};
#undef BRAID_METHOD_NAME
  for (const Operation& row : all_rows()) {
    for (const std::string& owner : row.access.commit_owners)
      EXPECT_TRUE(methods.contains(owner)) << row.name << ": " << owner;
  }
}

}  // namespace
}  // namespace braid::ops
