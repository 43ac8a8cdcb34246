package push

import (
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"fengsui/capture/event"
	"fengsui/capture/logs"
)

// readJSONLines reads JSON objects from the request's body, or plain text if the Content-Type is text. Each log is
// staged, which means that it is buffered in req to be stored later.
func readJSONLines(req *request) error {
	if strings.HasPrefix(req.Header.Get("Content-Type"), "text/") {
		return readTextLines(req)
	}
	if strings.Contains(req.Header.Get("Content-Type"), "msgpack") {
		return fmt.Errorf("%w: MessagePack is not read; in Fluent Bit's http output, set format json_lines",
			errMalformed)
	}
	for {
		doc, err := req.nextDocument()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			_, err = req.stageDocument(doc)
		}
		if err != nil {
			return err
		}
	}
}

// readTextLines reads one log per line.
func readTextLines(req *request) error {
	for {
		line, err := req.body.readLine()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if errors.Is(err, errDocumentTooLong) {
			req.truncated++
		} else if err != nil {
			return err
		}
		if len(line) == 0 {
			continue
		}
		if err := req.stageLine(line); err != nil {
			return err
		}
	}
}

// senderFieldName returns the event field for a name that a sender chose. Names that the node reserves for identifying
// events are mapped to other fields.
func senderFieldName(e *event.Event, name string) event.Name {
	switch name {
	case "event.dataset":
		return event.EventProvider
	case "event.severity":
		return event.EventSeverityName
	case "event.sequence", "event.ingested", "@timestamp":
		return e.Name("labels." + name)
	}
	return e.Name(name)
}

// stripReservedFields removes from a sender's event the fields that only the node may set. kind is the event kind that
// is configured for the sender.
func stripReservedFields(e *event.Event, kind string) {
	// RemoveReservedFields removes the fields under "fengsui.".
	e.RemoveReservedFields()
	if e.Kind != kind { // limit the number of kinds: keep the sender's own kind only as a field
		e.Str(event.EventProvider, e.Kind)
		e.Kind = kind
	}
	if e.Severity != event.SeverityNone { // the sender's scale is unknown, so keep its severity only as text
		e.Str(event.EventSeverityName, strconv.Itoa(int(e.Severity)))
		e.Severity = event.SeverityNone
	}
	e.Sequence = 0
	e.Ingest = 0
}

// setLineAndTime turns a sender's document into a log event by choosing the members that hold the log line and the
// time.
func setLineAndTime(e *event.Event, doc []byte) { logs.AddTimeAndOriginal(e, doc) }
