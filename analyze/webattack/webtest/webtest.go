// Package webtest builds HTTP requests from a list of test cases and feeds them to a detector as packets.
//
// Each line of the list has a label, a place in the request and a value, separated by tabs. In a value, ⏎, ⇥ and ␀
// represent a line feed, a tab and a NUL. The places are:
//
//	query[:NAME]  form[:NAME]  field[:NAME]  json[:NAME]  xml  cookie[:NAME]   the value is encoded as a client would (field: in a multipart form)
//	target  header:NAME  body:TYPE  file:NAME  put:PATH                        the value is sent unchanged
//	bytes:TYPE                                                                 the value is percent-decoded and sent as the body
package webtest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/binary"
	"encoding/json"
	"encoding/xml"
	"fmt"
	"net/url"
	"strings"

	"fengsui/analyze/alert"
	"fengsui/analyze/engine"
	"fengsui/capture/flow"
	"fengsui/capture/packettest"
	"fengsui/capture/pipeline"
	"fengsui/capture/source"
)

// Case is one line of a test case list, with the request built from it.
type Case struct{ Label, Place, Value, Request string }

// Read parses a test case list. It skips empty lines and lines that begin with #.
func Read(list string) ([]Case, error) {
	var cases []Case
	for n, line := range strings.Split(list, "\n") {
		if line == "" || line[0] == '#' {
			continue
		}
		fields := strings.SplitN(line, "\t", 3)
		if len(fields) != 3 {
			return nil, fmt.Errorf("line %d: want a label, a place and a value", n+1)
		}
		request := Request(fields[1], strings.NewReplacer("⏎", "\n", "⇥", "\t", "␀", "\x00").Replace(fields[2]))
		if request == "" {
			return nil, fmt.Errorf("line %d: cannot put the value into %q", n+1, fields[1])
		}
		cases = append(cases, Case{fields[0], fields[1], fields[2], request})
	}
	return cases, nil
}

// Request builds a browser-like request with value in the given place. It returns "" if the place is unknown or value
// cannot be percent-decoded for it.
func Request(place, value string) string {
	kind, detail, _ := strings.Cut(place, ":")
	name := cmp.Or(detail, "item")
	method := "POST"
	target := "/app/view"
	contentType := ""
	body := ""
	extraHeaders := ""
	agent := "User-Agent: Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36\r\n"
	const boundary, multipart = "--FormBoundary7MA4YWxk", "multipart/form-data; boundary=FormBoundary7MA4YWxk"
	switch kind {
	case "query":
		method = "GET"
		target = target + "?" + name + "=" + url.QueryEscape(value)
	case "target":
		method, target = "GET", value
	case "header":
		method = "GET"
		extraHeaders = name + ": " + value + "\r\n"
		if name == "User-Agent" {
			agent = ""
		}
	case "cookie":
		method = "GET"
		extraHeaders = "Cookie: lang=zh; " + name + "=" + url.PathEscape(value) + "\r\n"
	case "form":
		contentType = "application/x-www-form-urlencoded"
		body = "page=1&" + name + "=" + url.QueryEscape(value)
	case "json":
		// marshalling strings cannot fail
		b, _ := json.Marshal(map[string]any{"page": 1, "data": map[string]string{name: value}})
		contentType = "application/json"
		body = string(b)
	case "xml":
		var b bytes.Buffer
		_ = xml.EscapeText(&b, []byte(value)) // writing to a buffer cannot fail
		contentType = "application/xml"
		body = `<?xml version="1.0"?><request><item>` + b.String() + "</item></request>"
	case "field":
		contentType = multipart
		body = boundary + "\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + value +
			"\r\n" + boundary + "--\r\n"
	case "file":
		contentType = multipart
		body = boundary + "\r\nContent-Disposition: form-data; name=\"file\"; filename=\"" + name +
			"\"\r\nContent-Type: application/octet-stream\r\n\r\n" + value + "\r\n" + boundary + "--\r\n"
	case "put":
		method = "PUT"
		target = name
		contentType = "text/plain"
		body = value
	case "body":
		contentType, body = name, value
	case "bytes":
		var err error
		body, err = url.PathUnescape(value)
		if err != nil {
			return ""
		}
		contentType = name
	default:
		return ""
	}
	if contentType != "" {
		extraHeaders = fmt.Sprintf("Content-Type: %s\r\nContent-Length: %d\r\n", contentType, len(body))
	}
	return method + " " + target + " HTTP/1.1\r\nHost: portal.example\r\n" + agent + "Accept: */*\r\n" + extraHeaders +
		"\r\n" + body
}

// Response builds an HTTP response with page as its HTML body.
func Response(status int, page string) string {
	return fmt.Sprintf("HTTP/1.1 %d X\r\nContent-Type: text/html\r\nContent-Length: %d\r\n\r\n%s", status, len(page),
		page)
}

// Send adds data to a conversation in the given direction, split into TCP segments.
func Send(conversation *packettest.Conversation, dir flow.Direction, data string) {
	const segmentBytes = 1400
	for data != "" {
		n := min(len(data), segmentBytes)
		conversation.Send(dir, []byte(data[:n]))
		data = data[n:]
	}
}

// Exchange runs d on one request and its response, which may be "", and returns the alerts.
func Exchange(d engine.Detector, request, response string) ([]*alert.Alert, error) {
	c := packettest.NewCapture()
	conversation := c.TCP(packettest.Client, packettest.Server).Handshake()
	Send(conversation, flow.ToServer, request)
	Send(conversation, flow.ToClient, response)
	conversation.Close()
	const nanosecondTimestamps = false
	return Run(d, source.PcapBytes("exchange", c.Pcap(binary.LittleEndian, nanosecondTimestamps)))
}

// Run runs d on a packet source and returns the alerts.
func Run(d engine.Detector, src source.Source) (alerts []*alert.Alert, err error) {
	w := engine.New(&engine.Ruleset{Detectors: []engine.Detector{d}}).NewWorker(func(a *alert.Alert) {
		alerts = append(alerts, a)
	})
	err = pipeline.New(pipeline.Config{IgnoreChecksums: true, Midstream: true}, []pipeline.Inspector{w},
		nil).Run(context.Background(), src)
	return alerts, err
}
