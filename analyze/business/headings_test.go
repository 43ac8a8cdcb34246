package business

import "testing"

func TestHeadingsOfServiceCounters(t *testing.T) {
	for heading, want := range map[string]slot{
		"经办人":         slotAccount,
		"终端地址":        slotAddress,
		"终端IP地址":      slotAddress,
		"业务操作":        slotAction,
		"办理事项":        slotAction,
		"OP_DESC":     slotAction,
		"operateDesc": slotAction,
		"办理时间":        slotTime,
		"经办时间":        slotTime,
	} {
		if got, ok := lookupMember(heading); !ok || got.slot != want {
			t.Errorf("%s is slot %d (known: %t), want %d", heading, got.slot, ok, want)
		}
	}
}
