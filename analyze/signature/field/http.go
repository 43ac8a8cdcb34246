package field

import (
	"bytes"

	"fengsui/capture/flow"
	httpproto "fengsui/capture/proto/http"
	http2proto "fengsui/capture/proto/http2"
)

// httpOf returns the request and response of a view, for HTTP/1 or for one stream of HTTP/2. A view is a transaction
// seen from one direction.
func httpOf(v *View) *httpproto.Transaction {
	if x, ok := v.Tx.(*httpproto.Transaction); ok {
		return x
	}
	return &v.Tx.(*http2proto.Transaction).Transaction
}

// httpMessage defines a buffer over the request or the response, depending on the view's direction. A buffer is a named
// source of bytes that a rule can match, such as http.uri.
//
// need is the state that the parser must have reached for the value to be final. That is the state after the one that
// reads the value: InHeaders for a part of the first line, and InBody for a header. After(need) requires that same
// state in both directions.
//
// Here and below, Get is called with the index i of a value. Most buffers have only one value, and so have nothing for
// i > 0.
func httpMessage(name string, dirs Dirs, need int, get func(m *httpproto.Message) []byte) Buffer {
	return Buffer{
		Names: []string{name}, Dirs: dirs, Need: After(need),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			if i > 0 {
				return nil, false
			}
			data := get(httpOf(v).Side(v.Dir))
			return data, data != nil
		},
	}
}

// httpHeader defines a buffer for the value of one header. A header without a value is an empty buffer, not an absent
// one. Names are case-insensitive, except in HTTP/2, where they must be lower case (RFC 9113 8.2).
func httpHeader(name, header string, dirs Dirs) Buffer {
	wantName := []byte(header)
	return Buffer{
		Names: []string{name}, Dirs: dirs, Need: After(httpproto.InBody),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			if i > 0 {
				return nil, false
			}
			_, isHTTP2 := v.Tx.(*http2proto.Transaction)
			headers := httpOf(v).Side(v.Dir).Headers
			for k := range headers {
				headerName := headers[k].Name
				if len(headerName) != len(wantName) {
					continue
				}
				if isHTTP2 && !bytes.Equal(headerName, wantName) {
					continue
				}
				if !isHTTP2 && !bytes.EqualFold(headerName, wantName) {
					continue
				}
				if value := headers[k].Value; value != nil {
					return value, true
				}
				return headerName[:0], true // empty, but not nil
			}
			return nil, false
		},
	}
}

// httpRequest defines a single-valued buffer over the request. Need holds the required parser progress for the request
// and for the response, in that order.
func httpRequest(name string, need int, get func(r *httpproto.Request) []byte) Buffer {
	return Buffer{
		Names: []string{name}, Dirs: ToServer, Need: Need{need, 0},
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			if i > 0 {
				return nil, false
			}
			data := get(&httpOf(v).Request)
			return data, data != nil
		},
	}
}

func httpResponse(name string, get func(r *httpproto.Response) []byte) Buffer {
	return Buffer{
		Names: []string{name}, Dirs: ToClient, Need: Need{0, httpproto.InHeaders},
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			if i > 0 {
				return nil, false
			}
			data := get(&httpOf(v).Response)
			return data, data != nil
		},
	}
}

// httpHost returns the host name without a trailing dot, and as a second value with the dot if it was sent with one. An
// empty name counts as absent.
func httpHost(v *View, i int, scratch []byte) ([]byte, bool) {
	r := &httpOf(v).Request
	switch {
	case len(r.Host) == 0 || i > 1:
		return nil, false
	case i == 0:
		return r.Host, true
	}
	rawHost, _, _ := bytes.Cut(bytes.TrimSpace(r.HostRaw), []byte{':'})
	if !bytes.HasSuffix(rawHost, []byte{'.'}) {
		return nil, false
	}
	return append(append(scratch, r.Host...), '.'), true
}

// httpResponseLine returns the status line with its line ending, unlike the request line, as Suricata does.
func httpResponseLine(v *View, i int, scratch []byte) ([]byte, bool) {
	line := httpOf(v).Response.Line
	if i > 0 || line == nil {
		return nil, false
	}
	if bytes.HasSuffix(line, []byte{'\n'}) { // synthesized for HTTP/2
		return line, true
	}
	return append(append(scratch, line...), "\r\n"...), true
}

// httpBody defines a buffer for a message body, which grows as more of it arrives.
func httpBody(name string, dirs Dirs) Buffer {
	b := httpMessage(name, dirs, httpproto.InBody, func(m *httpproto.Message) []byte {
		if len(m.Body.Data) == 0 {
			return nil
		}
		return m.Body.Data
	})
	b.Grows = true
	return b
}

// httpFileData returns value i of the buffer file.data. For a request that carries files, such as the parts of a form,
// each file is one value. For any other request, and for a response, the only value is the body.
func httpFileData(v *View, i int, scratch []byte) ([]byte, bool) {
	if files := FilesOf(v); v.Dir == flow.ToServer && len(files) > 0 {
		return fileData(v, i, scratch)
	}
	data := httpOf(v).Side(v.Dir).Body.Data
	return data, i == 0 && len(data) > 0
}

