using System.Globalization;
using Etcdserverpb;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;

namespace MiniKube.ControlPlane.ApiServer.Composition.LiveServers;

/// <summary>The address of an API server.</summary>
public readonly record struct ServerAddress(string Ip, int Port) : IComparable<ServerAddress>
{
    public int CompareTo(ServerAddress other) => Port != other.Port ? Port.CompareTo(other.Port) : string.CompareOrdinal(Ip, other.Ip);
}

/// <summary>The running API servers. Each has a key under <c>/registry/masterleases/</c> that expires unless it is renewed.</summary>
public sealed class ServerLeases(StoreClient client, StorageKeys keys)
{
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(15);

    private string Folder => $"{keys.Root}masterleases/";

    public async Task RenewAsync(ServerAddress server, CancellationToken cancellationToken)
    {
        long lease = await client.GrantLeaseAsync(Life, cancellationToken);
        string json =
            $$$"""{"kind":"Endpoints","apiVersion":"v1","metadata":{},"subsets":[{"addresses":[{"ip":"{{{server.Ip}}}"}],"ports":[{"port":{{{server.Port}}}}]}]}""";
        await client.PutAsync(Key(server), System.Text.Encoding.UTF8.GetBytes(json), lease, cancellationToken);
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
