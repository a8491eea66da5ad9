// See heal_store.h.
#include "harness/plan/running/heal_store.h"

#include <algorithm>
#include <utility>

#include "harness/base/consent.h"
#include "harness/base/format.h"
#include "harness/base/suggest.h"
#include "harness/base/words.h"
#include "harness/cluster/remote/look/machine_inspection.h"
#include "harness/plan/plan.h"
#include "harness/plan/running/remote_look.h"
#include "harness/record/logins/secrets.h"
#include "harness/run/run_until_done.h"
#include "targets/connect/running_store.h"
#include "targets/connect/time_limits.h"
#include "targets/described/description.h"
#include "targets/described/requests/route.h"
#include "targets/dialects.h"
#include "targets/registry.h"

namespace cleave {
namespace {

bool CompiledTargetTakes(const TargetInfo& target, const StoreUrl& url) {
  return std::ranges::contains(target.connect.schemes, InOwnDialect(url).scheme);
}

/// A guess could send the login of one store to another one, in that one's protocol.
std::string OnlyTargetOf(const StoreUrl& url) {
  std::vector<std::string> names;
  bool compiled = false;  // Compiled targets with one scheme also have one client.
  for (const TargetInfo& target : Targets()) {
    const bool described = target.connect.why_not && target.file.stem() == target.name;
    if (described ? ReadUserDescription(target.file).connect.HasScheme(url.scheme)
                  : CompiledTargetTakes(target, url) && !std::exchange(compiled, true)) {
      names.push_back(target.name);
    }
  }
  // The requests of any target file may use a scheme such as tls://.
  if (names.size() == 1 && !SchemeEncrypts(url.scheme).has_value()) return names[0];
  throw UsageError(
      Format("the URL does not say which store it is: cleave heal TARGET --connect URL{}",
             names.empty() ? "" : Format("\n  targets with this scheme: {}", Join(names))));
}

std::shared_ptr<const TargetInfo> TargetToHeal(const std::string& name, const StoreUrl& url) {
  if (name.empty()) return RequireTarget(OnlyTargetOf(url));
  std::shared_ptr<const TargetInfo> target = RequireTarget(name);
  const std::vector<std::string>& schemes = target->connect.schemes;
  if (!target->connect.make) throw UsageError(Format("target {} tests no running store", name));
  if (url.scheme.empty() || schemes.empty() || CompiledTargetTakes(*target, url)) return target;
  throw UsageError(Format("--connect: a URL of {} begins with {}://", name, schemes.front()));
}

/// As for `test`, a URL without a host stands for each of the store's machines.
std::vector<StoreUrl> OnEachMachine(const StoreUrl& url, const StoreHealing& healing,
                                    const TargetInfo& target) {
  TestOptions options;
  options.target = healing.target.empty() ? target.name : healing.target;
  options.cluster = healing.cluster;
  options.connect = healing.urls;
  std::vector<StoreUrl> urls;
  for (const auto& inspection : LookAt(MachinesOfStore(options).machines)) {
    std::string& host = urls.emplace_back(url).host = inspection->machine().address;
    if (host.empty() && !inspection->addresses.empty()) host = inspection->addresses[0];
    if (!host.empty()) continue;
    throw UsageError(Format("cannot find the address of {}: name a host in --connect",
                            inspection->machine().label));
  }
  return urls;
}

/// A target that has not connected yet, for the data of one run.
std::shared_ptr<RunningStore> StoreToHeal(const TargetInfo& target,
                                          const std::vector<StoreUrl>& urls,
                                          const std::string& scope) {
  TargetOptions options;
  options.scope = scope;
  for (const StoreUrl& url : urls) options.urls.push_back(url.Text());
  if (!target.file.empty() && target.connect.why_not) {
    // The clean-up of a target file is safe only if some run of that file is.
    std::string why;
    for (const Offer& offer : target.offers) {
      options.interface = offer.interface;
      why = target.connect.why_not(options);
      if (why.empty()) break;
    }
    if (!why.empty()) throw UsageError(why);
  }
  const std::shared_ptr<Target> made = target.connect.make(options);
  auto store = std::dynamic_pointer_cast<RunningStore>(made);
  if (!store) throw UsageError(Format("target {} tests no running store", target.name));
  return store;
}

std::vector<Leftover> NamedLeftovers(const TargetInfo& target, const RunningStore& store,
                                     const std::vector<std::string>& ended) {
  std::vector<Leftover> named;
  for (const std::string& scope : ended) {
    // A shorter name would also cover other runs, or the user's own data.
    if (scope.empty() || ScopeAtStart(scope) != scope) {
      throw UsageError("--ended: a run has a name like cleave_20270105_3fa94c01be77");
    }
    if (const auto leftover = store.LeftoverNamed(scope)) named.push_back(*leftover);
  }
  if (!named.empty()) return named;
  throw UsageError(
      Format("Cleave cannot list the keys of {}{} with the \"scope\" of a dead run's test.json",
             target.name, store.LeftoverNamed("") ? ": add --ended" : ": remove those that begin"));
}

/// Says which leftovers stay, and returns the others.
std::vector<Leftover> LeftoversOfDeadRuns(const std::vector<Leftover>& found,
                                          const std::vector<std::string>& ended,
                                          std::vector<std::string>* actions, std::ostream& out) {
  using Life = OwnerState::Life;
  std::vector<Leftover> dead;
  for (const Leftover& leftover : found) {
    OwnerState owner = StateOfOwner(leftover.owner, std::chrono::system_clock::now());
    if (owner.life == Life::kUnknown && std::ranges::contains(ended, leftover.scope)) {
      owner = {Life::kDead, "you say that its run has ended"};
    }
    if (owner.life == Life::kDead) {
      dead.push_back(leftover);
      actions->push_back(Format("remove {}: {}", leftover.words, owner.why));
      continue;
    }
    out << "kept " << leftover.words << ": " << owner.why << "\n";
    if (owner.life == Life::kAlive) continue;
    out << "  if that run has ended, add --ended " << leftover.scope << "\n";
  }
  out.flush();
  return dead;
}

}  // namespace

bool HealStore(const StoreHealing& healing, std::ostream& out) {
  std::vector<StoreUrl> urls = ParseStoreUrls(healing.urls);
  for (const StoreUrl& url : urls) AddSecretsOfUrl(url);
  const std::shared_ptr<const TargetInfo> target = TargetToHeal(healing.target, urls.front());
  if (!target->connect.schemes.empty()) std::ranges::transform(urls, urls.begin(), InOwnDialect);
  const bool hostless = urls.size() == 1 && urls[0].host.empty() &&
                        !urls[0].parameters.contains("host") &&
                        !urls[0].parameters.contains("hostaddr") &&
                        !urls[0].parameters.contains("socket");
  if (hostless && !healing.cluster.empty()) urls = OnEachMachine(urls[0], healing, *target);
  asio::io_context io;
  const std::shared_ptr<RunningStore> store = StoreToHeal(*target, urls, "cleave_");
  std::vector<Leftover> found;
  if (!store->ListsLeftovers()) found = NamedLeftovers(*target, *store, healing.ended);
  try {
    if (store->ListsLeftovers()) RunUntilDone(io, KeepResult(store->FindLeftovers(), &found));
  } catch (const std::runtime_error& error) {
    throw std::runtime_error(Redact(error.what()));
  }
  for (const std::string& scope : healing.ended) {
    if (std::ranges::contains(found, scope, &Leftover::scope)) continue;
    throw UsageError(Format("--ended: the store has nothing of a run named {}", scope));
  }
  if (found.empty()) {
    out << urls.front().PublicText() << ": nothing was left among the " << store->SearchedWords()
        << "\n";
  }
  std::vector<std::string> actions;
  const std::vector<Leftover> dead = LeftoversOfDeadRuns(found, healing.ended, &actions, out);
  for (const std::string& question : store->OpenQuestions()) actions.push_back(Redact(question));
  if (!dead.empty()) RequireConsent(actions, healing.yes);
  bool all = true;
  for (const Leftover& leftover : dead) {
    try {
      const std::shared_ptr<RunningStore> of_run = StoreToHeal(*target, urls, leftover.scope);
      RunUntilDone(io, of_run->RemoveLeftover(leftover));
      out << "removed " << leftover.words << std::endl;
    } catch (const std::runtime_error& error) {
      out << "NOT HEALED: " << Redact(error.what()) << std::endl;
      all = false;
    }
  }
  return all;
}

}  // namespace cleave
