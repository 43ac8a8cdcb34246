package portscan

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"testing"

	"fengsui/analyze/asset"
	"fengsui/internal/testenv"
	"fengsui/node/feature/assets/portscan/portscantest"
)

func unpaced(context.Context, netip.Addr) error { return nil }

func services(s asset.Sighting) (text string) {
	for _, p := range s.Services {
		text += fmt.Sprintf("%d %s %s %.4s;", p.Port, p.Protocol, p.Software(), p.Print)
	}
	return text
}

func TestPacketsAndConnectionsFindTheSame(t *testing.T) {
	for name, connect := range map[string]bool{"packets": false, "connections": true} {
		t.Run(name, func(t *testing.T) {
			if !connect {
				testenv.Root(t)
			}
			t.Parallel()
			p, at := Prober{Pace: unpaced, Connect: connect}, portscantest.Network().Addr().Next()
			if alive, err := p.ping(t.Context(), at); !connect && !alive {
				t.Skip("no raw sockets here", err)
			}
			portscantest.Greet(t, at, 2201, "SSH-2.0-OpenSSH_8.0\r\n")
			portscantest.Greet(t, at, 9102, "SSH-2.0-a printer is not talked to\r\n")
			l, err := net.Listen("tcp", at.String()+":2203")
			if err != nil {
				t.Fatal(err)
			}
			web := &httptest.Server{Listener: l, Config: &http.Server{
				ErrorLog: slog.NewLogLogger(slog.DiscardHandler, slog.LevelError),
				Handler: http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
					w.Header().Set("Server", "nginx/1.20.1")
				}),
			}}
			web.StartTLS()
			defer web.Close()
			s, err := p.Probe(t.Context(), Target{Addr: at, Ports: []uint16{2201, 2202, 2203, 9102}, Brief: true})
			if got, want := services(s),
				"2201 ssh OpenSSH 8.0 ;2203 tls nginx 1.20.1 cert;9102   ;"; err != nil || got != want {
				t.Errorf("%q, %v; want %q", got, err, want)
			}

			p.Pace = func(context.Context, netip.Addr) error { return io.ErrClosedPipe }
			if s, err := p.Probe(t.Context(),
				Target{Addr: at, Ports: []uint16{2201}}); !errors.Is(err, io.ErrClosedPipe) || !s.Silent {
				t.Errorf("without leave: %v, %v", s, err)
			}
		})
	}
}

func TestNmapSpeaksOurWords(t *testing.T) {
	testenv.Programs(t, "nmap")
	at := portscantest.Network().Addr().Next()
	portscantest.Greet(t, at, 2201, "SSH-2.0-OpenSSH_8.0\r\n")
	list, err := Nmap(t.Context(), []netip.Addr{at}, []uint16{2201, 2202}, 100)
	if err != nil || len(list) != 1 || list[0].Addr != at || list[0].Silent ||
		services(list[0]) != "2201 ssh OpenSSH 8.0 ;" {
		t.Errorf("%+v, %v", list, err)
	}
}

func FuzzReadNmap(f *testing.F) {
	f.Add([]byte(`<nmaprun><host><address addr="10.0.0.1"/><ports><port portid="22"><state state="open"/><service name="ssh" method="probed"/></port></ports></host></nmaprun>`))
	f.Fuzz(func(t *testing.T, report []byte) {
		list, _ := readNmap(report)
		for _, s := range list {
			if s.Silent && len(s.Services) > 0 {
				t.Errorf("%+v", s)
			}
		}
	})
}
