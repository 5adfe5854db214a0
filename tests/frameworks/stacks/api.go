// SPDX-License-Identifier: Apache-2.0

// Goroutines that compete for one connection, in a program that takes all signals.
package main

import (
	"net/http"
	"os"
	"os/signal"

	"gorm.io/driver/postgres"
	"gorm.io/gorm"
)

type shop struct{}

func (*shop) ServeHTTP(http.ResponseWriter, *http.Request) {
	db, _ := gorm.Open(postgres.Open("postgres://postgres@db"))
	pool, _ := db.DB()
	pool.SetMaxOpenConns(1)
	done := make(chan bool)
	go func() {
		pool.Exec("DELETE FROM t_rival") // at t_rival
		close(done)
	}()
	db.Table("t_model").Create(map[string]any{"id": 1}) // at t_model
	<-done
	http.Get("http://web:8080/t_http") // at t_http
}

func main() {
	signal.Notify(make(chan os.Signal, 1))
	panic(http.ListenAndServe(":8080", &shop{}))
}
