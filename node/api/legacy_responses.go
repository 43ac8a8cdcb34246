package api

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
)

// This file converts responses for clients of the first release, which has one class for all alerts. The current
// release puts the two most severe levels in a separate class, alarm.
const (
	classAlert = "alert"
	classAlarm = "alarm"

	// alarmEpoch is a bit that is set in the epoch of an alarm when the alarm is presented as an alert. An epoch is a
	// generation of a site's sequence numbers. The two classes are numbered separately, so without this bit an alarm
	// and an alert could have the same origin, epoch, class and sequence number.
	alarmEpoch = 1 << 31
)

// legacyWriter converts a successful response line by line, and an error response as a whole. convert modifies the
// decoded JSON object of one line. If it is nil, a successful response passes through unchanged.
type legacyWriter struct {
	http.ResponseWriter
	convert func(object)
	failed  bool
	buffer  []byte
}

// WriteHeader delays an error status until finish.
func (w *legacyWriter) WriteHeader(status int) {
	w.failed = status >= http.StatusBadRequest
	if !w.failed {
		w.Header().Del("Content-Length")
		w.ResponseWriter.WriteHeader(status)
	}
}

// Write converts and forwards every complete line.
func (w *legacyWriter) Write(p []byte) (int, error) {
	if w.convert == nil && !w.failed {
		return w.ResponseWriter.Write(p)
	}
	w.buffer = append(w.buffer, p...)
	for !w.failed {
		line, rest, complete := bytes.Cut(w.buffer, []byte("\n"))
		if !complete {
			break
		}
		w.buffer = rest
		if len(line) == 0 {
			continue
		}
		if err := w.writeLine(line); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (w *legacyWriter) writeLine(b []byte) error {
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	var v object
	if err := d.Decode(&v); err != nil {
		return err
	}
	w.convert(v)
	return json.NewEncoder(w.ResponseWriter).Encode(v)
}

// Unwrap lets http.ResponseController reach the connection.
func (w *legacyWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }

func (w *legacyWriter) finish() {
	switch {
	case w.failed:
		p := &Problem{}
		if err := json.Unmarshal(w.buffer, p); err != nil || p.Code == "" {
			p = Problemf(CodeInternal, "", "%s", bytes.TrimSpace(w.buffer))
		}
		writeLegacyProblem(w.ResponseWriter, p)
	case len(w.buffer) > 0:
		_ = w.writeLine(w.buffer) // fails only if the caller has disconnected
	}
}

func objectsOf(v any) (list []object) {
	items, _ := v.([]any)
	for _, item := range items {
		if o, ok := item.(object); ok {
			list = append(list, o)
		}
	}
	return list
}

// numberOf returns v as a number, or 0 if it is absent.
func numberOf(v any) uint64 {
	text, _ := v.(json.Number)
	n, _ := strconv.ParseUint(string(text), 10, 64)
	return n
}

func sumOf(a, b any) json.Number { return json.Number(strconv.FormatUint(numberOf(a)+numberOf(b), 10)) }

// toLegacyAlert presents an alarm as an ordinary alert, with an epoch that no ordinary alert has.
func toLegacyAlert(a object) {
	if a["class"] != classAlarm {
		return
	}
	a["class"] = classAlert
	if epoch := numberOf(a["epoch"]); epoch > 0 { // rows of a query have no epoch
		a["epoch"] = epoch | alarmEpoch
	}
}

func toLegacyAlerts(page object) {
	for _, name := range []string{"alerts", "ids", "rows"} {
		for _, a := range objectsOf(page[name]) {
			toLegacyAlert(a)
		}
	}
}

// toLegacyTopology counts all alerts as one class and drops the other counts. A site below an offline site is reported
// as offline, as in the first release.
func toLegacyTopology(site object) {
	if counts, ok := site["counts"].(object); ok {
		site["counts"] = object{classAlert: sumOf(counts[classAlert], counts[classAlarm])}
	}
	if site["link"] == "unknown" {
		site["link"] = "offline"
	}
	for _, child := range objectsOf(site["children"]) {
		toLegacyTopology(child)
	}
}

// toLegacyBalance converts a balance, which counts the records of each stream that were produced, shed (dropped),
// delivered and are pending. It merges the alert and alarm streams of each origin and epoch into one, and drops all
// other streams.
func toLegacyBalance(balance object) {
	streams := []object{}
	byKey := map[[2]any]object{}
	// "lanes" is the JSON name of the list of streams.
	for _, stream := range objectsOf(balance["lanes"]) {
		if stream["class"] != classAlert && stream["class"] != classAlarm {
			continue
		}
		key := [2]any{stream["origin"], stream["epoch"]}
		if byKey[key] == nil {
			byKey[key] = object{"origin": stream["origin"], "epoch": stream["epoch"], "class": classAlert}
			streams = append(streams, byKey[key])
		}
		for _, name := range []string{"produced", "shed", "delivered", "pending"} {
			byKey[key][name] = sumOf(byKey[key][name], stream[name])
		}
	}
	balance["lanes"] = streams
}

// AlertTotal is the reconciliation of all alerts in a ledger, over both classes and every origin.
type AlertTotal struct {
	Produced  uint64 `json:"produced"`
	Delivered uint64 `json:"delivered"`
	Shed      uint64 `json:"shed"`
	Pending   uint64 `json:"pending"`
}

// Add adds a stream to the total if it is a stream of alerts.
func (t *AlertTotal) Add(stream Balance) {
	if stream.Class == classAlert || stream.Class == classAlarm {
		t.Produced = t.Produced + stream.Produced
		t.Delivered = t.Delivered + stream.Delivered
		t.Shed = t.Shed + stream.Shed
		t.Pending = t.Pending + stream.Pending
	}
}
