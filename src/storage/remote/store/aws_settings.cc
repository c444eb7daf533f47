// SPDX-License-Identifier: Apache-2.0
#include "storage/remote/store/aws_settings.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/env/real.h"
#include "base/env/system_error.h"
#include "base/util/ascii.h"
#include "base/util/percent.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"
#include "storage/remote/store/location.h"

namespace braid::store {
namespace {

constexpr std::uint64_t kAwsFileBytesMax = std::uint64_t{16} << 20;
constexpr int kRoleChainMax = 16;

std::string_view without_comment(std::string_view line) {
  for (std::size_t i = 0; i < line.size(); ++i) {
    if ((line[i] == '#' || line[i] == ';') && (i == 0 || line[i - 1] == ' ' || line[i - 1] == '\t'))
      return line.substr(0, i);
  }
  return line;
}

std::string_view profile_of_section(std::string_view section) {
  constexpr std::string_view kKeyword = "profile ";
  if (section.starts_with(kKeyword)) section = base::trim(section.substr(kKeyword.size()));
  const bool is_quoted = section.size() > 1 && section.front() == '"' && section.back() == '"';
  return is_quoted ? section.substr(1, section.size() - 2) : section;
}

std::string first_given(std::initializer_list<std::string> values) {
  for (const std::string& value : values)
    if (!base::trim(value).empty()) return std::string(base::trim(value));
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

/// Empty if neither file has it.
Result<AwsProfile> load_profile(std::string_view name) {
  BRAID_ASSIGN(AwsProfile profile,
               read_profile("AWS_SHARED_CREDENTIALS_FILE", "~/.aws/credentials", name));
  BRAID_ASSIGN(AwsProfile config, read_profile("AWS_CONFIG_FILE", "~/.aws/config", name));
  profile.merge(config);
  return profile;
}

/// `service` is in lower case, and `variable` names its own endpoint.
std::string endpoint_of(const std::string& service, const std::string& variable,
                        AwsProfile& profile, AwsProfile& services) {
  return first_given({setting(variable), setting("AWS_ENDPOINT_URL"),
                      services[service + ".endpoint_url"], profile[service + ".endpoint_url"],
                      profile["endpoint_url"]});
}

Result<bool> flag_of(const std::string& variable, const std::string& in_profile) {
  const std::string text = base::lower_case(first_given({setting(variable), in_profile, "false"}));
  if (text == "true" || text == "1") return true;
  if (text == "false" || text == "0") return false;
  return Error(ErrorCode::bad_request,
               fmt::format("{} or its setting in the profile must be true or false, not '{}'",
                           variable, text));
}

/// A configured endpoint takes precedence over FIPS and dual-stack, as in botocore.
Status choose_endpoints(AwsProfile& profile, AwsSettings& settings) {
  AwsProfile services;
  if (profile.contains("services")) {
    BRAID_ASSIGN(services, read_profile("AWS_CONFIG_FILE", "~/.aws/config",
                                        fmt::format("services {}", profile["services"])));
  }
  AwsHostOptions options;
  const std::string dual_stack = "AWS_USE_DUALSTACK_ENDPOINT";
  BRAID_ASSIGN(options.is_fips, flag_of("AWS_USE_FIPS_ENDPOINT", profile["use_fips_endpoint"]));
  BRAID_ASSIGN(options.is_dual_stack, flag_of(dual_stack, profile["use_dualstack_endpoint"]));
  settings.sts_url = first_given({endpoint_of("sts", "AWS_ENDPOINT_URL_STS", profile, services),
                                  fmt::format("https://{}", sts_host(settings.region, options))});
  if (const std::string& nested = profile["s3.use_dualstack_endpoint"]; !nested.empty()) {
    BRAID_ASSIGN(options.is_dual_stack, flag_of(dual_stack, nested));
  }
  settings.endpoint = endpoint_of("s3", "AWS_ENDPOINT_URL_S3", profile, services);
  settings.aws_host = s3_host(settings.region, options);
  if (options.is_fips && settings.endpoint.empty() && settings.region.starts_with("cn-")) {
    return Error(ErrorCode::bad_request,
                 "S3 has no FIPS endpoint in China; set AWS_USE_FIPS_ENDPOINT=false");
  }
  return Unit{};
}

Result<std::map<std::string, std::string>> encryption_headers_from_settings() {
  const std::string header = "x-amz-server-side-encryption";
  const std::string key_id = first_given({setting("BRAID_S3_KMS_KEY_ID")});
  const std::string bucket_key = first_given({setting("BRAID_S3_BUCKET_KEY")});
  const bool needs_kms = !key_id.empty() || !bucket_key.empty();
  const std::string method =
      first_given({setting("BRAID_S3_ENCRYPTION"), needs_kms ? "aws:kms" : ""});
  std::map<std::string, std::string> headers;
  if (method.empty()) return headers;
  if (method != "AES256" && method != "aws:kms" && method != "aws:kms:dsse") {
    return Error(
        ErrorCode::bad_request,
        fmt::format("BRAID_S3_ENCRYPTION must be AES256, aws:kms or aws:kms:dsse, not '{}'",
                    method));
  }
  if (needs_kms && method == "AES256") {
    return Error(ErrorCode::bad_request,
                 "BRAID_S3_KMS_KEY_ID and BRAID_S3_BUCKET_KEY need BRAID_S3_ENCRYPTION=aws:kms");
  }
  if (std::ranges::any_of(key_id, [](char c) { return c <= ' ' || c > '~'; }))
    return Error(ErrorCode::bad_request, "BRAID_S3_KMS_KEY_ID must be a key's id, ARN or alias");
  headers[header] = method;
  if (!key_id.empty()) headers[header + "-aws-kms-key-id"] = key_id;
  if (bucket_key.empty()) return headers;
  BRAID_ASSIGN(const bool has_bucket_key, flag_of("BRAID_S3_BUCKET_KEY", ""));
  headers[header + "-bucket-key-enabled"] = has_bucket_key ? "true" : "false";
  return headers;
}

Error profile_refusal(std::string_view name, std::string_view problem) {
  return {ErrorCode::permission, fmt::format("the AWS profile '{}' {}", name, problem)};
}

Error interactive_profile(std::string_view name) {
  return profile_refusal(name, "uses SSO or mfa_serial, which Braid does not support")
      .with("remedy", fmt::format("unset AWS_WEB_IDENTITY_TOKEN_FILE, and use another profile with "
                                  "credential_process = aws configure "
                                  "export-credentials --profile {} --format process",
                                  base::shell_word(name)));
}

/// Nothing if the source is not configured.
using ConfiguredSource = Result<std::optional<CredentialSource>>;

ConfiguredSource environment_source() {
  const AwsCredentials keys{first_given({setting("AWS_ACCESS_KEY_ID")}),
                            first_given({setting("AWS_SECRET_ACCESS_KEY")}),
                            first_given({setting("AWS_SESSION_TOKEN")})};
  if (keys.access_key.empty() != keys.secret_key.empty())
    return Error(ErrorCode::permission, "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
  if (keys.access_key.empty()) return std::nullopt;
  return CredentialSource{.keys = keys};
}

ConfiguredSource container_source() {
  const std::string relative = first_given({setting("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI")});
  const std::string full = first_given({setting("AWS_CONTAINER_CREDENTIALS_FULL_URI")});
  if (relative.empty() && full.empty()) return std::nullopt;
  BRAID_ASSIGN(std::string url, container_url(relative, full));
  return CredentialSource{
      .kind = CredentialSource::Kind::kContainer,
      .address = std::move(url),
      .token_file = first_given({setting("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")}),
      .token = first_given({setting("AWS_CONTAINER_AUTHORIZATION_TOKEN")})};
}

Result<CredentialSource> instance_source(AwsProfile& profile, std::string_view name) {
  const std::string option = "BRAID_AWS_INSTANCE_METADATA";
  BRAID_ASSIGN(const std::uint32_t asks, parse_setting(option, setting(option), 0, 0, 1));
  const Result<bool> is_disabled = flag_of("AWS_EC2_METADATA_DISABLED", "");
  if (asks == 1 && !(is_disabled.ok() && *is_disabled)) {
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

std::string role_parameters(std::string_view role_arn, const std::string& session) {
  return fmt::format("RoleArn={}&RoleSessionName={}", base::percent_encode(role_arn),
                     base::percent_encode(first_given({session, "braid"})));
}

CredentialSource web_identity(std::string token_file, std::string_view role_arn,
                              AwsProfile& profile) {
  const std::string session =
      first_given({setting("AWS_ROLE_SESSION_NAME"), profile["role_session_name"]});
  return {.kind = CredentialSource::Kind::kWebIdentity,
          .token_file = std::move(token_file),
          .web_role = role_parameters(role_arn, session)};
}

/// `depth` counts the source_profile settings that led to the profile.
ConfiguredSource profile_source(AwsProfile& profile, std::string_view name, int depth);

/// The credentials with which the profile's role is assumed.
Result<CredentialSource> source_of_role(AwsProfile& profile, std::string_view name, int depth) {
  const std::string& parent = profile["source_profile"];
  const std::string kind = base::lower_case(profile["credential_source"]);
  if (parent.empty() == kind.empty()) {
    return profile_refusal(name,
                           "has role_arn, which needs exactly one of source_profile, "
                           "credential_source and web_identity_token_file");
  }
  if (kind == "ec2instancemetadata") return instance_source(profile, name);
  std::optional<CredentialSource> source;
  if (kind == "environment") {
    BRAID_ASSIGN(source, environment_source());
  } else if (kind == "ecscontainer") {
    BRAID_ASSIGN(source, container_source());
  } else if (!kind.empty()) {
    return profile_refusal(
        name, "needs Environment, EcsContainer or Ec2InstanceMetadata as its credential_source");
  } else if (depth == kRoleChainMax) {
    return profile_refusal(name, "is in a chain of source_profile that is circular or too long");
  } else {
    BRAID_ASSIGN(AwsProfile next, load_profile(parent));
    BRAID_ASSIGN(source, profile_source(next, parent, depth + 1));
  }
  if (source) return std::move(*source);
  return profile_refusal(name, fmt::format("has role_arn, but its source '{}' has no credentials",
                                           first_given({parent, profile["credential_source"]})));
}

/// A pod's variables never replace the role, nor a source that the profile names.
Result<CredentialSource> role_source(AwsProfile& profile, std::string_view name, int depth) {
  std::string token_file = profile["web_identity_token_file"];
  if (depth == 0 && profile["source_profile"].empty() && profile["credential_source"].empty())
    token_file = first_given({token_file, setting("AWS_WEB_IDENTITY_TOKEN_FILE")});
  if (!token_file.empty()) return web_identity(token_file, profile["role_arn"], profile);
  if (!profile["mfa_serial"].empty()) return interactive_profile(name);
  BRAID_ASSIGN(CredentialSource source, source_of_role(profile, name, depth));
  std::string role = role_parameters(profile["role_arn"], profile["role_session_name"]);
  if (const std::string& id = profile["external_id"]; !id.empty())
    role += fmt::format("&ExternalId={}", base::percent_encode(id));
  if (const std::string& seconds = profile["duration_seconds"]; !seconds.empty())
    role += fmt::format("&DurationSeconds={}", base::percent_encode(seconds));
  source.roles.push_back(std::move(role));
  return source;
}

ConfiguredSource profile_source(AwsProfile& profile, std::string_view name, int depth) {
  const AwsCredentials keys{profile["aws_access_key_id"], profile["aws_secret_access_key"],
                            profile["aws_session_token"]};
  const bool has_keys = !keys.access_key.empty() || !keys.secret_key.empty();
  // The keys of a source profile precede its role, so a profile can be its own source.
  if (!profile["role_arn"].empty() && (depth == 0 || !has_keys)) {
    BRAID_ASSIGN(CredentialSource source, role_source(profile, name, depth));
    return std::optional(std::move(source));
  }
  if (keys.access_key.empty() != keys.secret_key.empty())
    return profile_refusal(name, "needs both aws_access_key_id and aws_secret_access_key");
  if (has_keys) return CredentialSource{.keys = keys};
  const std::string& command = profile["credential_process"];
  const std::string token_file =
      first_given({setting("AWS_WEB_IDENTITY_TOKEN_FILE"), profile["web_identity_token_file"]});
  const bool is_web = depth == 0 && !token_file.empty();
  if (!is_web && !command.empty())
    return CredentialSource{.kind = CredentialSource::Kind::kProcess, .address = command};
  if (!first_given({profile["sso_session"], profile["sso_start_url"], profile["sso_role_name"]})
           .empty())
    return interactive_profile(name);
  if (!is_web) return std::nullopt;
  const std::string role_arn = first_given({setting("AWS_ROLE_ARN")});
  if (!role_arn.empty()) return web_identity(token_file, role_arn, profile);
  return Error(ErrorCode::permission, "a web identity token needs AWS_ROLE_ARN or role_arn");
}

/// The first source that is configured. One that fails never gives way to another identity.
Result<CredentialSource> choose_source(AwsProfile& profile, std::string_view name) {
  BRAID_ASSIGN(std::optional<CredentialSource> source, environment_source());
  const bool are_keys_for_role = !profile["role_arn"].empty() &&
                                 base::lower_case(profile["credential_source"]) == "environment";
  if (!source || are_keys_for_role) {
    BRAID_ASSIGN(source, profile_source(profile, name, 0));
  }
  if (!source) {
    BRAID_ASSIGN(source, container_source());
  }
  if (source) return std::move(*source);
  return instance_source(profile, name);
}

bool is_local_host(std::string_view host) {
  const std::vector<std::string_view> parts = base::split_at(host, '.');
  const auto is_byte = [](std::string_view part) {
    return base::parse_number<std::uint64_t>(part).value_or(256) < 256;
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
        colon != std::string_view::npos &&
        base::parse_number<std::uint64_t>(host.substr(colon + 1)))
      host = host.substr(0, colon);
    if (is_local_host(host)) return std::string(full_uri);
  }
  return Error(ErrorCode::bad_request,
               "AWS_CONTAINER_CREDENTIALS_FULL_URI must use https://, or http:// with a loopback "
               "address or the address of ECS or EKS");
}

Result<AwsProfile> parse_aws_profile(std::string_view text, std::string_view name) {
  text = base::without_mark(text);
  AwsProfile profile;
  bool is_chosen = false;
  std::string parent;
  std::size_t parent_indent = std::string_view::npos;
  std::uint64_t number = 0;
  const char line_end = text.find('\n') == std::string_view::npos ? '\r' : '\n';
  for (const std::string_view raw : base::split_at(text, line_end)) {
    ++number;
    const std::string_view line = base::trim(without_comment(raw));
    if (line.empty()) continue;
    if (const std::size_t end = line.find(']'); line[0] == '[' && end != std::string_view::npos) {
      is_chosen = profile_of_section(base::trim(line.substr(1, end - 1))) == name;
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
    std::string key = base::lower_case(base::trim(line.substr(0, equals)));
    if (indent > parent_indent) {
      key = fmt::format("{}.{}", parent, key);
    } else {
      parent = key;
      parent_indent = indent;
    }
    if (is_chosen) profile[key] = base::trim(line.substr(equals + 1));
  }
  return profile;
}

Result<AwsSettings> load_aws_settings() {
  const std::string name =
      first_given({setting("AWS_PROFILE"), setting("AWS_DEFAULT_PROFILE"), "default"});
  BRAID_ASSIGN(AwsProfile profile, load_profile(name));
  if (profile.empty() && name != "default") {
    return Error(ErrorCode::bad_request,
                 fmt::format("AWS_PROFILE or AWS_DEFAULT_PROFILE is '{}', but the AWS credentials "
                             "and config files have no such profile",
                             name));
  }
  AwsSettings settings;
  settings.region = first_given(
      {setting("AWS_REGION"), setting("AWS_DEFAULT_REGION"), profile["region"], "us-east-1"});
  if (!is_plain_name(settings.region))
    return Error(ErrorCode::bad_request, "AWS_REGION must be a name such as eu-west-1");
  BRAID_TRY(choose_endpoints(profile, settings));
  BRAID_ASSIGN(settings.source, choose_source(profile, name));
  settings.ca_file = first_given({setting("AWS_CA_BUNDLE"), profile["ca_bundle"]});
  BRAID_ASSIGN(settings.encryption_headers, encryption_headers_from_settings());
  BRAID_ASSIGN(settings.retry, retry_policy_from_settings());
  const std::string attempts = first_given({setting("AWS_MAX_ATTEMPTS"), profile["max_attempts"]});
  BRAID_ASSIGN(settings.retry.attempts_max,
               parse_setting("AWS_MAX_ATTEMPTS", attempts, settings.retry.attempts_max, 1, 10'000));
  return settings;
}

}  // namespace braid::store
