// SPDX-License-Identifier: Apache-2.0
// A running hash on HashiCorp's Raft library, for the client lines.lua.
package main

import (
	"bufio"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"io"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/hashicorp/raft"
	bolt "github.com/hashicorp/raft-boltdb"
)

type state struct{ Index, Hash uint64 }

func (s state) Release() {}
func (s state) Persist(sink raft.SnapshotSink) error {
	if err := json.NewEncoder(sink).Encode(s); err != nil {
		sink.Cancel()
		return err
	}
	return sink.Close()
}

type machine struct {
	sync.Mutex
	now state
}

func (m *machine) get() state {
	m.Lock()
	defer m.Unlock()
	return m.now
}

func (m *machine) set(s state) {
	m.Lock()
	m.now = s
	m.Unlock()
	fmt.Printf("applied %d %016x\n", s.Index, s.Hash)
}

func (m *machine) Apply(entry *raft.Log) interface{} {
	hash := fnv.New64a()
	fmt.Fprintf(hash, "%d %s", m.get().Hash, entry.Data)
	m.set(state{entry.Index, hash.Sum64()})
	return nil
}

func (m *machine) Snapshot() (raft.FSMSnapshot, error) { return m.get(), nil }

func (m *machine) Restore(from io.ReadCloser) error {
	var s state
	err := json.NewDecoder(from).Decode(&s)
	if err == nil {
		m.set(s)
	}
	return err
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func setting(name string) uint64 { return must(strconv.ParseUint(os.Getenv(name), 10, 64)) }

func member(number any) (raft.ServerID, raft.ServerAddress) {
	return raft.ServerID(fmt.Sprint(number)), raft.ServerAddress(fmt.Sprint("10.0.0.", number, ":7001"))
}

func serve(client net.Conn, node *raft.Raft, m *machine) {
	defer client.Close()
	line, err := bufio.NewReader(client).ReadString('\n')
	verb, text, _ := strings.Cut(strings.TrimSpace(line), " ")
	switch id, address := member(text); verb {
	case "apply":
		err = node.Apply([]byte(text), time.Second).Error()
	case "transfer":
		err = node.LeadershipTransferToServer(id, address).Error()
	case "resign":
		err = node.LeadershipTransfer().Error()
	case "demote":
		err = node.DemoteVoter(id, 0, time.Second).Error()
	case "promote":
		err = node.AddVoter(id, address, 0, time.Second).Error()
	case "snapshot":
		err = node.Snapshot().Error()
	}
	if err != nil {
		fmt.Fprintln(client, "timeout:", err)
	} else {
		fmt.Fprintln(client, "ok", m.get().Index)
	}
}

func main() {
	config, m, members := raft.DefaultConfig(), &machine{}, raft.Configuration{}
	for number := uint64(1); number <= setting("NODE_COUNT"); number++ {
		id, address := member(number)
		members.Servers = append(members.Servers, raft.Server{ID: id, Address: address})
	}
	id, own := member(setting("NODE"))
	timeout := time.Duration(setting("TIMEOUT_MS")) * time.Millisecond
	config.LocalID, config.LogLevel, config.ShutdownOnRemove = id, "INFO", false
	config.HeartbeatTimeout, config.ElectionTimeout, config.LeaderLeaseTimeout = timeout, timeout, timeout/2
	config.SnapshotThreshold, config.SnapshotInterval = setting("SNAPSHOT_ENTRIES"), timeout
	config.TrailingLogs, config.MaxAppendEntries = setting("TRAILING_LOGS"), int(setting("BATCH"))
	store := must(bolt.NewBoltStore("raft.db"))
	snapshots := must(raft.NewFileSnapshotStore(".", 2, os.Stderr))
	transport := must(raft.NewTCPTransport(string(own), nil, 3, 2*time.Second, os.Stderr))
	if !must(raft.HasExistingState(store, store, snapshots)) {
		must(0, raft.BootstrapCluster(config, store, store, snapshots, transport, members))
	}
	node := must(raft.NewRaft(config, m, store, store, snapshots, transport))
	listener := must(net.Listen("tcp", ":7000"))
	fmt.Println("listening")
	for {
		go serve(must(listener.Accept()), node, m)
	}
}
