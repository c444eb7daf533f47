// SPDX-License-Identifier: Apache-2.0
#include "storage/manifest/branch.h"

#include <tuple>

#include "base/util/coding.h"
#include "base/util/quoting.h"
#include "base/util/utf8.h"

namespace braid::manifest {

namespace {
constexpr std::uint8_t kBranchEncoding = 1;
constexpr std::uint8_t kFencedBranchEncoding = 2;
constexpr std::uint8_t kCatalogBranchEncoding = 3;
constexpr std::uint8_t kRoleBranchEncoding = 4;

std::uint8_t encoding_of(const Branch& branch) {
  if (branch.role != Role::kPlain) return kRoleBranchEncoding;
  if (branch.catalog != kFirstCatalog) return kCatalogBranchEncoding;
  return branch.fence.epoch != 0 ? kFencedBranchEncoding : kBranchEncoding;
}

/// Whether a name has only Unicode spaces and zero-width characters. Requires: UTF-8.
bool is_blank_name(std::string_view name) {
  constexpr std::u32string_view kSpaces =
      U" \u00A0\u1680\u2028\u2029\u202F\u205F\u2060\u3000\uFEFF";
  while (!name.empty()) {
    const auto [point, size] = base::decode_utf8(name);
    if ((point < 0x2000 || point > 0x200F) && kSpaces.find(point) == std::u32string_view::npos)
      return false;
    name.remove_prefix(size);
  }
  return true;
}
}  // namespace

bool operator<(const StoredFence& left, const StoredFence& right) {
  const auto rank = [](const StoredFence& fence) {
    return std::tuple(fence.epoch, fence.token.size(), std::string_view(fence.token));
  };
  return rank(left) < rank(right);
}

Status check_branch_name(std::string_view name) {
  const auto refuse = [&](std::string message) {
    return Error(ErrorCode::bad_request, std::move(message))
        .with("field", "branch")
        .with("value", base::excerpt(name));
  };
  if (name.empty()) return refuse("a branch needs a name");
  if (name.size() > kBranchNameBytesMax) {
    return refuse("the name of a branch is too long").with("limit", kBranchNameBytesMax);
  }
  // It would stand for one of them where either may begin a branch.
  if (Ulid::parse(name)) return refuse("the name of a branch may not be a commit's id");
  if (name.front() == '-') return refuse("the name of a branch may not begin with '-'");
  if (base::utf8_end(name) != name.size()) return refuse("the name of a branch is not UTF-8");
  if (is_blank_name(name)) return refuse("the name of a branch may not be only white space");
  for (std::size_t i = 0; i < name.size(); ++i) {
    const auto byte = static_cast<unsigned char>(name[i]);
    // U+0080 to U+009F are C2 80 to C2 9F.
    const bool is_c1 = byte == 0xC2 && static_cast<unsigned char>(name[i + 1]) < 0xA0;
    if (byte >= 0x20 && byte != 0x7F && !is_c1) continue;
    return refuse("the name of a branch may not have control characters").with("byte", i);
  }
  return Unit{};
}

Branch fork_of(const Branch& branch) {
  Branch fork = branch;
  fork.name.clear();
  fork.incarnation = {};
  fork.last_sequence = {};
  fork.fence = {};
  fork.role = Role::kPlain;
  // Of a branch without a commit of its own, the head stands on what that was forked from.
  const bool has_own = branch.head && (branch.forks.empty() ||
                                       branch.head->position > branch.forks.front().position);
  if (has_own) fork.forks.insert(fork.forks.begin(), {branch.incarnation, branch.head->position});
  return fork;
}

std::string encode(const Branch& branch, const Counters& counters) {
  base::ByteWriter writer;
  writer.reserve(160);  // as most are
  const std::uint8_t encoding = encoding_of(branch);
  writer.u8(encoding);
  writer.u64(branch.incarnation.value);
  writer.bytes(branch.name);
  writer.varint(branch.forks.size());
  for (const Fork& fork : branch.forks) {
    writer.u64(fork.branch.value);
    writer.u64(fork.position.value);
  }
  writer.u8(branch.head ? 1 : 0);
  if (branch.head) {
    writer.array(branch.head->id.ulid.bytes);
    writer.u64(branch.head->position.value);
  }
  writer.u64(branch.version.value);
  writer.u64(branch.content_hash.low);
  writer.u64(branch.content_hash.high);
  writer.u64(static_cast<std::uint64_t>(branch.committed_ms));
  writer.u64(branch.last_sequence.value);
  writer.u64(counters.version.value);
  writer.u64(counters.sequence.value);
  writer.u64(counters.catalog.value);
  if (encoding != kBranchEncoding) {
    writer.u64(branch.fence.epoch);
    writer.bytes(branch.fence.token);
  }
  if (encoding >= kCatalogBranchEncoding) writer.u64(branch.catalog.value);
  if (encoding == kRoleBranchEncoding) writer.u8(static_cast<std::uint8_t>(branch.role));
  return std::move(writer).take();
}

Result<StoredBranch> decode_branch(std::string_view bytes) {
  base::ByteReader reader(bytes);
  StoredBranch out;
  const std::uint8_t encoding = reader.u8();
  out.branch.incarnation.value = reader.u64();
  out.branch.name = reader.bytes();
  for (std::uint64_t left = reader.varint(); left > 0 && !reader.failed(); --left) {
    const BranchIncarnation parent{reader.u64()};
    const Fork fork{parent, Position{reader.u64()}};
    const std::vector<Fork>& nearer = out.branch.forks;
    if (!nearer.empty() && fork.position >= nearer.back().position) reader.fail();
    out.branch.forks.push_back(fork);
  }
  const std::uint8_t has_head = reader.u8();
  if (has_head == 1) {
    CommitRef head;
    head.id.ulid.bytes = reader.array<std::array<std::uint8_t, 16>>();
    head.position.value = reader.u64();
    out.branch.head = head;
  }
  if (has_head > 1) reader.fail();
  out.branch.version.value = reader.u64();
  out.branch.content_hash.low = reader.u64();
  out.branch.content_hash.high = reader.u64();
  out.branch.committed_ms = static_cast<std::int64_t>(reader.u64());
  out.branch.last_sequence.value = reader.u64();
  out.counters.version.value = reader.u64();
  out.counters.sequence.value = reader.u64();
  out.counters.catalog.value = reader.u64();
  if (encoding != kBranchEncoding) {
    out.branch.fence.epoch = reader.u64();
    out.branch.fence.token = reader.bytes();
  }
  if (encoding >= kCatalogBranchEncoding) out.branch.catalog.value = reader.u64();
  if (encoding == kRoleBranchEncoding) out.branch.role = static_cast<Role>(reader.u8());
  if (encoding != encoding_of(out.branch) || out.branch.role > Role::kReplica) reader.fail();
  BRAID_TRY(reader.finish("branch record of the state"));
  return out;
}

}  // namespace braid::manifest
