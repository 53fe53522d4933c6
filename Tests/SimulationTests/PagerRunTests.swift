import AMSimulation
import Testing

struct PagerRunTests {
    /// These scenes need rules of the engine or of the judge that CI's batch of seeds may not reach.
    @Test(
        arguments: [
            200_460, 202_349, 203_150, 203_579, 205_008, 205_165, 211_506, 301_777, 303_052, 304_336, 304_854,
            306_141, 307_671, 408_111, 503_531, 505_303, 601_198, 603_264, 603_372, 604_570, 609_007, 619_628,
            701_723, 701_821, 702_873, 704_381, 705_069, 808_591, 811_855, 823_903, 830_364, 840_247, 840_587,
            842_519, 851_755, 885_943, 889_517, 893_848, 901_420, 906_312, 910_504, 914_662, 919_016, 923_188,
            924_246,
            926_818, 937_756, 945_610,
        ] as [UInt64])
    func `a rare scene has no fault`(seed: UInt64) {
        #expect(PagerRun(seed: seed).faults == [])
    }
}
