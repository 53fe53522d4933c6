import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// A URL in an annotation arrives whole.
struct AnnotationURLTests {
    @Test func `URLs end where the examples say`() throws {
        func found(in text: String) -> [String] { TextURLs.split(text).filter(\.isURL).map(\.text) }
        let examples = try VectorFile.json("pages/urls.json")
        for sentence in try #require(examples["sentences"]?.array).compactMap(\.string) {
            for url in try SampleURLs.all() {
                #expect(found(in: sentence.replacing("URL", with: url)) == [url])
            }
        }
        for other in try #require(examples["others"]?.array) {
            #expect(found(in: other["text"]?.string ?? "") == other["urls"]?.array?.compactMap(\.string))
        }
    }

    private static func alert(_ url: String) -> NotifiedAlert {
        Attempts.alert(annotations: ["description": "Logs (\(url)) *now*"])
    }

    private static func texts(in json: JSONValue) -> [String] {
        json.string.map { [$0] } ?? (json.array ?? json.object?.map(\.1) ?? []).flatMap(texts)
    }

    @Test(arguments: [
        ("discord", "webhook_url: 'http://h/'"), ("msteams", "webhook_url: 'http://h/'"),
        ("msteamsv2", "webhook_url: 'http://h/'"), ("mattermost", "webhook_url: 'http://h/'"),
        ("webex", "room_id: r, http_config: {authorization: {credentials: c}}"),
        ("wechat", "api_secret: s, corp_id: c, message_type: markdown"),
    ])
    func `Markdown is escaped around a URL, and not within it`(kind: String, entry: String) async throws {
        let attempts = try Attempts(kind, "{\(entry)}", service: StrictService.service(to: kind))
        for url in try SampleURLs.all() {
            #expect(await attempts.attempt([Self.alert(url)]) == "delivered")
            let sent = Self.texts(in: StrictService.json(try #require(attempts.sent.last))).joined()
            #expect(sent.contains(#"Logs (\#(url)) \*now\*"#), "\(sent)")
        }
    }

    @Test(arguments: MockChat.chats) func `a short message does not cut a URL`(kind: String) async throws {
        let chat = try MockChat(kind)
        for url in try SampleURLs.all() {
            await chat.attempt {
                let description = String(repeating: "word ", count: 95) + url
                $0.alerts[0].annotations = ["description": description, "runbook_url": url]
            }
            #expect(chat.text.ranges(of: url).count == 2, "\(chat.text)")
        }
    }

    @Test func `Jira gets percent-encoding in place of backslashes`() {
        #expect(
            TextMarkup.jira.escape(#"[a|http://h/x] http://h/?q=["{a=\"b\"}|c"] {code}"#)
                == #"\[a|http://h/x] http://h/?q=%5B%22%7Ba=%5C%22b%5C%22%7D%7Cc%22%5D \{code}"#)
    }

    @Test(arguments: [TextMarkup.markdown, .inert, .entities])
    func `a link that hides its target stays escaped, also after a URL`(markup: TextMarkup) throws {
        for url in try SampleURLs.all() {
            for text in ["[\(url)](http://evil)", "\(url)[log-in](http://evil)"] {
                #expect(!Array(markup.escape(text).utf8).contains(Array("](".utf8)), "\(text)")
            }
        }
    }
}
