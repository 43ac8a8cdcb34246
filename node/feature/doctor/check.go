package doctor

import (
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
)

const day = 24 * time.Hour

// check judges one thing.
type check func(*facts) finding

// finding is an api.Finding in the making: about(…), then holds(…) or unseen(…), then otherwise(…).
type finding api.Finding

func (f *facts) find(checks ...check) (list []api.Finding) {
	for _, c := range checks {
		found := api.Finding(c(f))
		if found.At.IsZero() {
			found.At = f.now
		}
		list = append(list, found)
	}
	return list
}

func say(zh, en string, args ...any) api.Wording { return api.Wordingf(zh, en, args...) }

func about(id, zh, en string) finding { return finding{ID: id, Title: api.Wording{ZH: zh, EN: en}} }

// holds gives the verdict with its evidence.
func (f finding) holds(met bool, zh, en string, args ...any) finding {
	f.State, f.Evidence = api.Missing, say(zh, en, args...)
	if met {
		f.State = api.Met
	}
	return f
}

func (f finding) lacks(zh, en string, args ...any) finding { return f.holds(false, zh, en, args...) }

// unseen says that a person must look.
func (f finding) unseen(zh, en string, args ...any) finding {
	f.State, f.Evidence = api.Unknown, say(zh, en, args...)
	return f
}

// otherwise adds what to do, unless all is well.
func (f finding) otherwise(zh, en string, args ...any) finding {
	if f.State != api.Met {
		f.Advice = say(zh, en, args...)
	}
	return f
}

func count[T any](list []T, is func(T) bool) (n int) {
	for _, v := range list {
		if is(v) {
			n++
		}
	}
	return n
}

// minute writes Beijing time, as the console does.
func minute(t time.Time) string { return beijing.Format(t, "2006-01-02 15:04") }
