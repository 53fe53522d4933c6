extension GoDuration {
    /// Rounds towards zero to a multiple of `unit`; unchanged if `unit` is not positive.
    /// Source: Go time.Duration.Truncate.
    package func truncated(to unit: GoDuration) -> GoDuration {
        unit.nanoseconds <= 0 ? self : GoDuration(nanoseconds: nanoseconds - nanoseconds % unit.nanoseconds)
    }

    /// Rounds to the nearest multiple of `unit`, halves away from zero; saturates. Unchanged if `unit` is not
    /// positive.
    /// Source: Go time.Duration.Round.
    package func rounded(to unit: GoDuration) -> GoDuration {
        guard unit.nanoseconds > 0 else { return self }
        let rest = nanoseconds % unit.nanoseconds
        let cut = GoDuration(nanoseconds: nanoseconds - rest)
        if rest.magnitude < unit.nanoseconds.magnitude - rest.magnitude { return cut }
        return nanoseconds < 0 ? cut + unit * -1 : cut + unit
    }

    /// The absolute value; saturates.
    /// Source: Go time.Duration.Abs.
    package var magnitude: GoDuration {
        GoDuration(nanoseconds: nanoseconds == .min ? .max : abs(nanoseconds))
    }

    /// The duration as a floating-point number of units, e.g. hours. Whole units and the remainder are
    /// divided separately for the best precision.
    /// Source: Go time.Duration.Hours, Minutes, Seconds.
    /// - Parameter unit: In nanoseconds, positive.
    package func inParts(of unit: Int64) -> Double {
        Double(nanoseconds / unit) + Double(nanoseconds % unit) / Double(unit)
    }
}
