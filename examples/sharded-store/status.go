package main

import (
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

type ShardStatus struct {
	Name    string `json:"name"`
	State   string `json:"state"`
	Term    string `json:"term"`
	Leader  string `json:"leader"`
	Applied uint64 `json:"applied"`
	First   uint64 `json:"first"`
	// Whether a majority has just stored an entry of this leader. The members are committed then.
	Confirmed bool     `json:"confirmed"`
	Members   []Member `json:"members"`
}

type Member struct {
	ID    string `json:"id"`
	Votes bool   `json:"votes"`
	Match uint64 `json:"match"`
	// The milliseconds since its last answer to this leader; nil if there was none.
	Silence *int64 `json:"silence"`
}

// status is nil if the shard does not run here.
func (shard *Shard) status() *ShardStatus {
	server := shard.server.Load()
	if server == nil {
		return nil
	}
	term, configuration := server.Stats()["term"], server.GetConfiguration()
	if configuration.Error() != nil {
		return nil
	}
	status := &ShardStatus{Name: shard.name}
	isConfirmed := server.State() == raft.Leader && server.Barrier(patience).Error() == nil
	after := server.Stats()
	status.State, status.Term = strings.ToLower(after["state"]), after["term"]
	status.Confirmed = isConfirmed && status.Term == term && status.State == "leader"
	status.Applied = server.AppliedIndex()
	status.First, _ = server.log.FirstIndex()
	for _, each := range configuration.Configuration().Servers {
		if each.Address == server.Leader() {
			status.Leader = string(each.ID)
		}
		contact := server.transport.contact(each.ID)
		if string(each.ID) == shard.own.ID {
			contact = Contact{at: time.Now(), match: status.Applied}
		}
		member := Member{ID: string(each.ID), Votes: each.Suffrage == raft.Voter, Match: contact.match}
		if silence := time.Since(contact.at).Milliseconds(); !contact.at.IsZero() {
			member.Silence = &silence
		}
		status.Members = append(status.Members, member)
	}
	return status
}

// WatchedTransport notes the answers of followers, because the library does not show their progress.
type WatchedTransport struct {
	*raft.NetworkTransport
	lock  sync.Mutex
	peers map[raft.ServerID]Contact
}

type Contact struct {
	at    time.Time
	match uint64
}

func (transport *WatchedTransport) AppendEntries(id raft.ServerID, address raft.ServerAddress, request *raft.AppendEntriesRequest, answer *raft.AppendEntriesResponse) error {
	if err := transport.NetworkTransport.AppendEntries(id, address, request, answer); err != nil {
		return err
	}
	transport.lock.Lock()
	defer transport.lock.Unlock()
	contact := Contact{at: time.Now(), match: transport.peers[id].match}
	// A heartbeat names no entry.
	if last := request.PrevLogEntry + uint64(len(request.Entries)); answer.Success && last > 0 {
		contact.match = last
	}
	transport.peers[id] = contact
	return nil
}

// AppendEntriesPipeline refuses, because a pipeline would hide the answers.
func (*WatchedTransport) AppendEntriesPipeline(raft.ServerID, raft.ServerAddress) (raft.AppendPipeline, error) {
	return nil, raft.ErrPipelineReplicationNotSupported
}

func (transport *WatchedTransport) contact(id raft.ServerID) Contact {
	transport.lock.Lock()
	defer transport.lock.Unlock()
	return transport.peers[id]
}
