package gmcrypto

// AlikeOverhead is the earlier name of [DeterministicOverhead].
//
// Deprecated: Use [DeterministicOverhead].
const AlikeOverhead = DeterministicOverhead

// SealAlike is the earlier name of [Sealer.SealDeterministic].
//
// Deprecated: Use [Sealer.SealDeterministic].
func (s *Sealer) SealAlike(dst, plaintext []byte) []byte {
	return s.SealDeterministic(dst, plaintext)
}

// SealAlikeBy is the earlier name of [Sealer.SealDeterministicWithKey].
//
// Deprecated: Use [Sealer.SealDeterministicWithKey].
func (s *Sealer) SealAlikeBy(number int, dst, plaintext []byte) []byte {
	return s.SealDeterministicWithKey(number, dst, plaintext)
}

// OpenAlike is the earlier name of [Sealer.OpenDeterministic].
//
// Deprecated: Use [Sealer.OpenDeterministic].
func (s *Sealer) OpenAlike(dst, sealed []byte) ([]byte, error) {
	return s.OpenDeterministic(dst, sealed)
}
