using System.Collections.Frozen;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>The latest metrics of a process.</summary>
/// <param name="Problem">Why it is not healthy; null if it is.</param>
internal sealed record ProcessReading(string? Problem, string Role, IReadOnlyDictionary<string, double> Numbers)
{
    private const int MaxEndpoints = 100;

    public static ProcessReading None { get; } = new(null, "", FrozenDictionary<string, double>.Empty);

    /// <summary>Whether it has accepted the connection, if any, but not responded in time.</summary>
    public bool IsLate => Problem?.StartsWith("no response within", StringComparison.Ordinal) == true;

    /// <param name="metrics">Null if the process was not asked for them, or did not respond.</param>
    public static ProcessReading Of(ProcessKind kind, string? problem, string? metrics)
    {
        if (metrics is null) return None with { Problem = problem };
        var text = new MetricsText(metrics);
        return kind switch
        {
            ProcessKind.Store => new(problem, RoleReader.StoreRole(metrics), Known(
                ("term", text.Sum("mk_store_term")),
                ("logIndex", text.Sum("etcd_server_proposals_committed_total")),
                ("diskSeconds", text.Sum("mk_store_disk_write_seconds")),
                ("diskFree", text.Sum("mk_store_disk_free_bytes")),
                ("diskSize", text.Sum("mk_store_disk_size_bytes")),
                ("quota", text.Sum("etcd_server_quota_backend_bytes")),
                ("size", text.Sum("etcd_mvcc_db_total_size_in_bytes")),
                ("watches", text.Sum("etcd_debugging_mvcc_watcher_total")))),
            ProcessKind.ApiServer or ProcessKind.Host => new(problem, "", Known(
                ("requests", text.Sum("apiserver_request_total")),
                ("watches", text.Sum("apiserver_longrunning_requests", l => l.Contains("\"WATCH\"", StringComparison.OrdinalIgnoreCase))),
                ("refusedWrites", text.Sum("apiserver_request_total", IsRefusedWrite)),
                ("failedRequests", text.Sum("apiserver_request_total", l => l.Contains("code=\"5", StringComparison.Ordinal))))),
            ProcessKind.Proxy => new(problem, "", EndpointConnections(text)),
            _ => new(problem, text.Sum("leader_election_master_status") > 0 ? "leader" : "standby", None.Numbers),
        };
    }

    /// <summary>How many connections a proxy has sent to its busiest endpoints, as <c>connections to ADDRESS:PORT</c>.</summary>
    private static Dictionary<string, double> EndpointConnections(MetricsText text) => text.Series("mk_proxy_endpoint_connections_total")
        .Where(s => s.Value > 0 && s.Labels.Split('"') is ["endpoint=", _, ""]).OrderByDescending(s => s.Value).DistinctBy(s => s.Labels)
        .Take(MaxEndpoints).ToDictionary(s => "connections to " + s.Labels.Split('"')[1], s => s.Value);

    private static bool IsRefusedWrite(string labels) => labels.Contains("code=\"5", StringComparison.Ordinal)
        && !labels.Contains("\"GET\"", StringComparison.Ordinal) && !labels.Contains("\"LIST\"", StringComparison.Ordinal)
        && !labels.Contains("\"WATCH\"", StringComparison.Ordinal) && !labels.Contains("\"CONNECT\"", StringComparison.Ordinal);

    private static Dictionary<string, double> Known(params IEnumerable<(string Name, double? Value)> numbers) =>
        numbers.Where(n => n.Value is not null).ToDictionary(n => n.Name, n => n.Value!.Value);
}
