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

// appFrames is a pseudo-protocol under which the per-protocol tables hold the frames of all protocols. A frame is
// evaluated like a transaction with a single buffer.
const appFrames flow.App = appsMax - 1

// frameKind identifies a frame type of one protocol.
type frameKind struct {
	app  flow.App
	name string
}

// frameBuffer makes the buffer that frames of one kind fill.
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

// optFrame reads frame:[protocol.]name, which selects a raw record of the protocol as the buffer.
func optFrame(b *builder, o rule.Option) error {
	name := strings.TrimSpace(o.Value)
	ruleProto, _, _ := strings.Cut(b.src.Proto.Text, ":")
	for _, full := range []string{ruleProto + "." + name, name} {
		protocol, short, _ := strings.Cut(full, ".")
		app, _ := parseApp(protocol)
		flows := appBit(app)
		if app == flow.AppDoH2 || app == flow.AppHTTP2 {
			app = flow.AppHTTP2
			flows = withCarrierFlows(flows)
		}
		bf := fieldCatalog.frames[frameKind{app, short}]
		if bf == nil {
			continue
		}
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

// planFrame plans a rule that inspects a frame.
func (b *builder) planFrame() error {
	s := b.out
	// A part holds the rule's keywords for one buffer. All parts must inspect the same frame, and none may test
	// for its absence.
	isOutsideFrame := func(p bufferMatcher) bool { return p.buffer != s.parts[0].buffer || p.absent }
	needsTxOrPayload := len(s.txChecks) > 0 || s.payload != nil || s.bothSidesOfTx
	if needsTxOrPayload || slices.ContainsFunc(s.parts, isOutsideFrame) {
		return errors.New("a frame rule is evaluated on that frame alone: link it to other buffers with flowbits")
	}
	s.schedules = []txSchedule{{app: appFrames, dirs: s.dirs, grows: true}}
	return nil
}

// wantedFrames lists, by protocol, the frames that rules inspect.
func (s *Set) wantedFrames() map[flow.App][]string {
	if !s.needsRecords {
		return nil
	}
	wanted := map[flow.App][]string{}
	for _, r := range s.sigs {
		if r.scheduleFor(appFrames) == nil {
			continue
		}
		if k := r.parts[0].buffer.frame; !slices.Contains(wanted[k.app], k.name) {
			wanted[k.app] = append(wanted[k.app], k.name)
		}
	}
	return wanted
}

// Frames is Detector.Frames for a worker that runs without an engine.
func (w *Worker) Frames(app flow.App) []string { return w.set.wantedFrames()[app] }
