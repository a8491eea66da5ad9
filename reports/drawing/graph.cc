// Draws dependencies between transactions with Graphviz.
#include "reports/drawing/graph.h"

#include <graphviz/cgraph.h>
#include <graphviz/gvc.h>

#include <mutex>
#include <set>

#include "reports/facts.h"
#include "reports/html.h"

#ifdef __SANITIZE_ADDRESS__
// These leaks are in libraries: Graphviz 2.42 leaks an edge for every cycle that it draws
// (new_virtual_edge in acyclic), and Fontconfig, which measures text, never frees its caches.
extern "C" const char* __lsan_default_suppressions() {
  return "leak:libfontconfig\nleak:libgvc\nleak:libgvplugin\n";
}
#endif

namespace cleave {
namespace {

// Larger pictures would be unreadable.
constexpr size_t kMaxTransactions = 64, kMaxEdges = 64;
constexpr size_t kMaxOperations = 32;      // of a transaction
constexpr size_t kFewOperations = 8;       // of one with edges only between whole transactions
constexpr const char* kFontSize = "10";    // two transactions fit on a phone
// The browser has other fonts than Graphviz, and only those of fixed width agree in their widths.
constexpr const char* kGraphFont = "Courier";

/// Escapes text for a Graphviz label, so that it contains no escString sequences and no entities.
/// It can never become an HTML-like label, because only strings from agstrdup_html can.
std::string Label(const std::string& text) {
  std::string label;
  for (const char c : Printable(text)) {
    switch (c) {
      case '\\': label += "\\\\"; break;
      case '&': label += "&amp;"; break;
      default: label += c;
    }
  }
  return label;
}

/// Breaks a long label so that the graph stays narrow enough to read.
std::string Wrapped(const std::string& text, size_t columns) {
  std::string wrapped;
  size_t width = 0;
  for (const char c : Shorten(text, 160)) {
    if (width >= columns && (c == ' ' || c == '[')) {
      wrapped += '\n';
      width = 0;
    }
    wrapped += c;
    ++width;
  }
  return wrapped;
}

/// One field of a record label. Escapes the characters that would end the field.
std::string Field(const std::string& text) {
  std::string field;
  for (const char c : Label(Wrapped(text, 30))) {
    if (std::string_view("{}|<> ").find(c) != std::string_view::npos) field += '\\';
    field += c == '\n' ? std::string("\\l") : std::string(1, c);
  }
  return field + "\\l";
}

bool HasEdge(const std::string& transaction, const Json& edges) {
  return std::any_of(edges.begin(), edges.end(), [&](const Json& edge) {
    return TextAt(edge, "from") == transaction || TextAt(edge, "to") == transaction;
  });
}

/// The micro-operations that matter: those at which an edge ends. If there are none, the first few.
std::set<size_t> ThoseThatMatter(const Json& transaction, const Json& edges) {
  const size_t count = ListAt(transaction, "operations").size();
  std::set<size_t> shown;
  for (const Json& edge : edges) {
    for (const auto& [end, op] : {std::pair("from", "from-op"), std::pair("to", "to-op")}) {
      if (TextAt(edge, end) != TextAt(transaction, "name") || !edge.contains(op)) continue;
      if (CountAt(edge, op) < count) shown.insert(CountAt(edge, op));
    }
  }
  for (size_t i = 0; shown.empty() && i < std::min(count, kFewOperations); ++i) shown.insert(i);
  return shown;
}

std::string OperationText(const Json& transaction, size_t i) {
  const Json& operation = ListAt(transaction, "operations")[i];
  return operation.is_string() ? operation.get<std::string>() : "";
}

/// The label of a transaction, e.g. "T1 · n2 · process 3|<o0> r x []\l|<o1> append y 2\l". The
/// fields are below each other.
std::string RecordLabel(const Json& transaction, const std::set<size_t>& shown) {
  std::string title = TextAt(transaction, "name");
  const std::string node = TextAt(transaction, "node");
  if (!node.empty()) title += " · " + node;
  if (transaction.contains("process")) title += " · process " + DumpJson(transaction["process"]);
  if (TextAt(transaction, "outcome", "ok") != "ok") title += ", " + TextAt(transaction, "outcome");
  std::string label = Field(title);
  size_t last = 0;
  for (const size_t i : shown) {
    if (i > last) label += "|" + Field("…");
    last = i + 1;
    label += "|<o" + std::to_string(i) + "> " + Field(OperationText(transaction, i));
  }
  return last < ListAt(transaction, "operations").size() ? label + "|" + Field("…") : label;
}

void Set(void* object, const char* attribute, const std::string& value) {
  agsafeset(object, const_cast<char*>(attribute), const_cast<char*>(value.c_str()),
            const_cast<char*>(""));
}

/// One context for the whole process, which is never freed. Graphviz's Pango plugin remembers the
/// name of the last font, and would read it after the context that owned it was freed.
GVC_t* Context() {
  static GVC_t* const context = gvContext();
  return context;
}

/// The type of a length: unsigned before Graphviz 13, size_t since.
template <class Length>
Length LengthOf(int (*)(GVC_t*, Agraph_t*, const char*, char**, Length*));

/// Owns a graph while it is drawn. Graphviz has global state, so only one may exist at a time.
class Graph {
 public:
  /// An `upright` graph has its transactions below each other, and its edges at their sides.
  explicit Graph(bool upright)
      : graph_(agopen(const_cast<char*>("g"), Agdirected, nullptr)), upright_(upright) {
    Set(graph_, "bgcolor", "transparent");
    Set(graph_, "rankdir", upright ? "TB" : "LR");
    Set(graph_, "ranksep", "0.3");
  }
  ~Graph() { agclose(graph_); }
  Graph(const Graph&) = delete;
  Graph& operator=(const Graph&) = delete;

