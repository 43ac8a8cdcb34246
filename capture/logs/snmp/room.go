package snmp

import (
	"fmt"
	"math"

	"github.com/gosnmp/gosnmp"

	"fengsui/capture/event"
)

// reading is a measurement of a machine room, under the name of its metric.
type reading struct {
	name  string
	value float64
	unit  string
}

// Values of ENTITY-SENSOR-MIB (RFC 3433).
const (
	sensorCelsius   = 8
	sensorPercentRH = 9
	scaleUnits      = 9 // each step from it is a factor of 1000
	sensorWorks     = 1
)

// findReadings returns the readings in one row of a UPS (RFC 1628) or of a sensor.
func findReadings(row []gosnmp.SnmpPDU) (readings []reading) {
	numbers := map[string]int{}
	for _, v := range row {
		if n, isNumber := v.Value.(int); isNumber {
			name, _ := splitOID(v.Name)
			numbers[name] = n
		}
	}
	if seconds, ok := numbers["upsSecondsOnBattery"]; ok {
		readings = append(readings, reading{"room.ups.on_battery", float64(seconds), "s"})
	}
	if charge, ok := numbers["upsEstimatedChargeRemaining"]; ok {
		readings = append(readings, reading{"room.ups.charge", float64(charge), "%"})
	}
	raw, hasValue := numbers["entPhySensorValue"]
	scale, precision := numbers["entPhySensorScale"], numbers["entPhySensorPrecision"]
	// A negative precision counts accurate digits, and does not move the point.
	value := float64(raw) / math.Pow10(max(precision, 0)-3*(scale-scaleUnits))
	if !hasValue || numbers["entPhySensorOperStatus"] != sensorWorks || math.IsInf(value, 0) || math.IsNaN(value) {
		return readings
	}
	switch numbers["entPhySensorType"] {
	case sensorCelsius:
		readings = append(readings, reading{"room.temperature", value, "Cel"})
	case sensorPercentRH:
		readings = append(readings, reading{"room.humidity", value, "%"})
	}
	return readings
}

// fill gives an event the fields that an OpenTelemetry metric gets.
func (r reading) fill(e *event.Event, sender, row string) {
	e.Str(e.Name("metric.name"), r.name)
	e.Float(e.Name("metric.value"), r.value)
	e.Str(e.Name("metric.unit"), r.unit)
	e.Str(e.Name("snmp.row"), row)
	e.Bytes(event.EventOriginal, fmt.Appendf(nil, "%s row=%s %s=%g", sender, row, r.name, r.value))
}
