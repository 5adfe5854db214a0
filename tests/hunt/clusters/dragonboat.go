// SPDX-License-Identifier: Apache-2.0
// A list of lines that Dragonboat replicates. POST appends one, and GET returns this node's copy.
package main

import (
	"context"
	"io"
	"log"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/lni/dragonboat/v3"
	"github.com/lni/dragonboat/v3/config"
	sm "github.com/lni/dragonboat/v3/statemachine"
)

type list struct{ text string }

func (l *list) Lookup(any) (any, error) { return l.text, nil }
func (l *list) Close() error            { return nil }

func (l *list) Update(line []byte) (sm.Result, error) {
	l.text += string(line) + "\n"
	return sm.Result{}, nil
}

func (l *list) SaveSnapshot(to io.Writer, _ sm.ISnapshotFileCollection, _ <-chan struct{}) error {
	_, err := io.WriteString(to, l.text)
	return err
}

func (l *list) RecoverFromSnapshot(from io.Reader, _ []sm.SnapshotFile, _ <-chan struct{}) error {
	text, err := io.ReadAll(from)
	l.text = string(text)
	return err
}

func main() {
	id, _ := strconv.ParseUint(os.Getenv("NODE"), 10, 64)
	members := map[uint64]string{1: "10.0.0.1:7000", 2: "10.0.0.2:7000", 3: "10.0.0.3:7000"}
	host, err := dragonboat.NewNodeHost(config.NodeHostConfig{NodeHostDir: "data", RTTMillisecond: 50,
		RaftAddress: members[id], Expert: config.ExpertConfig{LogDB: config.GetTinyMemLogDBConfig()}})
	if err == nil {
		err = host.StartCluster(members, false, func(_, _ uint64) sm.IStateMachine { return &list{} },
			config.Config{NodeID: id, ClusterID: 1, ElectionRTT: 10, HeartbeatRTT: 1, CheckQuorum: true,
				SnapshotEntries: 10, CompactionOverhead: 5})
	}
	if err != nil {
		log.Fatal(err)
	}
	log.Print("serving")
	log.Fatal(http.ListenAndServe(":8000", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		ctx, cancel := context.WithTimeout(r.Context(), time.Second)
		defer cancel()
		var text any = ""
		var err error
		if r.Method == "POST" {
			_, err = host.SyncPropose(ctx, host.GetNoOPSession(1), []byte(r.URL.Path[1:]))
		} else {
			text, err = host.StaleRead(1, nil)
		}
		if err != nil {
			http.Error(w, err.Error(), 503)
			return
		}
		io.WriteString(w, text.(string))
	})))
}
