package normalize

import (
	"slices"
	"sync"

	"fengsui/capture/event"
)

// Copies lists the fields that take the values of a key as they are, in the packs for the logs of a product: rules ask by the vendor's names, too.
func Copies(product, key string) []string { return copiedFields()[[2]string{product, key}] }

var copiedFields = sync.OnceValue(func() map[[2]string][]string {
	all := map[[2]string][]string{}
	set, err := Compile(Builtin())
	if err != nil {
		return all // a test compiles them
	}
	for _, p := range set.packs {
		product := p.constantFor(event.LogsourceProduct)
		if product == "" {
			continue
		}
		p.forEachMapping(func(m *fieldMapping) {
			if m.to != toField || m.table != nil || m.joined {
				return
			}
			field := m.customName
			if field == "" {
				field = m.name.String()
			}
			for _, s := range m.slots {
				if at := [2]string{product, p.slots[s]}; s >= firstPackSlot && !slices.Contains(all[at], field) {
					all[at] = append(all[at], field)
				}
			}
		})
	}
	return all
})

// Verdict is what a vendor's word for what it did means: allowed, denied, or "" when it is neither.
func Verdict(word string) string {
	tables, err := sharedTables()
	if err != nil {
		return ""
	}
	text, _ := tables["verdict"].lookup([]byte(word))
	return text
}

// constantFor returns what a pack always writes into a field.
func (p *pack) constantFor(name event.Name) (text string) {
	for i := range p.mappings {
		if m := &p.mappings[i]; m.to == toField && m.customName == "" && m.name == name && len(m.constant) == 1 {
			text = m.constant[0]
		}
	}
	return text
}

// forEachMapping visits all that a pack writes.
func (p *pack) forEachMapping(do func(*fieldMapping)) {
	for i := range p.mappings {
		do(&p.mappings[i])
	}
	for _, b := range p.branches {
		for _, list := range b.cases {
			for i := range list {
				do(&list[i])
			}
		}
	}
}
