import AMText

/// Names for files that are set aside: a damaged file is not deleted, but renamed to a name such as
/// `NAME.damaged-20261121T121428Z`.
enum AsideName {
    /// The maximum number of copies of one file that are kept.
    static let kept = 3

    /// Returns the old copies of a file, with their write-ahead logs, to delete when the copy `new` is added.
    /// The newest copies are kept, and also the oldest, because it shows how the problem began.
    static func surplus(of name: String, new: String, among names: [String]) -> [String] {
        func copy(_ file: String) -> String {
            String(file.dropLast(Database.endings.first { file.hasSuffix($0) }?.count ?? 0))
        }
        let files = names.filter { $0.hasPrefix(name + ".damaged-") && copy($0) != new }
        let surplus = Set(files.map(copy)).sorted().dropFirst().dropLast(kept - 2)
        return files.filter { surplus.contains(copy($0)) }
    }

    /// Returns the first unused name. A second name within the same second ends with `-2`.
    static func free(for name: String, at now: Timestamp, isTaken: (String) -> Bool) -> String {
        let wanted = name + ".damaged-" + stamp(now)
        var free = wanted
        var attempt = 2
        while isTaken(free) {
            free = "\(wanted)-\(attempt)"
            attempt += 1
        }
        return free
    }

    /// A time as part of a file name: `20261121T121428Z`.
    private static func stamp(_ moment: Timestamp) -> String {
        let day = (moment.seconds >= 0 ? moment.seconds : moment.seconds - 86_399) / 86_400
        let second = moment.seconds - day * 86_400
        let (year, month, date) = civil(day)
        return digits(year, 4) + digits(month, 2) + digits(date, 2) + "T" + digits(second / 3600, 2)
            + digits(second / 60 % 60, 2) + digits(second % 60, 2) + "Z"
    }

    /// The date of a day counted from 1970-01-01. Internally years begin in March, so that the leap day comes
    /// last.
    private static func civil(_ day: Int64) -> (year: Int64, month: Int64, date: Int64) {
        let shifted = day + 719_468
        let era = (shifted >= 0 ? shifted : shifted - 146_096) / 146_097
        let ofEra = shifted - era * 146_097
        let year = (ofEra - ofEra / 1460 + ofEra / 36_524 - ofEra / 146_096) / 365
        let ofYear = ofEra - (365 * year + year / 4 - year / 100)
        let month = (5 * ofYear + 2) / 153
        let date = ofYear - (153 * month + 2) / 5 + 1
        return (year + era * 400 + (month >= 10 ? 1 : 0), month >= 10 ? month - 9 : month + 3, date)
    }

    private static func digits(_ value: Int64, _ width: Int) -> String {
        let text = String(value)
        return String(repeating: "0", count: max(0, width - text.utf8.count)) + text
    }
}
