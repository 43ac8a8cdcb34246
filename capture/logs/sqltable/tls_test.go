package sqltable

import (
	"encoding/binary"
	"io"
	"net"
	"testing"
	"time"
)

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
