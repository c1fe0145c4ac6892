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
/// connects to the node ports of the Services, as the health check of a load balancer does.</summary>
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
            var outcome = await MeasureAsync(send, ApiLimit, cancellationToken);
            Show([Record(name, record, outcome)]);
            await Task.Delay(Interval, time, cancellationToken);
        }
    }

    private async Task UseServicesAsync(CancellationToken cancellationToken)
    {
        Dictionary<string, ClientRecord> records = [];
        for (var round = 0L; ; round++)
        {
            var probes = ServiceProbes.Chosen(objects.Services).Select(service => ProbeAsync(service, round, cancellationToken));
            var outcomes = await Task.WhenAll(probes);

            // A Service that is being deleted does not fail, so an outcome counts only if its Service still exists a moment later.
            await Task.Delay(Interval, time, cancellationToken);
            var existing = ServiceProbes.Chosen(objects.Services).Select(s => s.Key).ToHashSet();
            foreach (var gone in records.Keys.Except(existing).ToList())
                if (records.Remove(gone)) _latest.TryRemove(gone, out _);

            List<TimelineEntry?> entries = [];
            foreach (var (service, outcome) in outcomes)
            {
                var key = service.Key;
                if (outcome is null || !existing.Contains(key)) continue;
                if (ServiceProbes.BeginsToCount(service, outcome)) records.TryAdd(key, new($"Connections to the Service {key}"));
                if (records.TryGetValue(key, out var record)) entries.Add(Record(key, record, outcome));
            }

            if (outcomes.Length > 0) Show(entries);
        }
    }

    /// <summary>The outcome is null if there is no node to connect to.</summary>
    private async Task<(ServiceView, Outcome?)> ProbeAsync(ServiceView service, long round, CancellationToken cancellationToken)
    {
        var node = ServiceProbes.NodeFor(service, objects.Latest.Nodes, round);
        if (node is null) return (service, null);

        var outcome = await MeasureAsync(stop => ConnectAsync(node.Address, service.NodePort, stop), ConnectLimit, cancellationToken);
        if (outcome.Error is null) return (service, outcome);

        var cause = service.Ready == 0 ? ", because the Service has no ready pod" : "";
        return (service, outcome with { Error = $"{outcome.Error} at {node.Name}, port {service.NodePort}{cause}" });
    }

    private TimelineEntry? Record(string name, ClientRecord record, Outcome outcome)
    {
        var entry = record.Add(outcome);
        _latest[name] = outcome with { Failure = record.Failure };
        return entry;
    }

    /// <summary>The entries follow the outcomes, so that the state to which they lead has those.</summary>
    private void Show(IEnumerable<TimelineEntry?> entries)
    {
        var outcomes = new Dictionary<string, Outcome>(_latest);
        pages.Show(OpenPages.ClientsName, JsonSerializer.Serialize(outcomes, TrafficJson.Default.DictionaryStringOutcome));
        var seen = entries.OfType<TimelineEntry>().Select(entry => entry with { Seen = pages.AfterLastView });
        pages.Append([.. seen.Select(entry => JsonSerializer.Serialize(entry, ConsoleJson.Default.TimelineEntry))]);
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
