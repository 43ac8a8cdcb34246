// Package diskalarm notifies the duty officer when a volume is filling up.
package diskalarm

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"fengsui/federation/task"
	"fengsui/internal/chinatime"
	"fengsui/node/soc/duty"
	"fengsui/node/soc/notify"
)

const pollInterval = time.Minute

// Alarm sends one message a day for each volume above its threshold.
type Alarm struct {
	Full   func() map[string]float64 // used fraction of each volume above its threshold, by node or storage node
	Send   func(context.Context, ...notify.Message) error
	Logger *slog.Logger
}

// Run checks the volumes until ctx ends.
func (a *Alarm) Run(ctx context.Context) error {
	for task.Sleep(ctx, pollInterval) {
		for name, used := range a.Full() {
			if err := a.Send(ctx, message(name, used, time.Now())); err != nil && ctx.Err() == nil {
				a.Logger.Warn("the notification about a volume that is filling up could not be sent", "volume", name,
					"error", err)
			}
		}
	}
	return nil
}

// message builds the notification. Its key includes the date, and the notifier sends each key only once.
func message(name string, used float64, now time.Time) notify.Message {
	return notify.Message{
		Key:  "disk/" + name + now.In(chinatime.Zone()).Format("/20060102"),
		Kind: notify.KindDuty,
		To:   []notify.Address{{Post: duty.Officer}},
		Link: "/situation",
		Title: notify.Text{
			ZH: fmt.Sprintf("%s 的存储空间已用 %.0f%%", name, 100*used),
			EN: fmt.Sprintf("The storage of %s is %.0f %% full", name, 100*used),
		},
		Body: notify.Text{
			ZH: "请扩容。未到保存期限的数据不会被删除，写满后将停止写入。",
			EN: "Give it room. Nothing is deleted early, and a full store accepts nothing more.",
		},
	}
}
