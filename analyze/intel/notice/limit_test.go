package notice

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
)

func listAddresses(count int, separator string) string {
	var text strings.Builder
	text.WriteString("恶意IP：")
	for i := range count {
		fmt.Fprintf(&text, "45.%d.%d.7%s", i/250, i%250, separator)
	}
	return text.String()
}

func TestReadingStopsAtTheLimitOfDifferentValues(t *testing.T) {
	const limit = 20
	for _, separator := range []string{"\n", "、"} {
		twice := strings.Repeat(listAddresses(limit, separator)+"\n\n", 2)
		if reading, err := Read(twice, Options{MaxValues: limit}); err != nil || len(reading.Candidates) != limit {
			t.Errorf("%q: got %d values and %v, want all %d", separator, len(reading.Candidates), err, limit)
		}
		isOwn := func(host string) bool {
			t.Errorf("%q: %s was judged, want a refusal before that", separator, host)
			return false
		}
		if _, err := Read(listAddresses(limit+1, separator), Options{MaxValues: limit, IsOwn: isOwn}); !errors.Is(err, ErrTooManyValues) {
			t.Errorf("%q: got %v, want ErrTooManyValues", separator, err)
		}
	}
}

func TestReadingStopsWhenTheCallerHasGone(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := ReadContext(ctx, listAddresses(3, "\n"), Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want context.Canceled", err)
	}
}
