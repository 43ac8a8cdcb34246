//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"

	"fengsui/federation/task"
)

// eveInsertPath stores EVE by its own time, in one stream for each kind of event.
const eveInsertPath = "/insert/jsonline?_time_field=timestamp&_stream_fields=event_type&_msg_field=alert.signature"

// insertBytes is the size of one request. Large requests favour the peer.
const insertBytes = 8 << 20

// storeEVE sends Suricata's output in dir to a new VictoriaLogs. It returns the CPU seconds that VictoriaLogs takes until
// the rows are on disk, and their number. A real installation also pays for a shipper, which is not counted.
func (b *bench) storeEVE(ctx context.Context, dir string) (cpu float64, rows uint64, err error) {
	eve, err := os.ReadFile(filepath.Join(dir, "eve.json"))
	if err != nil {
		return 0, 0, err
	}
	address, err := findFreeAddress(ctx)
	if err != nil {
		return 0, 0, err
	}
	store, err := start(exec.CommandContext(ctx, b.victoriaLogs, "-httpListenAddr="+address,
		"-storageDataPath="+filepath.Join(dir, "store"), "-retentionPeriod=100y", "-insert.maxLineSizeBytes=2MB"), dir)
	if err != nil {
		return 0, 0, err
	}
	defer store.stop()
	if err := store.waitForLog(ctx, "started server at", nil); err != nil {
		return 0, 0, err
	}
	startCPU := store.totalCPU()
	for rest := eve; len(rest) > 0; {
		end := min(insertBytes, len(rest))
		end += bytes.IndexByte(rest[end:], '\n') + 1
		if _, err := post(ctx, "http://"+address+eveInsertPath, rest[:end]); err != nil {
			return 0, 0, err
		}
		rest = rest[end:]
	}
	task.Sleep(ctx, storeFlushWait)
	cpu = store.totalCPU() - startCPU
	answer, err := post(ctx, "http://"+address+"/select/logsql/query?query=*|count()+rows", nil)
	rows = lastNumber(answer, `"rows":"`)
	if want := uint64(bytes.Count(eve, []byte("\n"))); err == nil && rows != want {
		err = store.failure(fmt.Errorf("it finds %d of %d rows", rows, want))
	}
	return cpu, rows, err
}

func findFreeAddress(ctx context.Context) (string, error) {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
	if err != nil {
		return "", err
	}
	return listener.Addr().String(), listener.Close()
}

func post(ctx context.Context, url string, body []byte) (string, error) {
	cmd := exec.CommandContext(ctx, "curl", "--silent", "--show-error", "--fail", "--globoff", "--noproxy", "*",
		"--header", "Content-Type: application/stream+json", "--data-binary", "@-", url)
	cmd.Stdin = bytes.NewReader(body)
	answer, err := output(cmd)
	return string(answer), err
}
