// SPDX-License-Identifier: Apache-2.0
#include "storage/search/embedding/providers.h"

#include <algorithm>

namespace braid::embedding {
namespace {

constexpr std::size_t kGeminiWholeBytes = 2'000;  // its smallest models read 2,048 tokens

// docs/user/queries/embeddings.md shows this table, and README.md names the source of each row.
constexpr Provider kProviders[] = {
    // Gemini's own route. Its SDK describes autoTruncate as a field of Vertex AI alone.
    {.paths = {":batchEmbedContents", ":embedContent"},
     .api = Api::kGemini,
     .size_field = "outputDimensionality",
     .role_field = "taskType",
     .roles = {"RETRIEVAL_DOCUMENT", "RETRIEVAL_QUERY"},
     .long_text = LongText::kShortened,
     .whole_text_field = R"("embedContentConfig":{"autoTruncate":false})",
     .whole_bytes = kGeminiWholeBytes},
    // Ollama. Its /v1 route drops `truncate`, whose default is true.
    {.paths = {"/api/embed"},
     .info_path = "/api/version",
     .info_member = "version",
     .api = Api::kOllama,
     .long_text = LongText::kRefusedWithField,
     .whole_text_field = R"("truncate":false)"},
    // Text Embeddings Inference. Its /v1 route follows the server's --auto-truncate.
    {.paths = {"/embed"},
     .info_path = "/info",
     .info_member = "max_input_length",
     .api = Api::kTei,
     .long_text = LongText::kRefusedWithField,
     .whole_text_field = R"("truncate":false)"},
    // OpenAI.
    {.hosts = {"api.openai.com", ".openai.azure.com"}, .long_text = LongText::kRefused},
    // Gemini's route for OpenAI's clients.
    {.paths = {"/v1beta/openai", "/v1beta/openai/embeddings"},
     .hosts = {"generativelanguage.googleapis.com"},
     .models = {"gemini-embedding-"},
     .long_text = LongText::kShortened,
     .whole_bytes = kGeminiWholeBytes},
    // Voyage.
    {.hosts = {"api.voyageai.com", "ai.mongodb.com"},
     .models = {"voyage-"},
     .size_field = "output_dimension",
     .role_field = "input_type",
     .roles = {"document", "query"},
     .long_text = LongText::kRefusedWithField,
     .whole_text_field = R"("truncation":false)"},
    // Mistral.
    {.hosts = {"api.mistral.ai"},
     .models = {"mistral-embed", "codestral-embed"},
     .size_field = "output_dimension"},
    // Jina. Other servers run its models too, so the field is not relied on.
    {.hosts = {"api.jina.ai"},
     .models = {"jina-embeddings-"},
     .role_field = "task",
     .roles = {"retrieval.passage", "retrieval.query"},
     .whole_text_field = R"("truncate":false)"},
    // Any other server of OpenAI's protocol, such as llama.cpp.
    {},
};

template <class Test>
bool has_sign(const Provider::Signs& signs, const Test& test) {
  return std::ranges::any_of(signs,
                             [&](std::string_view sign) { return !sign.empty() && test(sign); });
}

bool has_path(const Provider& provider, std::string_view url) {
  return has_sign(provider.paths, [url](std::string_view end) { return path_ends_with(url, end); });
}

}  // namespace

std::span<const Provider> providers() { return kProviders; }

std::string_view before_query(std::string_view url) {
  url = url.substr(0, url.find('?'));
  return url.substr(0, url.find_last_not_of('/') + 1);
}

std::string_view query_of(std::string_view url) {
  return url.substr(std::min(url.find('?'), url.size()));
}

// "http://embed" names a host and has no path.
bool path_ends_with(std::string_view url, std::string_view end) {
  url = before_query(url);
  const std::size_t path = url.find('/', url.find("//") + 2);
  return path != std::string_view::npos && url.substr(path).ends_with(end);
}

std::string_view model_in(const Route& route) {
  if (route.api != Api::kGemini) return {};
  const std::string_view path = before_query(route.url);
  const std::size_t name = path.rfind('/') + 1;
  return path.substr(name, path.rfind(':') - name);
}

Route route_of(std::string_view url) {
  const auto* const found = std::ranges::find_if(
      kProviders, [url](const Provider& provider) { return has_path(provider, url); });
  return {found == std::end(kProviders) ? Api::kOpenAi : found->api, std::string(url)};
}

const Provider& provider_of(const Route& route, std::string_view model) {
  std::string_view host = std::string_view(route.url).substr(route.url.find("//") + 2);
  host = host.substr(0, host.find_first_of("/?:"));
  // A provider may serve the models of another, so the URL counts before the model.
  for (const Provider& provider : kProviders) {
    if (provider.api == route.api &&
        (has_path(provider, route.url) ||
         has_sign(provider.hosts, [host](std::string_view end) { return host.ends_with(end); })))
      return provider;
  }
  for (const Provider& provider : kProviders) {
    if (has_sign(provider.models,
                 [model](std::string_view start) { return model.starts_with(start); }))
      return provider;
  }
  return providers().back();
}

}  // namespace braid::embedding
