using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Autoscaling;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using MiniKube.Machinery.Api.Types.Networking;
using MiniKube.Machinery.Api.Types.Rbac;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Observation.Checkups;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Planning;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>What is known of a cluster and its machine at one moment.</summary>
public sealed record Facts
{
    public required DateTimeOffset Now { get; init; }

    public IReadOnlyList<ProcessStatus> Processes { get; init; } = [];

    /// <summary>Empty unless the cluster consists of machines. <see cref="Processes"/> then has those of all of them.</summary>
    public IReadOnlyList<MachineStatus> Machines { get; init; } = [];

    /// <summary>Whether this machine is a worker, which may read only the Nodes of the API.</summary>
    public bool IsWorker => Machines.Any(m => m is { IsLocal: true, Machine.IsControlPlane: false });

    /// <summary>Null if the cluster has no pod network of its own between machines, or if fewer than two of them respond.</summary>
    public PodNetworkResult? PodNetwork { get; init; }

    /// <summary>When each certificate expires, by its file.</summary>
    public IReadOnlyDictionary<string, DateTimeOffset> Certificates { get; init; } = new Dictionary<string, DateTimeOffset>();

    /// <summary>When the newest backup that a drill has restored was taken; null if there is none.</summary>
    public DateTimeOffset? ProvenBackup { get; init; }

    /// <summary>Why the newest backup is not in the bucket; null if it is, or if there is no bucket.</summary>
    public string? UploadFailure { get; init; }

    /// <summary>The other clusters that have backups in this cluster's folder or bucket.</summary>
    internal OtherClusters OtherClusters { get; init; } = new([]);

    /// <summary>Whether this user may not read the folder of the backups, or another machine takes them.</summary>
    public bool AreBackupsHidden { get; init; }

    /// <summary>The processes of the control plane that have a limit, by name.</summary>
    public IReadOnlyDictionary<string, CpuLimit> CpuLimits { get; init; } = new Dictionary<string, CpuLimit>();

    public MachineFacts Machine { get; init; } = new();

    /// <summary>The names and addresses at which a machine looks for the API.</summary>
    internal string ControlPlane { get; init; } = "";

    /// <summary>An interrupted change of this machine other than a join.</summary>
    internal (string What, string Fix)? Unfinished { get; init; }

    /// <summary>Null if the API does not respond.</summary>
    public ApiFacts? Api { get; init; }

    /// <summary>Why it does not; empty if it was not waited for.</summary>
    public string ApiFailure { get; init; } = "";

    internal ClusterSpec Spec { get; init; } = new();

    /// <summary>Contains the kind of <see cref="Spec"/>.</summary>
    public required KindTable Kinds { get; init; }

    internal ClusterPlan Plan => Kinds.PlanOf(Spec);

    internal IKindDoctor Kind => Kinds.Of(Spec).Doctor();

    /// <summary>Whether names, Services and metrics can be expected to answer.</summary>
    internal bool CanTry => Kind.HasRealNodes && !IsFrozen && Objects is not null;

    internal bool IsFrozen => Problems.OfApi(Processes).Any(p => p.IsOutage);

    internal IReadOnlyList<CertificateFile> CertificateFiles { get; init; } = [];

    /// <summary>The same as <see cref="Api"/>, or on a worker what it may read: Nodes, Services, policies and its own pods.</summary>
    internal ApiFacts? Objects { get => field ?? Api; init; }

    /// <summary>Null if nothing was tried, because the control plane does not work.</summary>
    internal IReadOnlyList<TrialResult>? Trials { get; init; }

    /// <summary>Null if the metrics API was not asked.</summary>
    internal MetricsAnswer? Metrics { get; init; }

    /// <summary>The nodes that run without a Node in the API.</summary>
    internal IReadOnlyList<string> NodesWithoutObject { get; init; } = [];

    /// <summary>Null if this kind of cluster has no folders of volumes that the doctor can see.</summary>
    internal FolderFacts? Folders { get; init; }

    /// <summary>By the name of each machine of <c>mk init</c> or <c>mk join</c>; null for one that has not reported.</summary>
    internal IReadOnlyDictionary<string, Checkup?> Checkups { get; init; } = new Dictionary<string, Checkup?>();

    /// <summary>The limits that were reached, besides those in <see cref="Checkups"/>.</summary>
    internal IReadOnlyList<ReachedLimit> Limits { get; init; } = [];

    /// <summary>Null if no pod was started.</summary>
    internal IReadOnlyList<PodStart>? PodStarts { get; init; }

