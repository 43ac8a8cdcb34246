package settings

import (
	"errors"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/api"
	"fengsui/node/config"
)

func issuedInput(name, listen string) Issued {
	input := config.Values{"type": "syslog", "protocol": "tcp", "name": name, "listen": listen}
	return Issued{Policy: "440000/settings/a", Inputs: []config.Values{input}}
}

func TestIssuedSettingsReplaceLocalOnesUntilTheyEnd(t *testing.T) {
	b := newBench(t, t.TempDir(), "")
	if _, err := b.SetHomeNetworks(t.Context(), []string{"10.1.0.0/16"}); err != nil {
		t.Fatal(err)
	}
	b.was("[10.1.0.0/16]")
	policy := issuedInput("devices", "127.0.0.1:5514")
	policy.HomeNetworks = []string{"10.2.0.0/16"}
	if err := b.ApplyIssued(t.Context(), []Issued{policy}, nil); err != nil {
		t.Fatal(err)
	}
	b.was("[10.2.0.0/16] +devices")
	_, homeErr := b.SetHomeNetworks(t.Context(), nil)
	for _, err := range []error{homeErr, b.RemoveInput(t.Context(), "devices")} {
		if api.CodeOf(err) != api.CodeConflict || !strings.Contains(err.Error(), "a policy of a site above") {
			t.Errorf("a local change gives %v, want a conflict with the policy", err)
		}
	}

	b = newBench(t, b.dir, "")
	b.was("+devices")
	if err := b.ApplyIssued(t.Context(), []Issued{policy}, nil); err != nil || b.HomeNet() != "[10.2.0.0/16]" {
		t.Fatalf("after a restart, ApplyIssued = %v with the home networks %s", err, b.HomeNet())
	}
	b.was("")
	if err := b.ApplyIssued(t.Context(), nil, nil); err != nil {
		t.Fatal(err)
	}
	b.was("-devices [10.1.0.0/16]")
}

func TestIssuedSettingsAreRefusedWithAReason(t *testing.T) {
	b := newBench(t, t.TempDir(), "capture:\n  home_net: 10.9.0.0/16\ninputs:\n  - {type: syslog, name: own, listen: '127.0.0.1:5514'}\n")
	b.was("+own")
	taken, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = taken.Close() })
	for want, policy := range map[string]Issued{
		"the name is taken by input own of the configuration file": issuedInput("own", "127.0.0.1:5515"),
		"in use":                          issuedInput("new", taken.Addr().String()),
		"sets the home networks":          {HomeNetworks: []string{"10.2.0.0/16"}},
		"has no interface absent0":        {Sources: []config.Values{{"interface": "absent0"}}},
		"outside console.log_directories": {Inputs: []config.Values{{"type": "file", "name": "f", "paths": t.TempDir() + "/a.log"}}},
		"sets the blocking method":        {BlockingMethod: "none"},
	} {
		policy.Policy = "440000/settings/a"
		err := b.CheckIssued(policy, []Issued{{Policy: "440100/settings/b", BlockingMethod: "machine"}})
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("CheckIssued(%+v) = %v, want %q", policy, err, want)
		}
	}
	b.was("")

	err = b.ApplyIssued(t.Context(), []Issued{issuedInput("bad", "127.0.0.1:5516")}, nil)
	if failure, ok := errors.AsType[*IssuedError](err); !ok || failure.Policy != "440000/settings/a" || b.Issued() != nil {
		t.Errorf("ApplyIssued = %v and stores %v, want an IssuedError and nothing", err, b.Issued())
	}
	b.was("+bad -bad")
}

func TestIssuedSourceIsTakenBackIfItBlindsTheNode(t *testing.T) {
	for name, c := range map[string]struct {
		receives map[string]bool // by filter
		wantKept bool
	}{
		"the new source receives too":   {map[string]bool{"": true, "tcp": true}, true},
		"the old source was silent too": {map[string]bool{}, true},
		"only the old source receives":  {map[string]bool{"": true}, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				b := newBench(t, t.TempDir(), "")
				local := api.CollectRequest{Settings: config.Values{"interface": "eth1"}}
				if _, err := b.PutSource(t.Context(), api.CollectorChange{CollectRequest: local}); err != nil {
					t.Fatal(err)
				}
				b.hooks.Sources = func() []api.CaptureStatus {
					running := b.current.Load().enabledItems()[0]
					status := api.CaptureStatus{Name: running.name}
					if c.receives[running.source.Filter] {
						status.Packets = uint64(time.Now().Unix())
					}
					return []api.CaptureStatus{status}
				}
				issued := config.Values{"interface": "eth1", "name": "mirror", "filter": "tcp"}
				err := b.ApplyIssued(t.Context(), []Issued{{Policy: "440000/settings/a", Sources: []config.Values{issued}}}, nil)

				isRunning := b.current.Load().enabledItems()[0].name == "mirror"
				isStored := newBench(t, b.dir, "").Issued() != nil
				if (err == nil) != c.wantKept || isRunning != c.wantKept || isStored != c.wantKept {
					t.Errorf("ApplyIssued = %v; running: %t, stored: %t, want %t", err, isRunning, isStored, c.wantKept)
				}
			})
		})
	}
}
