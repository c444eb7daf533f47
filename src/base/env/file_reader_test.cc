// SPDX-License-Identifier: Apache-2.0
#include "base/env/file_reader.h"

#include <array>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

namespace braid::env {
namespace {

TEST(InputFile, RefusesTheEndOfAFileThatHasChanged) {
  std::string folder = (std::filesystem::temp_directory_path() / "braid_env_XXXXXX").string();
  ASSERT_NE(mkdtemp(folder.data()), nullptr);
  const std::string path = folder + "/rows.csv";
  const auto end_after = [&](const std::function<void()>& change) {
    std::ofstream(path) << "1,Alder\n";
    const auto read = file_reader(path);
    std::array<char, 4> buffer{};
    Result<std::size_t> count = read(buffer.data(), buffer.size());
    change();
    while (count && *count > 0) count = read(buffer.data(), buffer.size());
    return count ? "whole" : *count.error().detail("reason");
  };
  EXPECT_EQ(end_after([] {}), "whole");
  EXPECT_EQ(end_after([&] { std::ofstream(path) << "1,A"; }), "file_changed");
  EXPECT_EQ(end_after([&] {
              const auto later = std::filesystem::last_write_time(path) + std::chrono::seconds(1);
              std::ofstream(path) << "2,Birch\n";
              std::filesystem::last_write_time(path, later);
            }),
            "file_changed");
  std::filesystem::remove_all(folder);
}

}  // namespace
}  // namespace braid::env
