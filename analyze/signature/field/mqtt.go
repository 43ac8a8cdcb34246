package field

import (
	"fmt"
	"strconv"
	"strings"

	"fengsui/capture/flow"
	mqttproto "fengsui/capture/proto/mqtt"
)

// mqttBytes defines a buffer for one field of the transaction's first message of the given type. Need is how far the
// transaction must be parsed before a keyword is evaluated: here, it only has to have begun.
func mqttBytes(name string, msgType uint8, get func(msg *mqttproto.Message) []byte) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(mqttproto.Begun),
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			t := mqttTx(v)
			if t == nil || i > 0 {
				return nil, false
			}
			msg := t.First(msgType)
			if msg == nil {
				return nil, false
			}
			lacksConnectFields := msgType == mqttproto.Connect && msg.Connect == nil
			if lacksConnectFields {
				return nil, false
			}
			b := get(msg)
			return b, b != nil
		},
	}
}

// mqttTopics defines a buffer for the topics of the transaction's first message of the given type.
func mqttTopics(name string, msgType uint8) Buffer {
	return Buffer{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(mqttproto.Begun),
		Multi: true,
		Get: func(v *View, i int, _ []byte) ([]byte, bool) {
			t := mqttTx(v)
			if t == nil {
				return nil, false
			}
			if msg := t.First(msgType); msg != nil && i < len(msg.Topics) {
				return msg.Topics[i], true
			}
			return nil, false
		},
	}
}

// mqttNumber defines a numeric keyword with one value for each message of the transaction. words maps the names that a
// rule may write instead of a number to their values.
func mqttNumber(name string, words map[string]uint64, get func(msg *mqttproto.Message) uint64) Number {
	return Number{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(mqttproto.Done),
		Max:   255,
		Words: words,
		Get: func(v *View, i int) (uint64, bool) {
			t := mqttTx(v)
			if t == nil || i >= len(t.Messages) {
				return 0, false
			}
			return get(&t.Messages[i]), true
		},
	}
}

// parseFlagList parses a condition on flags. It accepts three forms: "&mask=value" or "&mask!=value"; a number, which
// the flags must equal; and a list of named bits such as "a,!b", all of which must match.
func parseFlagList(value string, bits map[string]uint64) (func(n uint64) bool, error) {
	var set, unset uint64
	if mask, ok := strings.CutPrefix(strings.TrimSpace(value), "&"); ok {
		return parseMaskCondition(mask)
	}
	if n, err := strconv.ParseUint(strings.TrimSpace(value), 0, 64); err == nil {
		return func(have uint64) bool { return have == n }, nil
	}
	for _, word := range strings.Split(value, ",") {
		word = strings.ToLower(strings.TrimSpace(word))
		name, negated := strings.CutPrefix(word, "!")
		bit, ok := bits[strings.TrimSpace(name)]
		switch {
		case !ok:
			return nil, fmt.Errorf("flag %q is not known", name)
		case negated:
			unset |= bit
		default:
			set |= bit
		}
	}
	if set&unset != 0 {
		return nil, fmt.Errorf("%q asks for a flag to be set and not set", value)
	}
	return func(have uint64) bool { return have&set == set && have&unset == 0 }, nil
}

// parseMaskCondition parses mask=value and mask!=value.
func parseMaskCondition(text string) (func(n uint64) bool, error) {
	maskText, valueText, found := strings.Cut(text, "=")
	maskText, negated := strings.CutSuffix(maskText, "!")
	mask, err := strconv.ParseUint(strings.TrimSpace(maskText), 0, 64)
	if err != nil || !found {
		return nil, fmt.Errorf("want &mask=value or &mask!=value, not %q", text)
	}
	want, err := strconv.ParseUint(strings.TrimSpace(valueText), 0, 64)
	if err != nil {
		return nil, fmt.Errorf("%q is not a number", valueText)
	}
	if want&^mask != 0 {
		return nil, fmt.Errorf("value %#x has bits outside of the mask %#x", want, mask)
	}
	return func(n uint64) bool { return (n&mask == want) != negated }, nil
}

// mqttFlags defines a keyword that matches if the flags of any message of the transaction meet the rule's list; see
// parseFlagList.
func mqttFlags(name string, bits map[string]uint64, get func(msg *mqttproto.Message) (uint64, bool)) Test {
	return Test{
		Names: []string{name},
		Dirs:  Both,
		Need:  After(mqttproto.Done),
		Value: ValueNeeded,
		Parse: func(value string) (func(v *View) bool, error) {
			match, err := parseFlagList(value, bits)
			if err != nil {
				return nil, err
			}
			return func(v *View) bool {
				t := mqttTx(v)
				if t == nil {
					return false
				}
				for i := range t.Messages {
					if n, ok := get(&t.Messages[i]); ok && match(n) {
						return true
					}
				}
				return false
			}, nil
		},
	}
}

