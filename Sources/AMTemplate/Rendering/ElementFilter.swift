/// Hides elements of lists from the loops that can print, to shorten the output without changing the data.
///
/// A filtered loop keeps the order and numbers its elements from 0. Its `else` runs only if the unfiltered list
/// is empty. A loop that cannot print, such as one that counts, gets all elements, but writes no white space
/// for the omitted ones. Functions and conditions always see the whole list.
package protocol ElementFilter: AnyObject {
    func omits(_ element: TemplateValue) -> Bool
    /// Called when a filtered loop begins with fewer elements than its list has.
    func didShortenLoop()
    /// Called when a filtered loop begins an iteration.
    func didReceive(_ element: TemplateValue)
}
