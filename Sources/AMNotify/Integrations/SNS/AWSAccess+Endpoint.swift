// Chooses the URLs of SNS and STS.
// Source: AWS SDKs, `partitions.json`, and `endpoint-rule-set-1.json` of both services.
extension AWSAccess {
    /// A group of regions with the same domains.
    private struct Partition: Sendable {
        /// The beginning of the regions' names.
        let prefix: String
        let domain: String
        /// The domain of the hosts that also have IPv6 addresses.
        let dualStackDomain: String

        static let standard: Partition = Partition("", "amazonaws.com", "api.aws")
        static let others: [Partition] = [
            Partition("cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"),
            Partition("eusc-", "amazonaws.eu", "api.amazonwebservices.eu"),
            Partition("us-iso-", "c2s.ic.gov", "api.aws.ic.gov"),
            Partition("us-isob-", "sc2s.sgov.gov", "api.aws.scloud"),
            Partition("eu-isoe-", "cloud.adc-e.uk", "api.cloud-aws.adc-e.uk"),
            Partition("us-isof-", "csp.hci.ic.gov", "api.aws.hci.ic.gov"),
        ]

        init(_ prefix: String, _ domain: String, _ dualStackDomain: String) {
            self.prefix = prefix
            self.domain = domain
            self.dualStackDomain = dualStackDomain
        }
    }

    /// Returns the URL that the environment names for a service, or else the one of the region.
    /// - Parameters:
    ///   - service: `sns` or `sts`.
    ///   - requiresFIPS: Whether to use the FIPS endpoint whatever the environment and the profile say.
    func endpoint(of service: String, requiresFIPS: Bool = false) -> String {
        for name in ["AWS_ENDPOINT_URL_\(service.uppercased())", "AWS_ENDPOINT_URL"] {
            let given: String = variable(name)
            if !given.isEmpty { return given }
        }
        let usesFIPS: Bool = requiresFIPS || isEnabled("use_fips_endpoint")
        let usesDualStack: Bool = isEnabled("use_dualstack_endpoint")
        // GovCloud's ordinary hosts are its FIPS endpoints. Only its dual-stack hosts have a separate form.
        let hasFIPSHost: Bool = usesDualStack || !region.hasPrefix("us-gov-")
        let host: String = usesFIPS && hasFIPSHost ? service + "-fips" : service
        let partition: Partition = Partition.others.first { region.hasPrefix($0.prefix) } ?? .standard
        return "https://\(host).\(region).\(usesDualStack ? partition.dualStackDomain : partition.domain)/"
    }
}