// httpFileEnded reports whether value i of httpFileData is complete.
func httpFileEnded(v *View, i int) bool {
	if files := FilesOf(v); v.Dir == flow.ToServer && len(files) > 0 {
		return fileEnded(v, i)
	}
	return httpOf(v).Side(v.Dir).Body.Done
}

// httpHeaderLines defines a buffer with one "Name: value" line for each header.
func httpHeaderLines(name string, dirs Dirs) Buffer {
	return Buffer{
		Names: []string{name}, Dirs: dirs, Need: After(httpproto.InBody), Multi: true,
		Get: func(v *View, i int, scratch []byte) ([]byte, bool) {
			m := httpOf(v).Side(v.Dir)
			if i >= len(m.Headers) {
				return nil, false
			}
			scratch = append(scratch, m.Headers[i].Name...)
			scratch = append(scratch, ": "...)
			return append(scratch, m.Headers[i].Value...), true
		},
	}
}

// httpLegacyNames gives the older spellings of the buffer names. It is read-only. Content modifiers such as http_uri
// are not listed. The engine handles those itself, because they apply to the content keyword that precedes them.
var httpLegacyNames = map[string]string{
	"http.header_names":  "http_header_names",
	"http.protocol":      "http_protocol",
	"http.request_line":  "http_request_line",
	"http.response_line": "http_response_line",
	"http.accept":        "http_accept",
	"http.accept_enc":    "http_accept_enc",
	"http.accept_lang":   "http_accept_lang",
	"http.referer":       "http_referer",
	"http.connection":    "http_connection",
	"http.content_type":  "http_content_type",
	"http.content_len":   "http_content_len",
	"http.start":         "http_start",
	"http.location":      "http_location",
	"http.server":        "http_server",
}

// http returns the table of the rule keywords for HTTP.
//
// Events lists the anomalies that app-layer-event accepts, and Files gives the directions that can carry files. Frames
// and Stages name the byte ranges and the points in a transaction's progress that a rule can refer to. Silent reports
// whether a request got no response. A buffer with Multi set has several values.
func http() Protocol {
	p := Protocol{App: flow.AppHTTP, Events: httpproto.Anomalies, Files: Both, Buffers: []Buffer{
		httpRequest("http.method", httpproto.InHeaders, func(r *httpproto.Request) []byte { return r.Method }),
		httpRequest("http.uri", httpproto.InHeaders, func(r *httpproto.Request) []byte { return r.URI }),
		httpRequest("http.uri.raw", httpproto.InHeaders, func(r *httpproto.Request) []byte { return r.RawURI }),
		{Names: []string{"http.host"}, Dirs: ToServer, Need: Need{httpproto.InBody, 0}, Multi: true, Get: httpHost},
		httpRequest("http.host.raw", httpproto.InBody, func(r *httpproto.Request) []byte { return r.HostRaw }),
		httpRequest("http.request_line", httpproto.InHeaders, func(r *httpproto.Request) []byte { return r.Line }),
		httpHeader("http.user_agent", "user-agent", ToServer),
		httpHeader("http.accept", "accept", ToServer),
		httpHeader("http.accept_enc", "accept-encoding", ToServer),
		httpHeader("http.accept_lang", "accept-language", ToServer),
		httpHeader("http.referer", "referer", ToServer),
		httpHeader("http.connection", "connection", Both),
		httpHeader("http.content_type", "content-type", Both),
		httpHeader("http.content_len", "content-length", Both),
		httpHeader("http.server", "server", ToClient),
		httpHeader("http.location", "location", ToClient),
		httpResponse("http.stat_code", func(r *httpproto.Response) []byte { return r.StatCode }),
		httpResponse("http.stat_msg", func(r *httpproto.Response) []byte { return r.StatMsg }),
		{
			Names: []string{"http.response_line"},
			Dirs:  ToClient,
			Need:  Need{0, httpproto.InHeaders},
			Get:   httpResponseLine,
		},
		httpMessage("http.protocol", Both, httpproto.InHeaders, func(m *httpproto.Message) []byte {
			return m.Protocol
		}),
		httpMessage("http.header", Both, httpproto.InBody, func(m *httpproto.Message) []byte { return m.NormHeaders }),
		httpMessage("http.header.raw", Both, httpproto.InBody, func(m *httpproto.Message) []byte {
			return m.RawHeaders
		}),
		httpMessage("http.header_names", Both, httpproto.InBody, func(m *httpproto.Message) []byte {
			return m.HeaderNames
		}),
		httpMessage("http.start", Both, httpproto.InBody, func(m *httpproto.Message) []byte { return m.Start }),
		httpMessage("http.cookie", Both, httpproto.InBody, func(m *httpproto.Message) []byte { return m.Cookie }),
		httpHeaderLines("http.request_header", ToServer),
		httpHeaderLines("http.response_header", ToClient),
		httpBody("http.request_body", ToServer),
		httpBody("http.response_body", ToClient),
		{
			Names: []string{"file.data", "file_data"},
			Dirs:  Both,
			Need:  After(httpproto.InBody),
			Multi: true,
			Grows: true,
			Get:   httpFileData,
			Ended: httpFileEnded,
		},
	}, Frames: httpproto.Frames, Stages: httpStages(), Silent: httpSilent}
	for i := range p.Buffers {
		b := &p.Buffers[i]
		if old, ok := httpLegacyNames[b.Names[0]]; ok {
			b.Names = append(b.Names, old)
		}
	}
	return p
}
