package agentmod

import (
	"runtime/debug"
	"testing"
	"testing/fstest"

	"fengsui/node/infra/resources"
)

func TestAgentSendsAtMostATenthOfItsLink(t *testing.T) {
	text := func(s string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(s)} }
	metal := fstest.MapFS{
		"eth0/device": text(""), "eth0/speed": text("10000\n"), "eth1/device": text(""), "eth1/speed": text("1000\n"),
		"eth2/device": text(""), "tun0/speed": text("10\n"),
	}
	virtual := fstest.MapFS{"eth0/device": text(""), "eth0/speed": text("-1\n")}
	for name, c := range map[string]struct{ got, want int }{
		"given": {uploadRate(20, metal), 250_000}, "slowest card": {uploadRate(0, metal), 12_500_000},
		"unknown": {uploadRate(0, virtual), 1_250_000}, "negative": {uploadRate(-1, virtual), 1_250_000},
	} {
		if c.got != c.want {
			t.Errorf("%s: %d bytes a second, want %d", name, c.got, c.want)
		}
	}
}

func TestAgentLimitsItselfToATwentiethOfTheMemory(t *testing.T) {
	host, err := resources.Self()()
	if err != nil {
		t.Fatal(err)
	}
	before := debug.SetMemoryLimit(-1)
	setMemoryLimit()
	if limit := uint64(debug.SetMemoryLimit(before)); limit > host.Memory/20 || limit < host.Memory/21 {
		t.Errorf("a limit of %d bytes on a host with %d", limit, host.Memory)
	}
}
