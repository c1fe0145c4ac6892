using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.AdmissionRegistration;
using MiniKube.Machinery.Api.Types.ApiExtensions;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Collects the facts about a cluster of this machine. What does not respond within seconds is left out.</summary>
internal static class FactsReader
{
    /// <summary>Long enough for a busy machine.</summary>
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    /// <summary>How much longer objects are waited for when the control plane is frozen: that is to be named within ten seconds.</summary>
    private static readonly TimeSpan LimitIfFrozen = TimeSpan.FromSeconds(1);

    public static async Task<Facts> ReadAsync(LocalCluster cluster, TimeProvider time, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(Limit);
        var reading = cluster.Spec.Machine is { IsControlPlane: false } ? null : ReadApiAsync(cluster, deadline.Token);
        var machine = cluster.Spec.Simulation is null ? LocalMachine.InspectAsync(cluster, cancellationToken) : null;
        var survey = cluster.Spec.Machine is null ? null
            : await new SurveyReader(cluster, time).ReadAsync(TimeSpan.Zero, cancellationToken);
        var processes = survey?.Processes ?? await cluster.ReadStatusAsync(TimeSpan.Zero, cancellationToken);
        var podNetwork = TestPodNetworkAsync(cluster, survey, time, cancellationToken);
        var isFrozen = Problems.OfApi(processes).Any(p => p.IsOutage);
        if (isFrozen) deadline.CancelAfter(LimitIfFrozen);
        var (api, failure) = reading is null ? (null, survey!.ApiFailure) : await reading;
        // Each machine has its own folder of backups, and only the leader writes to its one.
        var seesBackups = Environment.IsPrivilegedProcess
            && (survey is null || processes.Any(p => p is { Process.Kind: ProcessKind.Store, IsLeader: true, IsRemote: false }));
        return new Facts
        {
            Now = time.GetUtcNow(),
            Processes = processes,
            Machines = survey?.Machines ?? [],
            PodNetwork = await podNetwork,
            Api = api,
            ApiFailure = failure ?? (isFrozen ? "" : $"no response within {Limit.TotalSeconds:0}s"),
            CpuLimits = MachineReader.CpuLimits(processes),
            Certificates = CertificateInventory.Read(cluster.Paths).ToDictionary(c => c.Name, c => c.Expires),
            ProvenBackup = seesBackups ? ReadProvenBackup(cluster.Paths.Backups) : null,
            UploadFailure = seesBackups ? ReadUploadFailure(cluster.Paths.Backups) : null,
            AreBackupsHidden = !seesBackups,
            Machine = MachineReader.Read() with { Problems = machine is null ? [] : await machine },
        };
    }

    private static async Task<PodNetworkResult?> TestPodNetworkAsync(LocalCluster cluster, MachineSurvey? survey, TimeProvider time,
        CancellationToken cancellationToken) =>
        survey?.Machines.Where(m => m.Failure.Length == 0).Select(m => m.Machine).ToList() is { Count: > 1 } machines
            && cluster.Spec.Machine!.HasPodNetwork
            ? await new PodNetworkTest(cluster, time).RunAsync(machines, cancellationToken)
            : null;

    /// <returns>Neither facts nor a failure if the deadline has passed.</returns>
    private static async Task<(ApiFacts? Facts, string? Failure)> ReadApiAsync(LocalCluster cluster, CancellationToken deadline)
    {
        await using var client = cluster.Connect();
        // The caches are recent enough, and they respond at once when the store does not.
        async Task<IReadOnlyList<T>> ListAsync<T>(string? fields = null)
            where T : class, IKubeObject =>
            (await client.Resource<T>().ListAsync(null, new ListOptions { ResourceVersion = "0", FieldSelector = fields }, deadline)).Items;
        try
        {
            var response = await client.Raw.SendAsync(HttpMethod.Get, "/metrics", default, null, "text/plain", deadline);
            var metrics = new MetricsText(Encoding.UTF8.GetString(response.EnsureSuccess().Body));
            var pods = await ListAsync<Pod>();
            return (new ApiFacts
            {
                UnencryptedSecrets = (int)(metrics.Sum("mk_apiserver_unencrypted_secrets") ?? 0),
                UndecryptableObjects = (int)(metrics.Sum("mk_apiserver_undecryptable_objects") ?? 0),
                Pods = pods,
                Namespaces = await ListAsync<Namespace>(),
                FailedKills = pods.Any(pod => pod.IsBeingDeleted) ? await ListAsync<Event>("reason=FailedKillPod") : [],
                ConfigMaps = await ListAsync<ConfigMap>(),
                ClusterRoleBindings = await ListAsync<ClusterRoleBinding>(),
                Nodes = await ListAsync<Node>(),
                Deployments = await ListAsync<Deployment>(),
                Autoscalers = await ListAsync<HorizontalPodAutoscaler>(),
                UnreachableWebhooks = await WebhookProbe.FindUnreachableAsync(
                    WebhookProbe.Required(await ListAsync<MutatingWebhookConfiguration>(),
                        await ListAsync<ValidatingWebhookConfiguration>(), await ListAsync<CustomResourceDefinition>()),
                    await ListAsync<Service>(), await ListAsync<EndpointSlice>(), deadline),
            }, "");
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or OperationCanceledException)
        {
            return (null, e is OperationCanceledException ? null : e.Message);
        }
    }

    /// <summary>Beside each backup, the store keeps a record with the time of its last successful drill.</summary>
    private static DateTimeOffset? ReadProvenBackup(string folder) => BackupRecords(folder)
        .Where(r => r?["ProvenAt"] is not null && r["Failure"] is null)
        .Max(r => (DateTimeOffset?)r!["TakenAt"]);

    private static string? ReadUploadFailure(string folder) =>
        (string?)BackupRecords(folder).MaxBy(r => (DateTimeOffset?)r?["TakenAt"])?["UploadFailure"];

    private static IEnumerable<JsonNode?> BackupRecords(string folder) =>
        !Directory.Exists(folder) ? [] : Directory.EnumerateFiles(folder, "*.db.json").Select(f => JsonNode.Parse(File.ReadAllText(f)));
}
