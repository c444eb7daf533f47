// SPDX-License-Identifier: Apache-2.0
#include "clients/ros2/subscription.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include <dds/dds.h>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/util/ascii.h"

namespace braid::ros2 {
namespace {

/// A type of std_msgs with the single field `data`.
struct MessageType {
  std::string_view name;
  std::uint32_t field_code;
  std::uint32_t bytes;
  Value (*read)(const void* sample);
};

template <class Stored, class Converted>
Value read_field(const void* sample) {
  return Value(static_cast<Converted>(*static_cast<const Stored*>(sample)));
}

constexpr std::array<MessageType, 6> kMessageTypes = {{
    {kStringType, DDS_OP_TYPE_STR, sizeof(char*), read_field<const char*, std::string>},
    {"std_msgs/msg/Bool", DDS_OP_TYPE_1BY, 1, read_field<std::uint8_t, bool>},
    {"std_msgs/msg/Int32", DDS_OP_TYPE_4BY, 4, read_field<std::int32_t, std::int64_t>},
    {"std_msgs/msg/Int64", DDS_OP_TYPE_8BY, 8, read_field<std::int64_t, std::int64_t>},
    {"std_msgs/msg/Float32", DDS_OP_TYPE_4BY, 4, read_field<float, double>},
    {"std_msgs/msg/Float64", DDS_OP_TYPE_8BY, 8, read_field<double, double>},
}};

Result<std::int32_t> checked(std::int32_t result, std::string_view action) {
  if (result >= 0) return result;
  return Error(ErrorCode::unavailable,
               fmt::format("DDS could not {}: {}", action, dds_strretcode(result)));
}

bool is_topic_name(std::string_view name) {
  char previous = 0;
  for (const char c : name) {
    const bool is_letter = base::is_letter(c) || c == '_';
    if (!is_letter && (previous == '/' || (c != '/' && !base::is_digit(c)))) return false;
    previous = c;
  }
  return name.starts_with('/') && previous != '/';
}

class DdsSubscription final : public Subscription {
 public:
  DdsSubscription(dds_entity_t domain, const MessageType& type) : domain_(domain), type_(type) {}
  DdsSubscription(const DdsSubscription&) = delete;
  DdsSubscription& operator=(const DdsSubscription&) = delete;
  ~DdsSubscription() override { dds_delete(domain_); }

  Status subscribe(const SubscriptionOptions& options) {
    BRAID_ASSIGN(participant_, checked(dds_create_participant(options.domain_id, nullptr, nullptr),
                                       "create a participant"));
    BRAID_ASSIGN(const dds_entity_t topic, create_topic("rt" + options.topic));
    const std::unique_ptr<dds_qos_t, void (*)(dds_qos_t*)> qos(dds_create_qos(), dds_delete_qos);
    dds_qset_reliability(
        qos.get(), options.is_best_effort ? DDS_RELIABILITY_BEST_EFFORT : DDS_RELIABILITY_RELIABLE,
        0);
    if (options.is_transient_local) dds_qset_durability(qos.get(), DDS_DURABILITY_TRANSIENT_LOCAL);
    dds_qset_history(qos.get(), DDS_HISTORY_KEEP_ALL, 0);
    dds_qset_resource_limits(qos.get(), options.queue_size, DDS_LENGTH_UNLIMITED,
                             options.queue_size);
    BRAID_ASSIGN(reader_,
                 checked(dds_create_reader(participant_, topic, qos.get(), nullptr), "subscribe"));
    BRAID_ASSIGN(waitset_, checked(dds_create_waitset(participant_), "create a wait set"));
    BRAID_TRY(
        checked(dds_waitset_attach(waitset_, dds_create_readcondition(reader_, DDS_ANY_STATE), 0),
                "watch the topic"));
    return Unit{};
  }

  Result<std::optional<Message>> take(int wait_ms) override {
    BRAID_TRY(checked(dds_waitset_wait(waitset_, nullptr, 0, DDS_MSECS(wait_ms)), "wait"));
    std::optional<Message> message;
    while (!message) {
      void* sample = nullptr;
      dds_sample_info_t info;
      BRAID_ASSIGN(const std::int32_t count,
                   checked(dds_take(reader_, &sample, &info, 1, 1), "read"));
      if (count == 0) break;
      // A sample without data only announces that a publisher has left.
      if (info.valid_data) message = Message{type_.read(sample), info.source_timestamp};
      dds_return_loan(reader_, &sample, count);
    }
    return message;
  }

  bool saw_incompatible_publisher() override {
    dds_requested_incompatible_qos_status_t status{};
    return dds_get_requested_incompatible_qos_status(reader_, &status) == DDS_RETCODE_OK &&
           status.total_count_change > 0;
  }

 private:
  /// Without XTypes information, publishers are matched by the name of the type.
  Result<dds_entity_t> create_topic(const std::string& name) const {
    const std::string type_name =
        fmt::format("std_msgs::msg::dds_::{}_", type_.name.substr(type_.name.rfind('/') + 1));
    const std::array<std::uint32_t, 3> layout = {std::uint32_t{DDS_OP_ADR} | type_.field_code, 0,
                                                 DDS_OP_RTS};
    const dds_topic_descriptor_t descriptor = {.m_size = type_.bytes,
                                               .m_align = type_.bytes,
                                               .m_flagset = 0,
                                               .m_nkeys = 0,
                                               .m_typename = type_name.c_str(),
                                               .m_keys = nullptr,
                                               .m_nops = 2,
                                               .m_ops = layout.data(),
                                               .m_meta = "",
                                               .type_information = {},
                                               .type_mapping = {},
                                               .restrict_data_representation = 0};
    return checked(dds_create_topic(participant_, &descriptor, name.c_str(), nullptr, nullptr),
                   "create the topic");
  }

  dds_entity_t domain_;
  MessageType type_;
  dds_entity_t participant_ = 0;
  dds_entity_t reader_ = 0;
  dds_entity_t waitset_ = 0;
};

}  // namespace

std::vector<std::string> supported_types() {
  std::vector<std::string> names;
  names.reserve(kMessageTypes.size());
  for (const MessageType& type : kMessageTypes) names.emplace_back(type.name);
  return names;
}

Result<std::unique_ptr<Subscription>> Subscription::open(const SubscriptionOptions& options,
                                                         const std::string& configuration) {
  const auto* const type = std::ranges::find(kMessageTypes, options.type, &MessageType::name);
  if (type == kMessageTypes.end()) {
    return Error(ErrorCode::unsupported,
                 fmt::format("the message type {} is not supported; use one of {}", options.type,
                             fmt::join(supported_types(), ", ")));
  }
  if (!is_topic_name(options.topic))
    return Error(ErrorCode::bad_request,
                 "--topic must be a fully qualified name, such as /robot1/status");
  BRAID_ASSIGN(const dds_entity_t domain,
               checked(dds_create_domain(options.domain_id, configuration.c_str()),
                       "join the domain (check CYCLONEDDS_URI and ROS_STATIC_PEERS)"));
  auto subscription = std::make_unique<DdsSubscription>(domain, *type);
  BRAID_TRY(subscription->subscribe(options));
  return std::unique_ptr<Subscription>(std::move(subscription));
}

}  // namespace braid::ros2
