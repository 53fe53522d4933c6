import AMSimulation
import Testing

struct PagerRunTests {
    /// These scenes need rules of the engine or of the judge that CI's batch of seeds may not reach.
    @Test(
        arguments: [
            200_460, 202_349, 203_150, 203_579, 205_008, 205_165, 211_506, 301_777, 303_052, 304_336, 304_854,
            306_141, 307_671, 408_111, 503_531, 505_303, 601_198, 603_264, 603_372, 604_570, 609_007, 619_628,
            701_723, 705_069,
        ] as [UInt64])
    func `a rare scene has no fault`(seed: UInt64) {
        #expect(PagerRun(seed: seed).faults == [])
    }
}
