package victorialogs_test

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"fengsui/capture/event"
	"fengsui/internal/testenv"
	"fengsui/node/storage/eventstore"
	"fengsui/node/storage/eventstore/wal"
	"fengsui/node/storage/victorialogs"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func awaitSuccess(t *testing.T, try func() error) {
	t.Helper()
	deadline := time.Now().Add(3 * time.Minute)
	for err := try(); err != nil; err = try() {
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
		<-time.After(100 * time.Millisecond)
	}
}

// manualCluster runs the commands of the manual on loopback.
type manualCluster struct {
	dir, url string
	commands []string
	programs map[string]string
	running  map[int]*exec.Cmd
}

func startManualCluster(t *testing.T) *manualCluster {
	t.Helper()
	vmauth := filepath.Join(string(testenv.Unpacked(t, "vmauth")), "usr/bin/vmauth")
	page, err := os.ReadFile("../../../docs/en/victorialogs-cluster.md")
	check(t, err)
	addresses := map[string]string{}
	text := regexp.MustCompile(`10\.20\.0\.\d+:\d+`).ReplaceAllStringFunc(string(page), func(printed string) string {
		if addresses[printed] == "" {
			listener, err := net.Listen("tcp", "127.0.0.1:0")
			check(t, err)
			addresses[printed] = listener.Addr().String()
			check(t, listener.Close())
		}
		return addresses[printed]
	})
	blocks := regexp.MustCompile("(?s)```text\n(.*?)\n```").FindAllStringSubmatch(text, -1)
	c := &manualCluster{
		dir: t.TempDir(), url: regexp.MustCompile(`url: "(http://fengsui.*?)"`).FindStringSubmatch(text)[1],
		commands: strings.Split(blocks[0][1], "\n"), running: map[int]*exec.Cmd{},
		programs: map[string]string{"victoria-logs": buildVictoriaLogs(t), "vmauth": vmauth},
	}
	check(t, os.WriteFile(filepath.Join(c.dir, "auth.yml"), []byte(blocks[1][1]), 0o600))
	for i := range c.commands {
		c.start(t, i)
		t.Cleanup(func() { c.kill(i) })
	}
	return c
}

func (c *manualCluster) start(t *testing.T, i int) {
	t.Helper()
	words := strings.Fields(c.commands[i])
	c.running[i] = exec.Command(c.programs[words[0]], words[1:]...)
	c.running[i].Dir = c.dir
	check(t, c.running[i].Start())
	awaitSuccess(t, func() error {
		conn, err := net.Dial("tcp", strings.TrimPrefix(words[1], "-httpListenAddr="))
		if err != nil {
			return err
		}
		return conn.Close()
	})
}

func (c *manualCluster) kill(i int) {
	c.running[i].Process.Kill()
	c.running[i].Wait()
}

// sendingSite pumps its journal into a cluster, as a node does.
type sendingSite struct {
	code    string
	store   *victorialogs.Store
	journal *wal.Journal
	pump    *eventstore.Pump
	sent    int
}

func startSendingSite(t *testing.T, code, url string) *sendingSite {
	t.Helper()
	log := slog.New(slog.NewTextHandler(t.Output(), nil)).With("site", code)
	s := &sendingSite{code: code, store: run(t, victorialogs.Config{Node: code + "/n1", URL: url, Logger: log})}
	var err error
	s.journal, err = wal.Open(wal.Config{Dir: t.TempDir(), FreeMin: 1})
	check(t, err)
	s.pump, err = eventstore.New(eventstore.Config{
		Journal: s.journal, Engine: s.store, CountFound: s.store.CountFound, Hold: victorialogs.DurabilityDelay, Logger: log,
	})
	check(t, err)
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { s.journal.Run(ctx) })
	running.Go(func() { s.pump.Run(ctx) })
	t.Cleanup(func() {
		cancel()
		running.Wait()
		check(t, s.pump.Close())
		check(t, s.journal.Close())
	})
	return s
}

func (s *sendingSite) addLogs(t *testing.T, count int) {
	t.Helper()
	var b event.Batch
	for range count {
		var e event.Event
		e.Reset("syslog", time.Now())
		e.Class = event.ClassLog
		e.Str(event.EventOriginal, fmt.Sprintf("line %d of %s", s.sent, s.code))
		b.Add(&e)
		s.sent++
	}
	check(t, s.journal.Append(t.Context(), &b))
}

func (s *sendingSite) awaitSettled(t *testing.T) {
	t.Helper()
	awaitSuccess(t, func() error {
		if _, settled := s.pump.Settled(event.ClassLog); settled != uint64(s.sent) {
			return fmt.Errorf("%s has let go of %d of %d logs: %+v", s.code, settled, s.sent, s.pump.Accounts())
		}
		return nil
	})
}

func TestTwoSitesKeepTheirLogsWhileEachProcessOfAClusterIsKilled(t *testing.T) {
	t.Parallel()
	const batchLogs = 5000
	c := startManualCluster(t)
	sites := []*sendingSite{startSendingSite(t, "440111", c.url), startSendingSite(t, "440112", c.url)}
	addLogs := func() {
		for _, s := range sites {
			s.addLogs(t, batchLogs)
		}
		<-time.After(500 * time.Millisecond) // the logs are on their way, or in a process's memory
	}
	for i := range c.commands {
		addLogs()
		addLogs()
		c.kill(i)
		addLogs()
		c.start(t, i)
		addLogs()
		for _, s := range sites {
			s.awaitSettled(t)
		}
	}
	for _, s := range sites {
		for query, want := range map[string]int{
			"*": s.sent, "event.original:" + s.code + " | uniq by (event.original)": s.sent, `_msg:="-"`: s.sent,
		} {
			got, err := s.store.Count(t.Context(), event.ClassLog, victorialogs.Query{Query: query})
			if got != uint64(want) || err != nil {
				t.Errorf("%s: %s finds %d logs (%v), want %d", s.code, query, got, err, want)
			}
		}
	}
}
