// SPDX-License-Identifier: Apache-2.0
// Client::embed(): divides the texts into batches, and finds those that the endpoint refuses.
#include <algorithm>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

#include "base/util/error_reason.h"
#include "base/util/utf8.h"
#include "storage/schema/vector_models.h"
#include "storage/search/embedding/client.h"
#include "storage/search/embedding/prefixes.h"

namespace braid::embedding {

class Client::Splitter {
 public:
  Splitter(Client& client, const Job& job) : client_(client), job_(job) {
    const PrefixedModel model =
        PrefixedModel::parse(job.model.empty() ? client.default_model() : std::string(job.model));
    if (model.name != schema::kEndpointsModel) model_ = model.name;
    if (model.prefixes) prefix_ = model.prefixes->at(static_cast<std::size_t>(job.role));
  }

  Status run() {
    std::vector<std::size_t> all(job_.texts.size());
    std::iota(all.begin(), all.end(), std::size_t{0});
    return send_all(all, all.size(), false);
  }

 private:
  /// Indexes of the job's texts.
  using Items = std::span<std::size_t>;
  static constexpr std::size_t kRefusalsPerSuccess = 16;

  bool stops() const { return job_.after_refusal == AfterRefusal::kStop; }

  std::size_t batch_length(Items items, std::size_t length_max) const {
    // OpenAI allows 300,000 tokens in a request. A token is at least one byte.
    constexpr std::size_t kBatchBytesMax = 300'000;
    length_max = std::min({length_max, items.size(), client_.limits(model_).batch_texts});
    std::size_t length = 1;
    std::size_t bytes = prefix_.size() + job_.texts[items[0]].size();
    for (; length < length_max; ++length) {
      bytes += prefix_.size() + job_.texts[items[length]].size();
      if (bytes > kBatchBytesMax) break;
    }
    return length;
  }

  /// `is_part`: the items are from a batch that was refused.
  Status send_all(Items items, std::size_t length_max, bool is_part) {
    while (!items.empty() && (refusals_ == 0 || !stops())) {
      const std::size_t length = batch_length(items, length_max);
      BRAID_TRY(send(items.first(length), is_part));
      items = items.subspan(length);
    }
    return Unit{};
  }

  Status send(Items items, bool is_part) {
    const bool is_single = items.size() == 1;
    Batch batch{{}, model_, job_.dimensions, is_single || !is_part, job_.role};
    std::vector<std::string> texts;
    for (const std::size_t item : items) texts.push_back(prefix_ + std::string(job_.texts[item]));
    batch.texts.assign(texts.begin(), texts.end());
    Reply reply = client_.request(batch, job_.poll);
    if (reply.vectors) {
      credible_refusals_ = kRefusalsPerSuccess;
      for (std::size_t i = 0; i < items.size(); ++i)
        job_.deliver(items[i], std::move((*reply.vectors)[i]));
      return Unit{};
    }
    const Error& error = reply.vectors.error();
    const Cause cause = reply.cause;
    if (cause != Cause::kSize && cause != Cause::kInvalid && cause != Cause::kServerError)
      return error;
    const std::string* const index = error.detail(kTextIndex);
    if (!is_single && index == nullptr) {
      if (cause == Cause::kServerError && !is_part) BRAID_TRY(probe());
      return split(items);
    }
    if (!stops() && (cause != Cause::kSize || credible_refusals_ == 0)) BRAID_TRY(probe());
    if (index != nullptr) std::swap(items.front(), items[std::stoull(*index)]);
    refuse(items.front(), error);
    return send_all(items.subspan(1), items.size(), true);
  }

  Status split(Items items) {
    // This gathers the long texts, which are the likely cause, in one half.
    std::ranges::stable_sort(items, {}, [&](std::size_t item) { return job_.texts[item].size(); });
    const std::size_t half = (items.size() + 1) / 2;
    const std::size_t before = refusals_;
    BRAID_TRY(send_all(items.first(half), half, true));
    const bool are_all_refused = refusals_ - before == half;
    BRAID_TRY(send_all(items.subspan(half), are_all_refused ? 1 : half, true));
    if (refusals_ == before) client_.limit_batches(model_, half);  // only the size was wrong
    return Unit{};
  }

  /// Fails if the endpoint refuses even a harmless text. Then no text is to blame.
  Status probe() {
    BRAID_TRY(
        client_.request({{"test"}, model_, job_.dimensions, false, job_.role}, job_.poll).vectors);
    credible_refusals_ = kRefusalsPerSuccess;
    return Unit{};
  }

  void refuse(std::size_t item, const Error& error) {
    constexpr std::size_t kShownBytesMax = 60;
    const std::string_view text = job_.texts[item];
    std::string shown(text.substr(0, base::utf8_end(text.substr(0, kShownBytesMax))));
    if (shown.size() < text.size()) shown += "...";
    refusals_ += 1;
    if (credible_refusals_ > 0) credible_refusals_ -= 1;
    job_.deliver(item, client_.explained(error)
                           .with("longest_text", std::move(shown))
                           .with("longest_text_bytes", text.size())
                           .because(ErrorReason::kTextRefused));
  }

  Client& client_;
  const Job& job_;
  std::string model_;
  std::string prefix_;
  std::size_t refusals_ = 0;
  /// How many more texts may be refused for their size before the endpoint is probed.
  std::size_t credible_refusals_ = 0;
};

Status Client::embed(const Job& job) {
  const Status sent = Splitter(*this, job).run();
  if (sent) return Unit{};
  BRAID_TRY(job.poll());  // a cancellation is not a failure of the endpoint
  return explained(sent.error());
}

}  // namespace braid::embedding
