package driver

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"time"

	"fengsui/node/infra/redact"
)

// ErrRefused means that the device was reached but did not carry out the step.
var ErrRefused = errors.New("refused")

const (
	stepTimeout       = 10 * time.Second
	pollInterval      = 500 * time.Millisecond
	answerBytesMax    = 1 << 20
	recordedBytesMax  = 1000
	maxExtractedBytes = 4096
)

// Job is one action, such as a block, applied to one address. Act names the action in the device's profile. The profile
// describes a kind of device, and lists the steps (commands or requests) that each action sends.
//
// An action has four phases. Find looks up values, Do performs the action, Check tests whether it is in force, and Undo
// reverts it.
type Job struct {
	Act         string
	Target      netip.Addr
	Until       time.Time
	SavedValues Values // the result of Find
}

// Exchange is a step and its response, truncated and without secrets. Shows is set only for a check, and indicates
// whether the action is present on the device or absent. Dry marks a step of a dry run, which was not sent.
type Exchange struct {
	At     time.Time `json:"at"`
	Phase  string    `json:"phase" enum:"open,find,do,check,undo"`
	Sent   string    `json:"sent"`
	Answer string    `json:"answer,omitempty"`
	Error  string    `json:"error,omitempty"`
	Shows  string    `json:"shows,omitempty" enum:"present,absent" doc:"what the answer to a check means"`
	Dry    bool      `json:"dry,omitempty" doc:"it would have been sent"`
}

// Session is an open connection to a device.
type Session struct {
	profile   *Profile
	transport transport
	values    Values
	secrets   []string
	record    func(Exchange)
}

// Open connects and logs in. record is called with every exchange after the login.
func (d *Device) Open(ctx context.Context, record func(Exchange)) (*Session, error) {
	dialCtx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	conn, err := d.dial(dialCtx)
	if err != nil {
		return nil, redact.Error(fmt.Errorf("reach %s: %w", d.Address, err), d.Secret)
	}
	s := &Session{
		profile:   d.Profile,
		transport: conn,
		values:    d.values(),
		secrets:   []string{d.Secret},
		record:    func(Exchange) {},
	}
	if d.Secret != "" && d.User != "" {
		s.secrets = append(s.secrets, d.User+":"+d.Secret) // HTTP's basic authentication encodes both together
	}
	tokens, err := s.runSteps(ctx, "open", d.Profile.Open, s.values)
	if err != nil {
		conn.close()
		return nil, redact.Error(fmt.Errorf("log in to %s: %w", d.Address, err), d.Secret)
	}
	// The values that the login has extracted, such as session tokens, are secrets too.
	for _, list := range tokens {
		s.secrets = append(s.secrets, list...)
	}
	s.record = record
	return s, nil
}

// Close logs out and disconnects.
func (s *Session) Close(ctx context.Context) {
	s.record = func(Exchange) {}
	_, _ = s.runSteps(ctx, "close", s.profile.Close, s.values) // on error the session times out on the device
	s.transport.close()
}

// actAndValues returns the job's action, and the values for the ${name} placeholders in its steps. The action's Lease
// caps the duration that is sent to the device.
func (s *Session) actAndValues(j Job) (Act, Values) {
	act := s.profile.Acts[j.Act]
	return act, s.values.withJob(j, act.Lease)
}

// Find queries the values that Do and Undo need. It changes nothing.
func (s *Session) Find(ctx context.Context, j Job) (Values, error) {
	act, v := s.actAndValues(j)
	if act.IPv4Only && !j.Target.Is4() {
		return nil, fmt.Errorf("%w: the device's profile takes only IPv4 addresses", ErrRefused)
	}
	steps, err := s.findSteps(ctx, j, v)
	if err != nil {
		return nil, err
	}
	extracted, err := s.runSteps(ctx, "find", steps, v)
	if err != nil {
		return nil, err
	}
	// Check that the placeholders of Do and Undo can be filled.
	const stepsAllowedToExtract = 0
	if err := validateSteps(v, slices.Concat(act.Do, act.Undo), stepsAllowedToExtract); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrRefused, err)
	}
	return extracted, nil
}

