import AMTesting
import AMText
import Testing

@testable import AMCore

/// The compact forms of alerts and labels, compared with plain dictionaries under random changes.
struct AlertStorageTests {
    private typealias Model = [LabelSet: LabelSet]

    /// An engine that soon removes resolved alerts and unused labels.
    private static func scene() -> EngineScene {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.alertGCInterval = .seconds(5)
        options.limits.resolvedResendWait = .zero
        options.limits.labelsBeforeReuse = 16
        var settings = Settings.simple(interval: 10)
        settings.receivers = [Receiver(name: "team")]
        return EngineScene(settings, options: options)
    }

    private static func alerts(of view: AlertmanagerView) -> Model {
        var found = Model()
        for slot in view.alerts.indices {
            guard let alert = view.alerts[slot] else { continue }
            found[view.labels.set(alert.labels)] = alert.annotationsAndURL.annotations
        }
        return found
    }

    /// The bytes that the elements of a table use, and the blocks that they keep in memory.
    private static func memory(_ table: Chunked<some TableIndex, some Packable>) -> (
        used: Int, held: Int, blocks: Int
    ) {
        let all = table.indices.map { table[$0].packed }
        let blocks = Dictionary(all.map { ($0.allocation.address, $0.allocation.size) }) { size, _ in size }
        return (all.map(\.count).reduce(0, +), blocks.values.reduce(0, +), blocks.count)
    }

    private static func annotations(_ number: Int) -> LabelSet {
        ["description": "The disk of host \(number) has been nearly full for more than fifteen minutes now."]
    }

    @Test(arguments: [1, 2] as [UInt64])
    func `alerts read as they were posted, also from old views, and memory does not grow`(seed: UInt64) {
        var random = TestRandom(seed: seed)
        var scene = Self.scene()
        var model = Model()
        var views: [(AlertmanagerView, Model)] = []
        for round in 1...12 {
            for labels in model.keys.sorted() where random.below(3) > 0 {
                let ends = random.below(4) > 0
                let annotations = Self.annotations(random.below(1000))
                scene.post(labels, from: 0, until: ends ? scene.seconds : 9999, annotations: annotations)
                model[labels] = ends ? nil : annotations
            }
            while model.count < 256 {
                let labels: LabelSet = [
                    "alertname": "A\(random.below(3))", "n\(random.below(9))": "\(random.next())",
                ]
                let annotations = random.below(9) == 0 ? [:] : Self.annotations(random.below(1000))
                scene.post(labels, from: 0, until: 9999, annotations: annotations)
                model[labels] = annotations
            }
            scene.advance(to: Double(20 * round))
            let view = scene.value.view()
            views.append((view, model))
            #expect(view.alerts.count <= 512 && view.labels.entries.count <= 512)
            for memory in [Self.memory(view.alerts), Self.memory(view.labels.entries)] {
                #expect(memory.held <= 2 * memory.used)
            }
        }
        #expect(scene.value.brokenInvariants() == [])
        scene.restart()
        for (view, model) in views + [(scene.value.view(), model)] { #expect(Self.alerts(of: view) == model) }
    }

    @Test func `alerts of one rule share their blocks and texts, which are freed with them`() {
        var scene = Self.scene()
        for i in 0..<256 {
            scene.post(["alertname": "A", "host": "h\(i)"], until: 5, annotations: Self.annotations(i))
        }
        let full = Self.memory(scene.value.view().alerts)
        #expect(full.blocks == 4 && full.held <= 256 * 24)
        #expect(MemoryLayout<Alert?>.stride <= 112 && MemoryLayout<LabelEntry>.stride <= 32)
        scene.advance(to: 30)
        let view = scene.value.view()
        #expect(Self.memory(view.alerts).held == 0 && Self.memory(view.labels.entries).held == 0)
    }

    @Test func `long values and many names are kept whole`() {
        var scene = Self.scene()
        var model = Model()
        let lengths = Array(repeating: 1023, count: 128) + [1024, 8192, 65_534, 65_535, 65_536] + (1...200)
        for (i, length) in lengths.enumerated() {
            let labels = LabelSet([Label("n\(i)", String(repeating: "\(i % 10)", count: length))])
            scene.post(labels, annotations: labels)
            model[labels] = labels
        }
        #expect(Self.alerts(of: scene.value.view()) == model)
    }

    @Test func `details are restored from their difference after any edit`() {
        var random = TestRandom(seed: 3)
        var encoder = DetailsEncoder()
        var details: [UInt8] = []
        var differences = 0
        for _ in 0..<2000 {
            let before = details
            let start = random.below(details.count + 1)
            let end = random.below(30) == 0 ? details.count : min(details.count, start + random.below(8))
            details.replaceSubrange(
                start..<end, with: (0..<random.below(16)).map { _ in UInt8(random.below(4)) })
            let content = details.withUnsafeBytes { encoder.content(labels: [7], details: $0, alertname: 7) }
            #expect(content.details == details && content.labels == [7])
            for other in [details, before, details + [0], details.dropLast()] {
                let isSame = other.withUnsafeBytes { content.unretained.patch(to: $0) == nil }
                #expect(isSame == (other == details))
            }
            if content.base != details { differences += 1 }
        }
        #expect(differences > 1000)
    }

    @Test func `only the details of a few recent alerts are kept as bases`() {
        var encoder = DetailsEncoder()
        func base(of details: [UInt8]) -> [UInt8] {
            details.withUnsafeBytes { encoder.content(labels: [7], details: $0, alertname: 7).base }
        }
        let unrelated = (0..<20).map { [UInt8](repeating: $0, count: 100) }
        #expect(unrelated.map(base) == unrelated)
        #expect(base(of: unrelated[19] + [99]) == unrelated[19])
        #expect(base(of: unrelated[0] + [99]) != unrelated[0])
    }

    @Test(arguments: [40, 100_000] as [UInt32])
    func `the index finds exactly what was added and not removed`(hashes: UInt32) {
        var random = TestRandom(seed: 4)
        var index = TextIndex()
        var model = Set<UInt32>()
        for _ in 0..<10_000 {
            let id = UInt32(random.below(800))
            let hash = UInt64(id * id % hashes)
            let found = index.find(hash: hash) { $0 == id }
            #expect(found == model.remove(id))
            if found == nil {
                index.insert(id, hash: hash)
                model.insert(id)
            } else {
                index.remove(id, hash: hash)
            }
        }
    }
}
