// SPDX-License-Identifier: GPL-3.0-or-later
// Requests and a job that runs every 30 s share one pool. The job uses a prepared statement.
package main

import (
	"context"
	"database/sql"
	"fmt"
	"log"
	"net/http"
	"os"
	"time"

	_ "github.com/go-sql-driver/mysql"
)

func expireSessions(pool *sql.DB) {
	execute := pool.ExecContext
	if os.Getenv("BROKEN") == "1" {
		connection, err := pool.Conn(context.Background())
		if err != nil {
			log.Fatal(err)
		}
		execute = connection.ExecContext
	}
	for ; ; time.Sleep(30 * time.Second) {
		if _, err := execute(context.Background(), "DELETE FROM sessions WHERE expiry < ?", time.Now().Unix()); err != nil {
			log.Print(err)
		} else {
			log.Print("work done")
		}
	}
}

func main() {
	pool, _ := sql.Open("mysql", "root@tcp(db)/app")
	if _, err := pool.Exec("CREATE TABLE IF NOT EXISTS sessions (expiry BIGINT)"); err != nil {
		log.Fatal(err)
	}
	go expireSessions(pool)
	http.HandleFunc("/", func(reply http.ResponseWriter, request *http.Request) {
		var count int
		if err := pool.QueryRowContext(request.Context(), "SELECT COUNT(*) FROM sessions").Scan(&count); err != nil {
			http.Error(reply, err.Error(), 503)
			return
		}
		fmt.Fprintln(reply, count, "sessions")
	})
	log.Fatal(http.ListenAndServe(":8000", nil))
}
