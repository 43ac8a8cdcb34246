package document

import (
	"errors"
	"strings"
	"testing"
)

func TestAFileOfKnownSizeIsRefusedBeforeItIsRead(t *testing.T) {
	file := strings.NewReader(strings.Repeat("45.33.10.7\n", 10_000))
	if _, err := ReadText(file, Limits{Bytes: 100_000}); !errors.Is(err, ErrTooLarge) || file.Len() < 100_000 {
		t.Errorf("%v, with %d bytes unread", err, file.Len())
	}
}
