// Sends the requests of a probe or an admin command.
#pragma once

#include <chrono>
#include <memory>

#include "targets/described/requests/probe.h"
#include "targets/described/requests/request_sender.h"

namespace cleave {

/// `limit` is for all requests together. Those that have succeeded in `earlier` are not sent again.
asio::awaitable<ProbeAnswer> SendProbe(std::shared_ptr<RequestSender> sender, NodeProbe probe,
                                       Placeholders node, std::chrono::milliseconds limit,
                                       ProbeAnswer earlier);

/// Adds the "values" of an answer to the placeholders of later requests. One that an absent object
/// does not have is a discarded value.
void PassOnValues(const RequestForm& form, const RequestAnswer& answer, Json* given);

}  // namespace cleave
