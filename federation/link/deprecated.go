package link

// Vouch is the earlier name of [Stream.MarkInvitationVerified].
//
// Deprecated: Use [Stream.MarkInvitationVerified].
func (s *Stream) Vouch() {
	s.MarkInvitationVerified()
}

// KindChart is the earlier name of [KindTopology].
//
// Deprecated: Use [KindTopology].
const KindChart = KindTopology

// KindShelf is the earlier name of [KindObservations].
//
// Deprecated: Use [KindObservations].
const KindShelf = KindObservations
