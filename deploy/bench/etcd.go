package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	client "go.etcd.io/etcd/client/v3"

	"fengsui/deploy/workload"
)

const etcdConnections = 8

// runEtcd starts three members with their default settings, which sync every commit, and writes to the leader, as
// Fengsui's clients do.
func runEtcd(ctx context.Context, config workload.RunConfig) (workload.Results, error) {
	address := func(member, port int) string { return fmt.Sprintf("http://127.0.44.%d:%d", 1+member, port) }
	const clientPort, peerPort = 23790, 23800
	var members []string
	for i := range 3 {
		members = append(members, fmt.Sprintf("n%d=%s", i, address(i, peerPort)))
	}
	for i := range members {
		name, peer, clients := fmt.Sprint("n", i), address(i, peerPort), address(i, clientPort)
		cmd := exec.Command("etcd", "--name", name, "--data-dir", filepath.Join(os.TempDir(), name),
			"--initial-cluster", strings.Join(members, ","),
			"--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer, "--listen-client-urls", clients,
			"--advertise-client-urls", clients)
		if err := cmd.Start(); err != nil {
			return nil, err
		}
		defer func() { _, _ = cmd.Process.Kill(), cmd.Wait() }()
	}
	// Connect to the members in turn, and keep only the connections to the leader.
	var conns []*client.Client
	for i := 0; len(conns) < etcdConnections; i++ {
		at := address(i%len(members), clientPort)
		c, err := client.NewFromURL(at)
		if err != nil {
			return nil, err
		}
		status, err := c.Status(ctx, at)
		if err != nil {
			return nil, err
		}
		if status.Leader == status.Header.MemberId {
			conns = append(conns, c)
		} else if err := c.Close(); err != nil {
			return nil, err
		}
	}
	return new(workload.Stopwatch).Commit(config, func(i int, record []byte) error {
		_, err := conns[i%len(conns)].Put(ctx, string(record[:8]), string(record))
		return err
	})
}
