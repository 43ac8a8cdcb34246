package push

import (
	"errors"
	"io"
	"math"
	"net/http"
	"strconv"
	"time"

	"github.com/valyala/fastjson"

	"fengsui/capture/event"
)

// readSplunk reads events of Splunk's HTTP event collector, which are JSON envelopes around a string or an object.
func readSplunk(req *request) error {
	var p fastjson.Parser
	for {
		doc, err := req.nextDocument()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err != nil {
			return err
		}
		v, err := p.ParseBytes(doc)
		if err != nil || v.Get("event") == nil {
			req.countMalformed("HEC", doc)
			continue
		}
		if _, err := req.tryStageEvent(doc, func(e *event.Event) error {
			return req.fillFromEnvelope(e, v)
		}); err != nil {
			return err
		}
	}
}

// fillFromEnvelope fills e from the envelope v. The member "event" holds the log, and the others hold its metadata.
func (re *request) fillFromEnvelope(e *event.Event, v *fastjson.Value) error {
	payload := v.Get("event")
	if payload.Type() == fastjson.TypeObject {
		text := payload.MarshalTo(nil)
		// Add the object's members to e as fields, and then pick those that hold the log line and its time.
		if err := re.reader.Object(e, text); err != nil {
			return err
		}
		setLineAndTime(e, text)
	} else {
		text := payload.GetStringBytes()
		if text == nil {
			text = payload.MarshalTo(nil)
		}
		e.Bytes(event.EventOriginal, text)
	}
	e.Bytes(event.HostName, v.GetStringBytes("host"))
	e.Bytes(event.LogFilePath, v.GetStringBytes("source"))
	e.Bytes(event.EventProvider, v.GetStringBytes("sourcetype"))
	if fields := v.Get("fields"); fields != nil && fields.Type() == fastjson.TypeObject {
		if err := re.reader.Object(e, fields.MarshalTo(nil)); err != nil {
			return err
		}
	}
	if t := v.Get("time"); t != nil {
		seconds, err := t.Float64()
		if err != nil { // some senders send a string; if it is invalid, seconds is 0 and e.Time is left unchanged
			seconds, _ = strconv.ParseFloat(string(t.GetStringBytes()), 64)
		}
		const maxSeconds = math.MaxInt32 * 4 // the year 2242, which still fits in an int64 of nanoseconds
		if sec, frac := math.Modf(seconds); sec > 0 && sec < maxSeconds {
			micros := int64(math.Round(frac * 1e6))
			e.Time = time.Unix(int64(sec), micros*1000).UnixNano()
		}
	}
	return nil
}

func respondSplunk(w http.ResponseWriter, _ *request) {
	w.Header().Set("Content-Type", "application/json")
	_, _ = io.WriteString(w, `{"text":"Success","code":0}`+"\n")
}
