package snmp

import (
	"net"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/gosnmp/gosnmp"
)

const systemName = ".1.3.6.1.2.1.1.5.0"

// agent is a device that gives its name to one community. It records the communities of the walks that it is asked for.
type agent struct {
	mu          sync.Mutex
	community   string
	isSilent    bool // it ignores other communities, where it would otherwise send an error
	communities []string
	values      []gosnmp.SnmpPDU // if set, it gives these instead
}

// answer returns the response to a request, or nil.
func (a *agent) answer(request []byte) ([]byte, error) {
	p, err := (&gosnmp.GoSNMP{}).SnmpDecodePacket(request)
	if err != nil {
		return nil, err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.communities = slices.Compact(append(a.communities, p.Community))
	p.PDUType = gosnmp.GetResponse
	switch {
	case p.Community == a.community && a.values != nil:
		p.Variables = append(slices.Clone(a.values), gosnmp.SnmpPDU{Name: systemName, Type: gosnmp.EndOfMibView})
	case p.Community == a.community:
		p.Variables = []gosnmp.SnmpPDU{
			{Name: systemName, Type: gosnmp.OctetString, Value: "core1"},
			{Name: systemName, Type: gosnmp.EndOfMibView},
		}
	case a.isSilent:
		return nil, nil
	default:
		p.Error = gosnmp.AuthorizationError
	}
	return p.MarshalMsg()
}

// serve answers on a loopback port until the test ends.
func (a *agent) serve(t *testing.T) (port uint16) {
	conn, err := net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	var wg sync.WaitGroup
	t.Cleanup(func() {
		_ = conn.Close()
		wg.Wait()
	})
	wg.Go(func() {
		request := make([]byte, 2000)
		for {
			n, from, err := conn.ReadFrom(request)
			if err != nil {
				return
			}
			response, err := a.answer(request[:n])
			if err != nil {
				t.Error(err)
			} else if response != nil {
				_, _ = conn.WriteTo(response, from) // the poll reports a lost answer
			}
		}
	})
	return conn.LocalAddr().(*net.UDPAddr).AddrPort().Port()
}

func TestCommunitiesAreTriedInOrderAndTheRightOneIsKept(t *testing.T) {
	listed, err := readSecrets(secretsFile(t, "community west\ncommunity east\ncommunity north\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, test := range []struct {
		device *agent
		want   []string
	}{
		{&agent{community: "west"}, []string{"west"}},
		{&agent{community: "north"}, []string{"west", "east", "north"}},
		{&agent{community: "east", isSilent: true}, []string{"west", "east"}},
	} {
		d := &device{host: "127.0.0.1", port: test.device.serve(t), timeout: 500 * time.Millisecond, secrets: listed}
		for range 2 {
			values, err := d.readValues(t.Context(), []string{"1.3.6.1.2.1.1"})
			if err != nil || len(values) != 1 {
				t.Fatalf("%s: got %v and the error %v, want the device's name", test.device.community, values, err)
			}
		}
		test.device.mu.Lock()
		if got := test.device.communities; !slices.Equal(got, test.want) {
			t.Errorf("got requests with %q, want %q", got, test.want)
		}
		test.device.mu.Unlock()
	}
}
