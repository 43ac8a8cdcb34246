package snmp

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gosnmp/gosnmp"

	"fengsui/capture/logs/logstest"
)

func TestAUPSAndRoomSensorsGiveReadings(t *testing.T) {
	device := &agent{community: "room"}
	add := func(object string, value int) {
		device.values = append(device.values, gosnmp.SnmpPDU{Name: ".1.3.6.1.2.1." + object, Type: gosnmp.Integer, Value: value})
	}
	add("33.1.2.2.0", 120)
	add("33.1.2.4.0", 85)
	// The columns are type, scale, precision, value and status. The third sensor has failed.
	for column, sensors := range [][]int{{8, 9, 8}, {9, 8, 9}, {1, 0, 0}, {235, 48000, 99}, {1, 1, 3}} {
		for row, value := range sensors {
			add(fmt.Sprintf("99.1.1.1.%d.%d", column+1, row+1), value)
		}
	}
	target := fmt.Sprintf("127.0.0.1:%d", device.serve(t))
	in := logstest.New(t)
	in.Start(&Poll{
		Targets: []string{target},
		Objects: []string{"1.3.6.1.2.1"},
		Every:   time.Hour,
		Secrets: secretsFile(t, "community room\n"),
	})
	const rows, readings = 4, 4
	lines := in.Lines(rows + readings)
	for _, want := range []string{
		" row=0 room.ups.on_battery=120", " row=0 room.ups.charge=85", " row=1 room.temperature=23.5", " row=2 room.humidity=48",
	} {
		if !slices.ContainsFunc(lines, func(line string) bool { return strings.Contains(line, target+want+`"`) }) {
			t.Errorf("the lines are %q, want one with %q", lines, want)
		}
	}
}
