package signature

import (
	"errors"
	"slices"
	"strings"

	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/rule"
	"fengsui/capture/flow"
	"fengsui/capture/proto"
)

// appFrames is a pseudo-protocol for frames. A frame is a named part of a protocol's raw data, such as a record or its
// header, which a rule selects with the frame keyword. Frames are evaluated like transactions with a single buffer. The
// tables that are indexed by protocol hold the frames of all protocols under appFrames.
const appFrames flow.App = appsMax - 1

// frameKind identifies a frame type of one protocol.
type frameKind struct {
	app  flow.App
	name string
}

// frameBuffer returns the buffer through which rules match the data of one kind of frame. The buffer grows, because a
// frame is already inspected while its bytes arrive. Record marks it as a frame, which is extracted from flows only if
// a rule uses it.
func frameBuffer(kind frameKind) *buffer {
	b := &buffer{
		name:  "frame:" + kind.app.String() + "." + kind.name,
		apps:  appBit(appFrames),
		grows: true,
		frame: kind,
	}
	b.byApp[appFrames] = &field.Buffer{
		Dirs:   field.Both,
		Grows:  true,
		Record: true,
		Get: func(v *field.View, _ int, _ []byte) ([]byte, bool) {
			f := v.Tx.(*proto.Frame)
			return f.Data, f.App == kind.app && f.Name == kind.name
		},
	}
	return b
}

// optFrame parses the rule option frame:[protocol.]name, which makes the following keywords match against that frame.
func optFrame(b *builder, o rule.Option) error {
	name := strings.TrimSpace(o.Value)
	ruleProto, _, _ := strings.Cut(b.src.Proto.Text, ":")
	// Try the name with the protocol of the rule's header first, and then as a name that includes its protocol.
	for _, full := range []string{ruleProto + "." + name, name} {
		protocol, short, _ := strings.Cut(full, ".")
		app, _ := parseApp(protocol)
		flows := appBit(app)
		// DNS over HTTP/2 has the frames of HTTP/2, so these frames occur in flows of both protocols.
		if app == flow.AppDoH2 || app == flow.AppHTTP2 {
			app = flow.AppHTTP2
			flows = withCarrierFlows(flows) // adds DNS over HTTP/2 to HTTP/2
		}
		bf := fieldCatalog().frames[frameKind{app, short}]
		if bf == nil {
			continue
		}
		// b.out is the rule being built. If it is already limited to some protocols, the frame must occur in one of
		// them.
		if b.out.apps != 0 {
			flows &= b.out.apps
			if flows == 0 {
				return errorAt(0, "frame %q is not one of %s", name, ruleProto)
			}
		}
		b.out.apps = flows
		b.setBuffer(bf)
		return nil
	}
	return errorAt(0, "frame %q is not known", name)
}

// scheduleFrame sets the schedule of a rule that inspects a frame. A schedule says for which protocol and directions
// the rule is evaluated.
func (b *builder) scheduleFrame() error {
	s := b.out
	// A bufferMatcher holds the rule's keywords for one buffer. All matchers must inspect the same frame, and none may
	// test for its absence. bothSidesOfTx marks a "=>" rule, which inspects a request together with its response.
	isOutsideFrame := func(p bufferMatcher) bool { return p.buffer != s.txBuffers[0].buffer || p.absent }
	needsTxOrPayload := len(s.txChecks) > 0 || s.payload != nil || s.bothSidesOfTx
	if needsTxOrPayload || slices.ContainsFunc(s.txBuffers, isOutsideFrame) {
		return errors.New("a frame rule is evaluated on that frame alone: link it to other buffers with flowbits")
	}
	s.schedules = []txSchedule{{app: appFrames, dirs: s.dirs, grows: true}}
	return nil
}

// wantedFrames lists, by protocol, the frames that rules inspect.
func (s *Set) wantedFrames() map[flow.App][]string {
	if !s.needsRecords { // no rule uses a buffer that has Record set
		return nil
	}
	wanted := map[flow.App][]string{}
	for _, r := range s.sigs {
		if r.scheduleFor(appFrames) == nil {
			continue
		}
		if k := r.txBuffers[0].buffer.frame; !slices.Contains(wanted[k.app], k.name) {
			wanted[k.app] = append(wanted[k.app], k.name)
		}
	}
	return wanted
}

// Frames returns the names of the protocol's frames that the worker's rules inspect. It serves in place of
// Detector.Frames when the worker runs without an engine.
func (w *Worker) Frames(app flow.App) []string { return w.set.wantedFrames()[app] }
