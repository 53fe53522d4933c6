/// The state that a browser's parser would have at one position of an HTML page, such as "in a URL in a
/// quoted attribute". It determines how the output of an action (`{{…}}`) at that position is escaped.
/// Source: Go html/template context.go.
struct HTMLContext {
    /// What is being parsed. The raw values appear in error messages.
    enum State: String {
        /// Text between tags.
        case text = "stateText"
        /// In a tag, before an attribute or the tag's end.
        case tag = "stateTag"
        /// In the name of an attribute.
        case attributeName = "stateAttrName"
        /// After the name of an attribute, before a possible `=`.
        case afterName = "stateAfterName"
        /// After `=`, before the value.
        case beforeValue = "stateBeforeValue"
        /// In `<!-- -->`.
        case comment = "stateHTMLCmt"
        /// The text of an element that cannot contain other elements, such as `<title>`.
        case rcdata = "stateRCDATA"
        /// The value of an attribute without special meaning.
        case attribute = "stateAttr"
        case url = "stateURL"
        case srcset = "stateSrcset"
        /// JavaScript, outside the states below.
        case js = "stateJS"
        case jsDoubleString = "stateJSDqStr"
        case jsSingleString = "stateJSSqStr"
        case jsTemplateLiteral = "stateJSTmplLit"
        case jsRegexp = "stateJSRegexp"
        case jsBlockComment = "stateJSBlockCmt"
        case jsLineComment = "stateJSLineCmt"
        /// A line of JavaScript after `<!--`.
        case jsOpenComment = "stateJSHTMLOpenCmt"
        /// A line of JavaScript after `-->`.
        case jsCloseComment = "stateJSHTMLCloseCmt"
        /// CSS, outside the states below.
        case css = "stateCSS"
        case cssDoubleString = "stateCSSDqStr"
        case cssSingleString = "stateCSSSqStr"
        case cssDoubleURL = "stateCSSDqURL"
        case cssSingleURL = "stateCSSSqURL"
        case cssURL = "stateCSSURL"
        case cssBlockComment = "stateCSSBlockCmt"
        case cssLineComment = "stateCSSLineCmt"
        /// After an error, which is in `failure`.
        case error = "stateError"
        /// The `content` attribute of a `<meta>`, before a possible `url=`.
        case metaContent = "stateMetaContent"
        /// The `content` attribute of a `<meta>`, after `url=`.
        case metaURL = "stateMetaContentURL"
        /// Unreachable code after `{{break}}` or `{{continue}}`.
        case dead = "stateDead"

        var isComment: Bool {
            switch self {
            case .comment, .jsBlockComment, .jsLineComment, .jsOpenComment, .jsCloseComment,
                .cssBlockComment, .cssLineComment:
                true
            default: false
            }
        }

        /// Whether the state is inside a JavaScript string, template literal or regular expression. There,
        /// `</script` does not count as the end of the script.
        var isScriptLiteral: Bool {
            switch self {
            case .jsDoubleString, .jsSingleString, .jsTemplateLiteral, .jsRegexp: true
            default: false
            }
        }

        /// Whether it is between the `<` and `>` of a tag.
        var isInTag: Bool {
            switch self {
            case .tag, .attributeName, .afterName, .beforeValue, .attribute: true
            default: false
            }
        }
    }

    /// How the value of the attribute ends.
    enum Delimiter: String {
        case none = "delimNone"
        case doubleQuote = "delimDoubleQuote"
        case singleQuote = "delimSingleQuote"
        case spaceOrTagEnd = "delimSpaceOrTagEnd"
    }

    /// The part of a URL that is being parsed.
    enum URLPart: String {
        /// The start of the URL.
        case none = "urlPartNone"
        /// Before any `?` or `#`.
        case preQuery = "urlPartPreQuery"
        /// After a `?` or `#`.
        case queryOrFragment = "urlPartQueryOrFrag"
        /// Ambiguous, because the branches of an earlier `if`, `with` or `range` end in different parts.
        case unknown = "urlPartUnknown"
    }

    /// What a `/` in JavaScript would begin.
    enum Slash: String {
        case regexp = "jsCtxRegexp"
        case division = "jsCtxDivOp"
        /// Ambiguous, because the branches of an earlier `if`, `with` or `range` disagree.
        case unknown = "jsCtxUnknown"
    }

    /// The attribute whose name or value is being parsed.
    enum Attribute: String {
        case none = "attrNone"
        case script = "attrScript"
        case scriptType = "attrScriptType"
        case style = "attrStyle"
        case url = "attrURL"
        case srcset = "attrSrcset"
        case metaContent = "attrMetaContent"
    }

    /// The element whose tag or content is being parsed. `none` for elements that need no special escaping.
    enum Element: String {
        case none = "elementNone"
        case script = "elementScript"
        case style = "elementStyle"
        case textarea = "elementTextarea"
        case title = "elementTitle"
        case meta = "elementMeta"
    }

