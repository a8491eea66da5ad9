// Two bugs, whose first frames are those of glog.
#include <glog/logging.h>
#include <unistd.h>

void Cut(int index) { CHECK_EQ(index, 0) << "gap in the log"; }
void Vote(int term) { LOG(FATAL) << "voted twice in term " << term; }

int main(int, char** words) {
  google::InitGoogleLogging(words[0]);
  google::InstallFailureSignalHandler();
  FLAGS_logtostderr = true;
  words[1][0] == 'c' ? Cut(getpid()) : Vote(getpid());
}
