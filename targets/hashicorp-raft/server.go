// A key-value store on HashiCorp Raft, with an HTTP interface. Reads go through the log too.
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"hash/crc32"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

// request is an entry of the log. A register is a list of at most one number.
type request struct {
	F        string
	Key      string
	Value    int64
	Expected int64
}

type machine struct {
	lock    sync.Mutex
	Applied uint64
	Lists   map[string][]int64
}

// Apply returns what the key held before, unless the request is an add.
func (m *machine) Apply(entry *raft.Log) interface{} {
	var r request
	check(json.Unmarshal(entry.Data, &r))
	m.lock.Lock()
	defer m.lock.Unlock()
	m.Applied = entry.Index
	before := m.Lists[r.Key]
	matches := len(before) == 1 && before[0] == r.Expected
	if r.F == "write" || (r.F == "cas" && matches) {
		m.Lists[r.Key] = []int64{r.Value}
	} else if r.F == "add" {
		m.Lists[r.Key] = append(before, r.Value)
		return nil
	}
	return before
}

type snapshot []byte

func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	m.lock.Lock()
	defer m.lock.Unlock()
	data, err := json.Marshal(m)
	return snapshot(data), err
}

func (m *machine) Restore(from io.ReadCloser) error {
	defer from.Close()
	m.lock.Lock()
	defer m.lock.Unlock()
	m.Lists = map[string][]int64{}
	return json.NewDecoder(from).Decode(m)
}

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	if _, err := sink.Write(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

func (snapshot) Release() {}

func (m *machine) dump(w http.ResponseWriter, _ *http.Request) {
	m.lock.Lock()
	defer m.lock.Unlock()
	lines := json.NewEncoder(w)
	lines.Encode(map[string]interface{}{"position": m.Applied})
	for key, list := range m.Lists {
		lines.Encode(map[string]interface{}{"name": "key/" + key, "value": list})
	}
}

// lastEntry returns the index and the term of the newest entry, which may be in a snapshot.
func lastEntry(stats map[string]string) (index, term uint64) {
	for _, place := range []string{"last_log", "last_snapshot"} {
		i, _ := strconv.ParseUint(stats[place+"_index"], 10, 64)
		t, _ := strconv.ParseUint(stats[place+"_term"], 10, 64)
		if t > term || (t == term && i > index) {
			index, term = i, t
		}
	}
	return index, term
}

// facts returns positions, each with values of the same moment.
func facts(node *raft.Raft, data *machine) map[string]interface{} {
	data.lock.Lock()
	lists, _ := json.Marshal(data.Lists)
	told := map[string]interface{}{"applied": data.Applied, "hash": crc32.ChecksumIEEE(lists)}
	data.lock.Unlock()

	// The library changes its log and its members one after the other. Its main thread refuses
	// this request, which shows that it has ended what it was doing.
	before := node.Stats()
	node.BootstrapCluster(raft.Configuration{}).Error()
	after := node.Stats()
	told["commit_index"] = after["commit_index"]
	index, term := lastEntry(before)
	sameIndex, sameTerm := lastEntry(after)
	members := after["latest_configuration"]
	if index == sameIndex && term == sameTerm && members == before["latest_configuration"] {
		told["last_index"], told["last_term"], told["members"] = index, term, members
	}
	return told
}

// storage remembers the terms that it has synced. Bolt may show one before its sync has ended.
type storage struct {
	*raftboltdb.BoltStore
	lock   sync.Mutex // keeps synced in the order of the writes
	synced sync.Map
}

func (s *storage) SetUint64(key []byte, value uint64) error {
	s.lock.Lock()
	defer s.lock.Unlock()
	err := s.BoltStore.SetUint64(key, value)
	if err == nil {
		s.synced.Store(string(key), value)
	}
	return err
}

func openStorage(path string) *storage {
	bolt, err := raftboltdb.NewBoltStore(path)
	check(err)
	disk := &storage{BoltStore: bolt}
	// The library syncs the file when it starts. A node that has never voted has no such key.
	vote, _ := bolt.GetUint64([]byte("LastVoteTerm"))
	disk.synced.Store("LastVoteTerm", vote)
	return disk
}

// state returns the library's positions, and those on the disk.
func state(node *raft.Raft, disk *storage) map[string]interface{} {
	stats, told := node.Stats(), map[string]interface{}{}
	for _, name := range []string{"commit_index", "applied_index", "last_log_index",
		"last_log_term", "last_snapshot_index", "last_snapshot_term"} {
		told[name] = stats[name]
	}
	told["current_term"] = stats["term"]
	told["stored_term"], _ = disk.synced.Load("CurrentTerm")
	told["vote_term"], _ = disk.synced.Load("LastVoteTerm")
	told["first_index"], _ = disk.FirstIndex()
	return told
}

// steadyState returns the values that stay the same while the main thread ends what it is doing.
func steadyState(node *raft.Raft, disk *storage) map[string]interface{} {
	told := state(node, disk)
	if node.BootstrapCluster(raft.Configuration{}).Error() == raft.ErrRaftShutdown {
		return nil
	}
	for name, value := range state(node, disk) {
		if told[name] != value {
			delete(told, name)
		}
	}
	return told
}

// succeeded answers 503 if the library has refused the request, and 500 if its outcome is unknown.
func succeeded(w http.ResponseWriter, err error) bool {
	if err == raft.ErrNotLeader || err == raft.ErrLeadershipTransferInProgress {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
	} else if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
	}
	return err == nil
}

