using System.Net;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.Addons.Dns.Records;

/// <summary>Answers the name of a Node with its internal addresses. Unlike Kubernetes, and as in k3s: the name servers of a small network
/// seldom know its machines.</summary>
internal sealed class NodeNames(Func<string, Node?> findNode)
{
    public static NodeNames Watch(InformerFactory informers) => new(informers.For<Node, Node>(Essentials).Lister.Get);

    /// <returns>Null if the name is not that of a Node, or the question is not about its address.</returns>
    public Answer? Find(string name, RecordType type)
    {
        if (type is not (RecordType.A or RecordType.AAAA) || findNode(name)?.Status?.Addresses is not [_, ..] addresses) return null;

        var records = addresses.Select(address => DnsRecord.Address(name, IPAddress.Parse(address.Address!)));
        return new Answer(ResponseCode.NoError, [.. records.Where(record => record.Type == type)]);
    }

    private static Node Essentials(Node node) => new()
    {
        Metadata = node.Identity,
        Status = new NodeStatus
        {
            Addresses = [.. (node.Status?.Addresses ?? []).Where(a => a.Type == "InternalIP" && IPAddress.TryParse(a.Address, out _))],
        },
    };
}
