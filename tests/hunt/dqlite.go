// SPDX-License-Identifier: Apache-2.0
// Lists in a table of dqlite, for the client lines.lua.
package main

import (
	"bufio"
	"context"
	"database/sql"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
	"time"

	dqlite "github.com/canonical/go-dqlite"
	"github.com/canonical/go-dqlite/app"
)

func must[T any](value T, err error) T {
	if err != nil {
		fmt.Println("cannot start:", err)
		os.Exit(1)
	}
	return value
}

func setting(name string) uint64 { return must(strconv.ParseUint(os.Getenv(name), 10, 64)) }

func transact(ctx context.Context, db *sql.DB, steps [][]any) string {
	tx, err := db.BeginTx(ctx, nil)
	if err != nil {
		return fmt.Sprint("failed: ", err)
	}
	defer tx.Rollback()
	lists := make([]string, len(steps))
	for i, step := range steps {
		if step[0] == "append" {
			_, err = tx.ExecContext(ctx, "INSERT INTO lists VALUES (?, ?, zeroblob(?))",
				int(step[1].(float64)), int(step[2].(float64)), int(setting("ROW_BYTES")))
		} else {
			err = tx.QueryRowContext(ctx, "SELECT ifnull(group_concat(number), '') FROM "+
				"(SELECT number FROM lists WHERE key = ? ORDER BY rowid)", int(step[1].(float64))).Scan(&lists[i])
		}
		if err != nil {
			return fmt.Sprint("failed: ", err)
		}
	}
	if err = tx.Commit(); err != nil {
		return fmt.Sprint("timeout: ", err)
	}
	return "ok [[" + strings.Join(lists, "],[") + "]]"
}

func serve(client net.Conn, node *app.App, db *sql.DB) {
	defer client.Close()
	ctx, cancel := context.WithTimeout(context.Background(), 5*time.Second)
	defer cancel()
	line, _ := bufio.NewReader(client).ReadString('\n')
	var steps [][]any
	if verb, text, _ := strings.Cut(line, " "); verb == "handover" {
		fmt.Println("handover:", node.Handover(ctx))
	} else if json.Unmarshal([]byte(text), &steps) == nil {
		fmt.Fprintln(client, transact(ctx, db, steps))
	}
}

func main() {
	ctx, options := context.Background(), []app.Option{app.WithAddress(os.Getenv("NODE_IP") + ":9000"),
		app.WithNetworkLatency(time.Duration(setting("LATENCY_MS")) * time.Millisecond),
		app.WithRolesAdjustmentFrequency(time.Duration(setting("ADJUST_S")) * time.Second),
		app.WithSnapshotParams(dqlite.SnapshotParams{Threshold: setting("THRESHOLD"),
			Trailing: setting("TRAILING") * setting("THRESHOLD")})}
	if os.Getenv("NODE") != "1" {
		options = append(options, app.WithCluster([]string{"10.0.0.1:9000"}))
	}
	node := must(app.New(".", options...))
	must(0, node.Ready(ctx))
	db := must(node.Open(ctx, "lists"))
	must(db.Exec("CREATE TABLE IF NOT EXISTS lists (key INT, number INT, padding BLOB)"))
	listener, stop := must(net.Listen("tcp", ":7000")), make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	fmt.Println("listening")
	go func() {
		for {
			go serve(must(listener.Accept()), node, db)
		}
	}()
	<-stop
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	node.Handover(ctx)
	node.Close()
}
