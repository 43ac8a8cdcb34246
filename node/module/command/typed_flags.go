package command

import (
	"time"

	"fengsui/analyze/document/uservalue"
)

// SetKind makes declared flags accept every spelling of a kind of value. Call it before [Flags.Alias].
func (f *Flags) SetKind(kind uservalue.Kind, names ...string) {
	uservalue.SetKind(f.FlagSet, kind, names...)
}

// Duration is like that of package flag, but also accepts days and Chinese.
func (f *Flags) Duration(name string, value time.Duration, usage string) *time.Duration {
	f.DurationVar(&value, name, value, usage)
	return &value
}

// DurationVar is like [Flags.Duration], and stores the value in into.
func (f *Flags) DurationVar(into *time.Duration, name string, value time.Duration, usage string) {
	f.FlagSet.DurationVar(into, name, value, usage)
	f.SetKind(uservalue.Duration, name)
}

// Time declares a flag for a point in time, which is zero unless it is given.
func (f *Flags) Time(name string, kind uservalue.Kind, usage string) *time.Time {
	into := new(time.Time)
	f.TimeVar(into, name, kind, usage)
	return into
}

// TimeVar is like [Flags.Time], and stores the value in into.
func (f *Flags) TimeVar(into *time.Time, name string, kind uservalue.Kind, usage string) {
	f.Var((*timeValue)(into), name, usage)
	f.SetKind(kind, name)
}

// timeValue reads a time that its kind has normalized.
type timeValue time.Time

func (v *timeValue) Set(text string) error {
	if text == "" {
		*v = timeValue{}
		return nil
	}
	t, err := time.Parse(time.RFC3339, text)
	*v = timeValue(t)
	return err
}

func (v *timeValue) String() string {
	if time.Time(*v).IsZero() {
		return ""
	}
	return time.Time(*v).Format(time.RFC3339Nano)
}

// typedText returns the text that was given for a flag with a kind, or "".
func (f *Flags) typedText(name string) string {
	if declared := f.Lookup(name); declared != nil {
		if typed, ok := declared.Value.(*uservalue.Flag); ok {
			return typed.Typed
		}
	}
	return ""
}
