// Decides what is recorded when a client gave no usable answer to an operation.
#pragma once

#include <exception>
#include <string>
#include <vector>

#include "harness/history/event.h"
#include "harness/run/client.h"

namespace cleave {

/// Whether an operation only reads.
bool IsRead(const std::string& f, const Json& value);
/// A user's workload says which of its functions only read: its "poll" may well take a message.
/// This holds for the whole process, which makes one run.
void SetReadFunctions(std::vector<std::string> names, bool beside_the_usual);

/// Whether the store answered a client: the operation is ok, or it failed because of the data.
bool StoreAnswered(const Event& event);

/// The completion of an operation without an answer, whose outcome is unknown.
Completion Unanswered(std::string error, std::string text = "");

/// The completion of an operation whose client threw this.
Completion Thrown(const std::exception_ptr& error);

/// The completion of an operation whose client could not be opened, so that nothing was sent.
Completion NotOpened(const std::exception_ptr& error);
bool IsEnvironmentError(const std::exception_ptr& error);

/// The nanoseconds that an operation may take, if most may take `usual`.
int64_t TimeoutOf(const Op& op, int64_t usual);

EventType TypeOf(Outcome outcome);
/// Sets all but the event's index, time and process. Without a completion, it is the invocation.
/// The event has a node only if the client has named one.
void DescribeOperation(const Op& op, const Completion* completion, Event* event);
Event EventOf(const Op& op, const Completion* completion);

/// What is recorded when an operation ended with this completion. An answer that cannot be data is
/// no answer. A read whose outcome is unknown has failed, because a read changes nothing.
Completion Decide(const std::string& f, const Json& value, Completion completion);

/// Whether an answer is nested deeper than any data of a store. Copying or writing such an answer
/// recurses, and would overflow the stack. This function does not recurse.
bool IsNonsense(const Completion& completion);

/// The text of an exception.
std::string ExceptionText(const std::exception_ptr& error);

/// "abort: the queue is dead".
std::string ErrorInOneLine(const Json& error);

}  // namespace cleave