func mqtt() Protocol {
	types := map[string]uint64{}
	// The packet type is a 4-bit number.
	for i := range uint8(16) {
		types[strings.ToLower(mqttproto.TypeName(i))] = uint64(i)
	}
	// connectBuffer defines a buffer for one field of a CONNECT packet. mqttproto.Opening is the parsed CONNECT packet.
	connectBuffer := func(name string, get func(c *mqttproto.Opening) []byte) Buffer {
		return mqttBytes(name, mqttproto.Connect, func(msg *mqttproto.Message) []byte { return get(msg.Connect) })
	}
	return Protocol{
		App: flow.AppMQTT,
		Buffers: []Buffer{
			connectBuffer("mqtt.connect.clientid", func(c *mqttproto.Opening) []byte { return c.ClientID }),
			connectBuffer("mqtt.connect.username", func(c *mqttproto.Opening) []byte { return c.Username }),
			connectBuffer("mqtt.connect.password", func(c *mqttproto.Opening) []byte { return c.Password }),
			connectBuffer("mqtt.connect.willtopic", func(c *mqttproto.Opening) []byte { return c.WillTopic }),
			connectBuffer("mqtt.connect.willmessage", func(c *mqttproto.Opening) []byte { return c.WillMessage }),
			connectBuffer("mqtt.connect.protocol_string", func(c *mqttproto.Opening) []byte { return c.Protocol }),
			mqttBytes("mqtt.publish.message", mqttproto.Publish, func(msg *mqttproto.Message) []byte {
				return msg.Payload
			}),
			mqttTopics("mqtt.publish.topic", mqttproto.Publish),
			mqttTopics("mqtt.subscribe.topic", mqttproto.Subscribe),
			mqttTopics("mqtt.unsubscribe.topic", mqttproto.Unsubscribe),
		},
		Numbers: []Number{
			{
				Names: []string{"mqtt.protocol_version"},
				Dirs:  Both,
				Need:  After(mqttproto.Begun),
				Max:   255,
				Get: func(v *View, i int) (uint64, bool) {
					t := mqttTx(v)
					if t == nil || i > 0 || t.Version == 0 {
						return 0, false
					}
					return uint64(t.Version), true
				},
			},
			mqttNumber("mqtt.type", types, func(msg *mqttproto.Message) uint64 { return uint64(msg.Type) }),
			mqttNumber("mqtt.qos", nil, func(msg *mqttproto.Message) uint64 { return uint64(msg.QoS()) }),
			{
				Names: []string{"mqtt.reason_code", "mqtt.connack.return_code"},
				Dirs:  Both,
				Need:  After(mqttproto.Done),
				Max:   255,
				Get:   mqttReason,
			},
		},
		Tests: []Test{
			mqttFlags("mqtt.flags", map[string]uint64{"dup": 8, "retain": 1},
				func(msg *mqttproto.Message) (uint64, bool) {
					return uint64(msg.Flags), true
				}),
			mqttFlags("mqtt.connect.flags", map[string]uint64{
				"username":      mqttproto.FlagUsername,
				"password":      mqttproto.FlagPassword,
				"will":          mqttproto.FlagWill,
				"will_retain":   mqttproto.FlagWillRetain,
				"clean_session": mqttproto.FlagCleanSession,
			}, func(msg *mqttproto.Message) (uint64, bool) {
				if msg.Connect == nil {
					return 0, false
				}
				return uint64(msg.Connect.Flags), true
			}),
			{
				Names: []string{"mqtt.connack.session_present"},
				Dirs:  Both,
				Need:  After(mqttproto.Done),
				Value: ValueNeeded,
				Parse: parseMQTTSessionPresent,
			},
		},
		Events: mqttproto.Anomalies, Frames: mqttproto.Frames,
	}
}

// mqttReason returns the i-th reason code, counting through all messages of the transaction.
func mqttReason(v *View, i int) (uint64, bool) {
	t := mqttTx(v)
	if t == nil {
		return 0, false
	}
	for msgIndex := range t.Messages {
		codes := t.Messages[msgIndex].Reasons
		if i < len(codes) {
			return uint64(codes[i]), true
		}
		i -= len(codes)
	}
	return 0, false
}

func parseMQTTSessionPresent(value string) (func(v *View) bool, error) {
	var want bool
	switch strings.ToLower(strings.TrimSpace(value)) {
	case "yes", "true":
		want = true
	case "no", "false":
	default:
		return nil, fmt.Errorf("want yes, true, no or false, not %q", value)
	}
	return func(v *View) bool {
		t := mqttTx(v)
		if t == nil {
			return false
		}
		msg := t.First(mqttproto.Connack)
		return msg != nil && msg.SessionPresent == want
	}, nil
}

func mqttTx(v *View) *mqttproto.Transaction { return findOneSided[*mqttproto.Transaction](v) }
