// SPDX-License-Identifier: Apache-2.0
// The vectors of one request. A lookup never contacts the endpoint: for an unknown text it records
// a miss and returns a placeholder, so that one pass finds all texts and checks the constraints.
// The caller discards the result of such a pass, calls fetch() and repeats the pass. The lookup of
// a text that the endpoint has refused then fails, so that the caller can name its row.
// Threads: one at a time.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "storage/search/embedding/client.h"
#include "storage/table/embedded_vectors.h"

namespace braid::embedding {

class VectorTable final : public table::VectorSource {
 public:
  /// The client must be alive whenever fetch() is called. Without one, no vector is available.
  /// A pass whose vectors and texts need more than `memory_bytes_max` fails with `resource_limit`.
  VectorTable(Client* client, Poll poll, std::uint64_t memory_bytes_max, bool has_given = false)
      : client_(client),
        poll_(std::move(poll)),
        memory_bytes_max_(memory_bytes_max),
        has_given_(has_given) {}

  /// Null without an endpoint.
  const Client* client() const { return client_; }
  std::string default_model() const override;
  bool vouches_for_all() const override { return has_given_; }

  /// Forgets the misses of the previous pass.
  void begin_pass();
  Result<Value::Vector> vector_of(std::string_view text, std::string_view model,
                                  std::size_t dimensions) override;
  /// For the text of a search. After a miss the search finds arbitrary rows, so vector_of() records
  /// no further miss in this pass. `bad_request` for an empty text.
  Result<Value::Vector> search_vector_of(std::string_view text, std::string_view model,
                                         std::size_t dimensions, Role role = Role::kQuery);
  bool has_misses() const { return !misses_.empty(); }
  /// If true, even an error of this pass may be due to a placeholder.
  bool has_search_miss() const { return has_search_miss_; }

  /// Whether a lookup would not be a miss.
  bool knows(std::string_view text, std::string_view model, std::size_t dimensions) const;

  /// For a caller that skips the rows whose texts are refused.
  void continue_after_refusals() { after_refusal_ = AfterRefusal::kContinue; }
  /// fetch() calls it for each text that the endpoint has answered.
  void on_answer(std::function<void()> count) { on_answer_ = std::move(count); }
  /// Requests the missing vectors, each once. Errors: those of Client::embed(), after which the
  /// vectors that have arrived are known.
  Status fetch();
  /// Discards all vectors if they take more than this. Call it between passes.
  void trim(std::uint64_t bytes_max);

 private:
  /// A name, a number of dimensions, and the role of the texts.
  using Model = std::tuple<std::string, std::size_t, Role>;
  Result<Value::Vector> look_up(std::string_view text, const Model& model, bool is_search);

  Client* client_;
  Poll poll_;
  std::function<void()> on_answer_;
  std::uint64_t memory_bytes_max_;
  bool has_given_;
  AfterRefusal after_refusal_ = AfterRefusal::kStop;
  std::map<Model, std::map<std::string, Result<Value::Vector>, std::less<>>> vectors_;
  std::map<Model, std::set<std::string, std::less<>>> misses_;
  std::uint64_t stored_bytes_ = 0;
  std::uint64_t pass_bytes_ = 0;
  bool has_search_miss_ = false;
};

}  // namespace braid::embedding
