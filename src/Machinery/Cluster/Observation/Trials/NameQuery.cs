using System.Net;
using System.Text;

namespace MiniKube.Machinery.Cluster.Observation.Trials;

/// <summary>The DNS queries (RFC 1035) for the address of the Service <c>kubernetes</c>, and for the servers of the root zone.</summary>
internal static class NameQuery
{
    private const string Name = "kubernetes.default.svc." + ClusterNetwork.ClusterDomain;

    /// <summary>A header that announces one question, the name, the type A and the class IN.</summary>
    public static byte[] Message() =>
    [
        0x6d, 0x6b, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0,
        .. Name.Split('.').SelectMany(label => Encoding.ASCII.GetBytes(label).Prepend((byte)label.Length)), 0,
        0, 1, 0, 1,
    ];

    /// <summary>The empty name, the type NS and the class IN, as in the health checks of CoreDNS.</summary>
    public static byte[] RootMessage() => [0x6d, 0x6b, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0, 0, 0, 2, 0, 1];

    /// <summary>Empty if a server has answered. One that knows only the names of its own network refuses this question.</summary>
    public static string RootFailureOf(ReadOnlySpan<byte> reply) =>
        reply is not [0x6d, 0x6b, >= 0x80, var flags, ..] ? "the reply is not a DNS response" : (flags & 0xf) == 2 ? "SERVFAIL" : "";

    /// <summary>Empty if the reply has a record with the expected address.</summary>
    public static string FailureOf(ReadOnlySpan<byte> reply, IPAddress expected)
    {
        if (reply is not [0x6d, 0x6b, >= 0x80, var flags, ..]) return "the reply is not a DNS response";
        ReadOnlySpan<byte> data = [0, 4, .. expected.GetAddressBytes()];
        return (flags & 0xf) switch
        {
            0 => reply.IndexOf(data) >= 0 ? "" : $"{Name} does not resolve to {expected}",
            2 => $"SERVFAIL for {Name}",
            3 => $"NXDOMAIN for {Name}",
            var code => $"response code {code} for {Name}",
        };
    }
}
