//go:build linux

package main

import (
	"bytes"
	"encoding/binary"
	"strings"
	"testing"
)

func TestHighestRate(t *testing.T) {
	for _, c := range []struct {
		name                   string
		from, capacity, sender float64
		limited                bool
	}{
		{"first round", 0, 100_000, 400_000, false},
		{"from below", 60_000, 100_000, 400_000, false},
		{"from above", 150_000, 100_000, 400_000, false},
		{"a slow sender at first", 0, 100_000, 50_000, true},
		{"a slow sender later", 40_000, 100_000, 50_000, true},
	} {
		best, limited, err := highestRate(c.from, func(rate float64) (sendRate, float64, error) {
			if rate == 0 || rate > c.sender {
				rate = c.sender
			}
			return sendRate{packets: rate}, min(1, c.capacity/rate), nil
		})
		if most := min(c.capacity,
			c.sender); err != nil || limited != c.limited || best.packets > most || best.packets*rateStep < most-1 {
			t.Errorf("%s: %.0f packets/s, limited %v, %v", c.name, best.packets, limited, err)
		}
	}
	if _, _, err := highestRate(0, func(rate float64) (sendRate, float64, error) {
		return sendRate{packets: max(rate, 900)}, 0, nil
	}); err == nil {
		t.Error("a contestant that loses everything has a rate")
	}
}

func TestReaddressKeepsChecksumsAndNetworks(t *testing.T) {
	sum := func(parts ...[]byte) (n uint32) {
		for b := bytes.Join(parts, nil); len(b) > 0; b = b[2:] {
			n += uint32(binary.BigEndian.Uint16(b))
		}
		return n % 0xffff
	}
	for _, to := range [][]byte{{203, 0, 255, 250}, {224, 0, 0, 251}} {
		frame := bytes.Join([][]byte{
			make([]byte, 12),
			{0x81, 0, 0, 7, 8, 0},
			{0x45, 0, 0, 30, 0, 0, 0, 0, 64, 17, 0x12, 0x34, 10, 1, 2, 3},
			to,
			{0, 53, 0, 53, 0, 10, 0x56, 0x78, 1, 2},
		}, nil)
		header := frame[18:]
		ipSum, udpSum := sum(header[:20]), sum(header[12:])
		readdress(frame, 257)
		if sum(header[:20]) != ipSum || sum(header[12:]) != udpSum {
			t.Errorf("the checksums do not follow the addresses: % x", header)
		}
		if !bytes.Equal(header[12:16], []byte{10, 1, 3, 4}) || !bytes.Equal(header[16:18], to[:2]) ||
			bytes.Equal(header[16:20], to) != (to[0] == 224) {
			t.Errorf("from %v to %v", header[12:16], header[16:20])
		}
		for size := ethernetBytes; size < len(frame); size++ {
			readdress(frame[:size:size], 1) // must not panic
		}
	}
}

func TestFiguresAreRead(t *testing.T) {
	if own, ended := statCPU([]byte("7 (a) b) S 1 7 7 0 -1 0 0 0 0 0 150 50 25 25 20 0")); own != 2 || ended != 0.5 {
		t.Errorf("CPU: %v and %v", own, ended)
	}
	if n := lastNumber("up, packets 5 (5/s)\nup, packets 12 (7/s)\n", ", packets"); n != 12 {
		t.Errorf("packets: %d", n)
	}
	if got := formatSpread("%.1f", []float64{4, 1, 2, 9}); got != "3.0 (1.0–9.0)" {
		t.Errorf("spread: %s", got)
	}
}

func TestJudgeGrowth(t *testing.T) {
	for _, c := range []struct {
		name  string
		size  func(i int64) int64 // in MiB, at sample i of 120
		slack int64
		want  string
	}{
		{"fills early", func(i int64) int64 { return min(i, 55) }, 1, "flat"},
		{"rises and falls", func(i int64) int64 { return i % 10 * 9 }, 1, "flat"},
		{"a temporary file", func(i int64) int64 { return i / 119 * 500 }, 1, "flat"},
		{"never ends", func(i int64) int64 { return i / 10 }, 1, "GROWS"},
		{"never ends, in a short run", func(i int64) int64 { return i / 10 }, 8, "flat"},
		{"appears late", func(i int64) int64 { return i / 95 * 5 }, 1, "GROWS"},
		{nodeMemory, func(i int64) int64 { return 800 + i }, 1, "flat"},
		{childMemory, func(i int64) int64 { return 800 + 4*i }, 1, "GROWS"},
		{"store", func(i int64) int64 { return i / 2 }, 8, "bound of 64 kept"},
		{"store", func(i int64) int64 { return i / 2 }, 1, "GROWS"},
		{"store", func(i int64) int64 { return i % 40 }, 1, "flat, bound of 64 kept"},
		{"store", func(i int64) int64 { return min(5*i, 100) }, 1, "BEYOND its bound of 64"},
	} {
		var samples []sample
		for i := range int64(120) {
			samples = append(samples, sample{c.name: c.size(i) * mib})
		}
		table, err := evaluateGrowth(samples, map[string]int64{"store": 64 * mib}, c.slack)
		if fails := c.want != strings.ToLower(c.want); !strings.Contains(table, "| "+c.want+" |") ||
			fails != (err != nil) {
			t.Errorf("%s: %v\n%s", c.name, err, table)
		}
	}
	if _, err := evaluateGrowth(nil, nil, 1); err == nil {
		t.Error("no samples pass")
	}
}
