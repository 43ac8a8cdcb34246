package event

// nameFilter rules out most names that a map lacks, faster than the map can. Half of the fields of a Windows event are
// in no dictionary.
type nameFilter [nameFilterBits / 64]uint64

const nameFilterBits = 1 << 15

var (
	dictionaryFilter = newNameFilter(nameByText)
	aliasFilter      = newNameFilter(aliases)
)

func newNameFilter(names map[string]Name) *nameFilter {
	f := new(nameFilter)
	for name := range names {
		bit := hashNameEnd(name)
		f[bit/64] |= 1 << (bit % 64)
	}
	return f
}

func (f *nameFilter) mayHave(name string) bool {
	bit := hashNameEnd(name)
	return f[bit/64]&(1<<(bit%64)) != 0
}

// hashNameEnd reads the end of a name, because many names share a long prefix.
func hashNameEnd(name string) uint {
	n := len(name)
	if n < 4 {
		return uint(n)
	}
	return (uint(n)*7919 + uint(name[n-1])*961 + uint(name[n-3])*31 + uint(name[n-4])) % nameFilterBits
}
