extension ClusterSnapshot {
    /// Encodes the silences and the log for a full state exchange with a peer. Slow, so it runs outside the
    /// engine.
    package func encoded() -> [UInt8] {
        ClusterCodec.encodeFullState([
            (ClusterCodec.logKey, ClusterCodec.encode(entries)),
            (ClusterCodec.silencesKey, ClusterCodec.encode(silences)),
        ])
    }
}

extension PeerState {
    /// Decodes the whole state of another node. Slow, so it runs outside the engine. If a part cannot be
    /// decoded, `failure` says why; earlier parts are kept and later parts are skipped.
    /// Source: cluster/delegate.go MergeRemoteState.
    package init(decoding bytes: [UInt8]) {
        self.init()
        do throws(ClusterCodecError) {
            for part in try ClusterCodec.decodeFullState(bytes) { try addPart(part) }
        } catch {
            failure = error.description
        }
    }

    private mutating func addPart(_ part: (key: String, data: [UInt8])) throws(ClusterCodecError) {
        switch part.key {
        case ClusterCodec.silencesKey:
            silences = try ClusterCodec.decodeSilences(part.data)
            silenceBytes = part.data
        case ClusterCodec.logKey:
            entries = try ClusterCodec.decodeLogEntries(part.data)
            entryBytes = part.data
        default: unknownKeys.append(part.key)
        }
    }
}
