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

// readJSONLines reads JSON objects, or text where the sender says that it is text.
func readJSONLines(q *request) error {
	if strings.HasPrefix(q.Header.Get("Content-Type"), "text/") {
		return readTextLines(q)
	}
	if strings.Contains(q.Header.Get("Content-Type"), "msgpack") {
		return fmt.Errorf("%w: MessagePack is not read; in Fluent Bit's http output, set format json_lines", errMalformed)
	}
	for {
		doc, err := q.nextDocument()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if err == nil {
			_, err = q.stageDocument(doc)
		}
		if err != nil {
			return err
		}
	}
}

// readTextLines reads a log a line.
func readTextLines(q *request) error {
	for {
		line, err := q.body.readLine()
		if errors.Is(err, io.EOF) {
			return nil
		}
		if errors.Is(err, errDocumentTooLong) {
			q.truncated++
		} else if err != nil {
			return err
		}
		if len(line) == 0 {
			continue
		}
		if err := q.stageLine(line); err != nil {
			return err
		}
	}
}

// senderFieldName is the place of a name that a sender chose. Those by which the node tells events apart are moved aside.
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

// stripReservedFields takes from a sender's event what only the node may say.
func stripReservedFields(e *event.Event, kind string) {
	e.Disown()
	if e.Kind != kind { // kinds are few: a sender's own become a field
		e.Str(event.EventProvider, e.Kind)
		e.Kind = kind
	}
	if e.Severity != event.SeverityNone { // on whose scale?
		e.Str(event.EventSeverityName, strconv.Itoa(int(e.Severity)))
		e.Severity = event.SeverityNone
	}
	e.Sequence, e.Ingest = 0, 0
}

// setLineAndTime makes a log of a foreign document: which of its members is the line, and when it was.
func setLineAndTime(e *event.Event, doc []byte) { logs.Settle(e, doc) }