    var state = State.text
    var delimiter = Delimiter.none
    var urlPart = URLPart.none
    var slash = Slash.regexp
    /// The open braces in the `${` of each template literal around this position.
    var braces = BraceStack()
    var attribute = Attribute.none
    var element = Element.none
    /// The error, in the state `error`.
    var failure: HTMLFailure?

    init() {}

    init(_ state: State, element: Element = .none, attribute: Attribute = .none) {
        self.state = state
        self.element = element
        self.attribute = attribute
    }

    init(failure: HTMLFailure) {
        state = .error
        self.failure = failure
    }
}

extension HTMLContext: Equatable {
    static func == (a: HTMLContext, b: HTMLContext) -> Bool {
        a.state == b.state && a.delimiter == b.delimiter && a.urlPart == b.urlPart && a.slash == b.slash
            && a.braces == b.braces && a.attribute == b.attribute && a.element == b.element
            && a.failure === b.failure
    }
}

extension HTMLContext {
    /// A copy for a branch, with its own count of braces.
    var copy: HTMLContext {
        var copy = self
        copy.braces = braces.copy
        return copy
    }

    /// The context as error messages show it.
    var dump: String {
        let parts = [
            state.rawValue, delimiter.rawValue, urlPart.rawValue, slash.rawValue, braceList,
            attribute.rawValue, element.rawValue, "<nil>",
        ]
        return "{" + parts.joined(separator: " ") + "}"
    }

    private var braceList: String { "[" + braces.items.map { String($0) }.joined(separator: " ") + "]" }

    /// Returns the "derived name" of a template: its name plus a suffix that encodes this context. A template
    /// is escaped separately for each context in which it is called, and each copy is stored under its
    /// derived name. In plain text between tags, there is no suffix.
    func derivedName(of name: TemplateText) -> TemplateText {
        if state == .text { return name }
        var suffix = "$htmltemplate_" + state.rawValue
        if delimiter != .none { suffix += "_" + delimiter.rawValue }
        if urlPart != .none { suffix += "_" + urlPart.rawValue }
        if slash != .regexp { suffix += "_" + slash.rawValue }
        if !braces.isEmpty { suffix += "_jsBraceDepth(" + braceList + ")" }
        if attribute != .none { suffix += "_" + attribute.rawValue }
        if element != .none { suffix += "_" + element.rawValue }
        var bytes = name.bytes
        bytes.append(contentsOf: suffix.utf8)
        return TemplateText(bytes)
    }

    /// The context in which the output of an action at this position lands. In `<a {{.}}>` the output is an
    /// attribute name, and in `<a href={{.}}>` it is an unquoted value. Elsewhere the context is unchanged.
    var outputContext: HTMLContext {
        var context = self
        switch state {
        case .tag: context.state = .attributeName
        case .beforeValue:
            context.state = attribute.valueState
            context.delimiter = .spaceOrTagEnd
            context.attribute = .none
        case .afterName:
            context.state = .attributeName
            context.attribute = .none
        default: break
        }
        return context
    }
}

extension HTMLContext.Attribute {
    /// The state at the start of the attribute's value.
    var valueState: HTMLContext.State {
        switch self {
        case .none, .scriptType: .attribute
        case .script: .js
        case .style: .css
        case .url: .url
        case .srcset: .srcset
        case .metaContent: .metaContent
        }
    }
}

extension HTMLContext.Element {
    /// The state at the start of the element's content.
    var contentState: HTMLContext.State {
        switch self {
        case .none, .meta: .text
        case .script: .js
        case .style: .css
        case .textarea, .title: .rcdata
        }
    }

    /// The name of the end tag, for elements such as `<script>` whose content only that tag can end. Empty
    /// for other elements.
    var endTag: [UInt8] {
        switch self {
        case .none, .meta: []
        case .script: Array("script".utf8)
        case .style: Array("style".utf8)
        case .textarea: Array("textarea".utf8)
        case .title: Array("title".utf8)
        }
    }
}

/// Why a template cannot be escaped.
///
/// All contexts after the error share this object, and callers can add to its text.
final class HTMLFailure {
    /// The position as `NAME:LINE:COLUMN`; nil if it is not known.
    let location: String?
    /// The line to show if `location` is nil, or 0 to show no line.
    var line: Int
    var text: String

    init(_ text: String, location: String? = nil, line: Int = 0) {
        self.text = text
        self.location = location
        self.line = line
    }

    /// The complete error message for a rendering of the template `name`.
    /// Source: Go html/template error.go Error.Error.
    func message(name: TemplateText) -> String {
        if let location { return "html/template:\(location): \(text)" }
        let shown = name.string
        if line != 0 { return "html/template:\(shown):\(line): \(text)" }
        return shown.utf8.isEmpty ? "html/template: \(text)" : "html/template:\(shown): \(text)"
    }
}
