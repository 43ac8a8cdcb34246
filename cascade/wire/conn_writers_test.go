package wire

import (
	"errors"
	"net"
	"os"
	"sync"
	"testing"
	"testing/synctest"
)

func TestAWriterBehindABlockedOneTimesOut(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		near, far := net.Pipe()
		defer far.Close()
		conn := NewConn(near)
		var writers sync.WaitGroup
		for range 2 {
			writers.Go(func() {
				if err := conn.Write(&IssueUp{}); !errors.Is(err, os.ErrDeadlineExceeded) {
					t.Errorf("Write() = %v, want a timeout", err)
				}
			})
		}
		writers.Wait()
	})
}
