import AMText

extension TemplateRenderer {
    mutating func enterRange(
        _ shape: TemplateProgram.Loop, _ target: Int32
    ) throws(TemplateError) {
        let value = stack.removeLast()
        let elements: Loop.Elements
        let count: Int
        var list: [TemplateValue] = []
        var entries: [TemplateMap.Entry] = []
        switch value {
        case .list(let value):
            list = value.elements
            (elements, count) = (.list, list.count)
        case .map(let value):
            entries = value.entries
            (elements, count) = (.map, entries.count)
        case .int(let number, let type): (elements, count) = (.signed(type), Int(max(0, number)))
        case .uint(let number, let type):
            (elements, count) = (.unsigned(type), Int(min(number, UInt64(Int.max))))
        case .string(let text, _) where text.isEmpty && context.isMissingEmpty: (elements, count) = (.list, 0)
        case .nothing, .null:
            counter = Int(target)
            return
        default:
            var shown: [UInt8] = []
            GoFormat.append(value, to: &shown)
            throw failure("range can't iterate over \(GoUTF8.string(shown))")
        }
        if case .both = shape.variables {
            switch value {
            case .int, .uint:
                var shown: [UInt8] = []
                GoFormat.append(value, to: &shown)
                let message = "to iterate over more than one variable"
                throw failure("can't use \(GoUTF8.string(shown)) \(message)")
            default: break
            }
        }
        if count == 0 {
            counter = Int(target)
        } else {
            loops.append(
                Loop(
                    elements: elements, list: list, entries: entries,
                    isBoxed: value.type?.element?.kind == .interface, count: count, dot: dot,
                    withs: withs.count))
        }
    }

    mutating func nextElement(
        _ shape: TemplateProgram.Loop, _ target: Int32
    ) throws(TemplateError) {
        let last = loops.count - 1
        let index = loops[last].next
        guard index < loops[last].count else {
            dot = loops.removeLast().dot
            return
        }
        loops[last].next = index + 1
        switch loops[last].elements {
        case .list: dot = Boxed(value: loops[last].list[index], isBoxed: loops[last].isBoxed)
        case .map: dot = Boxed(value: loops[last].entries[index].value, isBoxed: loops[last].isBoxed)
        case .signed(let type): dot = Boxed(value: .int(Int64(index), type))
        case .unsigned(let type): dot = Boxed(value: .uint(UInt64(index), type))
        }
        counter = Int(target)
        switch shape.variables {
        case .none: return
        case .element(let slot): set(shape.isAssignment ? try visibleSlot(slot) : slot, dot)
        case .both(let keySlot, let slot):
            var key = TemplateValue.int(Int64(index), .int)
            if case .map = loops[last].elements { key = .text(loops[last].entries[index].key) }
            set(shape.isAssignment ? try visibleSlot(keySlot) : keySlot, Boxed(value: key))
            set(shape.isAssignment ? try visibleSlot(slot) : slot, dot)
        }
    }

    mutating func leaveWiths() {
        let count = loops[loops.count - 1].withs
        if withs.count > count { withs.removeSubrange(count...) }
    }
}
