// SPDX-License-Identifier: Apache-2.0
// With one CPU, only a signal makes a goroutine leave these loops.
package main

import (
	"os"
	"sync/atomic"
	"time"
)

var flag int32

func setLater() {
	time.Sleep(100 * time.Millisecond)
	atomic.AddInt32(&flag, 1)
}

// Each select draws a random order of its cases.
func selectUntil(stop <-chan time.Time) {
	closed := make(chan int)
	close(closed)
	for {
		select {
		case <-stop:
			return
		case <-closed:
		}
	}
}

func main() {
	for len(os.Args) > 1 {
	}
	go setLater()
	for atomic.LoadInt32(&flag) == 0 {
	}
	count := 0
	go setLater()
	for atomic.LoadInt32(&flag) == 1 {
		count++
	}
	selectUntil(time.After(50 * time.Millisecond))
	println("go:", count, "times")
}
