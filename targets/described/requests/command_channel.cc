// Runs a store's own command-line client once for each request. Its streams are files in memory, so
// neither side ever waits for the other.
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

#include "harness/base/format.h"
#include "harness/base/read_file.h"
#include "harness/run/nodes/command.h"
#include "targets/described/requests/bash_line.h"
#include "targets/described/requests/channel.h"

namespace cleave {
namespace {

class StreamInMemory {
 public:
  explicit StreamInMemory(const std::string& content = "")
      : file_(Checked(memfd_create("stream", MFD_CLOEXEC), "memfd_create")) {
    if (pwrite(fd(), content.data(), content.size(), 0) != std::ssize(content))
      Checked(-1, "write");
  }

  int fd() const { return file_.get(); }
  size_t Size() const { return std::filesystem::file_size(Path()); }
  std::string Content() const { return ContentOfFile(Path()); }

 private:
  std::string Path() const { return Format("/proc/self/fd/{}", fd()); }

  ScopedFd file_;
};

class CommandChannel : public RequestChannel {
 public:
  explicit CommandChannel(CommandSetting setting) : setting_(std::move(setting)) {}

  asio::awaitable<Response> Exchange(const RequestForm& form, const Route&,
                                     const RequestFiller& filler) override {
    constexpr std::chrono::milliseconds kBetweenLooks{20};
    std::vector<std::string> words;
    words.reserve(form.command.size());
    for (const std::string& word : form.command) words.push_back(filler.Text(word));
    if (form.by_bash) words = WordsOfBashLine(form.command.back(), filler);
    ChildOptions options = setting_(form.field, words, filler.node());
    const StreamInMemory input(filler.Lines(form)), output, errors;
    options.in = input.fd();
    options.out = output.fd();
    options.error = errors.fd();

    ChildProcess process(options);
    do {
      co_await AwaitExit(process, kBetweenLooks);
      if (output.Size() + errors.Size() > kMostBytesOfText) {
        throw StoreError("too-large", "the command does not stop printing");
      }
    } while (process.Running());
    const std::string ending = process.End();
    if (process.exit_code() < 0) throw StoreError("crash", Format("the command was {}", ending));

    Response response;
    response.sense = form.lines.empty() ? Response::kSuccess : Response::kUntold;
    if (!process.succeeded()) response.sense = Response::kOtherError;
    response.status_in_file = response.status = process.exit_code();
    response.status_words = Format("exit code {}", response.status);
    response.body = output.Content();
    response.errors = errors.Content();
    co_return response;
  }

 private:
  const CommandSetting setting_;
};

}  // namespace

std::unique_ptr<RequestChannel> MakeCommandChannel(CommandSetting setting) {
  return std::make_unique<CommandChannel>(std::move(setting));
}

}  // namespace cleave
