package main

import (
	"encoding/json"
	"io"
	"sync"

	"github.com/hashicorp/raft"
)

// A Table is the state machine of a shard. Entries and snapshots are JSON objects of keys and values.
type Table struct {
	lock    sync.Mutex
	entries map[string]string
}

func (table *Table) get(key string) string {
	table.lock.Lock()
	defer table.lock.Unlock()
	return table.entries[key]
}

func (table *Table) Apply(entry *raft.Log) any {
	table.lock.Lock()
	defer table.lock.Unlock()
	return json.Unmarshal(entry.Data, &table.entries)
}

func (table *Table) Restore(data io.ReadCloser) error {
	table.lock.Lock()
	defer table.lock.Unlock()
	table.entries = map[string]string{}
	return json.NewDecoder(data).Decode(&table.entries)
}

func (table *Table) Snapshot() (raft.FSMSnapshot, error) {
	table.lock.Lock()
	defer table.lock.Unlock()
	text, err := json.Marshal(table.entries)
	return tableSnapshot(text), err
}

type tableSnapshot []byte

func (text tableSnapshot) Persist(sink raft.SnapshotSink) error {
	_, err := sink.Write(text)
	return err
}

func (tableSnapshot) Release() {}
