using System.Security.Cryptography;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Observation;

/// <summary>Finds out which processes lead: members of the store by their metrics, all others by the Leases.</summary>
internal sealed class RoleReader(LocalCluster cluster, HttpClient http)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    /// <summary>The role by process name, with the numbers of the store. Processes whose role cannot be read are left out.</summary>
    public async Task<IReadOnlyDictionary<string, ProcessReading>> ReadAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(Timeout);
        var leases = LeasesAsync(limit.Token);
        var stores = await StoresAsync(limit.Token).ConfigureAwait(false);
        var others = (await leases.ConfigureAwait(false)).Select(l => (l.Name, Reading: ProcessReading.None with { Role = l.Role }));
        return stores.Concat(others).Where(r => r.Reading.Role.Length > 0).ToDictionary(r => r.Name, r => r.Reading);
    }

    /// <summary>The process of a kind that leads; null if there is none, or if it cannot be found out.</summary>
    public async Task<string?> FindLeaderAsync(ProcessKind kind, CancellationToken cancellationToken)
    {
        var roles = kind == ProcessKind.Store
            ? (await StoresAsync(cancellationToken).ConfigureAwait(false)).Select(s => (s.Name, s.Reading.Role))
            : await LeasesAsync(cancellationToken).ConfigureAwait(false);
        return roles.FirstOrDefault(r => r.Role.StartsWith("leader", StringComparison.Ordinal)
            && cluster.Process(r.Name).Spec.Kind == kind).Name;
    }

    /// <summary>The role of a member by the metrics that it has in common with etcd, and its term.</summary>
    internal static string StoreRole(string metrics)
    {
        var values = metrics.Split('\n').Select(l => l.Split(' ')).Where(l => l.Length == 2).ToDictionary(l => l[0], l => l[1]);
        bool Is(string name) => values.GetValueOrDefault(name) == "1";
        var term = $"(term {values.GetValueOrDefault("mk_store_term", "unknown")})";
        return Is("etcd_server_is_leader")
            ? $"leader {term}"
            : !Is("etcd_server_has_leader")
            ? $"no leader {term}"
            : Is("etcd_server_is_learner")
            ? "learner"
            : "follower";
    }

    private Task<(string Name, ProcessReading Reading)[]> StoresAsync(CancellationToken cancellationToken) =>
        Task.WhenAll(cluster.Processes.Where(p => p.Spec.Kind == ProcessKind.Store).Select(p => StoreAsync(p.Spec, cancellationToken)));

    private async Task<(string Name, ProcessReading Reading)> StoreAsync(ProcessSpec member, CancellationToken cancellationToken)
    {
        try
        {
            var url = new Uri(new Uri(member.HealthUrl!), "/metrics");
            var metrics = await http.GetStringAsync(url, cancellationToken).ConfigureAwait(false);
            return (member.Name, ProcessReading.Of(ProcessKind.Store, null, metrics));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            return (member.Name, ProcessReading.None);
        }
    }

    private async Task<IEnumerable<(string Name, string Role)>> LeasesAsync(CancellationToken cancellationToken)
    {
        if (!cluster.Processes.Any(p => p.Spec.Kind is ProcessKind.Scheduler or ProcessKind.ControllerManager)) return [];
        try
        {
            await using var client = cluster.Connect();
            var leases = await client.Resource<Lease>().ListAsync("kube-system", null, cancellationToken).ConfigureAwait(false);
            return
            [
                .. Candidates(ProcessKind.Scheduler, "kube-scheduler"),
                .. Candidates(ProcessKind.ControllerManager, "kube-controller-manager"),
                .. Candidates(ProcessKind.CloudControllerManager, "cloud-controller-manager"),
            ];

            IEnumerable<(string Name, string Role)> Candidates(ProcessKind kind, string lease)
            {
                var holder = leases.Items.FirstOrDefault(l => l.Name == lease)?.Spec?.HolderIdentity ?? "";
                return cluster.Processes.Where(p => p.Spec.Kind == kind)
                    .Select(p => (p.Name,
                        holder == p.Name || holder.StartsWith(p.Name + "_", StringComparison.Ordinal) ? "leader" : "standby"));
            }
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or OperationCanceledException
            or KubeConfigException or CryptographicException)
        {
            return [];
        }
    }
}
