/// Notifications to a webhook.
extension Scenario {
    /// 10,000 groups of one alert each that are due at the same time.
    static func groups(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        let count = settings.scaled(10_000)
        let loop = try EventLoop()
        let receiver = try WebhookReceiver(loop: loop)
        defer { receiver.end() }
        let text = ConfigurationText.route("group_by: [alertname, instance]", wait: "1s", port: receiver.port)
        var figures = Figures()
        try Session.with(
            settings, command, configuration: text, flags: ["--dispatch.start-delay=10s"], loop: loop
        ) {
            (session: Session) throws(BenchError) in
            let writer = AlertWriter()
            _ = try RequestSender(session: session).send(Request.posts(of: 0..<count, batch: 64, by: writer))
            try session.settle()
            guard receiver.count == 0 else { throw BenchError("a group was notified before its time") }
            let before = session.cpuTime
            try loop.turn(seconds: 120, for: "\(count) notifications") { receiver.count >= count }
            let seconds = Double(receiver.lastAt - receiver.firstAt) / 1e9
            try session.settle()
            guard receiver.count == count else {
                throw BenchError("\(receiver.count) notifications of \(count)")
            }
            figures["notifications_per_second"] = Double(count) / seconds
            figures["seconds"] = seconds
            figures["cpu_s"] = session.cpuTime - before
        }
        return figures
    }

    /// The time until the webhook gets an alert. Each one has its own group, without `group_wait`.
    static func prompt(_ settings: Settings, _ command: String) throws(BenchError) -> Figures {
        let loop = try EventLoop()
        let receiver = try WebhookReceiver(loop: loop)
        defer { receiver.end() }
        let text = ConfigurationText.route("group_by: [alertname, instance]", wait: "0s", port: receiver.port)
        var figures = Figures()
        try Session.with(settings, command, configuration: text, loop: loop) {
            (session: Session) throws(BenchError) in
            let writer = AlertWriter()
            let posts = Request.posts(of: 0..<320, batch: 1, by: writer)
            var notified: [UInt64] = []
            var responseTimes: [UInt64] = []
            for (number, post) in posts.enumerated() {
                let began = Clock.now()
                let response = try session.exchange(post)
                try loop.turn(seconds: 20, for: "a notification") { receiver.count > number }
                if number >= 20 {
                    notified.append(receiver.lastAt - began)
                    responseTimes.append(response.duration)
                }
            }
            figures["notified_p50_ms"] = notified.milliseconds(atShare: 0.5)
            figures["notified_p99_ms"] = notified.milliseconds(atShare: 0.99)
            figures["answered_p50_ms"] = responseTimes.milliseconds(atShare: 0.5)
        }
        return figures
    }
}
