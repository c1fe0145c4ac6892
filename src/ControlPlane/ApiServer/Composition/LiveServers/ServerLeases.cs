using System.Globalization;
using System.Text;
using Etcdserverpb;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ControlPlane.ApiServer.Composition.LiveServers;

/// <summary>The address of an API server.</summary>
public readonly record struct ServerAddress(string Ip, int Port) : IComparable<ServerAddress>
{
    public int CompareTo(ServerAddress other) => Port != other.Port ? Port.CompareTo(other.Port) : string.CompareOrdinal(Ip, other.Ip);
}

/// <summary>The running API servers. Each has a key under <c>/registry/masterleases/</c> that expires unless it is renewed. Renewals are
/// writes to disk, so a server that is alone gives its key a long life. The next server that starts shortens that life again.</summary>
public sealed class ServerLeases(StoreClient client, StorageKeys keys, TimeProvider time)
{
    private const string LoneMark = """ "annotations":{"mk.dev/alone":"true"} """;
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(15), LoneLife = TimeSpan.FromMinutes(20);

    internal static readonly TimeSpan MaxSlowness = TimeSpan.FromSeconds(30);

    /// <summary>The last lease with a long life.</summary>
    private (long Id, long Granted) _lone;

    /// <summary>How long the writes of the last renewal took, in whole seconds. Unlike in Kubernetes, a key lives longer on a slow disk,
    /// where it would otherwise expire before each renewal.</summary>
    public TimeSpan Slowness { get; private set; }

    private string Folder => $"{keys.Root}masterleases/";

    public async Task RenewAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        RangeResponse found = await client.RangeAsync(Folder, StorageKeys.EndOf(Folder), 0, 0, false, cancellationToken);
        Mvccpb.KeyValue[] others = [.. found.Kvs.Where(kv => kv.Key.ToStringUtf8() != Key(server))];
        if (others is [] && found.Kvs is [var own] && own.Lease == _lone.Id && time.GetElapsedTime(_lone.Granted) < LoneLife / 2)
            return;
        long began = time.GetTimestamp();
        try
        {
            await WriteKeyAsync(server, others, cancellationToken);
        }
        finally
        {
            var took = TimeSpan.FromSeconds(Math.Floor(time.GetElapsedTime(began).TotalSeconds));
            Slowness = took < MaxSlowness ? took : MaxSlowness;
        }
    }

    private async Task WriteKeyAsync(ServerAddress server, Mvccpb.KeyValue[] others, CancellationToken cancellationToken)
    {
        long now = time.GetTimestamp();
        long lease = await client.GrantLeaseAsync(others is [] ? LoneLife : Life + (2 * Slowness), cancellationToken);
        string json = $$$"""
            {"kind":"Endpoints","apiVersion":"v1","metadata":{{{{(others is [] ? LoneMark : "")}}}},
            "subsets":[{"addresses":[{"ip":"{{{server.Ip}}}"}],"ports":[{"port":{{{server.Port}}}}]}]}
            """;
        await client.PutAsync(Key(server), Encoding.UTF8.GetBytes(json), lease, cancellationToken);
        _lone = others is [] ? (lease, now) : default;
        foreach (Mvccpb.KeyValue other in others.Where(kv => kv.Value.ToStringUtf8().Contains(LoneMark, StringComparison.Ordinal)))
        {
            byte[] unmarked = Encoding.UTF8.GetBytes(other.Value.ToStringUtf8().Replace(LoneMark, "", StringComparison.Ordinal));
            await client.PutAsync(other.Key.ToStringUtf8(), other.ModRevision, unmarked, lease, cancellationToken);
        }
    }

    public Task RemoveAsync(ServerAddress server, CancellationToken cancellationToken) =>
        client.DeleteAsync(Key(server), cancellationToken);

    public async Task<IReadOnlyList<ServerAddress>> LiveAsync(CancellationToken cancellationToken)
    {
        RangeResponse found = await client.RangeAsync(Folder, StorageKeys.EndOf(Folder), 0, 0, false, cancellationToken);
        var servers = new List<ServerAddress>();
        foreach (Mvccpb.KeyValue kv in found.Kvs)
        {
            string name = kv.Key.ToStringUtf8()[Folder.Length..];
            int colon = name.LastIndexOf(':');
            if (colon > 0 && int.TryParse(name.AsSpan(colon + 1), CultureInfo.InvariantCulture, out int port))
                servers.Add(new ServerAddress(name[..colon], port));
        }
        servers.Sort();
        return servers;
    }

    private string Key(ServerAddress server) => string.Create(CultureInfo.InvariantCulture, $"{Folder}{server.Ip}:{server.Port}");
}
