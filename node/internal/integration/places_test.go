package integration

import (
	"encoding/binary"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"fengsui/capture/packet"
	"fengsui/capture/packettest"
	"fengsui/node/api"
)

func TestStoredTrafficHasItsPlace(t *testing.T) {
	if testing.Short() {
		t.Skip("starts a node with three engines")
	}
	t.Parallel()
	w := newWorld(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	w.engine = []string{self, engineWord}
	county := w.add("440106", "n1", "")
	c := packettest.NewCapture()
	c.TCP(packettest.Client, packettest.Server).Handshake().
		Send(packet.ToServer, []byte("GET / HTTP/1.1\r\nHost: example.cn\r\n\r\n")).Send(packet.ToClient,
		[]byte("HTTP/1.1 204 No Content\r\n\r\n")).Close()
	pcap := filepath.Join(t.TempDir(), "web.pcap")
	county.cfg.Places = filepath.Join(t.TempDir(), "places.csv")
	for name, content := range map[string][]byte{
		pcap:              c.Pcap(binary.LittleEndian, false),
		county.cfg.Places: []byte("203.0.113.0,203.0.113.255,中国,福建省,福州市,电信\n"),
	} {
		if err := os.WriteFile(name, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	county.start()
	w.until("the replay", func() error {
		_, err := county.StartReplay(t.Context(), api.ReplayRequest{Path: pcap, Wait: true})
		return err
	})
	for _, dataset := range []string{"flow", "http"} {
		var stored api.Event
		w.until("a search by place finds the "+dataset+" event", func() error {
			r, err := county.Query(t.Context(), api.QueryRequest{
				Expr:     "destination.geo.city_name:=福州市 event.dataset:=" + dataset,
				Store:    "events",
				Deadline: 20 * time.Second,
			})
			if err != nil || len(r.Events) == 0 {
				return fmt.Errorf("%+v, %w", r, err)
			}
			stored = r.Events[0]
			return nil
		})
		for name, want := range map[string]string{
			"destination.ip":                   "203.0.113.5",
			"destination.geo.country_name":     "中国",
			"destination.geo.region_name":      "福建省",
			"destination.as.organization.name": "电信",
			"source.geo.country_name":          "", // a private address has none
		} {
			if stored[name] != want {
				t.Errorf("%s: %s is %q, want %q", dataset, name, stored[name], want)
			}
		}
	}
}
