// SPDX-License-Identifier: Apache-2.0
// Client::request(): accepts no vector that stands for only the beginning of its text.
#include <algorithm>
#include <string>

#include <fmt/format.h>

#include "storage/search/embedding/client.h"

namespace braid::embedding {
namespace {

/// Long enough to move the vector of a long text by more than the noise of a GPU.
constexpr std::string_view kOtherWords =
    " Zebras quote violins while glaciers juggle copper, and nine owls paint a harbour. ";

bool is_same_vector(const Value::Vector& one, const Value::Vector& other) {
  constexpr double kRelativeSquareMax = 1e-9;
  double difference = 0;
  double length = 0;
  for (std::size_t i = 0; i < one.size(); ++i) {
    const double step = double{one[i]} - double{other[i]};
    difference += step * step;
    length += double{one[i]} * double{one[i]};
  }
  return difference <= kRelativeSquareMax * length;
}

std::size_t longest_of(const std::vector<std::string_view>& texts) {
  return static_cast<std::size_t>(std::ranges::max_element(texts, {}, &std::string_view::size) -
                                  texts.begin());
}

}  // namespace

Client::Reply Client::request(const Batch& batch, const Poll& poll) {
  const Provider& provider = provider_of(route(), batch.model);
  Reply reply = exchange(batch, poll);
  if (!reply.vectors || batch.texts[longest_of(batch.texts)].size() <= provider.whole_bytes)
    return reply;
  // The server has just answered, so it is not merely down if it fails to say what it is.
  if (provider.long_text == LongText::kUnknown) {
    const Result<bool> has_own_route = find_own_route(poll);
    if (!has_own_route) return {has_own_route.error()};
    if (*has_own_route) reply = exchange(batch, poll);
    if (!reply.vectors) return reply;
  }
  const auto shortened = find_shortened(batch, poll);
  if (!shortened) return {shortened.error()};
  if (!*shortened) return reply;
  return {
      Error(ErrorCode::bad_request, "the text is too long, and the model reads only its beginning")
          .with(kTextIndex, **shortened)
          .with("remedy", "shorten the text, or split it among several nodes"),
      Cause::kSize};
}

Result<bool> Client::find_own_route(const Poll& poll) {
  const std::string_view url = options_.url;
  if (has_asked_server_ || !(path_ends_with(url, "/v1") || path_ends_with(url, "/v1/embeddings")))
    return route().api != Api::kOpenAi;
  const std::string_view base = url.substr(0, before_query(url).rfind("/v1"));
  for (const Provider& provider : providers()) {
    if (provider.info_path.empty()) continue;
    const auto at = [&](std::string_view path) {
      return Route{provider.api, fmt::format("{}{}{}", base, path, query_of(url))};
    };
    const auto info = http_.send(http_request(at(provider.info_path), poll));
    BRAID_TRY(poll());
    if (!info || info->status != 200 || !info->body.starts_with('{') ||
        info->body.find(fmt::format("\"{}\"", provider.info_member)) == std::string::npos)
      continue;
    use_route(at(provider.paths.front()));
    break;
  }
  has_asked_server_ = true;
  return route().api != Api::kOpenAi;
}

Result<std::optional<std::size_t>> Client::find_shortened(const Batch& batch, const Poll& poll) {
  const Provider& provider = provider_of(route(), batch.model);
  const Limits known = limits(batch.model);
  std::optional<std::size_t> found;
  if (provider.long_text == LongText::kRefused ||
      (provider.long_text == LongText::kRefusedWithField && known.wishes.whole_texts))
    return found;
  // Bytes only estimate tokens, so each text is tested once the server is known to shorten.
  const bool tests_all = known.shortens || provider.long_text != LongText::kUnknown;
  const std::size_t longest = longest_of(batch.texts);
  for (std::size_t i = 0; i < batch.texts.size() && !found; ++i) {
    const std::size_t bytes = batch.texts[i].size();
    if (bytes <= provider.whole_bytes ||
        (!tests_all && (i != longest || bytes <= known.whole_bytes)))
      continue;
    BRAID_ASSIGN(const bool is_cut, is_shortened(batch, batch.texts[i], poll));
    if (is_cut) found = i;
    const env::Lock lock(mutex_);
    Limits& learnt = limits_locked(batch.model);
    learnt.shortens = learnt.shortens || is_cut;
    if (!is_cut) learnt.whole_bytes = std::max(learnt.whole_bytes, bytes);
  }
  return found;
}

Result<bool> Client::is_shortened(const Batch& batch, std::string_view text, const Poll& poll) {
  const std::string appended = fmt::format("{}{}", text, kOtherWords);
  const std::string prepended = fmt::format("{}{}", kOtherWords, text);
  Batch test{{text, appended}, batch.model, batch.dimensions, false, batch.role};
  // A model that ignores the words in both places gives no evidence.
  if (provider_of(route(), batch.model).long_text != LongText::kShortened)
    test.texts.push_back(prepended);
  Reply reply = exchange(test, poll);
  const auto is_refused = [&reply] {
    return reply.cause == Cause::kSize || reply.cause == Cause::kInvalid ||
           reply.cause == Cause::kServerError;
  };
  Vectors vectors;
  if (reply.vectors) vectors = *std::move(reply.vectors);
  if (vectors.empty() && !is_refused()) return reply.vectors.error();
  // The server may accept the texts only one at a time.
  for (std::size_t i = vectors.size(); i < test.texts.size(); ++i) {
    reply = exchange({{test.texts[i]}, batch.model, batch.dimensions, false, batch.role}, poll);
    // One that refuses the longer text does not shorten.
    if (!reply.vectors) return is_refused() ? Result<bool>(false) : reply.vectors.error();
    vectors.push_back(std::move(reply.vectors->front()));
  }
  return is_same_vector(vectors[0], vectors[1]) &&
         (vectors.size() == 2 || !is_same_vector(vectors[0], vectors[2]));
}

}  // namespace braid::embedding
