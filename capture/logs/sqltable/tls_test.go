package sqltable

import (
	"encoding/binary"
	"errors"
	"io"
	"net"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgproto3"

	"fengsui/capture/logs/sqltable/sqltest"
)

func TestAnOversizedRowOfPostgreSQLIsRefused(t *testing.T) {
	server := sqltest.PostgreSQL(t)
	config := &Config{Driver: PostgreSQL, Address: server.Address, Database: server.Database, User: server.User}
	db, err := config.open()
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var text string
	err = db.QueryRowContext(t.Context(), "SELECT repeat('a', $1)", maxMessageBytes).Scan(&text)
	if _, isRefused := errors.AsType[*pgproto3.ExceededMaxBodyLenErr](err); !isRefused {
		t.Errorf("got %d bytes and %v, want the message refused", len(text), err)
	}
}

func TestPostgreSQLIsAskedForTLSByDefault(t *testing.T) {
	const sslRequestCode = 80877103
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	first := make(chan []byte, 1)
	go func() {
		defer listener.Close()
		message := make([]byte, 8)
		if conn, err := listener.Accept(); err == nil {
			io.ReadFull(conn, message)
			conn.Close()
		}
		first <- message
	}()
	db, err := (&Config{Driver: PostgreSQL, Address: listener.Addr().String(), User: "audit"}).Connect("secret", time.UTC)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if db.PingContext(t.Context()) == nil {
		t.Error("Ping() = nil, want an error from a server that hangs up")
	}
	if got := binary.BigEndian.Uint32((<-first)[4:]); got != sslRequestCode {
		t.Errorf("the first message has the code %d, want %d", got, sslRequestCode)
	}
}
