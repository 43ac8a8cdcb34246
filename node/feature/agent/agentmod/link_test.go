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
	if got, want := debug.SetMemoryLimit(before), computeRuntimeLimit(host.Memory); got != want {
		t.Errorf("got a limit of %d bytes, want %d", got, want)
	}
	for hostMiB, want := range map[uint64]int64{400: 20, 500: 24, 1000: 26, 8000: 376} {
		if got := computeRuntimeLimit(hostMiB<<20) >> 20; got != want {
			t.Errorf("on a host with %d MiB: got %d MiB for the runtime, want %d", hostMiB, got, want)
		}
	}
}
