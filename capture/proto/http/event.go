package http

import (
	"bytes"

	"fengsui/capture/event"
)

// Event implements proto.Transaction.
func (t *Transaction) Event(e *event.Event) {
	e.Str(event.EventCategory, "web")
	req, resp := &t.Request, &t.Response
	if t.RequestSeen {
		e.Bytes(event.HTTPRequestMethod, req.Method)
		e.Bytes(event.URLOriginal, req.RawURI)
		path, query, found := bytes.Cut(req.URI, []byte{'?'})
		e.Bytes(event.URLPath, path)
		if found {
			e.Bytes(event.URLQuery, query)
		}
		e.Bytes(event.URLDomain, req.Host)
		e.Bytes(event.UserAgentOriginal, req.Get("user-agent"))
		e.Bytes(event.HTTPRequestReferrer, req.Get("referer"))
		e.Bytes(event.HTTPRequestMIMEType, mediaType(req.Get("content-type")))
		if req.Body.Wire > 0 { // the body's size on the wire, before decoding
			e.Uint(event.HTTPRequestBodyBytes, req.Body.Wire)
		}
		// Record which of the cookie and the body carry data without any readable structure.
		e.Strs(event.HTTPRequestOpaque, opaqueParts(req.Cookie, req.Body.Data))
	}
	version := req.Protocol
	if version == nil {
		version = resp.Protocol
	}
	e.Bytes(event.HTTPVersion, bytes.TrimPrefix(version, []byte("HTTP/")))
	if t.ResponseSeen {
		if resp.Status > 0 {
			e.Uint(event.HTTPResponseStatusCode, uint64(resp.Status))
		}
		e.Bytes(event.HTTPResponseMIMEType, mediaType(resp.Get("content-type")))
		e.Uint(event.HTTPResponseBodyBytes, resp.Body.Wire)
		e.Bytes(event.HTTPResponseServer, resp.Get("server"))
		e.Bytes(event.HTTPResponseLocation, resp.Get("location"))
	}
	t.loginAttempt().Report(e)
}

// mediaType is a Content-Type without its parameters.
func mediaType(v []byte) []byte {
	v, _, _ = bytes.Cut(v, []byte{';'})
	return bytes.TrimSpace(v)
}
