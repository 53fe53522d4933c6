/// The requests with a deadline, the nearest first: a binary heap in which each request stores its index.
struct DeadlineHeap {
    private var jobs: [QueuedRequest] = []

    /// The earliest deadline, in nanoseconds of the steady clock.
    var nearest: UInt64? { jobs.first?.deadline }

    /// Removes and returns the first request whose deadline has passed.
    mutating func popExpired(at now: UInt64) -> QueuedRequest? {
        guard let job = jobs.first, job.deadline <= now else { return nil }
        remove(job)
        return job
    }

    mutating func insert(_ job: QueuedRequest) {
        job.heapIndex = jobs.count
        jobs.append(job)
        rise(job.heapIndex)
    }

    /// Removes a request; does nothing if it is not in the heap.
    mutating func remove(_ job: QueuedRequest) {
        let index = job.heapIndex
        guard index >= 0 else { return }
        job.heapIndex = -1
        let last = jobs.removeLast()
        guard index < jobs.count else { return }
        store(last, at: index)
        rise(index)
        sink(last.heapIndex)
    }

    private mutating func store(_ job: QueuedRequest, at index: Int) {
        jobs[index] = job
        job.heapIndex = index
    }

    private mutating func rise(_ start: Int) {
        var index = start
        let job = jobs[index]
        while index > 0 {
            let parent = (index - 1) / 2
            if jobs[parent].deadline <= job.deadline { break }
            store(jobs[parent], at: index)
            index = parent
        }
        store(job, at: index)
    }

    private mutating func sink(_ start: Int) {
        var index = start
        let job = jobs[index]
        while true {
            var child = 2 * index + 1
            if child >= jobs.count { break }
            if child + 1 < jobs.count, jobs[child + 1].deadline < jobs[child].deadline { child += 1 }
            if jobs[child].deadline >= job.deadline { break }
            store(jobs[child], at: index)
            index = child
        }
        store(job, at: index)
    }
}
