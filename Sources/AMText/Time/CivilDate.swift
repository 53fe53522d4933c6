/// A day of the Gregorian calendar, which is extended to the years before its introduction.
package struct CivilDate: Hashable, Sendable {
    /// Year 0 is the year before year 1.
    package var year: Int
    /// 1 … 12.
    package var month: Int
    /// 1 … 31.
    package var day: Int

    /// Creates a day without checking the ranges.
    package init(year: Int, month: Int, day: Int) {
        self.year = year
        self.month = month
        self.day = day
    }

    /// The day that is this number of days after 1970-01-01.
    /// The distance must be below 2^60 days.
    /// Source: Howard Hinnant, "chrono-compatible low-level date algorithms", civil_from_days.
    package init(daysSinceEpoch: Int) {
        // Years begin on March 1st here, so that the leap day is the last day of its year.
        let days = daysSinceEpoch + 719_468
        let era = (days >= 0 ? days : days - 146_096) / 146_097
        let dayOfEra = UInt32(truncatingIfNeeded: days - era * 146_097)
        let yearOfEra = (dayOfEra - dayOfEra / 1460 + dayOfEra / 36_524 - dayOfEra / 146_096) / 365
        let dayOfYear = dayOfEra - (365 * yearOfEra + yearOfEra / 4 - yearOfEra / 100)
        let shifted = (5 * dayOfYear + 2) / 153
        day = Int(dayOfYear - (153 * shifted + 2) / 5 + 1)
        month = Int(shifted < 10 ? shifted + 3 : shifted - 9)
        year = Int(yearOfEra) + era * 400 + (month <= 2 ? 1 : 0)
    }

    /// Creates a day from numbers that may be out of range and carry over: the 31st of February is a day
    /// early in March.
    /// The magnitude of each number must be below 2^36. Source: Go time.Date.
    package init(normalizing year: Int, month: Int, day: Int) {
        func bounded(_ value: Int) -> Int { min(max(value, -(1 << 36)), 1 << 36) }
        let months = bounded(year) * 12 + bounded(month) - 1
        let wholeYears = months >= 0 ? months / 12 : (months - 11) / 12
        let first = CivilDate(year: wholeYears, month: months - wholeYears * 12 + 1, day: 1)
        self.init(daysSinceEpoch: first.daysSinceEpoch + bounded(day) - 1)
    }

    /// The number of days since 1970-01-01.
    /// The magnitude of the year must be below 2^50.
    /// Source: Howard Hinnant, "chrono-compatible low-level date algorithms", days_from_civil.
    package var daysSinceEpoch: Int {
        let year = month <= 2 ? self.year - 1 : self.year
        let era = (year >= 0 ? year : year - 399) / 400
        let yearOfEra = year - era * 400
        let dayOfYear = (153 * (month > 2 ? month - 3 : month + 9) + 2) / 5 + day - 1
        let dayOfEra = yearOfEra * 365 + yearOfEra / 4 - yearOfEra / 100 + dayOfYear
        return era * 146_097 + dayOfEra - 719_468
    }

    /// The day of the week; Sunday is 0.
    package var weekday: Int { CivilDate.weekday(daysSinceEpoch: daysSinceEpoch) }

    /// The number of the day in its year, from 1.
    package var yearDay: Int {
        daysSinceEpoch - CivilDate(year: year, month: 1, day: 1).daysSinceEpoch + 1
    }

    /// The weekday of the day that is this number of days after 1970-01-01, a Thursday; Sunday is 0.
    package static func weekday(daysSinceEpoch days: Int) -> Int {
        let rest = (days + 4) % 7
        return rest < 0 ? rest + 7 : rest
    }

    /// Whether the year has a 29th of February.
    package static func isLeap(year: Int) -> Bool { year % 4 == 0 && (year % 100 != 0 || year % 400 == 0) }

    /// Returns the number of days in a month, which must be from 1 to 12.
    package static func daysInMonth(year: Int, month: Int) -> Int {
        switch month {
        case 2: isLeap(year: year) ? 29 : 28
        case 4, 6, 9, 11: 30
        default: 31
        }
    }

    /// In English, January first.
    package static let monthNames = [
        "January", "February", "March", "April", "May", "June", "July", "August", "September", "October",
        "November", "December",
    ]

    /// In English, Sunday first.
    package static let weekdayNames = [
        "Sunday", "Monday", "Tuesday", "Wednesday", "Thursday", "Friday", "Saturday",
    ]
}