// DryRun records the steps that Do and Undo would send after Find.
func (s *Session) DryRun(j Job) {
	act, v := s.actAndValues(j)
	for i, step := range slices.Concat(act.Do, act.Undo) {
		step, _ = v.fillStep(step) // Find has already validated it
		e := Exchange{At: time.Now(), Phase: "do", Sent: s.redact(step.String()), Dry: true}
		if i >= len(act.Do) {
			e.Phase = "undo"
		}
		s.record(e)
	}
}

// Do performs the action, and stops at the first step that fails.
func (s *Session) Do(ctx context.Context, j Job) error {
	act, v := s.actAndValues(j)
	_, err := s.runSteps(ctx, "do", act.Do, v)
	return err
}

// Undo reverts the action. It continues after a refused step, because after a partial action some steps have nothing to
// undo. Use Await to check the result.
func (s *Session) Undo(ctx context.Context, j Job) error {
	act, v := s.actAndValues(j)
	for _, step := range act.Undo {
		if _, err := s.send(ctx, "undo", step, v); err != nil && !errors.Is(err, ErrRefused) {
			return err
		}
	}
	return nil
}

// IsInForce asks the device whether the action is in force.
func (s *Session) IsInForce(ctx context.Context, j Job) (bool, error) {
	act, v := s.actAndValues(j)
	e := Exchange{Phase: "check"}
	answer, err := s.exchange(ctx, &e, act.Check.Step, v)
	inForce, err := act.Check.evaluate(v, answer, err)
	if err == nil {
		// The check was conclusive. A refusal that shows the action to be absent is not recorded as an error.
		e.Error = ""
		e.Shows = "absent"
		if inForce {
			e.Shows = "present"
		}
	}
	s.record(e)
	return inForce, err
}

// evaluate reports whether the response to a check shows that the action is in force. err is the error of that
// exchange. c.Present is the pattern for an action that is in force, and c.Absent the optional pattern for one that is
// not. If c.Absent is set, a response that matches neither pattern is an error.
func (c Check) evaluate(v Values, answer string, err error) (bool, error) {
	// Hide IPv6 addresses that contain the job's address as a substring, because the patterns would match them too.
	answer = v.maskLongerIPv6(answer)
	present, errPresent := v.pattern(c.Present)
	absent, errAbsent := v.pattern(c.Absent)
	if err := errors.Join(errPresent, errAbsent); err != nil {
		return false, err
	}
	// The device may refuse the check because the entry does not exist, so c.Absent is matched against a refusal too.
	deviceAnswered := err == nil || errors.Is(err, ErrRefused)
	if deviceAnswered && c.Absent != "" && absent.MatchString(answer) {
		return false, nil
	}
	// If there is a selector, c.Present is matched only against the parts of the response that it selects.
	if err == nil && c.Selector != "" {
		var found []string
		found, err = v.extract(c.Selector, answer)
		answer = strings.Join(found, ",")
	}
	if err == nil && c.Absent != "" && !present.MatchString(answer) {
		err = fmt.Errorf("%w: the response to the check is inconclusive", ErrRefused)
	}
	return err == nil && present.MatchString(answer), err
}

// Await polls until the device shows the wanted state. It gives up after the action's SettleTime, which is how long a
// change may take to become visible.
func (s *Session) Await(ctx context.Context, j Job, wantInForce bool) error {
	deadline := time.Now().Add(s.profile.Acts[j.Act].SettleTime)
	for {
		if inForce, err := s.IsInForce(ctx, j); err != nil || inForce == wantInForce {
			return err
		}
		if !time.Now().Before(deadline) {
			return fmt.Errorf("%w: asked again, the device shows no change", ErrRefused)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(pollInterval):
		}
	}
}

