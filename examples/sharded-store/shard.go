package main

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb"
)

const patience = 10 * time.Second

// A Shard is this node's part of one Raft group.
type Shard struct {
	name, folder string
	number       int
	own          Identity
	// Starts and copies take turns.
	turn sync.Mutex
	// Nil while the shard does not run here.
	server atomic.Pointer[Server]
}

type Server struct {
	*raft.Raft
	table     *Table
	log       *raftboltdb.BoltStore
	snapshots raft.SnapshotStore
	transport *WatchedTransport
}

func newShard(number int, folder string, own Identity) *Shard {
	name := fmt.Sprint("shard", number)
	return &Shard{name: name, folder: filepath.Join(folder, name), number: number, own: own}
}

func (shard *Shard) wasStarted() bool {
	_, err := os.Stat(filepath.Join(shard.folder, "log"))
	return err == nil
}

// start runs the server. Without founders, a new server waits until a leader adds it.
func (shard *Shard) start(founders []string) (err error) {
	shard.turn.Lock()
	defer shard.turn.Unlock()
	if shard.server.Load() != nil {
		return nil
	}
	server := &Server{table: &Table{entries: map[string]string{}}}
	if server.snapshots, err = raft.NewFileSnapshotStore(shard.folder, 2, os.Stderr); err != nil {
		return err
	}
	transport, err := raft.NewTCPTransport(movePort(shard.own.Address, shard.number), nil, 2, patience, os.Stderr)
	if err != nil {
		return err
	}
	server.transport = &WatchedTransport{NetworkTransport: transport, peers: map[raft.ServerID]Contact{}}
	server.log, err = raftboltdb.NewBoltStore(filepath.Join(shard.folder, "log"))
	must(err)
	settings := raft.DefaultConfig()
	settings.LocalID, settings.LogLevel, settings.ShutdownOnRemove = raft.ServerID(shard.own.ID), "WARN", false
	settings.HeartbeatTimeout, settings.ElectionTimeout, settings.LeaderLeaseTimeout = 2*time.Second, 2*time.Second, 2*time.Second
	if len(founders) > 0 {
		must(raft.BootstrapCluster(settings, server.log, server.log, server.snapshots, transport, shard.configuration(founders)))
	}
	server.Raft, err = raft.NewRaft(settings, server.table, server.log, server.log, server.snapshots, server.transport)
	must(err)
	shard.server.Store(server)
	return nil
}

func (shard *Shard) configuration(founders []string) (first raft.Configuration) {
	for _, founder := range founders {
		id, address, _ := strings.Cut(founder, "=")
		first.Servers = append(first.Servers, raft.Server{ID: raft.ServerID(id), Address: raft.ServerAddress(movePort(address, shard.number))})
	}
	return first
}

// change changes the members or the leader. If that is so already, it succeeds.
func (shard *Shard) change(action string, id raft.ServerID, address string) error {
	server := shard.server.Load()
	if server == nil {
		return refusal("the shard does not run here")
	}
	peer := raft.ServerAddress(movePort(address, shard.number))
	switch action {
	case "add":
		return server.AddNonvoter(id, peer, 0, patience).Error()
	case "promote":
		return server.AddVoter(id, peer, 0, patience).Error()
	case "demote":
		return server.DemoteVoter(id, 0, patience).Error()
	case "remove":
		return server.RemoveServer(id, 0, patience).Error()
	case "transfer":
		if string(id) == shard.own.ID {
			return nil
		}
		return server.LeadershipTransferToServer(id, peer).Error()
	}
	return refusal("unknown action")
}

func movePort(address string, by int) string {
	host, port, _ := net.SplitHostPort(address)
	number, _ := strconv.Atoi(port)
	return net.JoinHostPort(host, strconv.Itoa(number+by))
}
