// Lets a request stand in for a probe or an admin command.
#pragma once

#include <chrono>
#include <memory>

#include "harness/run/nodes/command.h"
#include "targets/common/user/http/request_sender.h"

namespace cleave {

/// Answers as a command would, and throws only when it is cancelled. The output is what the form
/// takes from the response: a term, lines NAME=VALUE, or a dump. Otherwise it is the body. An
/// answer that is not ok has the exit code 1, or that of a dump that is not ready or not offered.
asio::awaitable<CommandResult> SendAsCommand(std::shared_ptr<RequestSender> sender,
                                             std::shared_ptr<const RequestForm> form,
                                             Placeholders values, std::chrono::milliseconds limit);

/// The value under this key of RequestForm::taken. Throws the StoreError "nonsense", which quotes
/// the response, if that lacks the value.
Json TakeValue(const RequestForm& form, const std::string& key, const RequestAnswer& answer);

}  // namespace cleave
