package notices

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"fengsui/node/api"
	"fengsui/node/infra/beijing"
	"fengsui/node/soc/past"
	"fengsui/node/storage/eventstore/logsql"
)

// maxOmissions limits those of one site that have expired there, and that the record still names.
const maxOmissions = 32

// isSameOmission compares the end of a gap exactly, although a reply rounds it. See coversAll for a kind of digest.
func isSameOmission(a, b past.Omission) bool {
	return DescribeOmission(a) == DescribeOmission(b) && (a.Digest != "" || a.Until.Equal(b.Until))
}

func overlaps(a, b past.Omission) bool {
	return a.Store == b.Store && a.Digest == b.Digest && !a.From.After(b.Until) && !b.From.After(a.Until)
}

// lacksAny reports whether an answer, which may be nil, knows nothing of one of the omissions.
func (a *answer) lacksAny(omissions []past.Omission) bool {
	return slices.ContainsFunc(omissions, func(o past.Omission) bool {
		return a == nil || !slices.ContainsFunc(a.Omissions, func(known past.Omission) bool { return overlaps(known, o) })
	})
}

// coversAll reports whether an answer, which may be nil, names the whole of each omission. A gap grows when the site
// drops further events soon after it. The period without a kind of digest grows all the time, and need only be known.
func (a *answer) coversAll(omissions []past.Omission) bool {
	isUncovered := func(o past.Omission) bool {
		return o.Digest == "" && !slices.ContainsFunc(a.Omissions, func(known past.Omission) bool {
			return overlaps(known, o) && !known.From.After(o.From) && !known.Until.Before(o.Until)
		})
	}
	return !a.lacksAny(omissions) && !slices.ContainsFunc(omissions, isUncovered)
}

// followOmissions returns the answer's omissions, and the known ones that the site no longer names because their days
// have expired. Any other that it no longer names has been restored and searched.
func (a *answer) followOmissions(known []past.Omission) (omissions []past.Omission) {
	for _, o := range known {
		held := a.Traffic
		if o.Store == logsql.Logs {
			held = a.Logs
		}
		hasExpired := len(held) == 0 || beijing.Format(o.Until, time.DateOnly) < held[0].From
		if hasExpired && a.lacksAny([]past.Omission{o}) && len(omissions) < maxOmissions {
			omissions = append(omissions, o)
		}
	}
	return append(omissions, a.Omissions...)
}

// lacksDigest reports whether the site holds files for which it has not computed a kind of digest.
func (s Site) lacksDigest(kind string) bool {
	return slices.ContainsFunc(s.Omissions, func(o past.Omission) bool { return o.Digest != "" && o.Digest == kind })
}

// DescribeOmission returns what a site could not search, in the words of the reply and of commands.
func DescribeOmission(o past.Omission) api.Wording {
	from, until := beijing.FormatMinute(o.From, ""), beijing.FormatMinute(o.Until.Add(time.Minute-1), "")
	if o.Digest != "" {
		name := strings.Replace(strings.ToUpper(o.Digest), "SHA", "SHA-", 1)
		where := api.Wording{ZH: "流量", EN: "traffic"}
		if o.Store == logsql.Logs {
			where = api.Wording{ZH: "日志", EN: "logs"}
		}
		return api.Wording{
			ZH: fmt.Sprintf("%s 至 %s %s中的文件未计算 %s，无法回查", from, until, where.ZH, name),
			EN: fmt.Sprintf("%s cannot be searched: it was not computed for files in %s from %s to %s", name, where.EN, from, until),
		}
	}
	what := api.Wording{ZH: "流量记录", EN: "traffic events"}
	if o.Store == logsql.Logs {
		what = api.Wording{ZH: "日志", EN: "logs"}
	}
	if o.Events == 0 {
		return api.Wording{
			ZH: fmt.Sprintf("%s 至 %s 丢失%s，数量不详，无法回查", from, until, what.ZH),
			EN: fmt.Sprintf("%s lost from %s to %s: an unknown number", what.EN, from, until),
		}
	}
	return api.Wording{
		ZH: fmt.Sprintf("%s 至 %s 丢失 %d 条%s，无法回查", from, until, o.Events, what.ZH),
		EN: fmt.Sprintf("%s lost from %s to %s: %d", what.EN, from, until, o.Events),
	}
}
