// SPDX-License-Identifier: Apache-2.0
// Fails in the way that its argument names.
package main

import (
	"os"
	"strings"
	"sync"
	"time"
)

type Store struct{ count int }

func (s *Store) add() { s.count++ }
func pad()            { println(strings.Repeat(" ", -os.Getpid())) }
func unlock()         { new(sync.Mutex).Unlock() }

func main() {
	switch os.Args[1] {
	case "nil":
		(*Store)(nil).add()
	case "pad":
		pad()
	case "unlock":
		unlock()
	case "race":
		s := new(Store)
		go s.add()
		s.add()
		time.Sleep(time.Hour)
	}
}
