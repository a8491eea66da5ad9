// Says which node each client talks to. Thread i belongs to node i modulo the number of nodes.
//
// If only the leader of a described store serves, most clients would send it nothing. So two of a
// node's three clients move when they are refused, to the node that answered last. The others stay,
// because they find a new leader, and a deposed one that still answers. No operation is repeated.
#pragma once

#include <map>
#include <vector>

#include "harness/run/live/service_survey.h"
#include "harness/run/test.h"

namespace cleave {

class ClientPlaces {
 public:
  /// Both must outlive this object.
  ClientPlaces(const TestSetup& setup, const ServiceSurvey& survey);

  Node& NodeOf(int32_t thread) const;
  Node& NodeOf(const Event& event) const;
  /// The nodes that take requests, but for which there are too few threads.
  std::vector<Node*> WithoutThread() const;
  /// Takes each completion of the main phase. Only this thread can move then.
  void Take(const Event& event, int32_t thread);
  /// The phases after the main phase ask each node through its own clients.
  void SendHome() { away_.clear(); }
  /// The nodes that have clients.
  const std::vector<Node*>& nodes() const { return nodes_; }

 private:
  bool MayMove(int32_t thread) const;

  const TestSetup& setup_;
  const ServiceSurvey& survey_;
  const std::vector<Node*> nodes_;
  const bool described_;           // a built-in client finds the leader by itself
  std::map<int32_t, Node*> away_;  // by thread
  Node* answered_ = nullptr;       // last
};

}  // namespace cleave
