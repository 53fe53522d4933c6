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
            if let filter = context.filter, !list.isEmpty {
                if shape.canPrint { list = admitted(list, by: filter) }
                (elements, count) = (shape.canPrint ? .filteredList : .unfilteredList, list.count)
            } else {
                (elements, count) = (.list, list.count)
            }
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
        // A list that only the filter has emptied does not run the loop's `else`.
        if count == 0, !elements.isFiltered {
            counter = Int(target)
        } else {
            loops.append(
                Loop(
                    elements: elements, list: list, entries: entries,
                    isBoxed: value.type?.element?.kind == .interface, count: count, dot: dot,
                    withs: withs.count))
        }
    }

    private mutating func admitted(_ list: [TemplateValue], by filter: any ElementFilter) -> [TemplateValue] {
        // Omitted elements run no instruction, so nested loops could otherwise work far beyond the limit.
        steps -= list.count
        let admitted = list.filter { !filter.omits($0) }
        if admitted.count < list.count { filter.didShortenLoop() }
        return admitted
    }

    /// Ends an iteration. If its element is omitted, removes the white space that it wrote, because the
    /// indentation of a counting loop alone can fill a message.
    @inline(always)
    mutating func discardOmittedOutput() {
        if let start = loops[loops.count - 1].discardsFrom, start < out.count { out.removeSubrange(start...) }
    }

    mutating func nextElement(
        _ shape: TemplateProgram.Loop, _ target: Int32
    ) throws(TemplateError) {
        discardOmittedOutput()
        let last = loops.count - 1
        let index = loops[last].next
        guard index < loops[last].count else {
            dot = loops.removeLast().dot
            return
        }
        loops[last].next = index + 1
        switch loops[last].elements {
        case .list: dot = Boxed(value: loops[last].list[index], isBoxed: loops[last].isBoxed)
        case .filteredList:
            dot = Boxed(value: loops[last].list[index], isBoxed: loops[last].isBoxed)
            context.filter?.didReceive(dot.value)
        case .unfilteredList:
            dot = Boxed(value: loops[last].list[index], isBoxed: loops[last].isBoxed)
            loops[last].discardsFrom = context.filter?.omits(dot.value) == true ? out.count : nil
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
