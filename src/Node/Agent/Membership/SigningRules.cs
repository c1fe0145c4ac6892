using System.Net;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Certificates;
using MiniKube.Machinery.Cluster.Joining;
using NodeObject = MiniKube.Machinery.Api.Types.Core.Node;

namespace MiniKube.Node.Agent.Membership;

/// <summary>Which certificates a worker gets besides its own identity: one for its proxy, and one for its ports. The cluster has a single
/// authority, so the second must have no name or address of an API server or of another node. Pure.</summary>
internal sealed class SigningRules(ClusterRecord cluster, IReadOnlyCollection<NodeObject> nodes)
{
    /// <summary>Whether these rules decide on it. The controller manager approves the identities of nodes.</summary>
    public static bool AppliesTo(CertificateSigningRequest request) => request.Labels.ContainsKey(NodeCredentials.Label)
        && request.Spec is { SignerName: CertificateSigners.KubeletServing or CertificateSigners.Client } spec
        && spec.Groups?.Contains(CertificateSigners.NodesGroup) == true
        && spec.Username?.StartsWith(CertificateSigners.NodeUserPrefix, StringComparison.Ordinal) == true;

    /// <summary>Why the request is denied; null if it is approved.</summary>
    public string? Refuse(CertificateSigningRequestSpec spec)
    {
        SigningRequest request;
        try
        {
            request = SigningRequest.Parse(spec.Request);
        }
        catch (FormatException e)
        {
            return e.Message;
        }

        return CertificateSigners.Refuse(spec.SignerName!, request, spec.Usages ?? [])
            ?? (spec.SignerName == CertificateSigners.Client ? RefuseProxy(request) : RefuseServing(request, spec.Username!));
    }

    private static string? RefuseProxy(SigningRequest request) =>
        request is { CommonName: NodeCredentials.ProxyUser, Organizations: [], DnsNames: [], IpAddresses: [], EmailAddresses: [], Uris: [] }
            ? null
            : $"besides its own identity, a node gets only that of {NodeCredentials.ProxyUser}";

    private string? RefuseServing(SigningRequest request, string user)
    {
        var name = user[CertificateSigners.NodeUserPrefix.Length..];
        if (request.CommonName != user || !request.DnsNames.SequenceEqual([name]) || request.IpAddresses is not [var address])
            return "a node gets a certificate only for its own name and one address";
        // Clients ignore the case of a name, and expand wildcards.
        if (NameRules.Dns1123Subdomain(name) is not null) return $"\"{name}\" cannot be the name of a node";
        if (cluster.IsServerName(name)) return $"{name} is a name of the API servers; choose another with --name";
        var text = address.ToString();
        if (address.AddressFamily != System.Net.Sockets.AddressFamily.InterNetwork || IPAddress.IsLoopback(address)
            || cluster.IsServerName(text) || IPNetwork.Parse(cluster.Settings.ServiceCidr).Contains(address))
            return $"{text} cannot be the address of a node";
        var owner = cluster.ControlPlane.FirstOrDefault(m => m.Address == text)?.Name
            ?? nodes.FirstOrDefault(n => n.Name != name && n.InternalIPs.Contains(text))?.Name;
        return owner is null ? null
            : $"{text} is the address of the node {owner}; if that machine is gone, remove it with `mk leave {owner}`";
    }
}
