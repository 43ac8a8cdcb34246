package bufferpool

import "testing"

func TestBuffersFitAndWasteLittle(t *testing.T) {
	for n := 1; n < 2*maxBytes; n += 1 + n/50 {
		Put(make([]byte, n)) // mostly not the size of a class
		buffer := Get(n)
		if len(buffer) != 0 || cap(buffer) < n || cap(buffer) > n+n/4 {
			t.Fatalf("Get(%d) has length %d and capacity %d, want 0 and a close fit", n, len(buffer), cap(buffer))
		}
		Put(append(buffer, 1))
	}
}

func TestPowersOfTwoAreClasses(t *testing.T) {
	for n := minBytes; n <= maxBytes; n *= 2 {
		if _, size := findClass(n); size != n {
			t.Errorf("findClass(%d) has the size %d", n, size)
		}
	}
}
