// Without Cleave: a follower of HashiCorp Raft installs a snapshot that is older than its own. The
// only fault is that its responses get lost for a while. With the argument "control", none is lost.
package main

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
)

// counter counts the writes that it has applied.
type counter struct{ atomic.Int64 }

func (c *counter) Apply(*raft.Log) interface{}         { return c.Add(1) }
func (c *counter) Snapshot() (raft.FSMSnapshot, error) { return snapshot(c.Load()), nil }

func (c *counter) Restore(from io.ReadCloser) error {
	var writes int64
	_, err := fmt.Fscan(from, &writes)
	c.Store(writes)
	return err
}

type snapshot int64

func (s snapshot) Persist(sink raft.SnapshotSink) error {
	fmt.Fprint(sink, s)
	return sink.Close()
}

func (snapshot) Release() {}

// network delivers every request, but loses the responses of the server whose id is in muted.
type network struct{ *raft.InmemTransport }

var muted atomic.Value

func (n network) AppendEntries(id raft.ServerID, to raft.ServerAddress,
	request *raft.AppendEntriesRequest, response *raft.AppendEntriesResponse) error {
	err := n.InmemTransport.AppendEntries(id, to, request, response)
	if muted.Load() == id {
		return errors.New("the response was lost")
	}
	return err
}

func (network) AppendEntriesPipeline(raft.ServerID,
	raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

type server struct {
	*raft.Raft
	id      raft.ServerID
	network network
	log     *raft.InmemStore
	writes  counter
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// start returns the leader of three servers, and one of its followers.
func start() (*server, *server) {
	var servers [3]*server
	var members raft.Configuration
	for i := range servers {
		address, transport := raft.NewInmemTransport("")
		id := raft.ServerID(address)
		servers[i] = &server{id: id, network: network{transport}, log: raft.NewInmemStore()}
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: address})
	}
	for _, s := range servers {
		for _, peer := range servers {
			s.network.Connect(peer.network.LocalAddr(), peer.network.InmemTransport)
		}
		config := raft.DefaultConfig()
		config.LocalID, config.LogOutput, config.TrailingLogs = s.id, io.Discard, 2
		snapshots := raft.NewInmemSnapshotStore()
		node, err := raft.NewRaft(config, &s.writes, s.log, s.log, snapshots, s.network)
		check(err)
		check(node.BootstrapCluster(members).Error())
		s.Raft = node
	}
	for i := 0; ; i++ {
		if servers[i%3].State() == raft.Leader {
			return servers[i%3], servers[(i+1)%3]
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func main() {
	leader, follower := start()
	write := func(count int) {
		for i := 0; i < count; i++ {
			check(leader.Apply(nil, 0).Error())
		}
		for follower.writes.Load() < leader.writes.Load() {
			time.Sleep(10 * time.Millisecond)
		}
	}

	write(5)
	check(leader.Snapshot().Error())
	if len(os.Args) < 2 {
		muted.Store(follower.id)
	}
	write(10)
	check(follower.Snapshot().Error())
	fmt.Println("the follower has", follower.writes.Load(), "writes")

	// The leader repeats entries that the follower has compacted, and takes the refusal for a lag.
	muted.Store(raft.ServerID(""))
	time.Sleep(3 * time.Second)
	first, _ := follower.log.FirstIndex()
	fmt.Println("later it has", follower.writes.Load(), "writes, a snapshot up to",
		follower.Stats()["last_snapshot_index"], "and a log from", first)
}