  void Node(const Json& transaction, const std::set<size_t>& shown) {
    const std::string name = TextAt(transaction, "name");
    if (name.empty()) return;
    auto [it, fresh] = nodes_.try_emplace(name, nullptr);
    if (!fresh) return;
    it->second =
        agnode(graph_, const_cast<char*>(("n" + std::to_string(nodes_.size())).c_str()), 1);
    const std::string label = RecordLabel(transaction, shown);
    Set(it->second, "label", upright_ ? "{" + label + "}" : label);
    Set(it->second, "shape", "record");
    Set(it->second, "fontname", kGraphFont);
    Set(it->second, "fontsize", kFontSize);
  }

  /// Adds an edge if both of its ends are nodes of the graph. `number` refers to its explanation.
  void Edge(const Json& edge, const std::string& number) {
    const auto from = nodes_.find(TextAt(edge, "from")), to = nodes_.find(TextAt(edge, "to"));
    if (from == nodes_.end() || to == nodes_.end()) return;
    const std::string name = "e" + std::to_string(edges_++);
    Agedge_t* drawn = agedge(graph_, from->second, to->second, const_cast<char*>(name.c_str()), 1);
    const std::string type = TextAt(edge, "type"), key = TextAt(edge, "key");
    for (const char* known : {"ww", "wr", "rw", "process", "realtime", "first"}) {
      if (type == known) Set(drawn, "class", type);  // the style sheet defines its colour
    }
    const size_t columns = upright_ ? 2 : 24;
    Set(drawn, "label", Label(number + Wrapped(type + (key.empty() ? "" : " " + key), columns)));
    Set(drawn, "fontname", kGraphFont);
    Set(drawn, "fontsize", kFontSize);
    const char* side = !upright_ ? "" : AGSEQ(from->second) < AGSEQ(to->second) ? ":e" : ":w";
    if (edge.contains("from-op")) Set(drawn, "tailport", Port(edge, "from-op") + side);
    if (edge.contains("to-op")) Set(drawn, "headport", Port(edge, "to-op") + side);
  }

  std::string Render() {
    if (gvLayout(Context(), graph_, "dot") != 0) return "";
    char* data = nullptr;
    decltype(LengthOf(gvRenderData)) size = 0;
    std::string svg;
    if (gvRenderData(Context(), graph_, "svg", &data, &size) == 0 && data != nullptr) {
      svg.assign(data, size);
      gvFreeRenderData(data);
    }
    gvFreeLayout(Context(), graph_);
    return svg.substr(std::min(svg.find("<svg"), svg.size()));
  }

 private:
  static std::string Port(const Json& edge, const char* end) {
    return "o" + std::to_string(CountAt(edge, end));
  }

