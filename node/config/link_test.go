package config

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"fengsui/capture/logs/transports"
)

func TestLinkSettingsAreCheckedWithoutShowingAPassword(t *testing.T) {
	for text, want := range map[string]string{
		"link_proxy: http://county:s3cret@10.0.0.8:3128": "link_proxy_credentials_file",
		"link_proxy: county:s3cret@s3cret@proxy:3128":    "link_proxy_credentials_file",
		"link_proxy: socks5://10.0.0.8:1080":             "is not the address of an HTTP proxy",
		"link_proxy_credentials_file: proxy":             "is given without link_proxy",
	} {
		_, err := Parse("f.yaml", "/", []byte(minimal+text+"\n"), transports.All())
		if got := fmt.Sprint(err); !strings.Contains(got, want) || strings.Contains(got, "s3cret") {
			t.Errorf("%s: error %q, want %q and no password", text, got, want)
		}
	}
}

func TestMetricsKeepThePortThatLinksWouldUse(t *testing.T) {
	for metrics, want := range map[string]bool{
		"0.0.0.0:7400": false, ":7400": false, "10.0.0.1:7400": false, "127.0.0.1:7400": true, ":9440": true, "": true,
	} {
		c := &Config{Listen: "10.0.0.1:7400", ListenTCP: true, Metrics: Metrics{Listen: metrics}}
		if tcp, err := c.LinkTCP(); err != nil || tcp.Listen != want {
			t.Errorf("metrics at %q: %+v, %v", metrics, tcp, err)
		}
	}
}

func TestTheOperatorOverridesTheNodesDefaultForTCP(t *testing.T) {
	for _, tc := range []struct {
		text              string
		nodeDefault, want bool
	}{
		{"", false, false},
		{"", true, true},
		{"listen_tcp: false\n", true, false},
		{"listen_tcp: true\n", false, true},
	} {
		c, err := Parse("f.yaml", "/", []byte(minimal+tc.text), transports.All())
		if err != nil {
			t.Fatal(err)
		}
		c.DefaultListenTCP(tc.nodeDefault)
		if c.ListenTCP != tc.want {
			t.Errorf("%+v: listen_tcp is %v", tc, c.ListenTCP)
		}
	}
}

func TestTCPIsOffUntilAReloadSwitchesItOn(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "proxy"), []byte("county:s3cret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	before, err := Parse("f.yaml", dir, []byte(minimal), transports.All())
	if err != nil || before.ListenTCP {
		t.Fatalf("an earlier configuration: %+v, %v", before, err)
	}
	const added = "listen_tcp: true\nlink_proxy: http://10.0.0.8:3128\nlink_proxy_credentials_file: proxy\n"
	after, err := Parse("f.yaml", dir, []byte(minimal+added), transports.All())
	if err != nil {
		t.Fatal(err)
	}
	merged, result := before.Reload(after, time.Time{})
	tcp, err := merged.LinkTCP()
	if err != nil || !tcp.Listen || tcp.Proxy.Addr() != "10.0.0.8:3128" || len(result.Restart) > 0 {
		t.Errorf("after the reload: %+v, %+v, %v", tcp, result, err)
	}
	if _, result := merged.Reload(after, time.Time{}); len(result.Restart) > 0 {
		t.Errorf("new credentials need a restart: %+v", result)
	}
	// The firewall's exemption for the port is written at the start.
	before.Enforce.Mode = EnforceNftables
	if _, result := before.Reload(after, time.Time{}); !slices.Contains(result.Restart, ListenTCPKey) {
		t.Errorf("a node that blocks: %+v", result)
	}
}
