package flow

// AppEvent is a bit set of anomalies in the detection of a flow's protocol.
type AppEvent uint8

// Protocol detection anomalies, named as in the rule keyword app-layer-event.
const (
	// AppEventMismatch: the two directions speak different protocols.
	AppEventMismatch AppEvent = 1 << iota
	// AppEventWrongDirection: the server spoke first in a protocol where the client has to.
	AppEventWrongDirection
	// AppEventOneDirection means that one direction was recognised, but the other's data is not of that protocol.
	AppEventOneDirection
	// AppEventSkipped: recognition was given up on one direction while the other had sent nothing.
	AppEventSkipped
	// AppEventNoTLS: TLS was announced (STARTTLS), something else came.
	AppEventNoTLS
	// AppEventUnexpected: a change of protocol was announced, another protocol came.
	AppEventUnexpected
)

// appEventNames maps names, without the prefix "applayer_", to events. It is read-only.
var appEventNames = map[string]AppEvent{
	"mismatch_protocol_both_directions": AppEventMismatch, "wrong_direction_first_data": AppEventWrongDirection,
	"detect_protocol_only_one_direction": AppEventOneDirection, "proto_detection_skipped": AppEventSkipped,
	"no_tls_after_starttls": AppEventNoTLS, "unexpected_protocol": AppEventUnexpected,
}

// ParseAppEvent finds an event by its name without the prefix "applayer_".
func ParseAppEvent(name string) (AppEvent, bool) {
	e, ok := appEventNames[name]
	return e, ok
}
