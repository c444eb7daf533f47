// SPDX-License-Identifier: Apache-2.0
// Calls src/storage/remote/store for store_client.py. A message is a list of strings: their number
// on a line, then for each its size on a line and its bytes. A reply starts with "ok" or an error
// code.
#include <cstddef>
#include <cstdint>
#include <iostream>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/env/crew.h"
#include "base/util/ascii.h"
#include "storage/remote/store/requests.h"
#include "storage/remote/store/s3_client.h"
#include "storage/remote/store/stores.h"

namespace braid::store {
namespace {

using Words = std::vector<std::string>;

std::uint64_t number(const std::string& text) {
  return base::parse_number<std::uint64_t>(text).value_or(0);
}

Slot slot(const std::string& text) {
  const std::size_t dot = text.find('.');
  return {number(text.substr(0, dot)), static_cast<std::uint32_t>(number(text.substr(dot + 1)))};
}

Words words(Unit /*nothing*/) { return {}; }
Words words(bool value) { return {value ? "true" : "false"}; }
Words words(std::uint64_t value) { return {std::to_string(value)}; }
Words words(std::int64_t value) { return {std::to_string(value)}; }
Words words(const std::string& value) { return {value}; }
Words words(Slot at) { return {std::to_string(at.position) + '.' + std::to_string(at.step)}; }
Words words(const SlotEntry& entry) { return {words(entry.slot)[0], entry.bytes}; }
Words words(const ObjectInfo& object) { return {object.key, std::to_string(object.size_bytes)}; }
Words words(Versioning value) {
  if (value == Versioning::kUnknown) return {"unknown"};
  return {value == Versioning::kOn ? "on" : "off"};
}
template <class T>
Words words(const std::optional<T>& value) {
  return value ? words(*value) : Words{};
}
template <class T>
Words words(const std::vector<T>& values) {
  Words all;
  for (const T& value : values)
    for (const std::string& word : words(value)) all.push_back(word);
  return all;
}
template <class T>
Result<Words> reply(const Result<T>& result) {
  if (!result) return result.error();
  return words(*result);
}

Result<Words> call(Stores& stores, const Words& in) {
  // A repeated request changes counts and results, so a slow machine must not cause one.
  const RequestScope attempts(setting("REPEAT_SILENT_REQUESTS").empty() ? UINT32_MAX : 0);
  const env::Env& env = env::real_env();
  const std::string& name = in[0];
  if (name == "connect") {
    BRAID_ASSIGN(stores,
                 connect(env, in[1], in[2] == "True" ? Creation::kCreate : Creation::kNone));
    return Words{};
  }
  if (name == "printable") return words(printable(in[1]));
  if (name == "addresses") {
    BRAID_ASSIGN(const AwsSettings aws, load_aws_settings());
    BRAID_ASSIGN(const BucketAddress bucket, bucket_address(aws.endpoint, aws.aws_host, in[1]));
    return Words{bucket.scheme + bucket.host + bucket.path, aws.sts_url};
  }
  if (name == "container") return reply(container_url(in[1], in[2]));
  if (name == "expiration") return words(parse_expiration(in[1]));
  if (name == "count") return words(request_counts()[in[1]]);
  if (stores.objects == nullptr) return Error(ErrorCode::internal, "not connected");
  if (name == "put") return reply(stores.objects->put(in[1], in[2]));
  if (name == "create") return reply(stores.objects->put_if_absent(in[1], in[2]));
  if (name == "get") return reply(stores.objects->get(in[1]));
  if (name == "size") return reply(stores.objects->size(in[1]));
  if (name == "list") return reply(stores.objects->list({in[1], in[2], number(in[3])}));
  if (name == "remove") return reply(stores.objects->remove(in[1]));
  if (name == "remove_all") return reply(stores.objects->remove_all(std::span(in).subspan(1)));
  if (name == "versioning") return words(stores.objects->versioning());
  if (name == "fingerprint") {
    BRAID_ASSIGN(const auto all, stores.objects->list({.with_fingerprints = true}));
    return words(all.at(0).fingerprint);
  }
  if (name == "download") {
    BRAID_ASSIGN(const auto file, env.files.open(in[2], env::OpenMode::kReadWrite));
    return reply(stores.objects->download(in[1], *file));
  }
  if (name == "append") return reply(stores.log->put_if_absent(slot(in[1]), in[2]));
  if (name == "entry") return reply(stores.log->get(slot(in[1])));
  if (name == "contains") return reply(stores.log->contains(slot(in[1])));
  if (name == "last") return reply(stores.log->last_up_to(slot(in[1])));
  if (name == "read") return reply(stores.log->read(slot(in[1]), slot(in[2])));
  if (name == "clock") return reply(stores.log->clock_ms());
  if (name != "truncate") return Error(ErrorCode::internal, "unknown call");
  std::vector<Slot> kept;
  for (std::size_t i = 2; i < in.size(); ++i) kept.push_back(slot(in[i]));
  return reply(stores.log->remove_before(slot(in[1]), kept));
}

/// Runs calls of three words each on 16 threads.
Result<Words> call_in_parallel(Stores& stores, const Words& in) {
  std::vector<Result<Words>> replies(in.size() / 3, Words{});
  env::Crew(env::real_env().workers, 16).run(replies.size(), [&](std::size_t i) {
    replies[i] = call(stores, {in[(3 * i) + 1], in[(3 * i) + 2], in[(3 * i) + 3]});
  });
  Words all;
  for (const auto& one : replies) {
    if (!one) return one;
    all.insert(all.end(), one->begin(), one->end());
  }
  return all;
}

std::size_t read_size() {
  std::string line;
  std::getline(std::cin, line);
  return number(line);
}

void serve() {
  Stores stores;
  while (const std::size_t count = read_size()) {
    Words in(count);
    for (std::string& word : in) {
      word.resize(read_size());
      std::cin.read(word.data(), static_cast<std::streamsize>(word.size()));
    }
    const auto result = in[0] == "parallel" ? call_in_parallel(stores, in) : call(stores, in);
    Words out = result ? *result : Words{to_string(result.error())};
    out.emplace(out.begin(), result ? "ok" : name_of(result.error().code()));
    std::cout << out.size() << '\n';
    for (const std::string& word : out) std::cout << word.size() << '\n' << word;
    std::cout.flush();
  }
}

}  // namespace
}  // namespace braid::store

int main() {  // NOLINT(bugprone-exception-escape): an exception fails the test
  braid::store::serve();
}
