package table

import (
	"slices"
	"strings"

	"fengsui/analyze/document/usertext"
	"fengsui/internal/lazyregexp"
)

var liftedWords = lazyregexp.New(`(?i)解[封禁除]|白名单|加白|放行|误报|[勿不][要予需用]?[封阻拦]|无需|暂不|忽略|^(?:持续|继续)?(?:观察|监控|关注)$|` +
	`失效|过期|撤销|取消|unblock|allow|permit|whitelist|expired|lifted`)

// NewStatusField returns the column that says whether the values of a row are to be blocked.
func NewStatusField() Field {
	return Field{Name: "status", ZH: "状态", Aliases: []string{
		"封禁状态", "处置状态", "处置", "处置方式", "处置措施", "处置建议", "处置结果", "处置情况",
		"处理情况", "处理结果", "处理状态", "封禁情况", "当前状态", "动作", "操作", "action",
	}}
}

// IsStatusHeading reports whether a heading names the column of [NewStatusField].
func IsStatusHeading(heading string) bool {
	field, key := NewStatusField(), usertext.Heading(heading)
	return key == field.Name || key == field.ZH || slices.Contains(field.Aliases, key)
}

// IsLifted reports whether a status says that its row is not to be blocked. One with 未, such as 未解封, says the opposite.
func IsLifted(status string) bool {
	return liftedWords.MatchString(status) && !strings.Contains(status, "未")
}
