package signature

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"fengsui/analyze/signature/address"
	"fengsui/analyze/signature/field"
	"fengsui/analyze/signature/inspect"
	"fengsui/analyze/signature/pcre"
	"fengsui/analyze/signature/rule"
	"fengsui/analyze/signature/transform"
	"fengsui/capture/flow"
)

// valueError is an invalid option value, with the offset of the error inside the value.
type valueError struct {
	offset int
	reason string
}

func (e *valueError) Error() string { return e.reason }

func errorAt(offset int, format string, args ...any) error {
	return &valueError{offset: offset, reason: fmt.Sprintf(format, args...)}
}

// stepList holds the steps that the rule being built applies to one buffer. A buffer is a source of bytes, such as
// http.uri. A step is the compiled form of a keyword that inspects bytes, such as content or pcre. transforms are
// applied to the buffer before the steps. transformNames lists them as text, so that two lists can be compared.
type stepList struct {
	buffer         *buffer // nil for the payload: the bytes of the packet or stream
	transformNames string
	transforms     []transform.Func
	steps          []inspect.Step
	absent         bool // the absent keyword: match if the buffer does not exist
	orElse         bool // absent:or_else: also match if the buffer exists and the steps match
}

// builder compiles one rule, src, into a signature, out. A rule consists of a header and of options. Each option is a
// keyword with an optional value.
type builder struct {
	c           *compiler
	src         *rule.Rule
	out         *sig
	lists       []*stepList // lists[0] is the payload
	currentList *stepList   // receives new steps; commitList adds it to lists at its first step
	// sticky is set while a sticky buffer is in force. A sticky buffer, such as http.uri, applies to all keywords that
	// follow it. A relative keyword is one that continues from the previous match. Within a sticky buffer it stays in
	// that buffer, wherever the previous content or pcre was.
	sticky           bool
	lastPatternList  *stepList // the list of the last content or pcre
	lastContent      *inspect.Content
	fastPattern      *inspect.Content // the content marked fast_pattern
	fastPatternRange [2]int           // from fast_pattern:offset,length
	listOfContent    map[*inspect.Content]*stepList
	vars             map[string]inspect.Var
	base64           *inspect.Base64 // the rule's base64_decode; the steps after base64_data go to base64Steps
	base64Steps      []inspect.Step
	inBase64Data     bool

	txApps              appSet // protocols from the header whose transactions the rule may inspect; 0: any
	needsPerPacketCheck bool   // inspects the flow or the single packet, so once per flow is not enough
	hasStreamSize       bool
	hasAppProto         bool // has app-layer-protocol
}

func newBuilder(c *compiler, src *rule.Rule) *builder {
	payload := &stepList{}
	return &builder{
		c:   c,
		src: src,
		// GID 1 and priority 3 are the defaults, which the rule's options may override.
		out:           &sig{Meta: Meta{GID: 1, Priority: 3, File: src.Pos.File, Line: src.Pos.Line}, dirs: bothDirs},
		lists:         []*stepList{payload},
		currentList:   payload,
		listOfContent: map[*inspect.Content]*stepList{},
		vars:          map[string]inspect.Var{},
	}
}

// build compiles the rule, or returns the reason for rejecting it.
func (b *builder) build() (*sig, *Refusal) {
	// A rule whose requirements this engine does not meet is compiled into one that never matches.
	if b.hasUnmetRequirement() {
		return b.buildPlaceholder()
	}
	if r := b.header(); r != nil {
		return nil, r
	}
	for _, o := range b.src.Options {
		if r := b.option(o); r != nil {
			return nil, r
		}
		// The Explainer, which traces how one rule is evaluated, sets this hook to learn which option produced which
		// part of the signature.
		if b.c.opt.watch != nil {
			b.c.opt.watch(b, o)
		}
	}
	if keyword, err := b.finish(); err != nil {
		return nil, b.refuseAt(b.src.Pos, keyword, err.Error())
	}
	return b.out, nil
}

