package field

import (
	"strings"

	"fengsui/analyze/signature/number"
	"fengsui/capture/flow"
	ws "fengsui/capture/proto/websocket"
)

// webSocket returns the rule keywords of WebSocket. Each is evaluated once the frame is complete. Get returns the
// keyword's value number i, and a frame has only one value for each keyword.
func webSocket() Protocol {
	number := func(
		name string, limit uint64, words map[string]uint64, get func(t *ws.Transaction) (uint64, bool),
	) Number {
		return Number{
			Names: []string{name}, Dirs: Both, Need: After(ws.Done), Max: limit, Words: words,
			Get: func(v *View, i int) (uint64, bool) {
				t := wsFrame(v)
				if t == nil || i > 0 {
					return 0, false
				}
				return get(t)
			},
		}
	}
	return Protocol{
		App: flow.AppWebSocket, Events: ws.Anomalies, Frames: ws.Frames,
		Buffers: []Buffer{{
			Names: []string{"websocket.payload"}, Dirs: Both, Need: After(ws.Done),
			Get: func(v *View, i int, _ []byte) ([]byte, bool) {
				t := wsFrame(v)
				if t == nil || i > 0 {
					return nil, false
				}
				return t.Payload, true
			},
		}},
		Numbers: []Number{
			number("websocket.mask", 1<<32-1, nil, func(t *ws.Transaction) (uint64, bool) {
				return uint64(t.Mask), t.Masked
			}),
			number("websocket.opcode", 15, ws.Opcodes, func(t *ws.Transaction) (uint64, bool) {
				return uint64(t.Opcode), true
			}),
		},
		Tests: []Test{
			{
				Names: []string{"websocket.flags"},
				Dirs:  Both,
				Need:  After(ws.Done),
				Value: ValueNeeded,
				Parse: parseWebSocketFlags,
			},
		},
	}
}

// webSocketBits are the names of the flags. It is read-only.
var webSocketBits = map[string]uint64{"fin": ws.FlagFin, "comp": ws.FlagCompressed}

// parseWebSocketFlags parses the value of websocket.flags, which has one of three forms. The first is a list of fin and
// comp, each optionally negated by "!". The second is a numeric condition on the flags. The third is a bare &mask,
// which matches if any of the mask's bits is set.
func parseWebSocketFlags(value string) (func(v *View) bool, error) {
	text := strings.ReplaceAll(strings.Trim(value, `" `), " ", "")
	if strings.HasPrefix(text, "&") && !strings.Contains(text, "=") {
		text += "!=0"
	}
	c, ok := number.ParseBits(text, webSocketBits)
	if !ok {
		var err error
		c, err = number.Parse(text, 0xff)
		if err != nil {
			return nil, err
		}
	}
	return func(v *View) bool {
		t := wsFrame(v)
		return t != nil && c.Match(uint64(t.Flags))
	}, nil
}

func wsFrame(v *View) *ws.Transaction { return findOneSided[*ws.Transaction](v) }
