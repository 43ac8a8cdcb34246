package logs

import (
	"context"
	"errors"
	"time"

	"fengsui/capture/event"
)

// ErrSkip is returned by a parse function for a line that is not a log record, such as a row of column headings.
var ErrSkip = errors.New("not a log")

// Translated wraps an Intake, through which an input delivers logs, so that each line is parsed into fields. Lines that
// fail to parse are counted as malformed.
//
// Each goroutine of the input opens its own Out to write to. Each Out gets its own parse function from newParser, so
// that function need not be safe for concurrent use.
func Translated(in Intake, newParser func() func(from *Sender, line []byte, e *event.Event) error) Intake {
	return translated{in, newParser}
}

type translated struct {
	Intake
	newParser func() func(from *Sender, line []byte, e *event.Event) error
}

// Open implements Intake.
func (t translated) Open(whenFull Full) Out {
	return &translator{t.Intake.Open(whenFull), t.newParser()}
}

type translator struct {
	out   Out
	parse func(from *Sender, line []byte, e *event.Event) error
}

// Line implements Out.
func (t *translator) Line(from *Sender, raw []byte) error {
	var parseErr error
	err := t.out.Event(from, func(e *event.Event) error {
		parseErr = t.parse(from, raw, e)
		return parseErr
	})
	if errors.Is(parseErr, ErrSkip) {
		return nil
	}
	if parseErr != nil {
		from.Malformed("record", raw, time.Now())
		return nil
	}
	return err
}

// Event implements Out.
func (t *translator) Event(from *Sender, fill func(*event.Event) error) error {
	return t.out.Event(from, fill)
}

// Commit implements Out.
func (t *translator) Commit(ctx context.Context) error { return t.out.Commit(ctx) }