// option compiles one option of the rule.
func (b *builder) option(o rule.Option) *Refusal {
	k, ok := b.c.keywords[o.Name]
	if !ok {
		// The option is not in the keyword table. Try it in turn as a sticky buffer, a sticky buffer with a direction,
		// a field of a transaction, and a transform.
		if bf := findBuffer(o.Name); bf != nil && !o.HasValue {
			b.setBuffer(bf)
			return nil
		}
		if bf := b.c.directionalBuffer(findBuffer(o.Name), strings.TrimSpace(o.Value)); bf != nil {
			b.setBuffer(bf)
			return nil
		}
		if handled, err := b.fieldKeyword(o); handled {
			if err != nil {
				return b.refuse(o, err)
			}
			return nil
		}
		if transform.Known(o.Name) {
			if err := b.addTransform(o); err != nil {
				return b.refuse(o, err)
			}
			return nil
		}
		return b.refuseAt(o.Pos, o.Name, unsupportedReason(o.Name))
	}
	if k.value == valueNeeded && o.Value == "" {
		return b.refuseAt(o.Pos, o.Name, "needs a value")
	}
	if k.value == valueNone && o.HasValue {
		return b.refuseAt(o.ValuePos, o.Name, "takes no value")
	}
	if err := k.parse(b, o); err != nil {
		return b.refuse(o, err)
	}
	return nil
}

// refuse returns the refusal for an option's error, positioned at the error's offset within the value.
func (b *builder) refuse(o rule.Option, err error) *Refusal {
	pos := o.ValuePos
	var valueErr *valueError
	var addressErr *address.Error
	var syntaxErr *pcre.SyntaxError
	switch {
	case errors.As(err, &valueErr):
		pos.Column += valueErr.offset
	case errors.As(err, &addressErr):
		pos.Column += addressErr.Offset
	case errors.As(err, &syntaxErr):
		pos.Column += syntaxErr.Offset
	}
	return b.refuseAt(pos, o.Name, err.Error())
}

// refuseAt returns a refusal at pos. If the rule's sid option has not been compiled yet, it reads the SID from the
// rule's text.
func (b *builder) refuseAt(pos rule.Pos, keyword, reason string) *Refusal {
	sid := b.out.SID
	if sid == 0 {
		if v, ok := b.src.First("sid"); ok {
			if n, err := strconv.ParseUint(v, 10, 32); err == nil {
				sid = uint32(n)
			}
		}
	}
	return &Refusal{File: pos.File, Line: pos.Line, Column: pos.Column, SID: sid, Keyword: keyword, Reason: reason}
}

// directionalBuffer returns a copy of bf that is restricted to one direction, as in file.data:to_client. Rules that
// match both the request and the response of a transaction (=>) need this. It returns nil if the buffer does not exist
// in that direction.
func (c *compiler) directionalBuffer(bf *buffer, direction string) *buffer {
	dirsByName := map[string]field.Dirs{"to_server": field.ToServer, "to_client": field.ToClient}
	dirs, isDirection := dirsByName[direction]
	if bf == nil || !isDirection {
		return nil
	}
	name := bf.name + ":" + direction
	if cached := c.directionalBuffers[name]; cached != nil {
		return cached
	}
	// grows means that the buffer gains bytes over time.
	restricted := &buffer{name: name, multiValued: bf.multiValued, grows: bf.grows}
	// A buffer has one definition per application protocol. Copy the definitions that cover the direction, and narrow
	// each copy to it.
	bf.apps.each(func(app flow.App) {
		if f := *bf.byApp[app]; f.Dirs&dirs != 0 {
			f.Dirs = dirs
			restricted.byApp[app] = &f
			restricted.apps |= appBit(app)
		}
	})
	if restricted.apps == 0 {
		return nil
	}
	c.directionalBuffers[name] = restricted
	return restricted
}

// setBuffer makes bf the current sticky buffer.
func (b *builder) setBuffer(bf *buffer) {
	b.sticky = true
	b.inBase64Data = false
	b.currentList = &stepList{buffer: bf}
}

