// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/aws_settings.h"

#include <algorithm>
#include <cctype>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/real.h"
#include "base/env/system_error.h"
#include "storage/remote/store/location.h"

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

/// `service` is in lower case, and `variable` names its own endpoint.
std::string endpoint_of(const std::string& service, const std::string& variable,
                        AwsProfile& profile, AwsProfile& services) {
  return first_given({setting(variable), setting("AWS_ENDPOINT_URL"),
                      services[service + ".endpoint_url"], profile[service + ".endpoint_url"],
                      profile["endpoint_url"]});
}

Result<CredentialSource> web_identity(std::string token_file, AwsProfile& profile,
                                      const std::string& sts_url) {
  CredentialSource source{.kind = CredentialSource::Kind::kWebIdentity,
                          .address = sts_url,
                          .token_file = std::move(token_file),
                          .role_arn = first_given({setting("AWS_ROLE_ARN"), profile["role_arn"]}),
                          .session_name = first_given({setting("AWS_ROLE_SESSION_NAME"),
                                                       profile["role_session_name"], "braid"})};
  if (!source.role_arn.empty()) return source;
  return Error(ErrorCode::permission, "a web identity token needs AWS_ROLE_ARN or role_arn");
}

bool is_true(std::string text) {
  for (char& c : text) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return text == "true" || text == "1";
}

/// The sources after the profile.
Result<CredentialSource> machine_source(AwsProfile& profile, std::string_view name) {
  const std::string relative = first_given({setting("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")});
  const std::string full = first_given({setting("AWS_CONTAINER_CREDENTIALS_FULL_URI")});
  if (!relative.empty() || !full.empty()) {
    BRAID_ASSIGN(std::string url, container_url(relative, full));
    return CredentialSource{
        .kind = CredentialSource::Kind::kContainer,
        .address = std::move(url),
        .token_file = first_given({setting("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")}),
        .token = first_given({setting("AWS_CONTAINER_AUTHORIZATION_TOKEN")})};
  }
  const std::string option = "BRAID_AWS_INSTANCE_METADATA";
  BRAID_ASSIGN(const std::uint32_t asks, parse_setting(option, setting(option), 0, 0, 1));
  if (asks == 1 && !is_true(first_given({setting("AWS_EC2_METADATA_DISABLED")}))) {
    std::string url =
        first_given({setting("AWS_EC2_METADATA_SERVICE_ENDPOINT"),
                     profile["ec2_metadata_service_endpoint"], "http://169.254.169.254"});
    while (url.ends_with('/')) url.pop_back();
    return CredentialSource{.kind = CredentialSource::Kind::kInstance, .address = std::move(url)};
  }
  return Error(ErrorCode::permission,
               fmt::format("no S3 credentials in the environment or in the AWS profile '{}', and "
                           "instance metadata is turned off",
                           name))
      .with("remedy",
            "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or put the keys in "
            "~/.aws/credentials; on EC2, set BRAID_AWS_INSTANCE_METADATA=1 and unset "
            "AWS_EC2_METADATA_DISABLED");
}

