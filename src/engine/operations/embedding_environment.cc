// SPDX-License-Identifier: Apache-2.0
#include "engine/operations/embedding_environment.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "engine/operations/words.h"
#include "storage/search/embedding/client.h"
#include "storage/search/embedding/prefixes.h"

namespace braid::ops {
namespace {

std::string embedding_variable(std::string_view field) {
  return "BRAID_EMBED_" + base::upper_case(field);
}

/// Removes trailing white space, which a value that was read from a file often has.
std::string embedding_setting(std::string_view field) {
  const std::string value = env::environment_variable(embedding_variable(field)).value_or("");
  return value.substr(0, value.find_last_not_of(" \t\r\n") + 1);
}

/// Anything but a number becomes a value that validation rejects.
void read_embedding_number(std::string_view field, std::uint32_t& number) {
  const std::string text = embedding_setting(field);
  if (text.empty()) return;
  number = static_cast<std::uint32_t>(
      std::min<std::uint64_t>(count_of(text).value_or(UINT32_MAX), UINT32_MAX));
}

/// A prefix usually ends with a space, which stays. An empty one overrides that of a known model.
std::string prefixed_embedding_model() {
  auto model = embedding::PrefixedModel::parse(embedding_setting("model"));
  constexpr std::array<std::string_view, 2> kFields{"document_prefix", "query_prefix"};
  for (std::size_t role = 0; role < kFields.size(); ++role) {
    const auto prefix = env::environment_variable(embedding_variable(kFields[role]));
    if (!prefix) continue;
    if (!model.prefixes) model.prefixes.emplace();
    model.prefixes->at(role) = *prefix;
  }
  return model.text();
}

}  // namespace

Result<std::shared_ptr<const EmbeddingOptions>> embedding_from_environment() {
  EmbeddingOptions settings{.url = embedding_setting("url")};
  if (settings.url.empty()) return std::shared_ptr<const EmbeddingOptions>();
  settings.model = prefixed_embedding_model();
  settings.api_key = embedding_setting("api_key");
  read_embedding_number("batch_size", settings.batch_size);
  read_embedding_number("timeout_ms", settings.timeout_ms);
  read_embedding_number("retries", settings.retries);
  read_embedding_number("retry_delay_ms", settings.retry_delay_ms);
  const Status valid = embedding::validate(settings);
  if (valid) return std::make_shared<const EmbeddingOptions>(std::move(settings));
  return valid.error().with("variable", embedding_variable(*valid.error().detail("option")));
}

}  // namespace braid::ops
