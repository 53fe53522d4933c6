internal import CYAML

/// Writes a configuration as Alertmanager does, whose yaml.v2 has a port of libyaml's emitter.
/// Source: yaml.v2 encode.go.
package struct YAMLEmitter: ~Copyable {
    private let emitter: UnsafeMutablePointer<yaml_emitter_t> = .allocate(capacity: 1)
    private let output: UnsafeMutablePointer<[UInt8]> = .allocate(capacity: 1)
    /// Set by a field whose list belongs on one line; the next list or mapping resets it.
    private var wantsFlow: Bool = false

    private init() {
        output.initialize(to: [])
        let status: Int32 = yaml_emitter_initialize(emitter)
        precondition(status == 1, "libyaml is out of memory")
        yaml_emitter_set_unicode(emitter, 1)
        yaml_emitter_set_output(
            emitter,
            { output, bytes, count in
                output?.assumingMemoryBound(to: [UInt8].self).pointee
                    .append(contentsOf: UnsafeBufferPointer(start: bytes, count: count))
                return 1
            }, output)
    }

    deinit {
        yaml_emitter_delete(emitter)
        emitter.deallocate()
        output.deinitialize(count: 1)
        output.deallocate()
    }

    package static func text(of value: YAMLOutput) -> String {
        var writer: YAMLEmitter = YAMLEmitter()
        writer.emit { yaml_stream_start_event_initialize($0, YAML_UTF8_ENCODING) }
        writer.emit { yaml_document_start_event_initialize($0, nil, nil, nil, 1) }
        writer.write(value)
        // The end of the document flushes the output. The end of the stream would add the line `...` after a
        // string that ends with an empty line, and the caller could not append further parts.
        writer.emit { yaml_document_end_event_initialize($0, 1) }
        return String(decoding: writer.output.pointee, as: UTF8.self)
    }

    private mutating func write(_ value: YAMLOutput) {
        switch value {
        case .null: write(.literal("null"))
        case .secret: write(.text(Secret.mask))
        case .literal(let text): writeScalar(text, YAML_PLAIN_SCALAR_STYLE)
        case .text(let text): writeScalar(text, YAMLScalarStyle.wanted(for: text))
        case .list(let items):
            let style = takeFlow() ? YAML_FLOW_SEQUENCE_STYLE : YAML_BLOCK_SEQUENCE_STYLE
            emit { yaml_sequence_start_event_initialize($0, nil, nil, 1, style) }
            for item in items { write(item) }
            emit(yaml_sequence_end_event_initialize)
        case .map(let pairs):
            beginMapping()
            for pair in pairs {
                write(pair.key)
                write(pair.value)
            }
            emit(yaml_mapping_end_event_initialize)
        case .fields(let entries):
            beginMapping()
            for entry in entries {
                write(.text(entry.key))
                wantsFlow = entry.isFlow
                write(entry.value)
            }
            emit(yaml_mapping_end_event_initialize)
        }
    }

    private mutating func beginMapping() {
        let style = takeFlow() ? YAML_FLOW_MAPPING_STYLE : YAML_BLOCK_MAPPING_STYLE
        emit { yaml_mapping_start_event_initialize($0, nil, nil, 1, style) }
    }

    private mutating func takeFlow() -> Bool {
        defer { wantsFlow = false }
        return wantsFlow
    }

    private func writeScalar(_ text: String, _ style: yaml_scalar_style_t) {
        emit { yaml_scalar_event_initialize($0, nil, nil, text, Int32(text.utf8.count), 1, 1, style) }
    }

    /// Creates an event and hands it to libyaml, which frees it. With valid UTF-8 and balanced events, that
    /// fails only without memory.
    private func emit(_ initialize: (UnsafeMutablePointer<yaml_event_t>?) -> Int32) {
        var event: yaml_event_t = yaml_event_t()
        let isWritten: Bool = initialize(&event) == 1 && yaml_emitter_emit(emitter, &event) == 1
        precondition(isWritten, "libyaml is out of memory")
    }
}
