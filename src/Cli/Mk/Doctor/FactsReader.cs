using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Pki;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Collects the facts about a cluster of this machine. What does not respond within seconds is left out.</summary>
internal static class FactsReader
{
    private static readonly TimeSpan ApiLimit = TimeSpan.FromSeconds(8);

    public static async Task<Facts> ReadAsync(LocalCluster cluster, TimeProvider time, CancellationToken cancellationToken)
    {
        var reading = ReadApiAsync(cluster, cancellationToken);
        var processes = await cluster.ReadStatusAsync(TimeSpan.Zero, cancellationToken);
        var (api, failure) = await reading;
        return new Facts
        {
            Now = time.GetUtcNow(),
            Processes = processes,
            Api = api,
            ApiFailure = failure,
            DiskWrites = processes.Where(p => p.Numbers.ContainsKey("diskSeconds"))
                .ToDictionary(p => p.Process.Name, p => TimeSpan.FromSeconds(p.Numbers["diskSeconds"])),
            Certificates = CertificateInventory.Read(cluster.Paths).ToDictionary(c => c.Name, c => c.Expires),
            ProvenBackup = ReadProvenBackup(cluster.Paths.Backups),
            Machine = MachineReader.Read(cluster.Paths.Root),
        };
    }

    private static async Task<(ApiFacts? Facts, string Failure)> ReadApiAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        await using var client = KubeClient.FromKubeConfig(cluster.Paths.AdminKubeconfig, new KubeClientOptions { Timeout = ApiLimit });
        try
        {
            var response = await client.Raw.SendAsync(HttpMethod.Get, "/metrics", default, null, "text/plain", cancellationToken);
            var metrics = new MetricsText(Encoding.UTF8.GetString(response.EnsureSuccess().Body));
            return (new ApiFacts
            {
                Pods = (await client.Resource<Pod>().ListAsync(null, null, cancellationToken)).Items,
                ConfigMaps = (await client.Resource<ConfigMap>().ListAsync(null, null, cancellationToken)).Items,
                ClusterRoleBindings = (await client.Resource<ClusterRoleBinding>().ListAsync(null, null, cancellationToken)).Items,
                UnencryptedSecrets = (int)(metrics.Sum("mk_apiserver_unencrypted_secrets")
                    ?? (await client.Resource<Secret>().ListAsync(null, null, cancellationToken)).Items.Count), // an older server
                UndecryptableObjects = (int)(metrics.Sum("mk_apiserver_undecryptable_objects") ?? 0),
            }, "");
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException)
        {
            return (null, e.Message);
        }
    }

    /// <summary>Beside each backup, the store keeps a record with the time of its last successful drill.</summary>
    private static DateTimeOffset? ReadProvenBackup(string folder) => !Directory.Exists(folder) ? null : Directory
        .EnumerateFiles(folder, "*.db.json")
        .Select(f => JsonNode.Parse(File.ReadAllText(f)))
        .Where(r => r?["ProvenAt"] is not null && r["Failure"] is null)
        .Max(r => (DateTimeOffset?)r!["TakenAt"]);
}
