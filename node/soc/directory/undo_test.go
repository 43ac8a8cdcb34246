package directory_test

import (
	"errors"
	"fmt"
	"testing"

	"fengsui/node/soc/directory"
	"fengsui/node/soc/directory/directorytest"
	"fengsui/node/storage/docstore"
	"fengsui/node/storage/docstore/docstoretest"
)

func undone(done directory.Undone, err error) string {
	text := fmt.Sprint(sure(done, err).Removed, done.Restored, done.Refused)
	for _, r := range done.Refusals {
		text += ", " + r.Name + " " + r.Code
	}
	return text
}

func TestImportsAreUndoneOneAfterAnotherOnAnyNode(t *testing.T) {
	store, ctx := docstoretest.New(t), t.Context()
	b := directorytest.County(t, store)
	first := sure(b.Assets.Import(ctx, through("csv", assets(700)), false))
	before, more := stored(b.Assets, "id", "name", "place"), assets(1200)
	for _, row := range more[1:] {
		row[4] = "政务云"
	}
	same(t, sure(b.Assets.Import(ctx, through("csv", more), true)).Undo, "")
	same(t, outcome(b.Assets.Import(ctx, through("csv", more), false)), "500 700 0")
	same(t, sure(b.Assets.Import(ctx, through("csv", more), false)).Undo, "")

	b = directorytest.Empty(store, "440106")
	if _, err := b.Units.Undo(ctx, first.Undo); !errors.Is(err, docstore.ErrUnknown) {
		t.Errorf("an import of assets undone as one of units: %v", err)
	}
	same(t, undone(b.Assets.Undo(ctx, "")), "500 700 0")
	same(t, stored(b.Assets, "id", "name", "place") == before, "true")
	same(t, undone(b.Assets.Undo(ctx, first.Undo))+stored(b.Assets), "700 0 0")
	if _, err := b.Assets.Undo(ctx, first.Undo); !errors.Is(err, docstore.ErrUnknown) {
		t.Errorf("a second undo: %v", err)
	}
}

func TestUndoLeavesWhatHasChangedSince(t *testing.T) {
	b, ctx := offices(t), t.Context()
	sure(b.Assets.Import(ctx,
		csv("id,"+assetHead, "a,甲,服务器,10.0.0.1,办公,机房,陈一", "b,乙,服务器,10.0.0.2,办公,机房,陈一", "c,丙,服务器,10.0.0.3,办公,机房,陈一"),
		false))
	id := sure(b.Assets.Import(ctx, csv("id,ip", "a,10.0.1.1", "b,10.0.1.2", "c,10.0.1.3"), false)).Undo
	typed := func(lines ...string) {
		u := csv(lines...)
		u.Manual = true
		same(t, sure(b.Assets.Import(ctx, u, false)).Undo, "")
	}
	typed("id,owner", "a,郑二")
	typed("id,"+assetHead, "d,丁,服务器,10.0.0.2,办公,机房,陈一")
	same(t, undone(b.Assets.Undo(ctx, id)), "0 1 2, 甲 changed, 乙 unfit")
	sure(0, errors.Join(b.Assets.Remove(ctx, "d"), b.Assets.Remove(ctx, "a")))
	same(t, undone(b.Assets.Undo(ctx, id)), "0 1 1, 甲 removed")
	same(t, stored(b.Assets, "ip"), "10.0.0.2 | 10.0.0.3")
}

func TestUndoLeavesWhatOthersName(t *testing.T) {
	b, ctx := offices(t), t.Context()
	units := sure(b.Units.Import(ctx, csv("名称,上级单位", "公安局", "网安大队,公安局", "民政局", "教育局,民政局"), false)).Undo
	sure(b.Persons.Import(ctx, csv("姓名,单位,代理人", "甲,网安大队,乙", "乙,教育局,甲"), false))
	same(t, undone(b.Units.Undo(ctx, units)), "1 1 2, 网安大队 named, 公安局 named")
	same(t, undone(b.Persons.Undo(ctx, "")), "2 0 0")
	same(t, undone(b.Units.Undo(ctx, units)), "2 0 0")
	same(t, stored(b.Units, "name", "parent"), "卫健局, | 教育局,")
}

func TestOnlyTheLastImportsAreKept(t *testing.T) {
	b, ctx := offices(t), t.Context()
	var ids []string
	for i := range 11 {
		ids = append(ids, sure(b.Persons.Import(ctx, csv("姓名", fmt.Sprint("人", i)), false)).Undo)
	}
	if _, err := b.Persons.Undo(ctx, ids[0]); !errors.Is(err, docstore.ErrUnknown) {
		t.Errorf("the eleventh from the last: %v", err)
	}
	same(t, undone(b.Persons.Undo(ctx, ids[1])), "1 0 0")
	same(t, sure(b.Persons.Undo(ctx, "")).ID, ids[10])
}
