package import AMCore
internal import AMText

/// The faults that a run injects at random. Each kind is absent from some runs, because a fault that is
/// always present would hide what happens without it.
package struct FaultPlan: Sendable, Equatable {
    /// The mean time between two crashes, or zero for none. All times are in seconds.
    package var crashes: Double = 0
    /// The longest time until the restart.
    package var downtime: Double = 60
    /// The mean time between two periods in which a disk cannot write, or zero for none.
    package var diskFailures: Double = 0
    /// The mean time between two jumps of the wall clock, or zero for none.
    package var clockJumps: Double = 0
    /// The mean time between two reloads, or zero for none.
    package var reloads: Double = 0
    /// The mean time between two pauses of a process or of its machine, or zero for none.
    package var standstills: Double = 0
    /// The longest pause.
    package var maxStandstillDuration: Double = 60
    /// The probability that a pause also stops the clocks, as for a virtual machine.
    package var frozenClocks = 0.0
    /// The longest duration of a commit.
    package var slowestCommit: Double = 0.02
    /// The probabilities that a delivery fails with a retryable error, fails permanently, hangs, or succeeds
    /// but loses its response.
    package var serverErrors = 0.0
    package var rejections = 0.0
    package var hangs = 0.0
    package var lostResponses = 0.0
    /// The maximum response time of a receiver.
    package var slowestResponse = 0.2
    /// The probability that a POST request is lost.
    package var lostPosts = 0.0

    /// No faults.
    package init() {}

    /// Random faults.
    package init(using random: inout SeededRandom) {
        func maybe(_ value: Double) -> Double {
            random.fraction() < 0.5 ? 0 : value * (0.3 + random.fraction())
        }
        crashes = maybe(900)
        downtime = random.fraction() < 0.7 ? 20 : 900
        diskFailures = maybe(1_500)
        clockJumps = maybe(2_000)
        reloads = maybe(700)
        standstills = maybe(700)
        maxStandstillDuration = random.fraction() < 0.7 ? 40 : 600
        frozenClocks = random.fraction() < 0.5 ? 0 : 0.5
        slowestCommit = random.fraction() < 0.8 ? 0.02 : 3
        serverErrors = maybe(0.3)
        rejections = maybe(0.1)
        hangs = maybe(0.1)
        lostResponses = maybe(0.1)
        slowestResponse = random.fraction() < 0.8 ? 0.2 : 15
        lostPosts = maybe(0.2)
    }
}