// addTransform applies a transform, such as to_lowercase, to the keywords that follow in the current sticky buffer.
func (b *builder) addTransform(o rule.Option) error {
	f, err := transform.Parse(o.Name, o.Value, o.HasValue)
	if err != nil {
		return err
	}
	if b.currentList.buffer == nil {
		return errorAt(0, "transform without a sticky buffer before it")
	}
	if slices.Contains(b.lists, b.currentList) { // earlier keywords keep the untransformed buffer
		b.currentList = &stepList{buffer: b.currentList.buffer}
	}
	b.currentList.transforms = append(b.currentList.transforms, f)
	b.currentList.transformNames += "+" + o.Name + ":" + o.Value
	return nil
}

// commitList adds the current list to the rule's lists, if it is not among them yet, and returns it. If the rule
// already has a list for the same buffer and transforms, that list becomes the current one instead. A buffer with
// multiple values is the exception: each use of it gets a list of its own.
func (b *builder) commitList() *stepList {
	if slices.Contains(b.lists, b.currentList) {
		return b.currentList
	}
	if !b.currentList.buffer.multiValued {
		for _, l := range b.lists {
			if l.buffer == b.currentList.buffer && l.transformNames == b.currentList.transformNames {
				b.currentList = l
				return l
			}
		}
	}
	b.lists = append(b.lists, b.currentList)
	return b.currentList
}

// addStep adds a step to the list of the current buffer. Outside a sticky buffer, a relative step goes to the list of
// the last content or pcre instead.
func (b *builder) addStep(s inspect.Step, relative bool) {
	if b.inBase64Data {
		b.base64Steps = append(b.base64Steps, s)
		return
	}
	l := b.commitList()
	if relative && !b.sticky && b.lastPatternList != nil {
		l = b.lastPatternList
	}
	l.steps = append(l.steps, s)
}

// previousContent returns the content to which a relative keyword at this point would refer, or nil if there is none.
// Outside a sticky buffer, the content must be the last step. Within a sticky buffer, other steps may follow the
// content, except for a pcre.
func (b *builder) previousContent() *inspect.Content {
	steps := b.base64Steps
	if !b.inBase64Data {
		l := b.currentList
		if !b.sticky && b.lastPatternList != nil {
			l = b.lastPatternList
		}
		steps = l.steps
	}
	for _, step := range slices.Backward(steps) {
		switch t := step.(type) {
		case *inspect.Content:
			return t
		case *inspect.Regex:
			return nil
		default:
			if !b.sticky {
				return nil
			}
		}
	}
	return nil
}

// listOf finds or creates the list of a buffer without making it current.
func (b *builder) listOf(bf *buffer) *stepList {
	for _, l := range b.lists {
		if l.buffer == bf && l.transformNames == "" {
			return l
		}
	}
	l := &stepList{buffer: bf}
	b.lists = append(b.lists, l)
	return l
}

// variable finds the slot of a byte_extract or byte_math result.
func (b *builder) variable(name string) (inspect.Var, bool) {
	v, ok := b.vars[name]
	return v, ok
}

func (b *builder) newVariable(name string) (inspect.Var, error) {
	if name == "" || name[0] >= '0' && name[0] <= '9' {
		return 0, fmt.Errorf("%q is not a valid variable name", name)
	}
	if v, ok := b.vars[name]; ok {
		return v, nil
	}
	if len(b.vars) == inspect.VarsMax {
		return 0, fmt.Errorf("more than %d variables", inspect.VarsMax)
	}
	v := inspect.Var(len(b.vars))
	b.vars[name] = v
	return v, nil
}

// parseNumberOrVariable parses the name of a variable, or a number between low and high.
func (b *builder) parseNumberOrVariable(text string, low, high int64) (inspect.Number, error) {
	if v, ok := b.variable(text); ok {
		return inspect.Number{Var: v}, nil
	}
	n, err := strconv.ParseInt(text, 0, 64)
	if err != nil {
		return inspect.Number{}, fmt.Errorf("%q is neither a number nor a variable set before", text)
	}
	if n < low || n > high {
		return inspect.Number{}, fmt.Errorf("%d is not between %d and %d", n, low, high)
	}
	return inspect.Plain(n), nil
}
