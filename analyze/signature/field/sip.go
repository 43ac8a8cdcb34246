package field

import (
	"fengsui/capture/flow"
	sipproto "fengsui/capture/proto/sip"
)

func sipOf(v *View) *sipproto.Transaction { return v.Tx.(*sipproto.Transaction) }

// sipLine defines a buffer, a source of bytes that rules can match, for a part of the start line. names are its rule
// keywords. In every buffer, Need is the parser progress at which the data is available, and Get returns the value with
// the index i. Only a buffer with Multi has more than one value.
func sipLine(get func(t *sipproto.Transaction) []byte, names ...string) Buffer {
	return Buffer{
		Names: names,
		Dirs:  Both,
		Need:  After(sipproto.InBody),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			if i > 0 {
				return nil, false
			}
			data := get(sipOf(v))
			return data, data != nil
		},
	}
}

// sipField defines a buffer with one value for each header field of the given name.
func sipField(name, field string) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(sipproto.InBody),
		Multi: true,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			return sipOf(v).Nth(field, i)
		},
	}
}

// sdpOne defines a buffer for a field that occurs once in a session description.
func sdpOne(name string, get func(s *sipproto.SDP) []byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(sipproto.Done),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			s := sipOf(v).SDP
			if s == nil || i > 0 {
				return nil, false
			}
			data := get(s)
			return data, data != nil
		},
	}
}

// sdpMany defines a buffer for a field that may occur several times in a session description.
func sdpMany(name string, get func(s *sipproto.SDP) [][]byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(sipproto.Done),
		Multi: true,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			s := sipOf(v).SDP
			if s == nil {
				return nil, false
			}
			if list := get(s); i < len(list) {
				return list[i], true
			}
			return nil, false
		},
	}
}

// sdpMedia defines a buffer with one value for each media description that has the field.
func sdpMedia(get func(m *sipproto.Media) []byte, names ...string) Buffer {
	return Buffer{
		Names: names,
		Dirs:  Both,
		Need:  After(sipproto.Done),
		Multi: true,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			s := sipOf(v).SDP
			if s == nil {
				return nil, false
			}
			for k := range s.Media {
				if data := get(&s.Media[k]); data != nil {
					if i == 0 {
						return data, true
					}
					i--
				}
			}
			return nil, false
		},
	}
}

func sip() Protocol {
	type tx = *sipproto.Transaction
	type desc = *sipproto.SDP
	return Protocol{
		App: flow.AppSIP,
		Buffers: []Buffer{
			sipLine(func(t tx) []byte { return t.Method }, "sip.method"),
			sipLine(func(t tx) []byte { return t.URI }, "sip.uri"),
			sipLine(func(t tx) []byte { return t.Version }, "sip.protocol"),
			sipLine(func(t tx) []byte { return t.Code }, "sip.stat_code"),
			sipLine(func(t tx) []byte { return t.Reason }, "sip.stat_msg"),
			sipLine(func(t tx) []byte {
				if !t.Request {
					return nil
				}
				return t.Line
			}, "sip.request_line"),
			sipLine(func(t tx) []byte {
				if t.Request {
					return nil
				}
				return t.Line
			}, "sip.response_line"),
			sipField("sip.from", "from"),
			sipField("sip.to", "to"),
			sipField("sip.via", "via"),
			sipField("sip.user_agent", "user-agent"),
			sipField("sip.content_type", "content-type"), sipField("sip.content_length", "content-length"),
			sdpOne("sdp.origin", func(s desc) []byte { return s.Origin }),
			sdpOne("sdp.session_name", func(s desc) []byte { return s.Name }),
			sdpOne("sdp.session_info", func(s desc) []byte { return s.Info }),
			sdpOne("sdp.uri", func(s desc) []byte { return s.URI }),
			sdpMany("sdp.email", func(s desc) [][]byte { return s.Emails }),
			sdpMany("sdp.phone_number", func(s desc) [][]byte { return s.Phones }),
			sdpOne("sdp.connection_data", func(s desc) []byte { return s.Connection }),
			sdpMany("sdp.bandwidth", func(s desc) [][]byte { return s.Bandwidths }),
			sdpMany("sdp.time", func(s desc) [][]byte { return s.Times }),
			sdpMany("sdp.repeat_time", func(s desc) [][]byte { return s.Repeats }),
			sdpOne("sdp.timezone", func(s desc) []byte { return s.Timezone }),
			sdpOne("sdp.encryption_key", func(s desc) []byte { return s.Key }),
			sdpMany("sdp.attribute", func(s desc) [][]byte { return s.Attributes }),
			sdpMedia(func(m *sipproto.Media) []byte { return m.Media },
				"sdp.media.media", "sdp.media_description.media"),
			sdpMedia(func(m *sipproto.Media) []byte { return m.Info },
				"sdp.media.media_info", "sdp.media.session_info", "sdp.media_description.session_info"),
			sdpMedia(func(m *sipproto.Media) []byte { return m.Connection }, "sdp.media.connection_data",
				"sdp.media_description.connection_data"),
			sdpMedia(func(m *sipproto.Media) []byte { return m.Key }, "sdp.media.encryption_key",
				"sdp.media_description.encryption_key"),
		},
		// These are the names that the rule keywords frame and app-layer-event accept.
		Frames: sipproto.Frames,
		Events: sipproto.Anomalies,
	}
}
