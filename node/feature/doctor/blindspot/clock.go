package blindspot

import "fengsui/node/api"

// SenderClock identifies the blind spot (a reason why attacks may be missed) of a log input whose senders write
// timestamps that are off by whole hours.
const SenderClock = "sender_clock"

// senderClockSpots returns a SenderClock blind spot for each affected input, naming the busiest of its affected
// senders.
func (f *Facts) senderClockSpots() (list []api.BlindSpot) {
	for _, in := range f.Inputs {
		if len(in.ClockOffsets) == 0 {
			continue
		}
		o := in.ClockOffsets[0]
		s := api.BlindSpot{
			ID:       SenderClock,
			Severity: api.SeverityWarning,
			Source:   in.Name,
			Title:    wordingf("%s 的日志时间相差整小时", "Log times on %s are off by whole hours", in.Name),
			Detail: wordingf("%s 的日志时间快 %d 小时（此类发送方共 %d 个）", "%s is %d h ahead (senders that are off: %d)", o.Sender,
				o.Hours, len(in.ClockOffsets)),
			Advice: wordingf("校正发送方的时钟和时区", "correct the sender's clock and time zone"),
		}
		if o.Hours < 0 {
			s.Detail = wordingf("%s 的日志时间慢 %d 小时（此类发送方共 %d 个）", "%s is %d h behind (senders that are off: %d)",
				o.Sender, -o.Hours, len(in.ClockOffsets))
		}
		// TimeZone is the setting that would correct the offset. It is empty if the logs name their own zone.
		if o.TimeZone != "" {
			s.Advice = wordingf("让发送方使用带时区的时间，或为它单设一路输入并设置 time_zone: %q",
				"make the sender name its zone, or give it an input with time_zone: %q", o.TimeZone)
		}
		list = append(list, s)
	}
	return list
}
