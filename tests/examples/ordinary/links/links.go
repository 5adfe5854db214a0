// SPDX-License-Identifier: Apache-2.0

// Links keeps short links, each in a file.
package main

import (
	"io"
	"log"
	"net/http"
	"os"
	"path"
)

func syncAndClose(file *os.File) error {
	defer file.Close()
	if os.Getenv("LOSE_WRITES") != "" {
		return nil
	}
	return file.Sync()
}

func store(name string, body io.Reader) error {
	file, err := os.CreateTemp(".", ".new")
	if err == nil {
		_, err = io.Copy(file, body)
	}
	if err == nil {
		err = syncAndClose(file)
	}
	if err == nil {
		err = os.Rename(file.Name(), name)
	}
	if err == nil {
		file, err = os.Open(".")
	}
	if err == nil {
		err = syncAndClose(file)
	}
	return err
}

func main() {
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		name := path.Base(r.URL.Path)
		if r.Method == "GET" {
			http.ServeFile(w, r, name)
		} else if err := store(name, r.Body); err != nil {
			http.Error(w, err.Error(), 500)
		}
	})
	log.Fatal(http.ListenAndServe(":80", nil))
}
