using System.Net;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Network;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>Validates the settings of a machine.</summary>
internal static class MachineSpecChecks
{
    /// <exception cref="ClusterException">A value is not valid.</exception>
    public static void Validate(this MachineSpec spec, ClusterPlan plan)
    {
        var cluster = plan.Spec;
        if (NameRules.Dns1123Subdomain(spec.Name) is not null || spec.Name.Length > 63 || IPAddress.TryParse(spec.Name, out _))
            throw new ClusterException($"\"{spec.Name}\" cannot be the name of a node; choose one with --name, of at most 63 lower-case "
                + "letters, digits, '-' and '.', that is not a number or an address");
        if (PkiPlan.ApiNames.Contains(spec.Name) || (!spec.IsControlPlane && spec.TlsSans.Contains(spec.Name)))
            throw new ClusterException($"\"{spec.Name}\" is a name of the API servers; choose another for this machine with --name");
        var address = ClusterRanges.ParseHost("--address", spec.Address);
        if (spec.PodNetwork is not ("auto" or "vxlan" or "none"))
            throw new ClusterException($"--pod-network must be auto, vxlan or none, not \"{spec.PodNetwork}\"");
        if (spec.TlsSans.FirstOrDefault(name => !IsCertificateName(name)) is { } wrong)
            throw new ClusterException($"--tls-san must be a DNS name in lower case or an IP address, without a port, not \"{wrong}\"");
        if (plan.Ranges.FirstOrDefault(r => IPNetwork.Parse(r.Get(cluster)).Contains(address)) is { } range)
            throw new ClusterException($"the address of this machine, {spec.Address}, is in the cluster's {range.Flag} {range.Get(cluster)}");
        if (spec.LoadBalancerPool.FirstOrDefault(pool => plan.Ranges
            .Any(r => ClusterRanges.Overlap(IPNetwork.Parse(r.Get(cluster)), IPNetwork.Parse(pool)))) is { } overlap)
            throw new ClusterException($"{AddressPools.Flag} {overlap} overlaps the network of pods or of Services");
        MachineApiAddress.Validate(spec, plan);
        ValidateFurtherAddresses(spec, cluster.DualStack);
    }

    private static void ValidateFurtherAddresses(MachineSpec spec, bool isDualStack)
    {
        if (isDualStack && spec.AddressV6 is null)
            throw new ClusterException($"the cluster has dual stack, but the link of {spec.Address} has no IPv6 address; give it one, "
                + $"or name that of another link with --address {spec.Address},IPV6");
        if (spec.AddressV6 is { } second && !IsAddressOf(IpFamily.V6, second))
            throw new ClusterException($"the second value of --address must be an IPv6 address of this machine, not \"{second}\"");

        var external = spec.ExternalAddresses?.Split(',') ?? [];
        if (Array.Find(external, text => !IpFamily.All.Any(family => IsAddressOf(family, text))) is { } wrong)
            throw new ClusterException($"--node-external-ip must be an IP address at which clients reach this machine, not \"{wrong}\"");
        if (external.DistinctBy(IpFamily.Of).Count() < external.Length)
            throw new ClusterException("--node-external-ip takes at most one IPv4 and one IPv6 address");
        if (!isDualStack && external.Append(spec.AddressV6).FirstOrDefault(text => IpFamily.Of(text) == IpFamily.V6) is { } unusable)
            throw new ClusterException($"{unusable} is an IPv6 address, but the cluster was created without --dual-stack");
    }

    private static bool IsAddressOf(IpFamily family, string text) =>
        family.Normalize(text) is not null && EndpointRules.Address(text) is null;

    private static bool IsCertificateName(string name) => IPAddress.TryParse(name, out var address)
        ? string.Equals(address.ToString(), name, StringComparison.Ordinal)
        : NameRules.Dns1123Subdomain(name.StartsWith("*.", StringComparison.Ordinal) ? name[2..] : name) is null;
}
