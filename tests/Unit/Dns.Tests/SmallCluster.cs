using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;

namespace MiniKube.Dns.Tests;

/// <summary>A cluster with a Service of each kind.</summary>
internal static class SmallCluster
{
    public static ClusterRecords Records { get; } = new ClusterRecords("cluster.local")
        .With("kubernetes.default", Of(ClusterIp("kubernetes", ["10.96.0.1"], new ServicePort { Name = "https", Port = 443 })))
        .With("dual.default", Of(ClusterIp("dual", ["10.96.0.7", "fd00::7"], new ServicePort { Port = 80 })))
        .With("db.shop", Of(Headless("db", "shop"),
            Slice(new Endpoint { Addresses = ["10.244.1.2"], Hostname = "db-0" }, new Endpoint { Addresses = ["10.244.2.3"], Hostname = "db-1" },
                new Endpoint { Addresses = ["10.244.2.4"], Conditions = new EndpointConditions { Ready = false } }),
            Slice(new Endpoint { Addresses = ["10.244.3.9"] })))
        .With("starting.shop", Of(Headless("starting", "shop"),
            Slice(new Endpoint { Addresses = ["10.244.1.8"], Conditions = new EndpointConditions { Ready = false } })))
        .With("site.shop", Of(External("site", "www.example.com")))
        .With("api.shop", Of(External("api", "kubernetes.default.svc.cluster.local")))
        .With("ring-a.shop", Of(External("ring-a", "ring-b.shop.svc.cluster.local")))
        .With("ring-b.shop", Of(External("ring-b", "ring-a.shop.svc.cluster.local")));

    /// <summary>The answer as text: the response code, then the records with their data.</summary>
    public static string Ask(this ClusterRecords records, string name, RecordType type) => records.Find(name, type) is { } answer
        ? string.Join(" | ", answer.Records.Select(Text).Prepend(answer.Code.ToString()))
        : "not of the cluster";

    public static ServiceRecords Of(Service service, params EndpointSlice[] slices) => ServiceRecords.Of(service, slices, "cluster.local");

    public static Service ClusterIp(string name, string[] addresses, ServicePort port) => new()
    {
        Metadata = new ObjectMeta { Name = name, Namespace = "default" },
        Spec = new ServiceSpec { Type = "ClusterIP", ClusterIP = addresses[0], ClusterIPs = addresses, Ports = [port] },
    };

    private static Service Headless(string name, string ns) => new()
    {
        Metadata = new ObjectMeta { Name = name, Namespace = ns },
        Spec = new ServiceSpec { Type = "ClusterIP", ClusterIP = "None", ClusterIPs = ["None"] },
    };

    public static Service External(string name, string target) => new()
    {
        Metadata = new ObjectMeta { Name = name, Namespace = "shop" },
        Spec = new ServiceSpec { Type = "ExternalName", ExternalName = target },
    };

    private static EndpointSlice Slice(params Endpoint[] endpoints) => new()
    {
        AddressType = "IPv4",
        Endpoints = endpoints,
        Ports = [new MiniKube.Machinery.Api.Types.Discovery.EndpointPort { Name = "sql", Port = 5432, Protocol = "TCP" }],
    };

    public static string Text(DnsRecord record)
    {
        var offset = record.Type == RecordType.SRV ? 6 : 0;
        return record.Type switch
        {
            RecordType.A or RecordType.AAAA => new System.Net.IPAddress(record.Data).ToString(),
            RecordType.TXT => System.Text.Encoding.ASCII.GetString(record.Data, 1, record.Data.Length - 1),
            RecordType.SRV => $"{(record.Data[2] << 8) | record.Data[3]} {(record.Data[4] << 8) | record.Data[5]} {Name(record, offset)}",
            _ => Name(record, offset),
        };
    }

    private static string Name(DnsRecord record, int offset) => WireName.TryRead(record.Data, ref offset, out var name) ? name : "?";
}