  Agraph_t* graph_;
  const bool upright_;
  std::map<std::string, Agnode_t*> nodes_;
  size_t edges_ = 0;
};

/// Draws all micro-operations, or those that matter. Returns "" if Graphviz cannot draw.
std::string GraphAsSvg(const Json& transactions, const Json& edges, bool all, bool upright) {
  static std::mutex graphviz;
  const std::lock_guard<std::mutex> lock(graphviz);
  Graph graph(upright);
  for (size_t i = 0; i < transactions.size() && i < kMaxTransactions; ++i) {
    if (!HasEdge(TextAt(transactions[i], "name"), edges)) continue;
    std::set<size_t> shown = ThoseThatMatter(transactions[i], edges);
    const size_t count = all ? ListAt(transactions[i], "operations").size() : 0;
    for (size_t op = 0; op < count && shown.size() < kMaxOperations; ++op) shown.insert(op);
    graph.Node(transactions[i], shown);
  }
  size_t number = 0;
  for (size_t i = 0; i < edges.size() && i < kMaxEdges; ++i) {
    const bool explained = !TextAt(edges[i], "text").empty();
    graph.Edge(edges[i], explained ? std::to_string(++number) + " · " : "");
  }
  return graph.Render();
}

/// A graph that is wider than a phone gets a second form, which the style sheet shows there.
std::string DrawGraph(const Json& transactions, const Json& edges, bool all) {
  constexpr int kPointsOfPhone = 280;
  std::string svg = GraphAsSvg(transactions, edges, all, false);
  if (svg.empty()) return "";
  if (std::stoi(svg.substr(svg.find('"') + 1)) > kPointsOfPhone) {  // <svg width="412pt"
    svg += "<div class=\"upright\">" + GraphAsSvg(transactions, edges, all, true) + "</div>";
  }
  return "<div class=\"scroll cycle\" tabindex=\"0\" role=\"region\" aria-label=\"Dependencies of "
         "the transactions\">" +
         svg + "</div>";
}

/// Explains the kinds of edge that occur.
std::string LegendOfEdges(const Json& edges) {
  constexpr std::pair<const char*, const char*> kMeanings[] = {
      {"ww", "the second write follows the first"},
      {"wr", "the read sees the write"},
      {"rw", "the read misses the write"}};
  std::string words;
  for (const auto& meaning : kMeanings) {
    const auto is_one = [&](const Json& edge) { return TextAt(edge, "type") == meaning.first; };
    if (std::none_of(edges.begin(), edges.end(), is_one)) continue;
    words += std::string(words.empty() ? "" : " ") + meaning.first + ": " + meaning.second + ".";
  }
  return words.empty() ? "" : "<p class=\"quiet\">" + words + "</p>";
}

}  // namespace

std::string DependencyGraph(const Json& detail) {
  const Json& transactions = At(detail, "transactions");
  const Json& edges = At(detail, "edges");
  if (!transactions.is_array() || !edges.is_array() || edges.empty()) return "";
  std::string html = DrawGraph(transactions, edges, false), sentences;
  for (size_t i = 0; i < edges.size() && i < kMaxEdges; ++i) {
    const std::string text = TextAt(edges[i], "text");
    if (!text.empty()) sentences += "<li>" + Escape(text) + "</li>";
  }
  if (!sentences.empty())
    html += "<div><ol class=\"edges\">" + sentences + "</ol>" + LegendOfEdges(edges) + "</div>";
  const bool shortened =
      std::any_of(transactions.begin(), transactions.end(), [&](const Json& transaction) {
        return HasEdge(TextAt(transaction, "name"), edges) &&
               ThoseThatMatter(transaction, edges).size() <
                   ListAt(transaction, "operations").size();
      });
  if (!shortened) return html;
  return html + "<details><summary>The whole transactions</summary>" +
         DrawGraph(transactions, edges, true) + "</details>";
}

std::string TransactionLabel(const Json& detail, Position call) {
  const Json& edges = ListAt(detail, "edges");
  for (const Json& transaction : ListAt(detail, "transactions")) {
    const std::string name = TextAt(transaction, "name");
    if (!transaction.contains("event") || CountAt(transaction, "event") != call) continue;
    if (!HasEdge(name, edges)) continue;
    std::string text;
    for (const size_t i : ThoseThatMatter(transaction, edges)) {
      text += (text.empty() ? ": " : ", ") + OperationText(transaction, i);
    }
    return name + text;
  }
  return "";
}

}  // namespace cleave
