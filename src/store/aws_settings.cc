// SPDX-License-Identifier: Apache-2.0
#include "store/aws_settings.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <initializer_list>

#include <fmt/core.h>

#include "env/real.h"
#include "env/system_error.h"
#include "store/location.h"

namespace braid::store {
namespace {

constexpr std::uint64_t kAwsFileBytesMax = std::uint64_t{16} << 20;

std::string_view trimmed(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t\r\n"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t\r\n") + 1);
}

std::string_view without_comment(std::string_view line) {
  for (std::size_t i = 0; i < line.size(); ++i) {
    if ((line[i] == '#' || line[i] == ';') && (i == 0 || line[i - 1] == ' ' || line[i - 1] == '\t'))
      return line.substr(0, i);
  }
  return line;
}

std::string_view profile_of_section(std::string_view section) {
  constexpr std::string_view kKeyword = "profile ";
  if (section.starts_with(kKeyword)) section = trimmed(section.substr(kKeyword.size()));
  const bool is_quoted = section.size() > 1 && section.front() == '"' && section.back() == '"';
  return is_quoted ? section.substr(1, section.size() - 2) : section;
}

std::string first_given(std::initializer_list<std::string> values) {
  for (const std::string& value : values)
    if (!trimmed(value).empty()) return std::string(trimmed(value));
  return {};
}

Result<AwsProfile> read_profile(const std::string& variable, const std::string& usual_path,
                                std::string_view name) {
  std::string path = first_given({setting(variable), usual_path});
  if (path.starts_with("~/")) path = setting("HOME") + path.substr(1);
  env::FileSystem& files = env::posix_file_system();
  const auto info = files.stat(path);
  if (info ? info->is_special : env::is_dead_end(info.error())) return AwsProfile{};
  BRAID_ASSIGN(const std::string text, env::read_file(files, path, kAwsFileBytesMax));
  auto profile = parse_aws_profile(text, name);
  if (!profile) return profile.error().prefixed(path);
  return profile;
}

Result<AwsCredentials> choose_credentials(AwsProfile& profile, std::string_view name) {
  AwsCredentials chosen{first_given({setting("AWS_ACCESS_KEY_ID")}),
                        first_given({setting("AWS_SECRET_ACCESS_KEY")}),
                        first_given({setting("AWS_SESSION_TOKEN")})};
  if (chosen.access_key.empty() != chosen.secret_key.empty())
    return Error(ErrorCode::permission, "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  if (chosen.access_key.empty() && !profile.contains("role_arn")) {
    chosen = {profile["aws_access_key_id"], profile["aws_secret_access_key"],
              profile["aws_session_token"]};
  }
  if (!chosen.access_key.empty() && !chosen.secret_key.empty()) return chosen;
  return Error(ErrorCode::permission,
               fmt::format("no S3 credentials in the environment or in the AWS profile '{}'; Braid "
                           "does not use instance metadata, SSO, role_arn or credential_process",
                           name))
      .with(
          "remedy",
          "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or put the keys in ~/.aws/credentials");
}

}  // namespace

Result<AwsProfile> parse_aws_profile(std::string_view text, std::string_view name) {
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  AwsProfile profile;
  bool is_chosen = false;
  std::string parent;
  std::size_t parent_indent = std::string_view::npos;
  std::uint64_t number = 0;
  const char line_end = text.find('\n') == std::string_view::npos ? '\r' : '\n';
  for (const std::string_view raw : split_at(text, line_end)) {
    ++number;
    const std::string_view line = trimmed(without_comment(raw));
    if (line.empty()) continue;
    if (const std::size_t end = line.find(']'); line[0] == '[' && end != std::string_view::npos) {
      is_chosen = profile_of_section(trimmed(line.substr(1, end - 1))) == name;
      parent_indent = std::string_view::npos;
      continue;
    }
    const std::size_t indent = raw.find_first_not_of(" \t");
    const std::size_t equals = line.find_first_of("=:");
    if (equals == std::string_view::npos) {
      if (indent > parent_indent) continue;  // continues a value that Braid does not use
      return Error(ErrorCode::bad_request, "expected [PROFILE] or NAME = VALUE, in UTF-8")
          .with("line", number);
    }
    std::string key(trimmed(line.substr(0, equals)));
    for (char& c : key) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
    if (indent > parent_indent) {
      key = fmt::format("{}.{}", parent, key);
    } else {
      parent = key;
      parent_indent = indent;
    }
    if (is_chosen) profile[key] = trimmed(line.substr(equals + 1));
  }
  return profile;
}

Result<AwsSettings> load_aws_settings() {
  const std::string name = first_given({setting("AWS_PROFILE"), "default"});
  BRAID_ASSIGN(AwsProfile profile,
               read_profile("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials", name));
  BRAID_ASSIGN(AwsProfile config, read_profile("AWS_CONFIG_FILE", "~/.aws/config", name));
  profile.merge(config);
  if (profile.empty() && name != "default") {
    return Error(
        ErrorCode::bad_request,
        fmt::format(
            "AWS_PROFILE is '{}', but the AWS credentials and config files have no such profile",
            name));
  }
  AwsProfile services;
  if (profile.contains("services")) {
    BRAID_ASSIGN(services, read_profile("AWS_CONFIG_FILE", "~/.aws/config",
                                        fmt::format("services {}", profile["services"])));
  }
  AwsSettings settings;
  BRAID_ASSIGN(settings.credentials, choose_credentials(profile, name));
  settings.region = first_given(
      {setting("AWS_REGION"), setting("AWS_DEFAULT_REGION"), profile["region"], "us-east-1"});
  if (!is_plain_name(settings.region))
    return Error(ErrorCode::bad_request, "AWS_REGION must be a name such as eu-west-1");
  settings.endpoint = first_given({setting("AWS_ENDPOINT_URL_S3"), setting("AWS_ENDPOINT_URL"),
                                   services["s3.endpoint_url"], profile["s3.endpoint_url"],
                                   profile["endpoint_url"]});
  settings.ca_file = first_given({setting("AWS_CA_BUNDLE"), profile["ca_bundle"]});
  BRAID_ASSIGN(settings.retry, retry_policy_from_settings());
  const std::string attempts = first_given({setting("AWS_MAX_ATTEMPTS"), profile["max_attempts"]});
  BRAID_ASSIGN(settings.retry.attempts_max,
               parse_setting("AWS_MAX_ATTEMPTS", attempts, settings.retry.attempts_max, 1, 10'000));
  return settings;
}

}  // namespace braid::store
