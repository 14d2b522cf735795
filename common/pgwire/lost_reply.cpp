#include "common/pgwire/fault_policy.hpp"

namespace faultline::pg {

/// Lets a commit take effect, and replaces its reply (`client.ambiguous`).
class LostReply final : public FaultPolicy {
 public:
  using FaultPolicy::FaultPolicy;
  Decision on_request(const SessionView& session, const Request& request) override {
    return {.statements = request.type == 'S' ? SIZE_MAX : split_point(session, request, false)};
  }
  Action on_commit(const OpenTransaction& open, CommitStage stage) override {
    return offer_commit(open, stage == CommitStage::reply_pending);
  }
};

std::unique_ptr<FaultPolicy> lost_reply(ClientFault& fault) {
  return std::make_unique<LostReply>(fault);
}

}  // namespace faultline::pg
