using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Benchmarks.Cluster;

/// <summary>From the request that changes the endpoint of one of 1,000 Services to the first connection that arrives at the new one.
/// </summary>
internal static class ServiceMeasurement
{
    private const int Services = 1000;
    private const int Rounds = 30;
    private const string Namespace = "services";
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    public static async Task<Finding> RunAsync(MeasuredCluster cluster)
    {
        await cluster.KubectlAsync("create", "namespace", Namespace);
        await using var client = cluster.Connect();
        await Parallel.ForAsync(1, Services, new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (i, _) =>
            await CreateAsync(client, $"s{i}", [.. Enumerable.Range(1, 3).Select(e => $"10.244.{200 + (i / 80)}.{(i % 80 * 3) + e}")]));
        var (address, slice) = await CreateAsync(client, "changed", [NodeNetwork.Local.ControlPlane]);
        var times = new List<double>();
        for (var round = 0; round <= Rounds; round++)
        {
            using var endpoint = new TcpListener(IPAddress.Parse(NodeNetwork.Local.ControlPlane), 0);
            endpoint.Start();
            await Task.Delay(Pause);
            var begin = Stopwatch.GetTimestamp();
            slice = await client.Resource<EndpointSlice>().UpdateAsync(slice with
            {
                Ports = [new() { Name = "", Port = ((IPEndPoint)endpoint.LocalEndpoint).Port }],
            }, default);
            while (!await ConnectsAsync(address) || !endpoint.Pending()) await Task.Delay(2);
            // The first round waits for the rules of all other Services.
            if (round > 0) times.Add(Stopwatch.GetElapsedTime(begin).TotalMilliseconds);
        }

        await cluster.KubectlAsync("delete", "namespace", Namespace, "--wait=false");
        return new Finding($"change of one of {Services} Services to the kernel, median", Finding.Median(times), 100, "ms",
            Finding.Spread(times));
    }

    private static async Task<(string Address, EndpointSlice Slice)> CreateAsync(KubeClient client, string name, string[] endpoints)
    {
        var metadata = new ObjectMeta { Namespace = Namespace, Name = name };
        var service = await client.Resource<Service>().CreateAsync(
            new Service { Metadata = metadata, Spec = new ServiceSpec { Ports = [new ServicePort { Port = 80 }] } }, default);
        return (service.Spec!.ClusterIP!, await client.Resource<EndpointSlice>().CreateAsync(new EndpointSlice
        {
            Metadata = metadata with { Labels = new Dictionary<string, string> { ["kubernetes.io/service-name"] = name } },
            AddressType = "IPv4",
            Ports = [new() { Name = "", Port = 9 }],
            Endpoints = [.. endpoints.Select(e => new Endpoint { Addresses = [e] })],
        }, default));
    }

    private static async Task<bool> ConnectsAsync(string address)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromMilliseconds(100));
        using var connection = new TcpClient();
        try
        {
            await connection.ConnectAsync(address, 80, limit.Token);
            return true;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return false;
        }
    }
}
