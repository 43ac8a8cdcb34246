package beacon

import "time"

// A recentSet takes 2 MiB. With 100,000 hashes a day, one bucket in a hundred is full.
const (
	recentBuckets = 1 << 15
	bucketSize    = 8
)

// recentSet holds the hashes that were added within answerTTL. The zero value is empty.
type recentSet struct {
	buckets [][bucketSize]recentHash
}

type recentHash struct {
	hash uint32
	at   uint32 // in Unix seconds
}

// add renews a hash, or puts it in the place of the oldest in its bucket.
func (s *recentSet) add(hash uint32, at time.Time) {
	if s.buckets == nil {
		s.buckets = make([][bucketSize]recentHash, recentBuckets)
	}
	bucket := &s.buckets[hash%recentBuckets]
	place := 0
	for i, entry := range bucket {
		if entry.hash == hash {
			place = i
			break
		}
		if entry.at < bucket[place].at {
			place = i
		}
	}
	bucket[place] = recentHash{hash, uint32(at.Unix())}
}

// contains reports whether a hash is known to have been added recently.
func (s *recentSet) contains(hash uint32, now time.Time) bool {
	isFound, _ := s.find(hash, now)
	return isFound
}

// mayContain is also true if the hash may have been pushed out of a full bucket.
func (s *recentSet) mayContain(hash uint32, now time.Time) bool {
	isFound, isFull := s.find(hash, now)
	return isFound || isFull
}

func (s *recentSet) find(hash uint32, now time.Time) (isFound, isFull bool) {
	if s.buckets == nil {
		return false, false
	}
	isFull = true
	for _, entry := range &s.buckets[hash%recentBuckets] {
		if !isRecent(int64(entry.at), now) {
			isFull = false
		} else if entry.hash == hash {
			isFound = true
		}
	}
	return isFound, isFull
}
