using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Machinery.Cluster.Layout;

/// <summary>A member of the store, with the flags of etcd.</summary>
public static class StoreProcess
{
    public static ProcessSpec Of(int n, ClusterPlan plan, ClusterPaths paths)
    {
        var name = $"store-{n}";
        var members = Enumerable.Range(1, plan.Spec.Stores)
            .Select(m => new StoreMember($"store-{m}", paths.Store(m), plan.Addresses.Store(m), plan.Addresses.StorePeer(m))
            {
                ListensOnLoopback = plan.AlsoListensOnLoopback(ProcessKind.Store),
            })
            .ToList();
        var founders = plan.Spec.StoresGrowingFrom ?? plan.Spec.Stores;
        var metrics = plan.Addresses.StoreMetrics(n);
        return new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.Store,
            FileName = paths.Binary("mk-store"),
            Address = plan.Addresses.Store(n),
            HealthUrl = metrics + "/health",
            LogFile = paths.Log(name),
            Environment = DotnetSettings.Store,
            Arguments =
            [
                .. members[n - 1].Flags(StoreMember.InitialCluster(members.Take(Math.Max(n, founders)))),
                $"--initial-cluster-state={(n <= founders ? "new" : "existing")}",
                $"--initial-cluster-token={plan.Spec.StoreToken ?? "mk"}",
                // Slower than the defaults of etcd: ten heartbeats a second are the largest cost of an idle cluster.
                "--heartbeat-interval=250",
                "--election-timeout=1500",
                $"--listen-metrics-urls={metrics}",
                $"--backup-dir={paths.Backups}",
                "--nospace-auto-disarm=true",
                $"--cert-file={paths.PkiFile("etcd/server.crt")}",
                $"--key-file={paths.PkiFile("etcd/server.key")}",
                $"--trusted-ca-file={paths.PkiFile("etcd/ca.crt")}",
                "--client-cert-auth=true",
                $"--peer-cert-file={paths.PkiFile("etcd/peer.crt")}",
                $"--peer-key-file={paths.PkiFile("etcd/peer.key")}",
                $"--peer-trusted-ca-file={paths.PkiFile("etcd/ca.crt")}",
                "--peer-client-cert-auth=true",
            ],
        };
    }
}
