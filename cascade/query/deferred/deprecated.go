package deferred

// Book is the earlier name of [Service].
//
// Deprecated: Use [Service].
type Book = Service

// Question is the earlier name of [Query].
//
// Deprecated: Use [Query].
type Question = Query

// About is the earlier name of [DescribeCommand].
//
// Deprecated: Use [DescribeCommand].
func About(body []byte) (object, action string) {
	return DescribeCommand(body)
}

// KindKeep is the earlier name of [KindSave].
//
// Deprecated: Use [KindSave].
const KindKeep = KindSave