func serve(address string, node *raft.Raft, data *machine, disk *storage) error {
	http.HandleFunc("/do", func(w http.ResponseWriter, r *http.Request) {
		entry, err := io.ReadAll(r.Body)
		if err != nil || json.Unmarshal(entry, &request{}) != nil {
			http.Error(w, "malformed request", http.StatusBadRequest)
		} else if future := node.Apply(entry, time.Second); succeeded(w, future.Error()) {
			// The client reads no chunks, in which a long response would come.
			body, _ := json.Marshal(future.Response())
			w.Header().Set("Content-Length", fmt.Sprint(len(body)))
			w.Write(body)
		}
	})
	http.HandleFunc("/ready", func(w http.ResponseWriter, _ *http.Request) {
		if node.Leader() == "" {
			http.Error(w, "no leader is known", http.StatusServiceUnavailable)
		}
	})
	http.HandleFunc("/leader", func(w http.ResponseWriter, _ *http.Request) {
		// An election may lie between the reads of the term and of the role.
		term := node.Stats()["term"]
		if node.State() != raft.Leader || node.Stats()["term"] != term {
			w.WriteHeader(http.StatusServiceUnavailable)
		}
		fmt.Fprintln(w, term)
	})
	http.HandleFunc("/snapshot", func(w http.ResponseWriter, _ *http.Request) {
		succeeded(w, node.Snapshot().Error())
	})
	http.HandleFunc("/move-leader", func(w http.ResponseWriter, _ *http.Request) {
		succeeded(w, node.LeadershipTransfer().Error())
	})
	// Both changes go through the log even if they change nothing, so a success is certain.
	http.HandleFunc("/join", func(w http.ResponseWriter, r *http.Request) {
		peer := r.FormValue("peer")
		change := node.AddVoter(raft.ServerID(peer), raft.ServerAddress(peer), 0, time.Second)
		succeeded(w, change.Error())
	})
	http.HandleFunc("/leave", func(w http.ResponseWriter, r *http.Request) {
		succeeded(w, node.RemoveServer(raft.ServerID(r.FormValue("peer")), 0, time.Second).Error())
	})
	http.HandleFunc("/facts", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(facts(node, data))
	})
	http.HandleFunc("/state", func(w http.ResponseWriter, _ *http.Request) {
		json.NewEncoder(w).Encode(steadyState(node, disk))
	})
	http.HandleFunc("/dump", data.dump)
	return http.ListenAndServe(address, nil)
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	clients := flag.String("http", "", "the address for clients")
	self := flag.String("raft", "", "the address for the other servers")
	peers := flag.String("peers", "", "the -raft addresses of all servers, with commas")
	snapshotEvery := flag.Uint64("snapshot-every", 8192, "entries between two snapshots")
	joining := flag.Bool("joining", false, "found no cluster, but wait to be added to one")
	election := flag.Duration("election-timeout", time.Second, "of a follower or a candidate")
	flag.Parse()

	config := raft.DefaultConfig()
	config.LocalID = raft.ServerID(*self)
	config.LogLevel = "INFO"
	config.HeartbeatTimeout = *election
	config.ElectionTimeout = *election
	config.LeaderLeaseTimeout = *election / 2
	config.SnapshotInterval = time.Second
	config.SnapshotThreshold = *snapshotEvery
	config.TrailingLogs = *snapshotEvery

	disk := openStorage("log.db")
	snapshots, err := raft.NewFileSnapshotStore(".", 2, os.Stderr)
	check(err)
	network, err := raft.NewTCPTransport(*self, nil, 3, 2*time.Second, os.Stderr)
	check(err)

	var cluster raft.Configuration
	for _, peer := range strings.Split(*peers, ",") {
		member := raft.Server{ID: raft.ServerID(peer), Address: raft.ServerAddress(peer)}
		cluster.Servers = append(cluster.Servers, member)
	}
	if !*joining {
		err = raft.BootstrapCluster(config, disk, disk, snapshots, network, cluster)
	}
	if err != raft.ErrCantBootstrap {
		check(err)
	}

	data := &machine{Lists: map[string][]int64{}}
	node, err := raft.NewRaft(config, data, disk, disk, snapshots, network)
	check(err)
	check(serve(*clients, node, data, disk))
}
