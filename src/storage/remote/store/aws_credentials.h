// SPDX-License-Identifier: Apache-2.0
// The credentials of a source (aws_settings.h): fetches temporary ones, and renews them before they
// expire. Errors: `permission`, or one of kind kUnavailable; they contain no secret. Threads: any.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/env/mutex.h"
#include "base/env/worker.h"
#include "storage/remote/store/aws_settings.h"

namespace braid::store {

struct IssuedCredentials {
  AwsCredentials keys;
  /// Milliseconds since the Unix epoch. Nothing if they do not expire.
  std::optional<std::int64_t> expires_ms = {};
};

/// An RFC 3339 time in milliseconds since the Unix epoch, without its fraction of a second.
std::optional<std::int64_t> parse_expiration(std::string_view text);
/// The reply of a container endpoint or of instance metadata, or the output of a process.
Result<IssuedCredentials> parse_credentials_json(std::string_view text, bool is_process);
/// A server's message for an error: short, printable and without the secrets.
std::string quote_message(std::string message, std::initializer_list<std::string_view> secrets);

class CredentialProvider {
 public:
  /// The stores of a process that have the same source of temporary credentials share a provider.
  static std::shared_ptr<CredentialProvider> of(const AwsSettings& settings);
  explicit CredentialProvider(AwsSettings settings);

  /// Waits for the source only if there are none, or if they are about to expire.
  Result<AwsCredentials> get() BRAID_EXCLUDES(mutex_, fetch_mutex_);
  /// Asks the source again after the store has refused these. Returns whether there are others now.
  bool replace(const AwsCredentials& refused, bool is_token_error)
      BRAID_EXCLUDES(mutex_, fetch_mutex_);
  /// Makes each provider of this process that has keys from the AWS files read them again. If a
  /// file is invalid, they keep their keys.
  static Status reload_all();

 private:
  struct Cached {
    AwsCredentials keys;
    /// Counts the attempts to fetch them.
    std::uint64_t fetch_count = 0;
    /// From then on a request starts a renewal in the background.
    std::int64_t renew_ms = 0;
    /// From then on a request waits for a renewal.
    std::int64_t stale_ms = 0;
    std::int64_t expires_ms = 0;
    /// Of the last attempt.
    std::optional<Error> failure;
  };

  Cached cached() BRAID_EXCLUDES(mutex_);
  /// Does nothing if another thread has tried since `seen`.
  Cached renew(const Cached& seen) BRAID_EXCLUDES(mutex_, fetch_mutex_);
  void renew_in_background() BRAID_EXCLUDES(mutex_);

  const AwsSettings settings_;
  env::Mutex fetch_mutex_;  // held while the source is asked, and taken before mutex_
  env::Mutex mutex_;
  Cached cached_ BRAID_GUARDED_BY(mutex_);
  std::unique_ptr<env::Job> renewer_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace braid::store
