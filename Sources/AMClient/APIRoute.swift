/// A route of an AMServer, with those below it.
package struct APIRoute: Sendable {
    package var matchers: [APIMatcher]
    /// The route's receiver, followed by the receivers of its steps.
    package var addressees: [String]
    package var children: [APIRoute]

    init(_ members: ResponseMembers) throws(ClientError) {
        matchers = try members.objects("matchers").map(APIMatcher.init)
        addressees = try ([members] + members.objects("escalate")).map { (one) throws(ClientError) in
            try one.text("receiver")
        }
        children = try members.objects("routes").map(APIRoute.init)
    }
}

extension AlertmanagerClient {
    /// The root of the routing tree, followed by the implicit routes of manual pages. Other Alertmanagers
    /// reject the request.
    package func routes() async throws(ClientError) -> [APIRoute] {
        let operation = Operation(
            method: "GET", path: "/api/amserver/v1/routes", name: "getRoutes", documented: [], isOwn: true)
        let members = try ResponseMembers(try await sendJSON(operation), path: "")
        return try ([members.object("route")] + members.objects("implicitRoutes")).map(APIRoute.init)
    }
}
