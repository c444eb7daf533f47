// SPDX-License-Identifier: Apache-2.0
#include "server/identity/authenticator.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "base/env/terminal.h"
#include "base/util/ascii.h"
#include "server/identity/key_cache.h"
#include "server/identity/nonce_cache.h"
#include "server/identity/signature.h"
#include "server/identity/text.h"

namespace braid::identity {
namespace {

constexpr std::int64_t kRereadNs = 1'000'000'000;

Status add_plain_token(const std::string& actor, std::string_view token, Credentials& tokens) {
  token = base::trim(token);
  if (token.empty() || !is_valid_name(actor)) {
    return Error(ErrorCode::bad_request, "neither an actor nor its token may be empty");
  }
  const auto [entry, is_new] = tokens.try_emplace(token_hash(token));
  Identity& who = entry->second.identity;
  if (!is_new && who.actor != actor) {
    return Error(ErrorCode::bad_request, "another actor has the same token");
  }
  who.proof = Identity::Proof::kToken;
  who.actor = actor;
  return Unit{};
}

Status add_token_map(std::string_view text, const std::string& source, Credentials& tokens,
                     bool may_be_empty = false) {
  BRAID_ASSIGN(const config::Node root, config::Node::parse(text, source));
  const auto members = root.members();
  if (!members || (members->empty() && !may_be_empty))
    return root.error(R"(expected {"ACTOR": "TOKEN", ...})");
  for (const auto& [actor, field] : *members) {
    BRAID_ASSIGN(const std::string token, field.text());
    BRAID_TRY(field.locate(add_plain_token(actor, token, tokens)));
  }
  return Unit{};
}

/// An empty variable is an error, so that a missing secret does not turn authentication off. On
/// a reload, a file with `{}` revokes its last token.
Result<Credentials> environment_tokens(env::FileSystem& files, bool is_reload = false) {
  Credentials tokens;
  for (const std::string prefix : {"BRAID", "OMNIGRAPH"}) {
    const std::string name = prefix + "_SERVER_BEARER_TOKEN";
    if (const auto token = env::environment_variable(name)) {
      const Status added = add_plain_token("default", *token, tokens);
      if (!added) return added.error().prefixed(name);
    }
    if (const auto text = env::environment_variable(name + "S_JSON")) {
      BRAID_TRY(add_token_map(*text, name + "S_JSON", tokens));
    }
    if (const auto path = env::environment_variable(name + "S_FILE")) {
      const auto text = env::read_file(files, *path, kIdentityFileBytesMax);
      if (!text) return text.error().prefixed(name + "S_FILE");
      BRAID_TRY(add_token_map(*text, *path, tokens, is_reload));
    }
  }
  return tokens;
}

std::shared_ptr<const KnownNames> names_in(const IdentityFile& file, const Credentials& more) {
  auto names = std::make_shared<KnownNames>();
  for (const Credentials* const credentials : {&file.tokens, &file.keys, &more}) {
    for (const auto& entry : *credentials) names->add(entry.second.identity);
  }
  for (const Issuer& issuer : file.issuers) {
    names->issuer_tenants_and_prefixes.emplace(issuer.tenant_claim.empty() ? issuer.tenant : "",
                                               issuer.actor_prefix);
    for (const auto& attribute : issuer.attribute_claims) names->attributes.insert(attribute.first);
  }
  return names;
}

class FileAuthenticator final : public Authenticator {
 public:
  FileAuthenticator(env::Env& env, std::string path, Credentials tokens)
      : env_(env),
        path_(std::move(path)),
        keys_(env.clock),
        tokens_(std::make_shared<const Credentials>(std::move(tokens))) {}

  /// Notices another file or size at once, and any other edit within a second.
  Result<std::shared_ptr<const IdentityFile>> current_file() BRAID_EXCLUDES(mutex_) {
    BRAID_ASSIGN(const env::FileInfo info,
                 path_.empty() ? env::FileInfo() : env_.files.stat(path_));
    const std::int64_t now_ns = env_.clock.steady_ns();
    const env::Lock lock(mutex_);
    if (path_.empty() || (text_ && info.inode == inode_ && info.size_bytes == text_->size() &&
                          now_ns - read_ns_ < kRereadNs)) {
      return file_;
    }
    BRAID_ASSIGN(std::string text, env::read_file(env_.files, path_, kIdentityFileBytesMax));
    if (text != text_) file_ = parse_shared(text);
    text_ = std::move(text);
    inode_ = info.inode;
    read_ns_ = now_ns;
    return file_;
  }

  Result<Identity> authenticate(const net::RequestHead& request) override {
    return verify(request, true);
  }
  Result<Identity> reauthenticate(const net::RequestHead& request) override {
    return verify(request, false);
  }
  Status check_file() override {
    BRAID_TRY(current_file());
    return Unit{};
  }
  Status reload() override {
    {
      const env::Lock lock(mutex_);
      text_.reset();
    }
    return check_file();
  }
  Status reload_tokens() override {
    BRAID_ASSIGN(Credentials tokens, environment_tokens(env_.files, true));
    const env::Lock lock(mutex_);
    tokens_ = std::make_shared<const Credentials>(std::move(tokens));
    named_file_ = nullptr;
    return Unit{};
  }
  std::shared_ptr<const KnownNames> known_names() override {
    const auto file = current_file();
    if (!file) return nullptr;
    const env::Lock lock(mutex_);
    if (std::exchange(named_file_, *file) != *file) names_ = names_in(**file, *tokens_);
    return names_;
  }

