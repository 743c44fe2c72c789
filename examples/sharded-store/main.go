// A key-value store with three shards in one process. Each shard is a group of hashicorp/raft.
//
//	store FOLDER [ID ADDRESS [FOUNDER=ADDRESS ...]]
//
// The first start names the member and its address, and the founders if it is one of them. Later starts need only
// the folder, and fail if it is empty. HTTP is at ADDRESS, and the shards use the next three ports.
//
//	PUT /keys/KEY, GET /keys/KEY     writes are redirected to the leader; reads are local, and may be stale
//	GET /status                      the state of all shards
//	POST /shards/NAME/ACTION         copy, start, add, promote, demote, remove or transfer
//	POST /stop
//
// The store knows nothing of Muster. It has no authentication, so use it only on loopback.
package main

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"sort"
	"strings"
	"sync"
	"time"
)

const shardCount = 3

// Identity is kept with the data.
type Identity struct {
	ID      string `json:"id"`
	Address string `json:"address"`
	// The founders derive it from their list, and a newcomer gets it with its first copy.
	Cluster string `json:"cluster"`
}

type Store struct {
	folder   string
	started  int64
	shards   []*Shard
	lock     sync.Mutex
	identity Identity
}

func main() {
	if len(os.Args) < 2 {
		log.Fatal("usage: store FOLDER [ID ADDRESS [FOUNDER=ADDRESS ...]]")
	}
	store := &Store{folder: os.Args[1], started: time.Now().UnixMilli()}
	founders := store.identify(os.Args[2:])
	listener, err := net.Listen("tcp", store.identity.Address)
	must(err)
	for number := 1; number <= shardCount; number++ {
		shard := newShard(number, store.folder, store.identity)
		store.shards = append(store.shards, shard)
		if len(founders) > 0 || shard.wasStarted() {
			must(shard.start(founders))
		}
	}
	must(http.Serve(listener, store.routes()))
}

// identify reads or creates the identity. It returns the founders only at the first start.
func (store *Store) identify(words []string) (founders []string) {
	text, err := os.ReadFile(filepath.Join(store.folder, "identity"))
	if !os.IsNotExist(err) || len(words) < 2 {
		must(err)
		must(json.Unmarshal(text, &store.identity))
		return nil
	}
	store.identity, founders = Identity{ID: words[0], Address: words[1]}, words[2:]
	cluster := ""
	if len(founders) > 0 {
		sort.Strings(founders)
		cluster = fmt.Sprintf("%.8x", sha256.Sum256([]byte(strings.Join(founders, " "))))
	}
	must(os.MkdirAll(store.folder, 0o700))
	must(store.setCluster(cluster))
	return founders
}

func (store *Store) setCluster(cluster string) error {
	store.lock.Lock()
	defer store.lock.Unlock()
	if known := store.identity.Cluster; known != "" && known != cluster {
		return refusal("this node has the data of another cluster")
	}
	store.identity.Cluster = cluster
	path := filepath.Join(store.folder, "identity")
	file, err := os.OpenFile(path+".new", os.O_CREATE|os.O_WRONLY|os.O_TRUNC|os.O_SYNC, 0o600)
	if err != nil {
		return err
	}
	defer file.Close()
	if err := json.NewEncoder(file).Encode(store.identity); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

func (store *Store) own() Identity {
	store.lock.Lock()
	defer store.lock.Unlock()
	return store.identity
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
