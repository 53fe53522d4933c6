import Testing

/// `--config.dir` and `--config.expand-env` in the commands that read a configuration.
struct ConfigDirectoryCommandTests {
    private static let team = """
        routes: [{matchers: [team=db], receiver: duty}]
        receivers:
        - {name: duty, on_call: [{receivers: ["${MEMBER}"]}]}
        - {name: phone, webhook_configs: [{url_file: hook}]}
        """
    private static let routes = "routes: [{labels: {team: db}, receivers: [duty]}]"
    private static let files = [
        "main.yml": "route: {receiver: all}\nreceivers: [{name: all}]", "teams/db.yml": team,
        "copy/db.yml": team,
        "plain_test.yml": "config: main.yml\n" + routes,
        "tests/own.yml": "config: ../main.yml\nconfig_dir: ../teams\n" + routes,
    ]
    private static let flags = ["--config.dir=teams", "--config.expand-env"]

    private static func run(_ line: String, _ flags: [String], member: String? = "phone") async
        -> FakeMachine.Outcome
    {
        await FakeMachine(files: files, environment: member.map { ["MEMBER": $0] } ?? [:])
            .run(line.split(separator: " ").map(String.init) + flags)
    }

    @Test(arguments: [
        ("check-config main.yml", "3 receivers"),
        ("config routes --config.file=main.yml", "receiver: duty"),
        ("config routes test --config.file=main.yml team=db", "duty"),
        ("alert explain --config.file=main.yml team=db", "duty"),
        ("oncall --config.file=main.yml", "phone"),
        ("config test plain_test.yml", "ok "),
        ("config diff --no-live --config.old-dir= main.yml main.yml", "+ receiver phone"),
    ])
    func `a command reads the directory, and names the file of an error`(line: String, expected: String) async
    {
        let good = await Self.run(line, Self.flags)
        let bad = await Self.run(line, Self.flags, member: nil)
        #expect(good.out.contains(expected), "\(good)")
        #expect((bad.out + bad.errors).contains("teams/db.yml:3:39: environment variable MEMBER is not set"))
        #expect(bad.code != 0)
    }

    @Test func `a suite names its directory, relative to itself`() async {
        #expect(await Self.run("config test tests/own.yml", ["--config.expand-env"]).code == 0)
    }

    @Test func `the same files in another directory are no difference`() async {
        let outcome = await Self.run(
            "config diff --no-live --config.old-dir=copy main.yml main.yml", Self.flags)
        #expect(outcome.code == 0, "\(outcome)")
    }

    @Test(arguments: ["config routes", "oncall", "alert explain team=db"])
    func `the flags are refused without a main file`(line: String) async {
        #expect(await Self.run(line, Self.flags).errors.contains("need --config.file"))
    }
}
