using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Addons.Console.Traffic;

/// <summary>Shows what clients of the cluster see, by being one. Once a second it renews a Lease of its own, reads a namespace, and
/// connects to the node ports of the Services in the diagram, as the health check of a load balancer does.</summary>
internal sealed class ClientFeed(KubeClient client, ObjectFeed objects, OpenPages pages, TimeProvider time)
{
    private const string LeasePath =
        "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/mk-console?fieldManager=mk-console&force=true";
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ApiLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan ConnectLimit = TimeSpan.FromSeconds(2);

    /// <summary>By client: <c>writes</c>, <c>reads</c>, or the key of a Service.</summary>
    private readonly ConcurrentDictionary<string, Outcome> _latest = new();

    public Task RunAsync(CancellationToken cancellationToken)
    {
        _latest.Clear();
        return new LoopGroup(time)
            .Add("writes", stop => RepeatAsync("writes", "Writes to the API", WriteAsync, stop))
            .Add("reads", stop => RepeatAsync("reads", "Reads from the API", ReadAsync, stop))
            .Add("services", UseServicesAsync)
            .RunAsync(cancellationToken);
    }

    private async Task RepeatAsync(string name, string requests, Func<CancellationToken, Task<bool>> send,
        CancellationToken cancellationToken)
    {
        var record = new ClientRecord(requests);
        while (true)
        {
            Show(name, record, await MeasureAsync(send, ApiLimit, cancellationToken));
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    /// <summary>The nodes that are Ready take turns.</summary>
    private async Task UseServicesAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, ClientRecord> records = [];
        for (var round = 0L; ; round++)
        {
            var nodes = objects.Latest.Nodes.Where(n => n is { Ready: "True", Address.Length: > 0 }).ToList();
            var node = nodes.Count == 0 ? null : nodes[(int)(round % nodes.Count)];
            var outcomes = node is null ? [] : await Task.WhenAll(Reachable().Select(async s => (s.Key,
                Outcome: await MeasureAsync(stop => ConnectAsync(node.Address, s.NodePort, stop), ConnectLimit, cancellationToken))));
            // A Service that is being created or deleted does not fail: it counts from its first success, and if it still exists.
            await Task.Delay(Interval, time, cancellationToken);
            var existing = Reachable().Select(s => s.Key).ToHashSet();
            foreach (var gone in records.Keys.Except(existing).ToList())
                if (records.Remove(gone)) _latest.TryRemove(gone, out _);
            foreach (var (key, outcome) in outcomes.Where(o => existing.Contains(o.Key)))
            {
                if (outcome.Error is null) records.TryAdd(key, new ClientRecord($"Connections to the Service {key}"));
                if (records.TryGetValue(key, out var record)) Show(key, record, outcome);
            }
        }
    }

    private IEnumerable<ServiceView> Reachable() => objects.Latest.Services.Where(s => s is { NodePort: > 0, Endpoints.Count: > 0 });

    private void Show(string name, ClientRecord record, Outcome outcome)
    {
        _latest[name] = outcome;
        pages.Show("clients",
            JsonSerializer.Serialize(new Dictionary<string, Outcome>(_latest), TrafficJson.Default.DictionaryStringOutcome));
        if (record.Add(outcome) is { } entry) pages.Append([JsonSerializer.Serialize(entry, ConsoleJson.Default.TimelineEntry)]);
    }

    /// <param name="send">Returns whether the response is stale.</param>
    private async Task<Outcome> MeasureAsync(Func<CancellationToken, Task<bool>> send, TimeSpan limit, CancellationToken cancellationToken)
    {
        var sent = time.GetUtcNow();
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(limit);
        var (error, isStale) = ((string?)null, false);
        try
        {
            isStale = await send(deadline.Token);
        }
        catch (Exception e)
            when (e is StatusException or HttpRequestException or IOException or SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            error = e switch
            {
                OperationCanceledException => $"no response within {limit.TotalSeconds:0} s",
                StatusException status => $"{status.Code} {status.Message}",
                _ => e.GetBaseException().Message,
            };
        }

        return new Outcome(sent, (time.GetUtcNow() - sent).TotalSeconds, error, isStale);
    }

    private async Task<bool> WriteAsync(CancellationToken cancellationToken)
    {
        var lease = FormattableString.Invariant($$"""
            apiVersion: coordination.k8s.io/v1
            kind: Lease
            metadata: {name: mk-console}
            spec: {renewTime: "{{time.GetUtcNow():yyyy-MM-ddTHH:mm:ss.ffffff}}Z"}
            """);
        return IsStale(await client.Raw.SendAsync(HttpMethod.Patch, LeasePath, Encoding.UTF8.GetBytes(lease), PatchMediaTypes.ApplyYaml,
            null, cancellationToken));
    }

    private async Task<bool> ReadAsync(CancellationToken cancellationToken) =>
        IsStale(await client.Raw.SendAsync(HttpMethod.Get, "/api/v1/namespaces/default", default, null, null, cancellationToken));

    private static bool IsStale(RawResponse response) => response.EnsureSuccess().Headers.Contains("Warning");

    private static async Task<bool> ConnectAsync(string address, int port, CancellationToken cancellationToken)
    {
        using var connection = new TcpClient();
        await connection.ConnectAsync(address, port, cancellationToken);
        return false;
    }
}
