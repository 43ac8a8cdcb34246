package diskalarm

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
)

func TestAFullVolumeIsToldToTheOfficerOnceADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		begun, sent := time.Now(), map[string]notify.Message{}
		a := Alarm{Logger: slog.New(slog.DiscardHandler)}
		a.Full = func() map[string]float64 {
			if time.Since(begun) < 24*time.Hour {
				return nil
			}
			return map[string]float64{"n1": 0.83}
		}
		a.Send = func(_ context.Context, list ...notify.Message) error {
			for _, m := range list {
				sent[m.Key] = m
			}
			return nil
		}
		ctx, cancel := context.WithTimeout(t.Context(), 48*time.Hour) // from 08:00 to 08:00 in Beijing
		defer cancel()
		if err := a.Run(ctx); err != nil || len(sent) != 2 {
			t.Fatalf("%d messages on two calendar days: %v", len(sent), err)
		}
		for _, m := range sent {
			if m.To[0].Post != duty.Officer || !strings.Contains(m.Title.ZH, "n1 的存储空间已用 83%") {
				t.Errorf("%+v", m)
			}
		}
	})
}
