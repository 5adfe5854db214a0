// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"
)

var client = http.Client{Timeout: 2 * time.Second}

func put(t *testing.T, name, link string) {
	reply, err := client.Post("http://links/"+name, "text/plain", strings.NewReader(link))
	if err != nil || reply.StatusCode != 200 {
		t.Fatalf("cannot store %s", name)
	}
	reply.Body.Close()
}

func check(t *testing.T, name, want string) {
	reply, err := client.Get("http://links/" + name)
	if err != nil {
		t.Fatal(err)
	}
	defer reply.Body.Close()
	if got, _ := io.ReadAll(reply.Body); string(got) != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMain(m *testing.M) {
	time.Sleep(100 * time.Millisecond)
	if _, err := client.Get("http://links/ping"); err != nil {
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func TestUnknown(t *testing.T) {
	check(t, "nothing", "404 page not found\n")
}

func TestReplace(t *testing.T) {
	put(t, "home", "/old")
	put(t, "home", "/new")
	check(t, "home", "/new")
}

func TestStays(t *testing.T) {
	for _, name := range []string{"a", "b"} {
		t.Run(name, func(t *testing.T) {
			put(t, name, "/"+name)
			time.Sleep(3 * time.Second)
			check(t, name, "/"+name)
		})
	}
}

func TestInParallel(t *testing.T) {
	for _, name := range []string{"x", "y", "z"} {
		name := name
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			put(t, name, "/"+name)
			check(t, name, "/"+name)
		})
	}
}
