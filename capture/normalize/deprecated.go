package normalize

// Known is the earlier name of [Reader.MatchedSpecificPack].
//
// Deprecated: Use [Reader.MatchedSpecificPack].
func (r *Reader) Known() bool {
	return r.MatchedSpecificPack()
}

// Directory is the earlier name of [ReadDirectory].
//
// Deprecated: Use [ReadDirectory].
func Directory(dir string) ([]Source, error) {
	return ReadDirectory(dir)
}

// About is the earlier name of [Set.Describe].
//
// Deprecated: Use [Set.Describe].
func (s *Set) About() []About {
	return s.Describe()
}
