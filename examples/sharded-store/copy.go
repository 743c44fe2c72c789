package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/hashicorp/raft"
)

// sendSnapshot runs on the leader.
func (shard *Shard) sendSnapshot(out http.ResponseWriter) error {
	server := shard.server.Load()
	if server == nil {
		return refusal("the shard does not run here")
	}
	// The library takes a snapshot only if a write has followed the last change of the members.
	if err := server.Apply([]byte("{}"), patience).Error(); err != nil {
		return err
	}
	snapshot := server.Snapshot()
	if err := snapshot.Error(); err != nil {
		return err
	}
	meta, data, err := snapshot.Open()
	if err != nil {
		return err
	}
	defer data.Close()
	text, _ := json.Marshal(meta)
	out.Header().Set("Snapshot", string(text))
	_, err = io.Copy(out, data)
	return err
}

// copy replaces the shard's data with a snapshot of the source, and prints the last entry of that snapshot.
func (shard *Shard) copy(source string, setCluster func(string) error, out io.Writer) error {
	shard.turn.Lock()
	defer shard.turn.Unlock()
	client := http.Client{Timeout: 5 * patience}
	answer, err := client.Post("http://"+source+"/shards/"+shard.name+"/snapshot", "", nil)
	if err != nil {
		return refusal(err.Error())
	}
	defer answer.Body.Close()
	var meta raft.SnapshotMeta
	if json.Unmarshal([]byte(answer.Header.Get("Snapshot")), &meta) != nil {
		return refusal("the source has sent no snapshot: " + answer.Status)
	}
	for _, member := range meta.Configuration.Servers {
		if string(member.ID) == shard.own.ID && member.Suffrage == raft.Voter {
			return refusal("this node votes, so it has to keep its log")
		}
	}
	if err := setCluster(answer.Header.Get("Cluster")); err != nil {
		return err
	}
	if err := shard.install(meta, answer.Body); err != nil {
		return err
	}
	_, err = fmt.Fprint(out, meta.Index)
	return err
}

func (shard *Shard) install(meta raft.SnapshotMeta, data io.Reader) error {
	if server := shard.server.Swap(nil); server != nil {
		must(server.Shutdown().Error())
		must(server.log.Close())
	}
	must(os.RemoveAll(shard.folder))
	snapshots, err := raft.NewFileSnapshotStore(shard.folder, 2, os.Stderr)
	if err != nil {
		return err
	}
	sink, err := snapshots.Create(meta.Version, meta.Index, meta.Term, meta.Configuration, meta.ConfigurationIndex, &raft.InmemTransport{})
	if err != nil {
		return err
	}
	if _, err := io.CopyN(sink, data, meta.Size); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}