/// The first source that is configured. One that fails never gives way to another identity.
Result<CredentialSource> choose_source(AwsProfile& profile, std::string_view name,
                                       const std::string& sts_url) {
  AwsCredentials keys{first_given({setting("AWS_ACCESS_KEY_ID")}),
                      first_given({setting("AWS_SECRET_ACCESS_KEY")}),
                      first_given({setting("AWS_SESSION_TOKEN")})};
  if (keys.access_key.empty() != keys.secret_key.empty())
    return Error(ErrorCode::permission, "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  if (!keys.access_key.empty()) return CredentialSource{.keys = keys};
  const auto refusal = [name](std::string_view problem) {
    return Error(ErrorCode::permission, fmt::format("the AWS profile '{}' {}", name, problem));
  };
  keys = {profile["aws_access_key_id"], profile["aws_secret_access_key"],
          profile["aws_session_token"]};
  if (profile["role_arn"].empty()) {
    if (keys.access_key.empty() != keys.secret_key.empty())
      return refusal("needs both aws_access_key_id and aws_secret_access_key");
    if (!keys.access_key.empty()) return CredentialSource{.keys = keys};
  }
  const std::string token_file =
      first_given({setting("AWS_WEB_IDENTITY_TOKEN_FILE"), profile["web_identity_token_file"]});
  if (!token_file.empty()) return web_identity(token_file, profile, sts_url);
  if (profile["role_arn"].empty()) {
    if (const std::string& command = profile["credential_process"]; !command.empty())
      return CredentialSource{.kind = CredentialSource::Kind::kProcess, .address = command};
    if (profile["sso_session"].empty() && profile["sso_start_url"].empty())
      return machine_source(profile, name);
  }
  return refusal("uses SSO, or role_arn without web identity, which Braid does not support")
      .with("remedy", fmt::format("use another profile with credential_process = aws configure "
                                  "export-credentials --profile {} --format process",
                                  name));
}

bool is_local_host(std::string_view host) {
  const std::vector<std::string_view> parts = split_at(host, '.');
  const auto is_byte = [](std::string_view part) {
    return parse_unsigned(part).value_or(256) < 256;
  };
  return (parts.size() == 4 && parts[0] == "127" && std::ranges::all_of(parts, is_byte)) ||
         host == "localhost" || host == "[::1]" || host == "169.254.170.2" ||
         host == "169.254.170.23" || host == "[fd00:ec2::23]";
}

}  // namespace

Result<std::string> container_url(std::string_view relative_uri, std::string_view full_uri) {
  if (relative_uri.starts_with('/')) return fmt::format("http://169.254.170.2{}", relative_uri);
  if (!relative_uri.empty())
    return Error(ErrorCode::bad_request,
                 "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI must start with /");
  if (full_uri.starts_with("https://")) return std::string(full_uri);
  constexpr std::string_view kPlain = "http://";
  if (full_uri.starts_with(kPlain)) {
    std::string_view host = full_uri.substr(kPlain.size());
    host = host.substr(0, host.find_first_of("/?#"));
    if (const std::size_t colon = host.rfind(':');
        colon != std::string_view::npos && parse_unsigned(host.substr(colon + 1)))
      host = host.substr(0, colon);
    if (is_local_host(host)) return std::string(full_uri);
  }
  return Error(ErrorCode::bad_request,
               "AWS_CONTAINER_CREDENTIALS_FULL_URI must use https://, or http:// with a loopback "
               "address or the address of ECS or EKS");
}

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
  settings.region = first_given(
      {setting("AWS_REGION"), setting("AWS_DEFAULT_REGION"), profile["region"], "us-east-1"});
  if (!is_plain_name(settings.region))
    return Error(ErrorCode::bad_request, "AWS_REGION must be a name such as eu-west-1");
  settings.endpoint = endpoint_of("s3", "AWS_ENDPOINT_URL_S3", profile, services);
  const std::string sts_url =
      first_given({endpoint_of("sts", "AWS_ENDPOINT_URL_STS", profile, services),
                   fmt::format("https://sts.{}.amazonaws.com{}", settings.region,
                               settings.region.starts_with("cn-") ? ".cn" : "")});
  BRAID_ASSIGN(settings.source, choose_source(profile, name, sts_url));
  settings.ca_file = first_given({setting("AWS_CA_BUNDLE"), profile["ca_bundle"]});
  BRAID_ASSIGN(settings.retry, retry_policy_from_settings());
  const std::string attempts = first_given({setting("AWS_MAX_ATTEMPTS"), profile["max_attempts"]});
  BRAID_ASSIGN(settings.retry.attempts_max,
               parse_setting("AWS_MAX_ATTEMPTS", attempts, settings.retry.attempts_max, 1, 10'000));
  return settings;
}

}  // namespace braid::store
