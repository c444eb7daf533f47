// SPDX-License-Identifier: Apache-2.0
// fuzz_replay HARNESS PATH...: runs a harness over each file named, and each file of each folder.
// Linked with the harnesses where libFuzzer is not: the corpus becomes a regression test.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include "harnesses.h"

namespace {

std::vector<std::filesystem::path> inputs_below(const std::filesystem::path& path) {
  if (!std::filesystem::is_directory(path)) return {path};
  std::vector<std::filesystem::path> inputs;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(path)) {
    if (entry.is_regular_file()) inputs.push_back(entry.path());
  }
  std::sort(inputs.begin(), inputs.end());
  return inputs;
}

bool replay(Harness& harness, const std::filesystem::path& path) {
  std::ifstream file(path, std::ios::binary);
  if (!file) {
    std::fprintf(stderr, "cannot read %s\n", path.c_str());
    return false;
  }
  const std::string bytes{std::istreambuf_iterator<char>(file), std::istreambuf_iterator<char>()};
  // A harness that stops the process should leave the name of the input behind.
  std::fprintf(stderr, "%s (%zu bytes)\n", path.c_str(), bytes.size());
  harness(reinterpret_cast<const std::uint8_t*>(bytes.data()), bytes.size());
  return true;
}

}  // namespace

int main(int argc, char** argv) {
  Harness* const harness = argc > 1 ? find_harness(argv[1]) : nullptr;
  if (harness == nullptr) {
    std::fprintf(stderr, "the first argument must be the name of a harness in tests/fuzz\n");
    return 2;
  }
  std::size_t inputs_count = 0;
  for (int i = 2; i < argc; ++i) {
    for (const std::filesystem::path& path : inputs_below(argv[i])) {
      if (!replay(*harness, path)) return 1;
      ++inputs_count;
    }
  }
  std::printf("%zu inputs replayed\n", inputs_count);
  if (inputs_count == 0) std::fprintf(stderr, "no input: the corpus is empty or missing\n");
  return inputs_count == 0 ? 1 : 0;
}