    /// <summary>See <see cref="LogTrial"/>.</summary>
    internal IReadOnlyList<Pod> PodsWithoutLogs { get; init; } = [];

    /// <summary>The connections between the cluster's own processes.</summary>
    internal IReadOnlyList<TriedPath> Paths { get; init; } = [];

    /// <summary>What each node has found wrong with its pods; null for a node that has not looked.</summary>
    internal IReadOnlyDictionary<string, IReadOnlyList<PodFault>?> PodFaults { get; init; } =
        new Dictionary<string, IReadOnlyList<PodFault>?>();

    /// <summary>What findings call the place where the doctor runs.</summary>
    internal string OwnName => Kind.OwnName(Spec);

    /// <summary>The nodes that <c>mk</c> runs.</summary>
    internal IEnumerable<string> NodeNames => Machines.Count > 0 ? Machines.Select(m => m.Name) : Plan.NodeNumbers.Select(Plan.NodeName);
}

/// <param name="Nodes">Those for which the metrics API has an item.</param>
/// <param name="Failure">Why it has not answered; null if it has.</param>
internal sealed record MetricsAnswer(IReadOnlyList<string> Nodes, string? Failure = null);

/// <param name="OfNodes">For each node, what <see cref="VolumeFolders.Read"/> returns there.</param>
internal sealed record FolderFacts(VolumeFolders Layout, IReadOnlyDictionary<string, IReadOnlyDictionary<string, bool>?> OfNodes);

/// <summary>The machine that the cluster runs on.</summary>
public sealed record MachineFacts
{
    public IReadOnlyList<MachineProblem> Problems { get; init; } = [];

    /// <summary>Files of /proc and /sys that show missing features of the kernel.</summary>
    public IReadOnlyList<string> MissingKernelFeatures { get; init; } = [];

    /// <summary>Limits by their sysctl names, and <c>nofile</c>, the number of open files.</summary>
    public IReadOnlyDictionary<string, long> Limits { get; init; } = new Dictionary<string, long>();

    internal Standing Standing { get; init; }

    /// <summary>What has happened to the machine's packages since the cluster was started.</summary>
    internal IReadOnlyList<MachineProblem> PackageChanges { get; init; } = [];
}

/// <summary>Objects of the API.</summary>
public sealed record ApiFacts
{
    public IReadOnlyList<Pod> Pods { get; init; } = [];

    public IReadOnlyList<Namespace> Namespaces { get; init; } = [];

    /// <summary>The events in which kubelets say why they cannot end a pod.</summary>
    public IReadOnlyList<Event> FailedKills { get; init; } = [];

    public IReadOnlyList<ConfigMap> ConfigMaps { get; init; } = [];

    public IReadOnlyList<ClusterRoleBinding> ClusterRoleBindings { get; init; } = [];

    /// <summary>The number of Secrets that are stored without encryption.</summary>
    public int UnencryptedSecrets { get; init; }

    /// <summary>The number of objects whose key the API server does not have.</summary>
    public int UndecryptableObjects { get; init; }

    public IReadOnlyList<Node> Nodes { get; init; } = [];

    public IReadOnlyList<Deployment> Deployments { get; init; } = [];

    public IReadOnlyList<HorizontalPodAutoscaler> Autoscalers { get; init; } = [];

    public IReadOnlyList<UnreachableWebhook> UnreachableWebhooks { get; init; } = [];

    internal IReadOnlyList<Event> Warnings { get; init; } = [];

    internal IReadOnlyList<DaemonSet> DaemonSets { get; init; } = [];

    internal IReadOnlyList<StatefulSet> StatefulSets { get; init; } = [];

    internal IReadOnlyList<ReplicaSet> ReplicaSets { get; init; } = [];

    internal IReadOnlyList<PersistentVolume> Volumes { get; init; } = [];

    internal IReadOnlyList<Job> Jobs { get; init; } = [];

    internal IReadOnlyList<Service> Services { get; init; } = [];

    internal IReadOnlyList<EndpointSlice> EndpointSlices { get; init; } = [];

    internal IReadOnlyList<NetworkPolicy> NetworkPolicies { get; init; } = [];

    internal IReadOnlyList<Ingress> Ingresses { get; init; } = [];

    internal IReadOnlyList<IngressClass> IngressClasses { get; init; } = [];

    /// <summary>Null if Gateways are defined, but cannot be listed.</summary>
    internal IReadOnlyList<PublishedAddress>? GatewayAddresses { get; init; } = [];
}
