// SPDX-License-Identifier: Apache-2.0
package orders

import (
	"database/sql"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	_ "github.com/lib/pq"
)

func order(t *testing.T, table string) {
	t.Parallel()
	db, _ := sql.Open("postgres", "host=db user=postgres sslmode=disable")
	_, err := db.Exec("CREATE TABLE IF NOT EXISTS " + table + " (n int UNIQUE)")
	if err != nil {
		t.Fatal(err)
	}
	defer db.Exec("DROP TABLE " + table)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, err := db.Exec("INSERT INTO " + table + " VALUES (1) ON CONFLICT DO NOTHING")
		if err != nil && os.Getenv("FIXED") != "" {
			w.WriteHeader(500)
		}
	}))
	defer server.Close()
	for i := 0; i < 3; i++ {
		var count int
		answer, _ := http.Post(server.URL+"/"+table, "", nil)
		if answer.StatusCode != 200 {
			t.Fatal(answer.Status)
		}
		if err := db.QueryRow("SELECT count(*) FROM " + table).Scan(&count); count != 1 {
			t.Fatal("no row", err)
		}
	}
}

func TestOrders(t *testing.T) { order(t, "orders") }
func TestItems(t *testing.T)  { order(t, "items") }

// These are the routes for `races` in common.sh.
func TestRaces(t *testing.T) {
	db, _ := sql.Open("postgres", "host=db user=postgres sslmode=disable")
	db.Exec("CREATE TABLE teams (name text)")
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		tx, _ := db.Begin()
		defer tx.Commit()
		if r.URL.Path == "/locked" || os.Getenv("FIXED") != "" {
			tx.Exec("SELECT pg_advisory_xact_lock(1)")
		}
		if tx.QueryRow("SELECT 1 FROM teams WHERE name = $1", r.URL.Path[1:2]).Scan(new(int)) == nil {
			w.WriteHeader(409)
			return
		}
		tx.Exec("INSERT INTO teams VALUES ($1)", r.URL.Path[1:2])
	}))
	defer server.Close()
	for _, route := range []string{"/racy", "/locked"} {
		if answer, _ := http.Post(server.URL+route, "", nil); answer.StatusCode != 200 {
			t.Error(answer.Status)
		}
	}
}
