#!/bin/sh
# SPDX-License-Identifier: Apache-2.0
# The example of seedbed-marks(7) shows a lost write, and its fix passes.
# shellcheck disable=SC2154  # command.sh sets the variables
set -eu
. "${srcdir:-.}/tests/frameworks/common.sh"
command -v go >/dev/null || need_debian golang-go
mkdir app
cat >shop_test.go <<'END'
package shop

import ("net/http"; "net/http/httptest"; "os"; "os/exec"; "strings"; "testing")

func sql(text string) error {
	return exec.Command(os.Getenv("PSQL"), "-h", "db", "-U", "postgres", "-c", text).Run()
}

func order(w http.ResponseWriter, r *http.Request) {
	if sql("INSERT INTO orders VALUES ("+r.FormValue("n")+")") != nil && os.Getenv("FIXED") != "" {
		w.WriteHeader(500)
	}
	w.Write([]byte("{}"))
}

func TestOrder(t *testing.T) {
	sql("CREATE TABLE orders (n int)")
	r := httptest.NewRequest("POST", "/orders", strings.NewReader("n=1"))
	r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	if serve(http.HandlerFunc(order), r).Code != 200 || sql("SELECT 1 / count(*) FROM orders") != nil {
		t.Fatal("no order")
	}
}
END
sed -i '3a import ("fmt"; "net/http/httputil")' shop_test.go
sed -n '/^```go/,/^```/{/^```/!p}' "$srcdir/docs/reference/seedbed-marks.7.md" >>shop_test.go
CGO_ENABLED=0 go test -c -o app/tests shop_test.go
with_postgres 'PSQL=$(ls /usr/lib/postgresql/*/bin/psql | tail -1) ./tests -test.v'
tested 1 --strict
says 'POST /orders answers 200, but'
tested 0 --strict --set clients.0.variables.FIXED=1
