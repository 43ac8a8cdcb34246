package cli

import (
	"fmt"
	"net"
	"os"
	"strconv"
	"testing"
	"time"

	"fengsui/internal/chinatime"
	"fengsui/node/infra/sampledata"
)

// The counts are compared with those of searches in one syntax, because they change with the built-in detection.
func TestMixedSearchesFindTheAlertsOfTheSampleCapture(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node with its event store")
	}
	t.Parallel()
	reserved, err := net.ListenPacket("udp", "127.0.0.1:0") // the node takes its port on another loopback address
	if err != nil {
		t.Fatal(err)
	}
	defer reserved.Close()
	dir, err := os.MkdirTemp("", "fs") // short, for the sockets
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	l := restoreLab{t, dir, strconv.Itoa(reserved.LocalAddr().(*net.UDPAddr).Port)}
	l.must("county", "node init --site 440106 --node n1 --listen 127.6.11.1:{P}")
	l.start("county")
	l.write("sample.pcap", string(sampledata.Capture()))
	hourAgo := time.Now().Add(-time.Hour).In(chinatime.Zone()).Format(time.DateTime)
	l.must("county", "capture replay @sample.pcap --speed 0 --wait")

	for typed, equivalent := range map[string]string{
		"10.106.8.11":              "ip=10.106.8.11",
		"10.106.8.11 severity=1":   "ip=10.106.8.11 severity=1",
		"10.106.8.11 dest_port=80": "10.106.8.11 destination.port:=80",
		`time>="` + hourAgo + `"`:  "*",
		"SQL注入":                    `"SQL 注入"`,
	} {
		l.until(func() []string {
			got, want := l.must("county", "query --count "+typed), l.must("county", "query --count "+equivalent)
			if got != want || got == "0\n" {
				return []string{fmt.Sprintf("%s: got %q, want %q and more than 0", typed, got, want)}
			}
			return nil
		})
	}
	l.prints("county", "query --json * | stats count by severity", `"severity":"1"`)
}
