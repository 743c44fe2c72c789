package main

import (
	"encoding/json"
	"errors"
	"hash/crc32"
	"io"
	"net/http"
	"os"
	"path"
	"sync"

	"github.com/hashicorp/raft"
)

// A refusal has changed nothing, and gets the status 409. After any other error, the outcome is unknown.
type refusal string

func (reason refusal) Error() string { return string(reason) }

type handler func(http.ResponseWriter, *http.Request) error

func (handle handler) ServeHTTP(out http.ResponseWriter, request *http.Request) {
	if err := handle(out, request); errors.As(err, new(refusal)) || err == raft.ErrNotLeader {
		http.Error(out, err.Error(), http.StatusConflict)
	} else if err != nil {
		http.Error(out, err.Error(), http.StatusInternalServerError)
	}
}

func (store *Store) routes() http.Handler {
	routes := http.NewServeMux()
	routes.Handle("/keys/", handler(store.serveKey))
	routes.Handle("/status", handler(store.serveStatus))
	routes.HandleFunc("/stop", func(http.ResponseWriter, *http.Request) { os.Exit(0) })
	for _, shard := range store.shards {
		routes.Handle("/shards/"+shard.name+"/", store.administer(shard))
	}
	return routes
}

func (store *Store) serveKey(out http.ResponseWriter, request *http.Request) error {
	key := path.Base(request.URL.Path)
	shard := store.shards[crc32.ChecksumIEEE([]byte(key))%shardCount]
	server := shard.server.Load()
	if server == nil || server.Leader() == "" {
		return refusal("the shard has no leader here")
	}
	if request.Method == http.MethodGet {
		_, err := io.WriteString(out, server.table.get(key)+"\n")
		return err
	}
	if server.State() != raft.Leader {
		leader := movePort(string(server.Leader()), -shard.number)
		http.Redirect(out, request, "http://"+leader+request.URL.Path, http.StatusTemporaryRedirect)
		return nil
	}
	value, err := io.ReadAll(http.MaxBytesReader(out, request.Body, 1<<20))
	if err != nil {
		return err
	}
	entry, _ := json.Marshal(map[string]string{key: string(value)})
	return server.Apply(entry, patience).Error()
}

func (store *Store) serveStatus(out http.ResponseWriter, _ *http.Request) error {
	shards := make([]*ShardStatus, shardCount)
	var work sync.WaitGroup
	for place := range shards {
		work.Add(1)
		go func(place int) {
			defer work.Done()
			shards[place] = store.shards[place].status()
		}(place)
	}
	work.Wait()
	return json.NewEncoder(out).Encode(map[string]any{"id": store.own().ID, "started": store.started, "shards": shards})
}

func (store *Store) administer(shard *Shard) handler {
	return func(out http.ResponseWriter, request *http.Request) error {
		id, address := request.FormValue("id"), request.FormValue("address")
		switch action := path.Base(request.URL.Path); action {
		case "snapshot":
			out.Header().Set("Cluster", store.own().Cluster)
			return shard.sendSnapshot(out)
		case "copy":
			return shard.copy(address, store.setCluster, out)
		case "start":
			return shard.start(nil)
		default:
			return shard.change(action, raft.ServerID(id), address)
		}
	}
}