  Result<SignIn> sign_in() override {
    BRAID_ASSIGN(const auto file, file_for_client());
    SignIn found{file->public_url};
    for (const Issuer& issuer : file->issuers) {
      if (!is_secure_url(issuer.name)) continue;
      found.issuers.push_back(issuer.name);
      std::ranges::copy(issuer.audiences, std::back_inserter(found.audiences));
    }
    return found;
  }

  Result<std::vector<Identity>> present_identities(const Identity& earlier) override {
    BRAID_ASSIGN(const auto file, file_for_client());
    std::vector<Identity> found;
    const auto more = current_tokens();
    for (const Credentials* const known : {&file->tokens, &file->keys, more.get()}) {
      for (const auto& [id, each] : *known) {
        if (each.identity.actor == earlier.actor && each.identity.tenant == earlier.tenant &&
            each.identity_at(env_.clock.now_ms()))
          found.push_back(each.identity);
      }
    }
    const auto may_name = [&](const Issuer& issuer) {
      return earlier.actor.starts_with(issuer.actor_prefix) &&
             (!issuer.tenant_claim.empty() || issuer.tenant == earlier.tenant);
    };
    if (earlier.proof == Identity::Proof::kJwt && std::ranges::any_of(file->issuers, may_name))
      found.push_back(earlier);
    return found;
  }

 private:
  std::shared_ptr<const Credentials> current_tokens() BRAID_EXCLUDES(mutex_) {
    const env::Lock lock(mutex_);
    return tokens_;
  }

  Result<std::shared_ptr<const IdentityFile>> file_for_client() {
    if (auto file = current_file()) return file;
    // The previous contents are not used, because the faulty edit may have been a revocation.
    return Error(ErrorCode::unavailable,
                 "the server's identity file is invalid; `braid identity list` shows why");
  }

  Result<Identity> verify(const net::RequestHead& request, bool is_new) {
    BRAID_ASSIGN(const auto file, file_for_client());
    const auto tokens =
        std::count_if(request.headers.begin(), request.headers.end(),
                      [](const auto& header) { return header.first == "authorization"; });
    const bool is_signed = net::find_header(request.headers, "signature-input") != nullptr ||
                           net::find_header(request.headers, "signature") != nullptr;
    if (tokens + (is_signed ? 1 : 0) != 1) {
      return unauthenticated("send either one header `Authorization: Bearer TOKEN` or a signature");
    }
    const std::int64_t now_ms = env_.clock.now_ms();
    if (!is_signed)
      return bearer(*file, *net::find_header(request.headers, "authorization"), now_ms);
    BRAID_ASSIGN(Identity who, verify_signature(*file, request, now_ms, is_new));
    if (is_new && who.nonce) BRAID_TRY(nonces_.add(who, *who.nonce, env_.clock));
    return who;
  }

  Result<std::shared_ptr<const IdentityFile>> parse_shared(std::string_view text) const {
    BRAID_ASSIGN(IdentityFile file, IdentityFile::parse(text, path_));
    return std::make_shared<const IdentityFile>(std::move(file));
  }

  Result<Identity> bearer(const IdentityFile& file, std::string_view header, std::int64_t now_ms) {
    constexpr std::string_view kScheme = "bearer ";
    header = base::trim(header);
    if (base::lower_case(header.substr(0, kScheme.size())) != kScheme) {
      return unauthenticated("the Authorization header must have the form `Bearer TOKEN`");
    }
    const std::string_view token = base::trim(header.substr(kScheme.size()));
    const std::string hash = token_hash(token);  // so the lookup's timing reveals no token
    const auto more = current_tokens();
    for (const Credentials* const known : {&file.tokens, more.get()}) {
      const auto found = known->find(hash);
      if (found != known->end()) return found->second.identity_at(now_ms);
    }
    BRAID_ASSIGN(const Jwt jwt, Jwt::parse(token));
    for (const Issuer& issuer : file.issuers) {
      if (issuer.name != jwt.issuer()) continue;
      BRAID_TRY(keys_.verify(issuer, jwt));
      return jwt.identity(issuer, now_ms);
    }
    return unauthenticated("this server does not trust the token's issuer");
  }

  env::Env& env_;
  const std::string path_;
  KeyCache keys_;
  NonceCache nonces_;

  env::Mutex mutex_;
  /// Those of the environment.
  std::shared_ptr<const Credentials> tokens_ BRAID_GUARDED_BY(mutex_);
  Result<std::shared_ptr<const IdentityFile>> file_ BRAID_GUARDED_BY(mutex_) =
      std::make_shared<const IdentityFile>();
  std::optional<std::string> text_ BRAID_GUARDED_BY(mutex_);
  std::uint64_t inode_ BRAID_GUARDED_BY(mutex_) = 0;
  std::int64_t read_ns_ BRAID_GUARDED_BY(mutex_) = 0;
  std::shared_ptr<const IdentityFile> named_file_ BRAID_GUARDED_BY(mutex_);
  std::shared_ptr<const KnownNames> names_ BRAID_GUARDED_BY(mutex_);
};

}  // namespace

void KnownNames::add(const Identity& who) {
  actors.emplace(who.tenant, who.actor);
  tenants.insert(who.tenant);
  for (const std::string& group : who.groups) groups.emplace(who.tenant, group);
  attributes.insert(who.attributes.names.begin(), who.attributes.names.end());
}

Result<std::unique_ptr<Authenticator>> Authenticator::open(env::Env& env, const std::string& path) {
  BRAID_ASSIGN(Credentials tokens, environment_tokens(env.files));
  if (path.empty() && tokens.empty()) return std::unique_ptr<Authenticator>();
  auto authenticator = std::make_unique<FileAuthenticator>(env, path, std::move(tokens));
  BRAID_TRY(authenticator->current_file());
  return std::unique_ptr<Authenticator>(std::move(authenticator));
}

}  // namespace braid::identity