// runSteps sends steps and returns the values that they extract from the responses, as listed in Step.Keep. It also
// adds those values to v.
func (s *Session) runSteps(ctx context.Context, phase string, steps []Step, v Values) (Values, error) {
	extracted := Values{}
	for _, step := range steps {
		answer, err := s.send(ctx, phase, step, v)
		if step.Optional && errors.Is(err, ErrRefused) {
			continue
		}
		if err != nil {
			return nil, err
		}
		for name, selector := range step.Keep {
			found, err := v.extract(selector, answer)
			switch all := strings.Join(found, ":"); {
			case err != nil:
				return nil, fmt.Errorf("%w: %w", ErrRefused, err)
			case all == "":
				return nil, fmt.Errorf("%w: the answer names no %s", ErrRefused, name)
			// The device's response is untrusted, and the extracted values are inserted into later commands.
			case len(all) > maxExtractedBytes || !safeWord.MatchString(all):
				return nil, fmt.Errorf("%w: the %s in the response is not safe to use in a command", ErrRefused, name)
			}
			extracted[name] = found
			v[name] = found
		}
	}
	return extracted, nil
}

// send sends a step and records the exchange. s.exchange calls exchangeOnce, and repeats it while the device is busy.
func (s *Session) send(ctx context.Context, phase string, step Step, v Values) (string, error) {
	e := Exchange{Phase: phase}
	answer, err := s.exchange(ctx, &e, step, v)
	s.record(e)
	return answer, err
}

// exchangeOnce fills the placeholders of a step, sends it, and describes the attempt in e. It returns ErrBusy if the
// response matches the profile's BusyPattern, and ErrRefused if it matches the profile's Error pattern or does not
// match the step's Expect pattern.
func (s *Session) exchangeOnce(ctx context.Context, e *Exchange, step Step, v Values) (string, error) {
	expected, errExpected := v.pattern(step.Expect)
	step, err := v.fillStep(step)
	err = errors.Join(err, errExpected)
	e.At, e.Sent = time.Now(), s.redact(step.String())
	if err != nil {
		e.Error = err.Error()
		return "", err
	}
	// Add the headers that the profile defines for all steps; the step's own headers take precedence. The error is
	// ignored, because during login the token for the profile's headers is not known yet.
	profileStep, _ := v.fillStep(Step{Headers: s.profile.Headers})
	maps.Copy(profileStep.Headers, step.Headers)
	step.Headers = profileStep.Headers

	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	answer, err := s.transport.send(ctx, step)
	answer = decodeResponse(answer)
	switch {
	case len(answer) > answerBytesMax:
		err = fmt.Errorf("the answer is longer than %d bytes", answerBytesMax)
	case err != nil && ctx.Err() != nil:
		err = fmt.Errorf("no answer: %w", ctx.Err())
	case s.profile.BusyPattern != "" && s.profile.busyRegexp.MatchString(answer):
		err = ErrBusy
	case err == nil && s.profile.Error != "" && s.profile.refusalRegexp.MatchString(answer):
		err = ErrRefused
	case err == nil && !expected.MatchString(answer):
		err = fmt.Errorf("%w: the response is not of the expected form", ErrRefused)
	}
	e.Answer = s.redact(answer)
	if err != nil {
		e.Error = s.redact(err.Error())
		reason := s.profile.findReason(e.Answer)
		if !strings.Contains(e.Error, reason) {
			err = fmt.Errorf("%w: %.200s", err, reason)
		}
	}
	return answer, redact.Error(err, s.secrets...)
}

// findReason returns the line of a response that says why a step failed. That is not always the first: a switch first
// prints a line with a caret under the faulty word.
func (p *Profile) findReason(answer string) string {
	for line := range strings.Lines(answer) {
		if p.Error != "" && p.refusalRegexp.MatchString(line) {
			return strings.TrimSpace(line)
		}
	}
	first, _, _ := strings.Cut(answer, "\n")
	return first
}

// redact removes secrets from a text and truncates it for an Exchange.
func (s *Session) redact(text string) string {
	text = strings.TrimSpace(redact.Values(text, s.secrets...))
	if len(text) > recordedBytesMax {
		text = text[:recordedBytesMax] + "…"
	}
	return strings.Clone(strings.ToValidUTF8(text, "?"))
}

// String returns the step in readable form.
func (s Step) String() string {
	lines := []string{s.Send}
	for _, name := range slices.Sorted(maps.Keys(s.Headers)) {
		lines = append(lines, name+": "+s.Headers[name])
	}
	return strings.Join(append(lines, s.Body), "\n")
}
